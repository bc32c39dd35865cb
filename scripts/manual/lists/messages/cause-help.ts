/** What to check for each cause. A test compares `words` with the SMS that the code writes. */
import type { Doubt } from '../../../../coordinator/core/incidents/cause-facts.ts'
import type { ShownCode } from '../../../../coordinator/core/incidents/shown-code.ts'
import { oneLine } from '../multiline.ts'

export type CauseRow = { words: readonly string[]; check: string }

/** A code in place of a row shares the row of that code. */
export type CauseRows<Code extends string> = Record<Code, CauseRow | Code>

const row = (words: string | string[], check: string): CauseRow => ({
  words: [words].flat(),
  check: oneLine(check),
})

const allowlisting = '../testing/allowlisting.md'
const noReply = '../testing/responder.md#no-reply-comes-back'
const probeFails = '../operation/probes.md#when-a-probe-fails'

type OfReporter = Extract<ShownCode, `reporter_${string}`>

type OfProbe =
  | 'no_results'
  | 'too_few_passing'
  | 'mail_returns'
  | 'blocked'
  | 'not_run'
  | 'own_network'
  | 'no_own_route'
  | 'no_token'
  | 'search_unfinished'
  | 'relay_cap'
  | 'relay_failed'
  | 'forward_mailbox_failed'

export const seenByTests: CauseRows<Exclude<ShownCode, OfReporter | OfProbe> | 'verbatim'> = {
  no_route: row(
    ['no mail server found in DNS', 'no address in DNS'],
    'Check the MX and address records, and whether the domain has expired.',
  ),
  no_connection: row(
    [
      'connection refused',
      'connection reset',
      'timed out connecting',
      'no route',
      'no connection',
      'session timed out',
      'connection lost',
    ],
    `Check that the host and the service are running, and that no firewall blocks them. A session that breaks
      off suggests overload.`,
  ),
  no_tls: row(
    ['TLS not offered', 'TLS handshake failed', 'certificate'],
    "Check the certificate's dates and names, and reload the server.",
  ),
  no_login: row(
    ['login failed', 'no usable login method', 'provider blocks the login'],
    "Check the password, the account and the authentication service. The incident names a provider's rule.",
  ),
  over_limit: row('mailbox over its limit', "Empty the mailbox, or raise the monitor's limit."),
  unknown_address: row(
    'test address vanished',
    'Create the address or its alias again. Check other addresses too.',
  ),
  refused: row(['mail rejected', 'session rejected'], "Search the server's log for the quoted response."),
  deferred: row('mail deferred', 'Look for a full disk, a stopped filter, overload or greylisting.'),
  refuses_all: row(
    'server rejects all our probes',
    `Look for a broken scanner or blocklist, which rejects real mail too. Otherwise [allowlist the
      probes](${allowlisting}).`,
  ),
  unanswered: row('no response to DATA', 'Look for a content filter that hangs.'),
  nothing: row(
    ['mail accepted, not back', 'not found', 'not received'],
    `Search the log for the quoted queue ID. Check the queue, the spam filter, and the forward or
      [responder](${noReply}).`,
  ),
  relayed: row(
    'mail delayed or lost',
    "Search the server's log for the test address. If it is not there, read the log of the probe's relay.",
  ),
  turned_away: row(
    'MX turns us away',
    `The server also defers or blocks the probe itself. Search its log for the response, and check the
      [allowlisting](${allowlisting}).`,
  ),
  late: row(['mail came back late', 'outgoing mail is late'], 'Look for a long queue or a slow filter.'),
  late_on_the_way_back: 'late',
  delayed: row(
    ['mail delayed', 'mail bounced'],
    'A server behind the MX did not take the message. Its report is quoted.',
  ),
  bounced: 'delayed',
  bounced_after_delay: 'delayed',
  copy_bounced: row(
    ['copy for', 'a copy bounced'],
    'The test address is an alias with a broken member. Check all of its members.',
  ),
  unstamped: row('not through the responder', 'Remove the forward or alias that bypasses the responder.'),
  responder_failed: row('responder failed', 'Run `mailscout-responder doctor` on the server.'),
  forward_blocked: row(
    'your policy blocks forwarding',
    "Allow it in [Microsoft's outbound spam policy](../testing/microsoft.md).",
  ),
  forward_bounced: row(
    ['outgoing mail bounced', 'outgoing mail delayed'],
    'Fix what the response names, at your provider or smart host.',
  ),
  forward_delayed: 'forward_bounced',
  verbatim: row([], "Read the incident's diagnosis, and search the server's log for any quoted response."),
}

export const seenByReporter: CauseRows<OfReporter> = {
  reporter_stopped: row(
    ['Postfix is not running', 'Exim is not running'],
    'Start it, and read in its log why it stopped.',
  ),
  reporter_deferred: row(
    ['queue stuck', 'outgoing mail stuck'],
    'The mail waits in your queue, and is not lost. `mailq` shows the reason, such as a stopped content ' +
      'filter or a full disk. Repair that, and flush the queue with `postqueue -f` or `exim -qff`.',
  ),
  reporter_queued: 'reporter_deferred',
  reporter_refused: row(
    ['mail deferred', 'mail rejected', 'mail bounced'],
    'Repair the part that is named, such as a milter or the disk, or search the log for the response.',
  ),
  reporter_rejected: 'reporter_refused',
  reporter_bounced: 'reporter_refused',
  reporter_held: row(
    'put on hold',
    'Remove the rule. Then release the mail with `postsuper -H` or `exim -Mt`.',
  ),
  reporter_discarded: row(['discarded', 'redirected elsewhere'], 'Find and remove the rule that does this.'),
  reporter_redirected: 'reporter_discarded',
  reporter_sent: row(
    ['lost in content filter', 'passed on, then lost', 'delivered', 'bypasses the responder'],
    `Follow the message into the filter's quarantine, the next server's log, or the address's aliases and
      rules.`,
  ),
  reporter_responder_ignored: row(
    ['responder ignores the test', 'responder cannot send its reply'],
    `Run \`mailscout-responder doctor\`, and see [No reply comes back](${noReply}).`,
  ),
  reporter_responder_failed: 'reporter_responder_ignored',
  reporter_reply_missing: row(
    'reply sent, but never arrived',
    'Check the outgoing queue and the smart host.',
  ),
}

export const ofProbes: CauseRows<OfProbe> = {
  no_results: row('no results from', `[Bring the probes back](${probeFails}).`),
  too_few_passing: row(['too few for a quorum', 'tests pass'], 'Repair the other probes, or add a location.'),
  mail_returns: 'too_few_passing',
  blocked: row(
    'our probe is blocked',
    `[Allowlist the probe](${allowlisting}), or have it removed from the quoted blocklist.`,
  ),
  not_run: row(
    'our probe could not run the test',
    `The monitor's **Tests** give the reason, such as a [private
      address](../testing/logins.md#monitor-private-addresses).`,
  ),
  own_network: row(
    ['our probe has no DNS or uplink', 'our probe has no route'],
    "Check the probe's resolver and network, including IPv6.",
  ),
  no_own_route: 'own_network',
  no_token: row(
    'no OAuth access token',
    '[Enter new credentials](../testing/logins.md#when-credentials-expire).',
  ),
  search_unfinished: row(
    'mailbox could not be searched',
    'Repair or empty the mailbox and its spam folders.',
  ),
  relay_cap: row(
    'tests skipped at the relay cap',
    'Use longer intervals, or [raise the cap](../operation/sending.md#sending-limits).',
  ),
  relay_failed: row(
    'our relay failed',
    "Check the password and the sending limits of the probe's mail account.",
  ),
  forward_mailbox_failed: row(
    [
      'our forward mailbox may be at fault',
      'our mailbox refused the forward',
      'forwarding server rejected',
      'forward refused',
    ],
    `Check the [forward mailbox](../testing/forward.md#the-forward-mailbox). If your server was rejected,
      check its reverse DNS and the blocklists.`,
  ),
}

/** These come before another cause. */
export const doubts: CauseRows<Doubt> = {
  not_verified: row(
    ['probe not verified', 'probe may be faulty'],
    "The cause that follows may be the probe's own. Click **Run the checks** on its page.",
  ),
  may_be_faulty: 'not_verified',
  may_be_greylisted: row('probe may be greylisted', `Wait, or [allowlist the probe](${allowlisting}).`),
  unknown_to_responder: row(
    ['responder may not know probe', 'forward may lack this probe'],
    "Add the probe's return address to the [responder](../testing/responder.md) or the forward.",
  ),
  not_in_forward: 'unknown_to_responder',
  never_passed: row(
    'probe has never passed',
    `The server may keep only this probe out. [Allowlist it](${allowlisting}).`,
  ),
}

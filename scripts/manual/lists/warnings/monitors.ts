import type { WarningKind } from '../../../../coordinator/core/warnings/kinds.ts'
import type { HelpWithAdvice } from './help.ts'

export const aboutMonitors = {
  failing_since_edit: {
    means: `The monitor worked, but no test has passed since its target or the forward mailbox was changed, so
      it sends no alerts. The warning opens after the monitor's maximum time to alert (18 minutes more if the
      server greylists), or 10 minutes after a change of the mailbox.`,
    todo: 'Correct the target or the forward, or repair the server.',
  },
  never_passed: {
    means: 'A new monitor is still pending after a day, so it sends no alerts.',
    todo: '[Finish its setup](../operation/troubleshooting.md#a-monitor-stays-pending), or pause it.',
  },
  mail_loss: {
    means: `The server accepts mail and loses some of it: 3 separate losses within 20 test messages, or 5
      within 150. The warning clears after 30 to 150 messages in a row have arrived.`,
    todo: "[Search the server's log](../alerts/warnings.md#lost-mail) for the lost messages.",
  },
  mail_rejected: {
    means: `The server rejects or bounces some test messages and accepts others. The thresholds are those of
      [lost mail](#mail_loss).`,
    todo: "Search the server's log for the response in the warning.",
  },
  forward_refused: {
    severeIf: "the bounce blames your server's address or reputation",
    means: 'Your forward bounces, although the forward mailbox works. These tests cannot show an outage.',
    todo: "Check the server's reverse DNS and the blocklists, and search its log for the response.",
  },
  location_failing: {
    means: `For an hour, tests have failed from some location while another passes. Real senders there may be
      kept out too. The warning says so if the probe itself may be the cause.`,
    todo: 'Check the firewall, DNS and routes from that location.',
  },
  sender_blocked: {
    means: `The server rejects one probe. Its results are disregarded until it passes again, so an outage may
      go unconfirmed. If all probes are rejected, you get an alert.`,
    todo: `[Allowlist the probe](../testing/allowlisting.md), or have it removed from the blocklist in the
      response.`,
  },
  filed_as_junk: {
    means: "Replies land in a probe's spam folder, or a mailbox check's messages land in its own.",
    todo: `Check the domain's [deliverability](../testing/deliverability.md), or that mailbox's filter. If
      many customers are affected, exempt the probe's return address from its provider's filter.`,
  },
  route_failing: {
    means: 'One MX host, IP version or second certificate fails its hourly check.',
    todo: `Repair the host, or leave it out of DNS for a day. If IPv6 fails for many monitors from one probe,
      check that probe's network.`,
  },
  former_mx: {
    means: `The monitor's **Host** left its domain's MX records over an hour ago, so its tests can pass while
      the mail goes elsewhere. An SMTP check without an address gets this warning on port 25, if another
      monitor tests the domain, and the host is no MX of any monitored domain.`,
    todo: '[Edit the monitor](../testing/changes.md), or mute the warning if you mean to test that host.',
  },
  certificate_expires: {
    means: `A certificate has 21 days left. With a lifetime of up to 100 days, the warning opens at 12 days,
      or at a quarter of the lifetime if that is less. Its urgency rises at 3 days and on the last day,
      without another message. A self-signed certificate that the monitor does not verify gets no warning.
      A mailbox check also watches its mailbox and its outgoing server.`,
    todo: 'Renew the certificate. If the warning stays, some server has not loaded the new one.',
  },
  near_limit: {
    means: "The mailbox has reached one of the monitor's `warn` thresholds.",
    todo: 'Empty the mailbox.',
  },
  search_unfinished: {
    means: "A mailbox check's messages are missing, and its folders cannot be searched for them.",
    todo: 'Repair or empty the spam folders.',
  },
  oauth_rejected: {
    means: 'The provider rejects the credentials, so nothing is tested.',
    todo: '[Enter new credentials](../testing/logins.md#when-credentials-expire).',
  },
  responder_outdated: {
    means: 'The responder has not replied since the root key was replaced, so the monitor sends no alerts.',
    todo: '[Update the responder](../operation/backups.md#replace-the-root-key).',
  },
} satisfies Partial<Record<WarningKind<'monitor'>, HelpWithAdvice>>

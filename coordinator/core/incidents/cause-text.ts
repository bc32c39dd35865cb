/** Writes the sentence for a cause. Nothing reads facts back out of it. */

import { withLoginAdvice } from '../../../common/dialogue/login-advice.ts'
import { formatDuration } from '../../../common/durations.ts'
import { type ForwardRefusal, isForwardRefusal, type ReasonCode } from '../../../common/reason-codes.ts'
import type { CauseCode, CauseFacts, Doubt } from './cause-facts.ts'
import { reporterText } from './reporter-text.ts'
import { vanishedText } from './unknown-address.ts'

export function causeText(facts: CauseFacts): string {
  const text = [explained(facts), ...missingVotes(facts)].join('; ')
  return facts.doubt === undefined ? text : `${doubts[facts.doubt]}: ${text}`
}

export const probesNamed = (names: readonly string[]): string =>
  `${names.length === 1 ? 'probe' : 'probes'} ${names.join(', ')}`

const missingVotes = ({ code, silent, uncounted }: CauseFacts): string[] => [
  ...(uncounted ? [`not counted: ${probesNamed(uncounted)}`] : []),
  ...(silent && code !== 'no_results' ? [`no results from ${probesNamed(silent)}`] : []),
]

function explained(facts: CauseFacts): string {
  const { code, direction, finding, preferred, host } = facts
  if (finding?.source === 'reporter')
    return reporterText(finding) + (preferred ? `; ${preferred.host} failed, so backup ${host} was used` : '')
  if (preferred !== undefined) {
    const first =
      preferred.code === 'no_route' ? `${preferred.host} has no address in DNS` : explained(preferred)
    return `${first}; backup ${host}: ${explained({ ...facts, preferred: undefined, host: undefined })}`
  }
  if (finding?.source === 'mx')
    return finding.is_certain
      ? `${explained(finding.answer)}; test mail ${notBack(facts)}`
      : `mail ${notBack(facts)}; the MX responds${responseBy(finding.answer)}`
  const prefix = direction === undefined ? '' : `${directions[direction]}: `
  const own = prefix + sentences[code](facts)
  if (finding?.source !== 'monitor') return own
  return finding.failure
    ? `${own}; ${finding.name} fails too: ${explained(finding.failure)}`
    : `${own}; mail for the ${finding.name} check arrives`
}

/** A doubt comes first, so that the reader sees at once that the problem may be on our side. */
const doubts: Record<Doubt, string> = {
  not_verified: 'probe not verified',
  may_be_faulty: 'probe may be faulty',
  may_be_greylisted: 'probe may be greylisted',
  unknown_to_responder: 'responder may not know probe',
  never_passed: 'probe has never passed',
  not_in_forward: 'forward may lack the return address of this probe',
}

const refusals: Record<ForwardRefusal, string> = {
  mailbox_refused: 'our forward mailbox refused the mail',
  sender_refused: 'the forwarding server was rejected',
  refusal_unclear: 'the forward was refused',
}

const directions = { incoming: 'incoming', outgoing: 'outgoing', both: 'both directions' }

const sentences: Record<CauseCode, (facts: CauseFacts) => string> = {
  no_results: ({ silent }) => `no results from ${silent ? probesNamed(silent) : 'any probe'}`,
  too_few_passing: ({ passing = [] }) =>
    `only ${passing.join(', ')} reporting, too few for a quorum: add a location`,
  mail_returns: () => 'mail returns',
  verbatim: ({ reason = '' }) => reason,
  no_token: ({ reason }) => reason ?? 'no OAuth access token',
  own_network: () => 'our probe has no working DNS or uplink',
  no_own_route: () => "our probe has no route to the server's IP version",
  search_unfinished: () => 'our probe could not search the whole mailbox: too much mail, or no access',
  relay_cap: ({ relay_per_hour }) => `tests skipped at the relay cap of ${relay_per_hour} messages an hour`,
  relay_failed: ({ relay }) => `our relay failed (${relay})`,
  forward_mailbox_failed: (facts) =>
    (isForwardRefusal(facts.reason_code)
      ? refusals[facts.reason_code]
      : 'our forward mailbox may be at fault') + (facts.is_bounce ? response(facts) : ''),
  not_run: () => 'our probe could not run the test',
  blocked: (facts) => `our probe is blocked${responseBy(facts)}`,
  refuses_all: (facts) => `all our locations are rejected${responseBy(facts)}`,
  late_on_the_way_back: (facts) => `reply delayed on its way back${after(facts)}${response(facts)}`,
  late: (facts) => `mail came back late${after(facts)}${response(facts)}`,
  no_route: (facts) => `no mail server found in DNS${response(facts)}`,
  no_connection: (facts) =>
    facts.stage === undefined || facts.stage === 'connect' ? notConnected(facts) : brokeOff(facts),
  no_tls: (facts) =>
    facts.certificate_problem === undefined
      ? `no TLS${responseBy(facts)}`
      : `certificate ${facts.certificate_problem}${by(facts)}`,
  no_login: (facts) => `login failed${responseBy(facts)}`,
  over_limit: ({ reason }) => reason ?? 'mailbox over limit',
  unknown_address: (facts) => vanishedText(responseBy(facts)),
  refused: (facts) =>
    `${facts.stage === 'auth' ? 'no usable login method' : `${what(facts)} rejected`}${responseBy(facts)}`,
  deferred: (facts) =>
    `${facts.stage === 'auth' ? 'login failed' : `${what(facts)} deferred`}${responseBy(facts)}`,
  unstamped: () => 'mail came back, but not through the responder',
  responder_failed: (facts) => `responder failed${response(facts)}`,
  bounced_after_delay: (facts) => `${what(facts)} bounced${response(facts)}`,
  bounced: (facts) => `${what(facts)} bounced${response(facts)}`,
  copy_bounced: (facts) => `copy for ${facts.recipient} bounced${response(facts)}; mail ${notBack(facts)}`,
  forward_blocked: () =>
    'forward blocked by your own policy: allow automatic forwarding in the outbound spam policy',
  forward_bounced: (facts) => `outgoing mail bounced${response(facts)}`,
  forward_delayed: (facts) => `outgoing mail delayed${response(facts)}`,
  delayed: (facts) => `${what(facts)} delayed${response(facts)}`,
  unanswered: (facts) => `no response to DATA, mail ${notBack(facts)}${by(facts)}`,
  relayed: (facts) =>
    `mail delayed or lost, ${notBack(facts)}, unknown if the MX got it (sent via ${facts.relay})`,
  nothing: (facts) => `mail accepted, ${notBack(facts)}${responseBy(facts)}`,
}

const what = ({ service, direction }: CauseFacts): string =>
  service ?? (direction === undefined ? 'incoming mail' : 'mail')
const response = (facts: CauseFacts): string =>
  facts.response === undefined ? '' : `: ${withLoginAdvice(facts.response)}`
const by = ({ host, is_bounce }: CauseFacts): string => (host === undefined || is_bounce ? '' : ` (${host})`)
const responseBy = (facts: CauseFacts): string => response(facts) + by(facts)
const after = ({ late_ms }: CauseFacts): string =>
  late_ms === undefined ? '' : `, after ${formatDuration(late_ms)}`

const uncounted: Partial<Record<ReasonCode, string>> = {
  only_auto_reply: 'an automatic reply',
  only_report: 'a report about it',
  only_quote: 'a message that quotes it',
}

export function notBack({ direction, in_mailbox, reason_code, timeout_s = 0 }: CauseFacts): string {
  const awaited = direction === 'outgoing' ? 'received' : in_mailbox ? 'found' : 'back'
  const instead = reason_code && uncounted[reason_code]
  return `not ${awaited} in ${formatDuration(timeout_s * 1000)}${instead ? `, only ${instead}` : ''}`
}

const connectionFailures: Partial<Record<ReasonCode, [event: string, preposition: string]>> = {
  connection_refused: ['connection refused', 'by'],
  connection_reset: ['connection reset', 'by'],
  no_route: ['no route', 'to'],
  timed_out: ['timed out connecting', 'to'],
}

export const connectionFailureOf = ({ reason_code = 'session_failed' }: CauseFacts): [string, string] =>
  connectionFailures[reason_code] ?? ['no connection', 'to']

function notConnected(facts: CauseFacts): string {
  const [event, preposition] = connectionFailureOf(facts)
  return `${event} ${preposition} ${facts.host ?? 'the mail server'}`
}

export const hasTimedOut = ({ reason_code }: CauseFacts): boolean =>
  reason_code === 'timed_out' || reason_code === 'greeting_unfinished'

const brokeOff = (facts: CauseFacts): string =>
  `${hasTimedOut(facts) ? 'timed out' : 'connection lost'} at ${facts.stage}${responseBy(facts)}`

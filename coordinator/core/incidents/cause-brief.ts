/** The short form of each cause. cause-text.ts has the whole sentences. */
import { loginAdvice } from '../../../common/dialogue/login-advice.ts'
import { formatDuration } from '../../../common/durations.ts'
import { type ForwardRefusal, isForwardRefusal } from '../../../common/reason-codes.ts'
import { type Brief, briefly, followedBy, ledBy, notesOf, shortestOf } from '../notifications/brief.ts'
import type { CauseCode, CauseFacts, Doubt } from './cause-facts.ts'
import { connectionFailureOf, hasTimedOut, notBack, probesNamed } from './cause-text.ts'
import { reporterBrief } from './reporter-brief.ts'
import { gistOf, isUnreachable, withGist } from './response-gist.ts'
import { vanishedBrief } from './unknown-address.ts'

/** `knownHost`: a server that the message has already named. Undefined if only the sentence is known. */
export function causeBrief(facts: CauseFacts, knownHost?: string): Brief | undefined {
  const { code, doubt, silent, uncounted } = facts
  if (code === 'verbatim') return undefined
  const own = explained(facts.host === knownHost ? { ...facts, host: undefined } : facts)
  const notes = notesOf(
    ...(own.notes ?? []),
    uncounted && `Not counted: ${probesNamed(uncounted)}`,
    silent && code !== 'no_results' && `No results from ${probesNamed(silent)}`,
  )
  const brief = { ...own, host: own.host === knownHost ? undefined : own.host, notes }
  return doubt === undefined ? brief : ledBy(`${doubts[doubt]}: `, brief)
}

const doubts: Record<Doubt, string> = {
  not_verified: 'probe not verified',
  may_be_faulty: 'probe may be faulty',
  may_be_greylisted: 'probe may be greylisted',
  unknown_to_responder: 'responder may not know probe',
  never_passed: 'probe has never passed',
  not_in_forward: 'forward may lack this probe',
}

function explained(facts: CauseFacts): Brief {
  const { code, finding, preferred } = facts
  if (finding?.source === 'reporter') return reporterBrief(finding)
  if (finding?.source === 'mx' && finding.is_certain && !preferred) return explained(finding.answer)
  const own = briefs[code](facts)
  if (preferred !== undefined) {
    const { host } = preferred
    const first =
      preferred.code === 'no_route' ? { forms: ['no address in DNS'], host } : explained(preferred)
    return { ...ledBy('primary MX: ', first), notes: [`Backup MX: ${shortestOf(own)}`] }
  }
  if (finding?.source === 'mx') return served(`mail ${missing(facts)}, MX turns us away`, finding.answer)
  if (finding?.source !== 'monitor' || !finding.failure) return own
  const also = `${finding.name} fails too: ${shortestOf(explained(finding.failure))}`
  return { ...own, notes: [...(own.notes ?? []), also] }
}

/** An event with the server's response and name. */
const served = (event: string, facts: CauseFacts): Brief => ({ forms: [event], ...sourceOf(facts) })

const sourceOf = ({ response, host, is_bounce }: CauseFacts) => ({
  quote: response,
  host: is_bounce ? undefined : host,
})

function refusal(event: string, facts: CauseFacts): Brief {
  const { response, is_bounce } = facts
  const onward = is_bounce && isUnreachable(response) ? 'next hop unreachable' : undefined
  return served(withGist(event, gistOf(response) ?? onward), facts)
}

const what = ({ service, direction }: CauseFacts): string => {
  if (service !== undefined) return 'session'
  return direction === 'outgoing' ? 'outgoing mail' : 'mail'
}

/** A mailbox check talks to several servers, so it says which one failed. */
function sided({ direction, in_mailbox, service }: CauseFacts, brief: Brief): Brief {
  if (direction === 'outgoing') return ledBy('outgoing: ', brief)
  return in_mailbox && service ? ledBy('mailbox: ', brief) : brief
}

const missing = ({ direction, in_mailbox }: CauseFacts): string =>
  direction === 'outgoing' || in_mailbox ? 'not delivered' : 'not back'

/** A notice of delay may have said why. */
function late(event: string, { late_ms, response }: CauseFacts): Brief {
  const brief = { forms: [event], quote: response }
  return late_ms === undefined ? brief : followedBy(brief, `, took ${formatDuration(late_ms)}`)
}

const refusals: Record<ForwardRefusal, string> = {
  mailbox_refused: 'our mailbox refused the forward',
  sender_refused: 'forwarding server rejected',
  refusal_unclear: 'forward refused',
}

const briefs: Record<CauseCode, (facts: CauseFacts) => Brief> = {
  no_results: ({ silent }) =>
    silent
      ? briefly(`no results from ${probesNamed(silent)}`, 'probes send no results')
      : briefly('no results from any probe'),
  too_few_passing: ({ passing = [] }) => ({
    forms: [`only ${passing.join(', ')} reporting, too few for a quorum`, 'too few locations report'],
    notes: ['Add a location'],
  }),
  mail_returns: () => briefly('tests pass'),
  verbatim: ({ reason }) => ({ forms: ['tests fail'], notes: notesOf(reason) }),
  no_token: ({ reason }) => ({ forms: ['no OAuth access token'], notes: notesOf(reason) }),
  own_network: () => briefly('our probe has no DNS or uplink'),
  no_own_route: () =>
    briefly("our probe has no route to the server's IP version", 'our probe has no route to it'),
  search_unfinished: () => briefly('mailbox could not be searched'),
  relay_cap: ({ relay_per_hour }) =>
    followedBy(briefly('tests skipped at the relay cap'), ` of ${relay_per_hour} messages an hour`),
  relay_failed: ({ relay }) => ({ forms: ['our relay failed'], host: relay }),
  forward_mailbox_failed: ({ reason_code, is_bounce, response }) => ({
    forms: [isForwardRefusal(reason_code) ? refusals[reason_code] : 'our forward mailbox may be at fault'],
    quote: is_bounce ? response : undefined,
  }),
  not_run: () => briefly('our probe could not run the test'),
  blocked: (facts) => served('our probe is blocked', facts),
  refuses_all: (facts) => refusal('server rejects all our probes', facts),
  late_on_the_way_back: (facts) => late('outgoing mail is late', facts),
  late: (facts) => late('mail came back late', facts),
  no_route: (facts) => sided(facts, briefly('no mail server found in DNS')),
  no_connection: (facts) => sided(facts, notConnected(facts)),
  no_tls: (facts) => sided(facts, noTls(facts)),
  no_login: noLogin,
  over_limit: ({ reason }) => ({ forms: ['mailbox over its limit'], notes: notesOf(reason) }),
  unknown_address: (facts) => ({ ...sourceOf(facts), ...vanishedBrief }),
  refused: (facts) =>
    facts.stage === 'auth'
      ? sided(facts, served('no usable login method', facts))
      : refusal(`${what(facts)} rejected`, facts),
  deferred: (facts) => (facts.stage === 'auth' ? noLogin(facts) : refusal(`${what(facts)} deferred`, facts)),
  unstamped: () => briefly('mail came back, but not through the responder', 'mail bypasses the responder'),
  responder_failed: (facts) => served('responder failed', facts),
  bounced_after_delay: (facts) => refusal(`${what(facts)} bounced`, facts),
  bounced: (facts) => refusal(`${what(facts)} bounced`, facts),
  copy_bounced: (facts) => ({
    forms: [`copy for ${facts.recipient}`, 'a copy'].map((copy) => `mail ${missing(facts)}, ${copy} bounced`),
    quote: facts.response,
  }),
  forward_blocked: () => ({
    forms: ['your policy blocks forwarding'],
    notes: ['Allow it in the outbound spam policy'],
  }),
  forward_bounced: (facts) => refusal('outgoing mail bounced', facts),
  forward_delayed: (facts) => refusal('outgoing mail delayed', facts),
  delayed: (facts) => refusal(`${what(facts)} delayed`, facts),
  unanswered: ({ host }) => ({ forms: ['no response to DATA'], host }),
  relayed: (facts) => followedBy(briefly('mail delayed or lost'), `, ${notBack(facts)}`),
  nothing(facts) {
    const accepted = `${facts.direction === 'outgoing' ? 'outgoing mail' : 'mail'} accepted`
    return { ...sourceOf(facts), forms: [`${accepted}, ${notBack(facts)}`, `${accepted}, ${missing(facts)}`] }
  },
}

function notConnected(facts: CauseFacts): Brief {
  const { stage = 'connect', host } = facts
  if (stage !== 'connect')
    return followedBy(
      served(hasTimedOut(facts) ? 'session timed out' : 'connection lost', facts),
      ` at ${stage}`,
    )
  const [event, preposition] = connectionFailureOf(facts)
  const shortest = facts.reason_code === 'no_route' ? 'no route to host' : event
  return host === undefined ? briefly(shortest) : briefly(`${event} ${preposition} ${host}`, shortest)
}

function noTls(facts: CauseFacts): Brief {
  const { certificate_problem: problem, reason_code, host } = facts
  if (problem === undefined)
    return served(reason_code === 'tls_not_offered' ? 'TLS not offered' : 'TLS handshake failed', facts)
  // An expiry is short enough as it is. A wrong name or issuer is not.
  const shorter = /^[\w -]{1,24}$/.test(problem) ? [] : ['certificate not valid']
  return { forms: [`certificate ${problem}`, ...shorter], host }
}

function noLogin(facts: CauseFacts): Brief {
  const advice = loginAdvice(facts.response ?? '')
  // The provider's own response is long, and misleading where there is advice.
  const brief = advice
    ? { forms: ['provider blocks the login'], notes: [advice] }
    : refusal('login failed', facts)
  return sided(facts, brief)
}

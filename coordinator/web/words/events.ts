/** The events of an incident as sentences. An event that this page does not know is shown as plain facts. */
import type { VoteView } from '../../core/judgement/evidence.ts'
import type { IncidentEventType } from '../../store/incidents/incident-log.ts'
import { asSentence } from '../api/problem.ts'
import type { IncidentEvent, IncidentVantage, Interval } from '../api/resources.ts'
import { type Kind, type Said, say } from './kinds.ts'
import { intervalWords } from './legs.ts'
import { plainFacts } from './plain-facts.ts'
import { dayOf, howLong, timeOf, zonedTime } from './time.ts'
import { humanise } from './verdicts.ts'

export type EventWords = { title: string; text: string | null; votes: IncidentVantage[] }

type Detail = Readonly<Record<string, unknown>>

const titles: Record<IncidentEventType, (detail: Detail) => Said> = {
  opened: (detail) => {
    if (detail.kind === 'unconfirmed') return 'Opened as unconfirmed'
    if (detail.flapping !== true) return 'Incident opened'
    const [mail, service] = ['Incident opened: mail comes and goes', 'Incident opened: it comes and goes']
    return { mail, service }
  },
  confirmed: () => 'Confirmed: the quorum agrees',
  witnessed: () => ({
    mail: 'A quorum sees mail fail; our own health is not proven',
    service: 'A quorum sees the service fail; our own health is not proven',
  }),
  passes_again: () => ({
    mail: 'A quorum no longer sees mail fail',
    service: 'A quorum no longer sees the service fail',
  }),
  returned_late: (detail) =>
    `A mail came back late${word(detail.region) === null ? '' : ` to ${word(detail.region)}`}`,
  paged: (detail) => `Paging ${names(detail.to) ?? 'somebody'}`,
  joined: (detail) => `Nobody is paged: the SMS of incident ${word(detail.code) ?? ''} cover this too`,
  page_suppressed_by_maintenance: () => 'Nobody is paged in maintenance',
  page_suppressed_by_flapping: () => 'Nobody is paged: two notices went out within the past hour',
  page_suppressed_by_blind_spell: () => 'The operator is not paged: many monitors cannot be judged at once',
  page_held_by_fleet_guard: (detail) => `Paging waits: ${detail.failing} mail domains fail at once`,
  nobody_to_page: () => 'Nobody to page in this step',
  no_policy: () => 'Nobody is paged',
  policy_exhausted: () => 'The escalation policy has no further step',
  policy_changed: (detail) => {
    const to = names(detail.to)
    return to === null ? 'The escalation has changed' : `The escalation has changed: paging ${to}`
  },
  page_accepted: (detail) => `SMS accepted by ${word(detail.gateway) ?? 'the gateway'}`,
  page_failed: () => 'No gateway took the SMS',
  page_cancelled: () => 'SMS cancelled',
  all_clear_waits: () => ({
    mail: 'Mail is back: the all-clear waits',
    service: 'The service works again: the all-clear waits',
  }),
  fails_again: () => ({ mail: 'Mail fails again', service: 'The service fails again' }),
  acknowledged: (detail) => `Acknowledged${byWhom(detail.by)}`,
  next_called: (detail) => `Next person called at once${byWhom(detail.by)}`,
  fleet_acknowledged: () => 'The operator is looking into the many failures',
  resolved: (detail) =>
    detail.over_before_heard === true
      ? 'Over before we heard of it'
      : { mail: 'Resolved: mail comes back', service: 'Resolved: the service works again' },
  resolved_by_hand: (detail) => `Resolved by hand${byWhom(detail.by)}`,
  monitor_deleted: (detail) => `Closed, because the monitor was deleted${byWhom(detail.by)}`,
  monitor_paused: (detail) => `Closed, because the monitor was paused${byWhom(detail.by)}`,
  target_changed: () => ({
    mail: 'Closed, because another address is monitored now',
    service: 'Closed, because another service is monitored now',
  }),
}

const texts: Partial<Record<IncidentEventType, (detail: Detail) => string | null>> = {
  opened: causeText,
  confirmed: causeText,
  returned_late: returnText,
  paged: (detail) =>
    typeof detail.round === 'number' && detail.round > 0
      ? `Round ${detail.round + 1} of the escalation policy`
      : null,
  joined: () =>
    'Both are outages of one mail system. If that incident ends first, this one gets an SMS of its own.',
  page_suppressed_by_maintenance: (detail) => untilText(detail),
  page_suppressed_by_blind_spell: (detail) => {
    const code = word(detail.code)
    return code === null ? null : `One page covers them all, with the code ${code}.`
  },
  page_held_by_fleet_guard: (detail) => {
    const until = word(detail.until)
    return until === null
      ? null
      : `The fault may be ours. If it is still open at ${zonedTime(until)}, customers are paged.`
  },
  nobody_to_page: (detail) =>
    detail.recipient === 'operator'
      ? 'Set MAILSCOUT_OPERATOR_PHONE on the coordinator.'
      : 'The contacts of this step have no phone number. Add one under Contacts.',
  no_policy: () => 'The monitor has no escalation policy. Set its escalation_policy_id.',
  all_clear_waits: () =>
    'It is sent once all has worked for half an hour or more. Nobody else is paged unless it fails again.',
  page_accepted: (detail) => toWhom(detail),
  page_failed: (detail) => toWhom(detail),
  page_cancelled: (detail) => toWhom(detail),
}

export function eventWords(
  { type, detail }: Pick<IncidentEvent, 'type' | 'detail'>,
  kind: Kind = 'roundtrip',
): EventWords {
  const known = isObject(detail) ? detail : {}
  const title = Object.hasOwn(titles, type) ? titles[type as IncidentEventType] : undefined
  if (title === undefined)
    return { title: humanise(type), text: plainFacts(detail).join(' · ') || null, votes: [] }
  return {
    title: say(title(known), kind),
    text: texts[type as IncidentEventType]?.(known) ?? null,
    votes: votesOf(known.votes),
  }
}

const verdictOfVote: Record<VoteView['vote'], IncidentVantage['verdict']> = {
  pass: 'pass',
  fail: 'fail',
  abstain: 'abstain',
  missing: 'no_data',
}

function votesOf(votes: unknown): IncidentVantage[] {
  if (!Array.isArray(votes)) return []
  return votes.filter(isObject).map((vote) => {
    const { probe_id, region, vote: cast, outcome } = vote as unknown as VoteView
    return { probe_id, region, verdict: verdictOfVote[cast] ?? 'no_data', outcome }
  })
}

function causeText(detail: Detail): string | null {
  const text = isObject(detail.cause) ? word(detail.cause.text) : null
  return text === null ? null : asSentence(text)
}

/** When the mail came back and where it was held, as far as the two clocks can tell. */
function returnText({ rtt_ms, stamp_at, place, return_ms, outbound_ms }: Detail): string {
  const after = typeof rtt_ms === 'number' ? `After ${howLong(rtt_ms)}` : 'After its deadline'
  const stamp = word(stamp_at)
  const stamped = stamp === null ? '' : `, stamped at ${zonedTime(stamp, true)} by the clock of your server`
  const legs = isInterval(outbound_ms) && isInterval(return_ms)
  const ways = legs ? ` Out: ${intervalWords(outbound_ms)}; back: ${intervalWords(return_ms)}.` : ''
  return `${after}${stamped}.${place === 'return_leg' ? ' It was held on its way back.' : ''}${ways}`
}

const isInterval = (value: unknown): value is Interval =>
  isObject(value) && typeof value.min === 'number' && typeof value.max === 'number'

const untilText = (detail: Detail): string | null => {
  const until = word(detail.until)
  if (until === null) return null
  const when = `${dayOf(until, timeOf(until))} ${zonedTime(until)}`
  return `If it is still open when maintenance ends, ${when}, the escalation starts then.`
}

const toWhom = (detail: Detail): string | null => (word(detail.to) === null ? null : `To ${word(detail.to)}`)
const word = (value: unknown): string | null => (typeof value === 'string' && value !== '' ? value : null)
const names = (value: unknown): string | null =>
  Array.isArray(value) && value.length > 0
    ? value.map((name) => (name === 'operator' ? 'the operator' : String(name))).join(', ')
    : null

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const byWhom = (name: unknown): string => (word(name) === null ? '' : ` by ${word(name)}`)

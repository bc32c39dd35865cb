/** An incident's events as sentences. An unknown event type is shown as name-value pairs. */

import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import type { VoteView } from '../../core/evaluation/evidence.ts'
import { receiptMsMax } from '../../core/notifications/receipts.ts'
import type { ReplyOutcome } from '../../core/notifications/sms/reply.ts'
import { asSentence } from '../api/problem.ts'
import type { IncidentEvent, IncidentLocation, Interval } from '../api/resources.ts'
import { channelName } from './destinations.ts'
import { failedAttemptText, failedAttemptTitle } from './failed-attempts.ts'
import { type KindText, textForKind } from './kinds.ts'
import { intervalText } from './legs.ts'
import { plainFacts } from './plain-facts.ts'
import { dayOf, howLong, timeOf, zonedTime } from './time.ts'
import { humanise } from './verdicts.ts'

export type EventText = { title: string; text: string | null; votes: IncidentLocation[] }

type Detail = Readonly<Record<string, unknown>>

const titles: Record<IncidentEventType, (detail: Detail) => KindText> = {
  opened: (detail) => {
    if (detail.kind === 'unconfirmed') return 'Opened as unconfirmed'
    if (detail.flapping !== true) return 'Incident opened'
    return 'Incident opened: the monitor is flapping'
  },
  confirmed: () => 'Outage confirmed',
  diagnosed: () => 'Cause found',
  cause_changed: ({ is_last }) => `The failure changed${is_last ? '; further changes are not listed' : ''}`,
  witnessed: () => 'Enough locations are failing, but their self-checks have not passed',
  passes_again: () => 'Tests no longer fail from enough locations',
  returned_late: (detail) =>
    `A reply arrived late${nonEmptyText(detail.region) === null ? '' : ` at ${nonEmptyText(detail.region)}`}`,
  paged: (detail) => `Alerting ${names(detail.to) ?? 'contacts'}`,
  team_alerted: () => 'Alerting the operator’s team',
  team_unreached: () => 'The operator’s team was not reached',
  team_acknowledged: () => 'Acknowledged by the operator’s team',
  joined: (detail) => `Grouped with incident ${nonEmptyText(detail.code) ?? ''}`,
  page_suppressed_by_maintenance: () => 'Alert suppressed during maintenance',
  page_suppressed_by_flapping: () => 'Alert not repeated: the monitor is flapping',
  page_suppressed_by_blind_spell: () =>
    'No separate alert to the operator: this is part of a monitoring outage',
  explained_by_fault: () => 'Explained by a fault in the monitoring',
  page_held_by_fleet_guard: (detail) =>
    `Mass-outage hold: alert delayed because ${detail.failing} mail domains are failing at once`,
  nobody_to_page: () => 'No one to alert in this step',
  no_policy: () => 'No alert sent',
  policy_exhausted: () => 'Reached the end of the escalation policy',
  policy_changed: (detail) => {
    const to = names(detail.to)
    return to === null ? 'Escalation policy changed' : `Escalation policy changed: alerting ${to}`
  },
  page_accepted: (detail) =>
    byChannel(detail, 'sent') ?? `SMS accepted by ${nonEmptyText(detail.gateway) ?? 'the gateway'}`,
  page_attempt_failed: failedAttemptTitle,
  page_failed: (detail) => byChannel(detail, 'not sent') ?? 'No gateway accepted the SMS',
  page_cancelled: (detail) => (nonEmptyText(detail.channel) === null ? 'SMS cancelled' : 'Alert cancelled'),
  page_delivered: (detail) =>
    detail.channel === 'voice' ? 'Call answered by a person or voicemail' : 'SMS delivered',
  page_undelivered: (detail) => (detail.channel === 'voice' ? 'Call failed' : 'SMS not delivered'),
  page_unanswered: () => 'Call not answered',
  page_receipt_missing: () => `No delivery receipt within ${howLong(receiptMsMax)}`,
  all_clear_waits: () => 'Tests are passing again; the message about the recovery is delayed',
  fails_again: () => 'Tests are failing again',
  acknowledged: (detail) => `Acknowledged${byWhom(detail.by)}`,
  reply_received: ({ by }) => `SMS reply${nonEmptyText(by) === null ? '' : ` from ${names([by])}`}`,
  reminded: () => 'Reminder sent: the incident is acknowledged and still open',
  next_called: (detail) => `Escalated to the next step${byWhom(detail.by)}`,
  fleet_acknowledged: () => 'The operator acknowledged the mass outage',
  resolved: (detail) =>
    detail.over_before_heard === true
      ? 'Resolved: the outage ended before its results arrived'
      : { mail: 'Resolved: mail is working again', service: 'Resolved: the service is working again' },
  resolved_by_hand: (detail) => `Closed manually${byWhom(detail.by)}`,
  monitor_deleted: (detail) => `Closed because the monitor was deleted${byWhom(detail.by)}`,
  monitor_paused: (detail) => `Closed because the monitor was paused${byWhom(detail.by)}`,
  target_changed: () => 'Closed because the monitor’s target was changed',
  root_key_replaced: () => 'Closed because the root key was replaced',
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
    'Both monitors are in the same mail system. Whoever was alerted to that incident gets an update.',
  page_suppressed_by_maintenance: (detail) => untilText(detail),
  page_suppressed_by_blind_spell: (detail) => {
    const code = nonEmptyText(detail.code)
    return code === null ? null : `One alert, with code ${code}, covers all affected monitors.`
  },
  page_held_by_fleet_guard: (detail) => {
    const until = nonEmptyText(detail.until)
    return until === null
      ? null
      : `The probes may be at fault. Customers are alerted at ${zonedTime(until)} if this is still open.`
  },
  nobody_to_page: (detail) =>
    detail.recipient === 'operator'
      ? 'The operator has no working destination for alerts about Mailscout.'
      : 'The contacts in this step have no working destination. Add one under Alerts > Contacts.',
  no_policy: () => 'The monitor has no escalation policy. Edit the monitor to choose one.',
  all_clear_waits: () => 'The monitor is flapping, so people get it once tests have kept passing.',
  page_accepted: (detail) => toWhom(detail),
  page_attempt_failed: failedAttemptText,
  page_failed: (detail) => [toWhom(detail), nonEmptyText(detail.error)].filter(Boolean).join(': ') || null,
  reply_received: ({ outcome }) => replyOutcomes[outcome as ReplyOutcome] ?? null,
  diagnosed: causeText,
  cause_changed: causeText,
  page_cancelled: (detail) => toWhom(detail),
  page_delivered: (detail) => toWhom(detail),
  page_undelivered: receiptText,
  page_unanswered: receiptText,
  page_receipt_missing: receiptText,
}

const replyOutcomes: Record<ReplyOutcome, string> = {
  acknowledged: 'It acknowledged the incident.',
  already_acknowledged: 'The incident had been acknowledged before.',
  over: 'The incident was no longer open by then.',
  not_included: 'It acknowledged nothing, because the escalation does not include its sender.',
  no_contact: 'It acknowledged nothing, because its number no longer belongs to a contact.',
  in_dashboard: 'It acknowledged nothing, because it followed a warning.',
  nothing_open: 'It acknowledged nothing, because the last message needed no answer.',
  not_understood: 'It was not understood, and acknowledged nothing.',
  unknown_code: 'It acknowledged nothing, because its code was in no alert to that number.',
  which_alert: 'It acknowledged nothing, because it had no code and could have meant another message.',
  opt_out: 'It opted out, so that number gets no SMS until it replies START.',
  opt_in: 'It opted in again, so that number gets SMS again.',
  not_alerted: 'It had this incident’s code, but came from a number that was not alerted.',
}

export function eventText(
  { type, detail }: Pick<IncidentEvent, 'type' | 'detail'>,
  kind: Kind = 'roundtrip',
): EventText {
  const title = Object.hasOwn(titles, type) ? titles[type as IncidentEventType] : undefined
  if (title === undefined)
    return { title: humanise(type), text: plainFacts(detail).join(' · ') || null, votes: [] }
  return {
    title: textForKind(title(detail), kind),
    text: texts[type as IncidentEventType]?.(detail) ?? null,
    votes: votesOf(detail.votes),
  }
}

const verdictOfVote: Record<VoteView['vote'], IncidentLocation['verdict']> = {
  pass: 'pass',
  fail: 'fail',
  abstain: 'abstain',
  missing: 'no_data',
}

function votesOf(votes: unknown): IncidentLocation[] {
  if (!Array.isArray(votes)) return []
  return votes.filter(isObject).map((vote) => {
    const { probe_id, region, vote: cast, outcome } = vote as unknown as VoteView
    return { probe_id, region, verdict: verdictOfVote[cast] ?? 'no_data', outcome }
  })
}

function receiptText(detail: Detail): string {
  const via = detail.channel === 'voice' ? '' : ` via ${nonEmptyText(detail.gateway)}`
  const response = nonEmptyText(detail.said) === null ? '' : `: ${detail.said}`
  return `${toWhom(detail)}${via}${response}.${detail.moves_on === true ? ' Trying the next gateway.' : ''}`
}

function causeText(detail: Detail): string | null {
  const text = isObject(detail.cause) ? nonEmptyText(detail.cause.text) : null
  return text === null ? null : asSentence(text)
}

/** When the reply arrived and where it was delayed, as far as the two clocks allow that to be determined. */
function returnText({ rtt_ms, stamp_at, place, return_ms, outbound_ms }: Detail): string {
  const after = typeof rtt_ms === 'number' ? `After ${howLong(rtt_ms)}` : 'After the timeout'
  const stamp = nonEmptyText(stamp_at)
  const stamped = stamp === null ? '' : `; your server’s timestamp is ${zonedTime(stamp, true)}`
  const legs = isInterval(outbound_ms) && isInterval(return_ms)
  const ways = legs
    ? ` Delivery time: ${intervalText(outbound_ms)}; return time: ${intervalText(return_ms)}.`
    : ''
  return `${after}${stamped}.${place === 'return_leg' ? ' The reply was delayed.' : ''}${ways}`
}

const isInterval = (value: unknown): value is Interval =>
  isObject(value) && typeof value.min === 'number' && typeof value.max === 'number'

const untilText = (detail: Detail): string | null => {
  const until = nonEmptyText(detail.until)
  if (until === null) return null
  const when = `${dayOf(until, timeOf(until))} ${zonedTime(until)}`
  return `Maintenance ends ${when}. Alerting starts after that if the incident is still open.`
}

/** Null for an SMS, whose events have no `channel`. */
const byChannel = ({ channel }: Detail, verb: string): string | null =>
  typeof channel === 'string' ? `Notification ${verb} by ${channelName(channel)}` : null

const toWhom = (detail: Detail): string | null =>
  nonEmptyText(detail.to) === null ? null : `To ${nonEmptyText(detail.to)}`
const nonEmptyText = (value: unknown): string | null =>
  typeof value === 'string' && value !== '' ? value : null
const names = (value: unknown): string | null =>
  Array.isArray(value) && value.length > 0
    ? value.map((name) => (name === 'operator' ? 'the operator' : String(name))).join(', ')
    : null

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const byWhom = (name: unknown): string => (nonEmptyText(name) === null ? '' : ` by ${nonEmptyText(name)}`)

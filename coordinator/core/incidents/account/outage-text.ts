/** The first paragraph of an account: what failed, from when to when, and how the incident ended. */
import { formatDuration, minuteMs, secondMs } from '../../../../common/durations.ts'
import { isService, senderOf } from '../../../../common/monitor-types/kinds.ts'
import { lostAround, lostMsIn, outageBounds, outageOf } from '../../history/outage.ts'
import type { Ending } from '../../notifications/alert.ts'
import { outageLength } from '../../text/uptime.ts'
import type { Clock } from './clock.ts'
import type { AccountFacts } from './facts.ts'

/** It begins a sentence. */
function subjectOf({ monitor_kind: kind, domain, monitor_name }: AccountFacts): string {
  if (domain === null) return `The monitor “${monitor_name}”`
  if (isService(kind)) return `${kind.toUpperCase()} for ${domain}`
  return senderOf(kind) === 'customer' ? `Outgoing e-mail from ${domain}` : `E-mail for ${domain}`
}

export function outageSentences(facts: AccountFacts, clock: Clock): string[] {
  const told = facts.kind === 'down' ? confirmed(facts, clock) : unconfirmed(facts, clock)
  const lost = lostAround(facts.times).map(
    ({ start_ms, end_ms }) =>
      `The results from ${clock.at(start_ms)} to ${clock.at(end_ms)} were lost when a backup was restored, ` +
      'and that time is not counted.',
  )
  return [...corrected(facts), ...told, ...lost, ...closing(facts, clock)]
}

/** It comes first, so that nobody forwards what the tests showed as the last word. */
function corrected({ correction }: AccountFacts): string[] {
  if (correction === undefined) return []
  const what = correction.is_outage ? 'a real outage' : 'no outage'
  return [
    `The operator has marked this as ${what}: “${correction.reason}”`,
    'The tests had shown the following.',
  ]
}

function confirmed(facts: AccountFacts, clock: Clock): string[] {
  const { times, ending, now_ms } = facts
  const { earliest_start_ms, latest_start_ms, earliest_end_ms, latest_end_ms } = outageBounds(times)
  const { start_ms, is_upper_bound, lost_ms = 0 } = outageOf(times)
  const subject = subjectOf(facts)
  const began =
    earliest_start_ms === null
      ? `at ${clock.at(latest_start_ms)} or earlier`
      : clock.between(earliest_start_ms, latest_start_ms)
  if (earliest_end_ms === null || latest_end_ms === null) {
    const minutes = Math.max(
      1,
      (is_upper_bound ? Math.ceil : Math.floor)((now_ms - start_ms - lost_ms) / minuteMs),
    )
    const length = is_upper_bound
      ? `up to ${outageLength(minutes * minuteMs)}`
      : `${formatDuration(minutes * minuteMs)} or longer`
    return [`${subject} has been down for ${length}.`, `The outage began on ${clock.day}, ${began}.`]
  }
  const failing = { start_ms: latest_start_ms, end_ms: earliest_end_ms }
  const shortestMs = earliest_end_ms - latest_start_ms - lostMsIn(times, failing)
  // Without a pass, the end is only the time at which the incident was closed.
  const hasEnd = ending === 'resolved' && times.first_pass_ms !== null
  const lengths = [
    ...(shortestMs < secondMs ? [] : [`at least ${formatDuration(shortestMs)}`]),
    ...(hasEnd && is_upper_bound ? [`at most ${outageLength(latest_end_ms - start_ms)}`] : []),
  ]
  const end =
    ending === 'resolved'
      ? `ended ${clock.between(earliest_end_ms, latest_end_ms)}`
      : `tests still failed at ${clock.at(earliest_end_ms)}`
  const isEndTold = ending === 'resolved' || shortestMs >= secondMs
  return [
    `${subject} was down on ${clock.day}${lengths.length === 0 ? '' : `, for ${lengths.join(' and ')}`}.`,
    `The outage began ${began}${isEndTold ? `, and ${end}` : ''}.`,
  ]
}

function unconfirmed(facts: AccountFacts, clock: Clock): string[] {
  const { may_be_down, times, ending } = facts
  const subject = subjectOf(facts)
  const from = `${clock.at(times.since_ms)} on ${clock.day}`
  if (times.resolved_ms === null) {
    const reason = 'because too few test locations have a reliable result'
    return may_be_down
      ? [`${subject} may be down.`, `Tests have failed since ${from}, but that is not confirmed, ${reason}.`]
      : [`${subject} has had an unknown status since ${from}, ${reason}.`]
  }
  const span = `on ${clock.day}, from ${clock.at(times.since_ms)} to ${clock.at(times.resolved_ms)}`
  const reason = 'because too few test locations had a reliable result'
  const told = may_be_down
    ? [`${subject} may have been down ${span}.`, `Tests failed, but no outage was confirmed, ${reason}.`]
    : [`${subject} had an unknown status ${span}, ${reason}.`]
  return ending === 'resolved' ? [...told, 'After that, tests showed no outage.'] : told
}

const reasons: Record<Exclude<Ending, 'resolved'>, string> = {
  resolved_by_hand: '',
  monitor_deleted: ', because the monitor was deleted',
  monitor_paused: ', because monitoring was paused',
  target_changed: ', because the monitor was changed to test something else',
  root_key_replaced: ', because the key for test messages was replaced',
}

function closing({ ending, times: { resolved_ms, first_pass_ms } }: AccountFacts, clock: Clock): string[] {
  if (ending === null || ending === 'resolved' || resolved_ms === null) return []
  const byHand = ending === 'resolved_by_hand' ? ' by hand' : ''
  return [
    `The incident was closed${byHand} at ${clock.at(resolved_ms)}${reasons[ending]}.`,
    first_pass_ms === null
      ? 'No test had shown a recovery by then.'
      : `A test had passed at ${clock.at(first_pass_ms)}, but the recovery was not confirmed.`,
  ]
}

/**
 * Computes the maximum time from the start of an outage until the gateway accepts the SMS:
 *
 *   D = g + T + x + budget
 *
 * g is the largest gap between the test starts of the active locations, T the timeout, and x the time to
 * confirm. With follow-up tests, T is the short timeout and x the time until the other locations are asked. A
 * hard failure is reported at once but must last for `hard_confirm_s`, which replaces T + x if it is longer.
 * So does the wait for a new message, if all tests go through relays (core/evaluation/lasting.ts).
 *
 * The contractual maximum applies while all assigned locations are healthy. If some are offline it is larger,
 * or there is none if the others make no quorum. A mass outage can add three minutes (mass-outage-hold.ts).
 */

import { followUpTimes, relayWaitS } from '../../../../common/follow-up.ts'
import type { MonitorRules } from '../../evaluation/evidence.ts'
import { type FailureDomain, independentLocations } from '../../evaluation/failure-domain.ts'
import { retriedMsMin } from '../../evaluation/greylisting.ts'
import type { Verdict } from '../../evaluation/verdict.ts'
import { effectiveMode } from '../../evaluation/votes.ts'
import { phaseMs } from '../../fleet/placement.ts'
import { mayConfirmBySchedule } from '../quotas/budget.ts'

/** `overdue_s` is set only if all of the monitor's probes can send follow-up tests. */
export type Timing = Omit<MonitorRules, 'open_period_s'> & {
  /** All its locations send through a relay. */
  relayed?: boolean
}

/**
 * Seconds for a test to start (3), evaluation (2), gateway and failover (20), and a busy machine (5). If a
 * test starts later than that, its location counts as offline at that time (probe/schedule/timetable.ts).
 */
export const detectionBudgetS = 30
export const evaluationBudgetS = 2

/** What a backlog adds. An outage waits in it twice: with its first failure, and with its confirmation. */
export const evaluationDelayS = (lagS: number): number => (lagS > evaluationBudgetS ? 2 * Math.ceil(lagS) : 0)

/**
 * A location whose vote counts. `start_ms`: the offset of its tests within the interval. Locations with the
 * same `group` number count as one independent location.
 */
export type ActiveLocation = { start_ms: number; group: number }

/** `start_ms`: the offset of the location's tests within the interval, corrected for known clock error. */
export type CurrentLocation = { start_ms: number; domain: FailureDomain; lost: boolean; verdict: Verdict }

/** The contractual maximum in seconds, with all assigned locations healthy. */
export function detectionBoundS(timing: Timing): number {
  return boundS(timing, plannedLocations(timing)) ?? Number.POSITIVE_INFINITY
}

/** The maximum in seconds with these active locations, or null if they make no quorum. */
export function boundS(timing: Timing, active: readonly ActiveLocation[]): number | null {
  const sorted = active.toSorted((a, b) => a.start_ms - b.start_ms)
  const quorumWaitS = slotsOfQuorumS(timing, sorted)
  if (quorumWaitS === null) return null
  const followUp = followUpTimes(timing)
  const confirmed =
    followUp === null
      ? timing.timeout_s + confirmationS(timing, quorumWaitS)
      : followUp.timeoutS + Math.min(followUp.overdueS, timing.slow_s, quorumWaitS)
  const lastedS = Math.max(confirmed, timing.hard_confirm_s, timing.relayed ? behindRelayS(timing) : 0)
  return largestGapS(timing, sorted) + lastedS + detectionBudgetS
}

/** Until a message that was sent after the usual greylisting delay has gone unanswered too. */
function behindRelayS(timing: Timing): number {
  const followUp = followUpTimes(timing)
  if ((followUp?.timeoutS ?? timing.timeout_s) * 1000 >= retriedMsMin) return 0
  // A budget may leave that message to the schedule.
  const scheduleS = timing.daily_budget ? timing.period_s : 0
  return relayWaitS(followUp) + scheduleS + (followUp?.waitS ?? timing.timeout_s)
}

/** The part of the maximum that passes before the first test of an outage starts. */
export const firstTestWaitS = (timing: Timing, active: readonly ActiveLocation[]): number =>
  largestGapS(
    timing,
    active.toSorted((a, b) => a.start_ms - b.start_ms),
  )

/** The locations that could report an outage now: connected, with a latest verdict that counts. */
export function activeLocations(locations: readonly CurrentLocation[]): ActiveLocation[] {
  const groups = independentLocations(locations.map(({ domain }) => domain))
  return locations.flatMap(({ start_ms, lost, verdict }, index) =>
    lost || verdict === 'abstain' || verdict === 'no_data'
      ? []
      : [{ start_ms, group: groups[index] ?? index }],
  )
}

function plannedLocations({ period_s, vantages }: Timing): ActiveLocation[] {
  return Array.from({ length: vantages }, (_, index) => ({
    start_ms: phaseMs(period_s, index, vantages),
    group: index,
  }))
}

function confirmationS(timing: Timing, quorumWaitS: number): number {
  const { timeout_s: timeout, slow_s: slow, retest_wait_s: wait } = timing
  const mode = effectiveMode(timing)
  if (mayConfirmBySchedule(timing)) return Math.max(quorumWaitS, mode === 'seed' ? wait + timeout : 0)
  if (mode === 'seed') return wait + timeout
  return mode === 'fast' ? Math.min(quorumWaitS, timeout) : Math.min(slow, quorumWaitS, timeout)
}

/** The last start of an interval is followed by the first of the next. */
function largestGapS({ period_s }: Timing, sorted: readonly ActiveLocation[]): number {
  const gaps = sorted.map(({ start_ms }, index) => {
    const next = sorted[index + 1]?.start_ms ?? (sorted[0]?.start_ms ?? 0) + period_s * 1000
    return next - start_ms
  })
  return Math.max(...gaps) / 1000
}

/**
 * The longest time from one scheduled test until a quorum of independent locations have started theirs: (k -
 * 1) g if they are evenly spread.
 */
function slotsOfQuorumS({ period_s, quorum }: Timing, sorted: readonly ActiveLocation[]): number | null {
  if (new Set(sorted.map(({ group }) => group)).size < quorum) return null
  const nextPeriod = sorted.map((location) => ({
    ...location,
    start_ms: location.start_ms + period_s * 1000,
  }))
  const twice = [...sorted, ...nextPeriod]
  const waits = sorted.map((first, index) => {
    const seen = new Set<number>()
    const last = twice.slice(index).find(({ group }) => seen.add(group).size >= quorum)
    return last === undefined ? 0 : last.start_ms - first.start_ms
  })
  return Math.max(...waits) / 1000
}

/** What is failing while a monitor has no incident yet. It is only shown, and changes no status. */

import { followUpTimes } from '../../../common/follow-up.ts'
import { deferralLastsMs } from '../../../common/greylisting.ts'
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { isPossibleFailure } from '../../../common/outcomes.ts'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { deferralOf } from '../evaluation/greylisting.ts'
import { lateMailWaitMs } from '../evaluation/lasting.ts'
import { isHardFailure, isPass, type TestFact } from '../evaluation/verdict.ts'
import { causeOfTest } from '../incidents/cause.ts'
import { serviceOf } from '../incidents/failure-table.ts'
import type { Timing } from './time-to-alert/detection-bound.ts'

/** Of a test that is still running. `started_ms`: the start of that test, by its probe's clock. */
export type FailedAttempt = { probe_id: string; started_ms: number; outcome: Outcome; detail: ResultDetail }

type Location = {
  probe_id: string
  region: string
  clock_offset_ms: number | null
  test: Pick<TestFact, 'outcome' | 'started_ms' | 'finished_ms'> | null
  detail: ResultDetail | null
}

export type Failing = Timing & {
  kind: Kind
  target: MonitorTarget
  latest: readonly Location[]
  failed_attempts: readonly FailedAttempt[]
  suspected_ms: number | null
  now_ms: number
}

export type CurrentFailure = {
  since_ms: number
  outcome: Outcome
  text: string
  regions: string[]
  greylisting: boolean
  /** What this failure changes about the time to alert. Null if too many locations have passed since. */
  timing: Partial<Pick<Timing, 'overdue_s' | 'hard_confirm_s'>> | null
}

export function currentFailureOf(monitor: Failing): CurrentFailure | null {
  const { kind, target, latest, timeout_s } = monitor
  const failures = latest
    .flatMap((location) => failuresAt(location, monitor))
    .toSorted((a, b) => a.started_ms - b.started_ms)
  const newest = failures.at(-1)
  if (newest === undefined) return null
  const { outcome, detail } = newest
  const since_ms = monitor.suspected_ms ?? Math.min(...failures.map(({ started_ms }) => started_ms))
  const deferral = deferralOf({ ...detail, outcome }, detail.server_words ?? '', target)
  const greylisting = deferral?.maybe_greylisted === true
  const waitS = lateMailWaitMs({ ...newest, ...deferral }, monitor) / 1000
  const followUp = deferral?.unexplained && timeout_s * 1000 > deferralLastsMs && followUpTimes(monitor)
  const mayFail = ({ probe_id, test, clock_offset_ms }: Location) =>
    failures.some((failure) => failure.probe_id === probe_id) ||
    !(test !== null && isPass(test.outcome) && test.started_ms + (clock_offset_ms ?? 0) > since_ms)
  const timing = {
    // The probe sends no follow-up after these (probe/schedule/follow-up.ts).
    ...((greylisting || outcome === 'blocked') && !followUp && { overdue_s: null }),
    ...(!isHardFailure(outcome) && { hard_confirm_s: 0 }),
    // Like a hard failure, it must be seen again after the wait.
    ...(waitS > 0 && { hard_confirm_s: waitS + timeout_s }),
    // The test itself makes that attempt. Other locations, or a spare, begin when it is overdue.
    ...(followUp && { hard_confirm_s: deferralLastsMs / 1000 + followUp.overdueS }),
  }
  return {
    since_ms,
    outcome,
    text: causeOfTest({ service: serviceOf(kind), outcome, detail, late: null }, timeout_s).text,
    regions: [...new Set(failures.map(({ region }) => region))].sort(),
    greylisting,
    timing: latest.filter(mayFail).length >= monitor.quorum ? timing : null,
  }
}

/** With times by our clock. A running test is taken to end at its timeout. */
function failuresAt({ probe_id, region, clock_offset_ms, test, detail }: Location, monitor: Failing) {
  const { suspected_ms, timeout_s, now_ms } = monitor
  const offsetMs = clock_offset_ms ?? 0
  const ended = test !== null && isPossibleFailure(test.outcome) ? [{ ...test, detail: detail ?? {} }] : []
  // That failure has been evaluated, and led to no suspicion.
  if (ended.length > 0 && suspected_ms === null) return []
  const running = monitor.failed_attempts
    .filter((attempt) => attempt.probe_id === probe_id && attempt.started_ms > (test?.started_ms ?? 0))
    .map((attempt) => ({ ...attempt, finished_ms: attempt.started_ms + timeout_s * 1000 }))
    .filter(({ finished_ms }) => finished_ms + offsetMs > now_ms)
  return [...ended, ...running].map((failure) => ({
    ...failure,
    probe_id,
    region,
    started_ms: failure.started_ms + offsetMs,
    finished_ms: failure.finished_ms + offsetMs,
  }))
}

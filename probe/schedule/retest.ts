/**
 * The tests that a probe schedules itself after a failure: one re-test and, if that fails too, tests at the
 * shorter incident interval until one passes. Pure.
 */

import { isFailure } from '../../common/outcomes.ts'
import type { TestPlan } from '../../common/wire/assignment.ts'
import type { TestCause } from '../../common/wire/results.ts'
import type { Ending, Instant } from '../runner/round-trip-state.ts'

export type Sequence = {
  monitorId: string
  firstTestId: string
  /** When the first failing test started. Null if in an earlier boot, and so before all newer tests. */
  firstStartedAt: Instant | null
  /** The kind of the next test: the single re-test, or one at the incident interval (`open`). */
  cause: 'retest' | 'open'
  attempt: number
  /** When the next test is due, or null while the re-test is running. */
  due: Instant | null
  /** The length of the wait when `due` was set. */
  waitMs: number
  /** A follow-up has confirmed the failure, so no alert waits for the re-test. */
  isConfirmed?: true
}

export type EndedTest = {
  id: string
  monitorId: string
  cause: TestCause
  attempt: number
  startedAt: Instant
  ending: Ending
}

/** Returns a monitor's sequence after one of its tests has ended, or undefined if it ends. */
export function afterTest(
  sequence: Sequence | undefined,
  test: EndedTest,
  plan: TestPlan,
): Sequence | undefined {
  // After a job or a follow-up, the coordinator decides what comes next.
  if (test.cause === 'job' || test.cause === 'follow_up') return sequence
  const { outcome } = test.ending
  if (sequence === undefined)
    return test.cause === 'slot' && isFailure(outcome) ? firstFailure(test, plan) : undefined
  // If our address is blocked by policy, testing more often would be abusive and prove nothing.
  if (outcome === 'blocked') return isSentSince(test, sequence) ? undefined : sequence
  if (sequence.cause === 'retest')
    return test.cause === 'retest' ? afterRetest(sequence, test, plan) : sequence
  const passes = !isFailure(outcome) && outcome !== 'not_run'
  return passes && isSentSince(test, sequence) ? undefined : sequence
}

/** Uses the monotonic clock, because the wall clock may have been stepped in between. */
const isSentSince = ({ startedAt }: EndedTest, { firstStartedAt }: Sequence): boolean =>
  firstStartedAt === null || startedAt.monotonicMs >= firstStartedAt.monotonicMs

/** After the due test has started. Tests at the incident interval keep their pace, whatever the outcome. */
export function afterBegin(sequence: Sequence, plan: TestPlan, now: Instant): Sequence {
  if (sequence.cause === 'retest') return { ...sequence, due: null }
  return { ...sequence, attempt: sequence.attempt + 1, ...dueAfter(now, openPeriodMs(plan)) }
}

/** After a long pause of this probe, scheduled tests take over and an old sequence is not caught up. */
export const isStale = (sequence: Sequence, plan: TestPlan, now: Instant): boolean =>
  sequence.due !== null && now.monotonicMs - sequence.due.monotonicMs > plan.period_s * 1000

/**
 * Restores a sequence after a restart. Within one boot the monotonic clock continues; after a reboot the wall
 * clock is used. Some machines boot with a clock that is hours behind, so the wait is capped at its original
 * length.
 */
export function resumed(sequence: Sequence, sameBoot: boolean, now: Instant): Sequence {
  if (sameBoot) return sequence
  const { due, waitMs } = sequence
  if (due === null) return { ...sequence, firstStartedAt: null }
  const inMs = Math.min(due.wallMs - now.wallMs, waitMs)
  return { ...sequence, firstStartedAt: null, due: later(now, inMs) }
}

function firstFailure(test: EndedTest, plan: TestPlan): Sequence {
  const { finishedAt, hard, detail } = test.ending
  // A rejection shorter than this counts as a brief misconfiguration, and alerts nobody.
  const confirmedMs = hard ? sinceStartMs(test, plan.hard_confirm_s * 1000) : 0
  return {
    monitorId: test.monitorId,
    firstTestId: test.id,
    firstStartedAt: test.startedAt,
    cause: 'retest',
    attempt: 2,
    ...(detail.short_timeout_s !== undefined && { isConfirmed: true }),
    ...dueAfter(finishedAt, Math.max(confirmedMs, plan.retest_wait_s * 1000)),
  }
}

function afterRetest(sequence: Sequence, test: EndedTest, plan: TestPlan): Sequence | undefined {
  const { outcome, finishedAt } = test.ending
  // A re-test that could not run proves nothing, so it is repeated after the incident interval.
  if (outcome === 'not_run') return { ...sequence, ...dueAfter(finishedAt, openPeriodMs(plan)) }
  if (!isFailure(outcome)) return undefined
  const pacedMs = sinceStartMs(test, openPeriodMs(plan))
  return {
    ...sequence,
    cause: 'open',
    attempt: test.attempt + 1,
    ...dueAfter(finishedAt, Math.max(pacedMs, 0)),
  }
}

/** Converts a delay from the start of the test to a delay from its end. */
const sinceStartMs = ({ startedAt, ending }: EndedTest, afterStartMs: number): number =>
  startedAt.monotonicMs + afterStartMs - ending.finishedAt.monotonicMs

const dueAfter = (now: Instant, waitMs: number): Pick<Sequence, 'due' | 'waitMs'> => ({
  due: later(now, waitMs),
  waitMs,
})

/** The interval during an incident, never longer than the monitor's normal one. */
const openPeriodMs = (plan: TestPlan): number => Math.min(plan.open_period_s, plan.period_s) * 1000

const later = (instant: Instant, byMs: number): Instant => ({
  wallMs: instant.wallMs + byMs,
  monotonicMs: instant.monotonicMs + byMs,
})

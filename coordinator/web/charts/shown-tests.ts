/** What every picture may say about a test, ended or running. Pure. */
import type { Monitor, Outcome, Summary } from '../api/resources.ts'
import { timeOf } from '../text/time.ts'
import { outcomeMark } from '../text/verdicts.ts'

/** Only a full result has `sent_at`. */
export type EndedTest = Summary['recent_tests'][number] & { sent_at?: string | null }
export type RunningTest = Monitor['running_tests'][number]
export type ShownTest = EndedTest | RunningTest

export const isRunning = (test: ShownTest): test is RunningTest => 'failure' in test

/** No event updates a monitor when one of its tests ends, so its list may be behind `ended` and the clock. */
export function runningTests(monitor: Monitor, ended: readonly EndedTest[], nowMs: number): RunningTest[] {
  const { running_tests, timeout_s, watched_since } = monitor
  return running_tests.filter(
    ({ id, started_at }) =>
      timeOf(started_at) + timeout_s * 1000 > nowMs &&
      // Its failure would not count (`isBeforeSetup`).
      (watched_since === null || started_at >= watched_since) &&
      !ended.some((test) => test.id === id),
  )
}

export const byStart = (a: ShownTest, b: ShownTest): number => timeOf(a.started_at) - timeOf(b.started_at)

/** `toMs` is infinite while the test goes on trying. */
export type FailedTime = { outcome: Outcome; fromMs: number; toMs: number }

/** The time in which a test's attempts failed. Null unless its probe reported that, and it counts. */
export function failedTime(test: ShownTest): FailedTime | null {
  const outcome = isRunning(test) ? test.failure : test.last_failed_attempt?.outcome
  if (!outcome || outcomeMark(outcome).tone !== 'bad') return null
  const fromMs = timeOf(test.started_at)
  if (isRunning(test)) return { outcome, fromMs, toMs: Number.POSITIVE_INFINITY }
  if (outcomeMark(test.outcome).tone === 'idle') return null
  return { outcome, fromMs, toMs: Math.max(fromMs, timeOf(test.last_failed_attempt?.started_at)) }
}

/** `retried`: passed after failed attempts. `failing`: running, with failed attempts. `void`: not counted. */
export type Course = 'passed' | 'retried' | 'failed' | 'void' | 'failing' | 'running'

export function courseOf(test: ShownTest): Course {
  if (isRunning(test)) return failedTime(test) === null ? 'running' : 'failing'
  const { tone } = outcomeMark(test.outcome)
  if (tone === 'bad') return 'failed'
  if (tone === 'idle') return 'void'
  return failedTime(test) === null ? 'passed' : 'retried'
}

export const hasFailed = (test: ShownTest): boolean =>
  ['retried', 'failed', 'failing'].includes(courseOf(test))

/** The last moment that a picture shows of a test. */
export function shownUntilMs(test: ShownTest): number {
  if (isRunning(test)) return Number.POSITIVE_INFINITY
  return Math.max(timeOf(test.sent_at ?? test.started_at), failedTime(test)?.toMs ?? 0)
}

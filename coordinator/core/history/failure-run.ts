/** A time in which every usable test failed, as core/evaluation/failure-runs.ts finds it. */
import type { Span } from '../time/spans.ts'

/** Failed tests with no pass between them, at any location. */
export type FailureRun = {
  /** The start of the last pass before it. `after_gap`: usable tests were missing since then. */
  last_good_ms: number | null
  after_gap: boolean
  /** The starts of its first and its last test. */
  since_ms: number
  last_fail_ms: number
  /** By when the next test should have started. Beyond that, the run shows nothing. */
  until_ms: number
  /** When the next test passed. */
  first_pass_ms: number | null
}

/** The time before a run in which no usable test started, or null. */
export const gapBefore = ({ last_good_ms, after_gap, since_ms }: FailureRun): Span | null =>
  after_gap && last_good_ms !== null ? { start_ms: last_good_ms, end_ms: since_ms } : null

/** The same after it, until the next pass. */
export const gapAfter = ({ until_ms, first_pass_ms }: FailureRun): Span | null =>
  first_pass_ms !== null && first_pass_ms > until_ms ? { start_ms: until_ms, end_ms: first_pass_ms } : null

/** A pause closes the incident, so the pass after it must not move the end of that outage. */
export function untilPause(run: FailureRun, pauses: readonly Span[]): FailureRun {
  const startsMs = pauses.flatMap(({ start_ms }) => (start_ms >= run.last_fail_ms ? start_ms : []))
  return gapAfter(run) === null ? run : { ...run, until_ms: Math.min(run.until_ms, ...startsMs) }
}

/** The figures of a probe's tests, across all its monitors. */
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { figuresOf, passesOf, type Sample, sumOf } from '../history/percentiles.ts'

/** Including the current one. */
export const hoursCounted = 24

/** One probe's tests of one hour. `failed_here`: the failures of monitors that kept passing elsewhere. */
export type HourCount = Sample & { failed_here: number }

export type TestFigures = {
  passed: number
  failed: number
  failed_here: number
  not_run: number
  pass_rate: number | null
  p50_ms: number | null
  p95_ms: number | null
}

/** Unlike in a monitor's history, a test whose probe was rejected as a sender has failed. */
export function testFiguresOf(counts: readonly HourCount[]): TestFigures {
  const sum = sumOf(counts)
  const { tests, p50_ms, p95_ms } = figuresOf([sum])
  const passed = passesOf([sum])
  const not_run = sum.histogram.not_run ?? 0
  const ran = tests - not_run
  return {
    passed,
    failed: ran - passed,
    failed_here: counts.reduce((total, { failed_here }) => total + failed_here, 0),
    not_run,
    pass_rate: ran === 0 ? null : passed / ran,
    p50_ms,
    p95_ms,
  }
}

/** A large installation gets older figures instead of a busier database: a count runs 1 % of the time. */
export const recountAfterMs = (tookMs: number): number =>
  Math.min(10 * minuteMs, Math.max(10 * secondMs, 100 * tookMs))

/**
 * The past of a monitor in histograms. They add up exactly, over probes and over time, which percentiles do
 * not. A bin is an outcome and, if there was an answer, a step of its time: `ok 78`, `timeout`.
 */
import { dayMs, minuteMs } from '../../../common/durations.ts'
import type { Span } from '../time/spans.ts'

/** Steps for each doubling of the time: a percentile is within 4.5 % of the truth. */
export const stepsPerDoubling = 8

export type Period = 'hour' | 'day'
export const keptMs: Record<Period, number> = { hour: 90 * dayMs, day: 1096 * dayMs }

/** A result that comes this long after the end of its hour has its roll-ups made anew. */
export const lateAfterMs = 15 * minuteMs
/** An hour is rolled up this long after its end, when all that was not late is committed. */
export const rolledUpAfterMs = 20 * minuteMs

/** Where each stretch of a period is read from. Results are added up in steps of `step_ms`. */
export type Sources = { days: Span; hours: Span[]; results: Span; step_ms: number }

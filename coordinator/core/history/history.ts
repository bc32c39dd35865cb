/**
 * A monitor's history is stored as histograms, because unlike percentiles they add up exactly across probes
 * and time. A bin is an outcome and, if there was a response, a step of its duration: `ok 78`, `timeout`.
 */
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { Span } from '../time/spans.ts'

/** Steps per doubling of the duration. This keeps percentiles within 4.5 % of the true value. */
export const stepsPerDoubling = 8

export type Period = 'hour' | 'day' | 'week'
export const keptMs: Record<Period, number> = { hour: 90 * dayMs, day: 1096 * dayMs, week: 1096 * dayMs }

/** Each starts at a multiple of its length since the epoch, so a week starts on Thursday. */
export const periodMs: Record<Period, number> = { hour: hourMs, day: dayMs, week: 7 * dayMs }
export const startOfWeek = (ms: number): number => ms - (ms % periodMs.week)

/** A result that arrives this long after the end of its hour causes its roll-ups to be rebuilt. */
export const lateAfterMs = 15 * minuteMs
/** An hour is rolled up this long after its end, when all results that were not late are committed. */
export const rolledUpAfterMs = 20 * minuteMs

/** Where each part of a period is read from. Results are aggregated in steps of `step_ms`. */
export type Sources = { days: Span; hours: Span[]; results: Span; step_ms: number }

/** How many tests a monitor's summary has. */
export const recentTestsMax = 30

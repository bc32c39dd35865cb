/**
 * Where a report reads its delivery times. Whole UTC days come from daily roll-ups, and only the ends of the
 * period from hourly ones, which have 24 times as many rows.
 */
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { Span } from '../time/spans.ts'
import { keptMs, type Sources } from './history.ts'

/** Adjacent periods get the same boundary, so every test is in exactly one report. */
export function sourcesFor(period: Span, rolledUpUntilMs: number, nowMs: number): Sources {
  const edgeAt = (ms: number) => {
    if (ms >= rolledUpUntilMs) return ms
    const unitMs = nowMs - ms < keptMs.hour - dayMs ? hourMs : dayMs
    return Math.min(rolledUpUntilMs, Math.round(ms / unitMs) * unitMs)
  }
  const startMs = edgeAt(period.start_ms)
  const endMs = edgeAt(period.end_ms)
  const rolledUpMs = Math.min(endMs, Math.max(startMs, rolledUpUntilMs))
  const daysStartMs = Math.min(rolledUpMs, Math.ceil(startMs / dayMs) * dayMs)
  const daysEndMs = Math.max(daysStartMs, Math.floor(rolledUpMs / dayMs) * dayMs)
  return {
    days: { start_ms: daysStartMs, end_ms: daysEndMs },
    hours: [
      { start_ms: startMs, end_ms: daysStartMs },
      { start_ms: daysEndMs, end_ms: rolledUpMs },
    ],
    results: { start_ms: rolledUpMs, end_ms: endMs },
    step_ms: hourMs,
  }
}

/** The midpoint of a row, which decides on which local day it is drawn. */
export const middleOf = (startMs: number, { days }: Sources): number =>
  startMs + (startMs >= days.start_ms && startMs < days.end_ms ? dayMs : hourMs) / 2

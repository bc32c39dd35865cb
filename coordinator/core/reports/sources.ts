/**
 * Where a report reads its delivery times. Roll-ups follow UTC, so whole UTC days come from those of days,
 * and only the ends of the period from those of hours: a month in hours would be 24 times as many rows.
 */
import { dayMs, hourMs } from '../../../common/durations.ts'
import { keptMs, type Sources } from '../history/history.ts'
import type { Span } from '../time/spans.ts'

/** Periods that follow each other get the same edge, so no test is in two reports or in none. */
export function sourcesFor(period: Span, rolledUpUntilMs: number, nowMs: number): Sources {
  const edgeAt = (ms: number) => {
    if (ms >= rolledUpUntilMs) return ms
    const unitMs = nowMs - ms < keptMs.hour - dayMs ? hourMs : dayMs
    return Math.min(rolledUpUntilMs, Math.round(ms / unitMs) * unitMs)
  }
  const [startMs, endMs] = [edgeAt(period.start_ms), edgeAt(period.end_ms)]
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

/** The moment that decides which local day a row is drawn on: its middle. */
export const middleOf = (startMs: number, { days }: Sources): number =>
  startMs + (startMs >= days.start_ms && startMs < days.end_ms ? dayMs : hourMs) / 2

/** Groups lost messages into the periods that an operator is offered for correction. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { Span } from '../time/spans.ts'

export type LossPeriod = Span & { lost_messages: number }

/** A server that loses only some of its mail passes many tests between two losses. */
const apartMsOf = (period_s: number): number => Math.max(2 * hourMs, 3 * period_s * 1000)

/** Newest first, in whole minutes, as a person would enter them. */
export function lossPeriods(sentMs: readonly number[], period_s: number): LossPeriod[] {
  const periods: LossPeriod[] = []
  for (const atMs of sentMs.toSorted((a, b) => b - a)) {
    const start_ms = Math.floor(atMs / minuteMs) * minuteMs
    const later = periods.at(-1)
    if (later === undefined || later.start_ms - start_ms > apartMsOf(period_s))
      periods.push({ start_ms, end_ms: start_ms + minuteMs, lost_messages: 1 })
    else Object.assign(later, { start_ms, lost_messages: later.lost_messages + 1 })
  }
  return periods
}

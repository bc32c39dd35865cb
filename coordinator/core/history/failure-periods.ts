/** Groups lost messages and brief failures into the periods that an operator is offered for correction. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { Span } from '../time/spans.ts'
import { downtimesOf } from './downtimes.ts'
import type { Past } from './gaps.ts'

export type FailurePeriod = Span & { lost_messages: number; brief_failures: number }

/** From the first failed test of each to its last. */
export const briefFailuresOf = ({ incidents, failures, lost }: Past): Span[] =>
  downtimesOf(incidents, failures, lost).flatMap(({ times: { since_ms, last_fail_ms }, incidents: own }) =>
    own.length > 0 ? [] : { start_ms: since_ms, end_ms: last_fail_ms ?? since_ms },
  )

/** A server that loses only some of its mail passes many tests between two losses. */
const apartMsOf = (period_s: number): number => Math.max(2 * hourMs, 3 * period_s * 1000)
const minuteOf = (atMs: number): number => Math.floor(atMs / minuteMs) * minuteMs

/** Newest first, in whole minutes, as a person would enter them. */
export function failurePeriods(
  lostMs: readonly number[],
  brief: readonly Span[],
  period_s: number,
): FailurePeriod[] {
  const all = [
    ...lostMs.map((atMs) => ({ start_ms: atMs, end_ms: atMs, lost_messages: 1, brief_failures: 0 })),
    ...brief.map((span) => ({ ...span, lost_messages: 0, brief_failures: 1 })),
  ]
  const periods: FailurePeriod[] = []
  for (const one of all.sort((a, b) => b.end_ms - a.end_ms)) {
    const later = periods.at(-1)
    const start_ms = minuteOf(one.start_ms)
    if (later === undefined || later.start_ms - one.end_ms > apartMsOf(period_s))
      periods.push({ ...one, start_ms, end_ms: minuteOf(one.end_ms) + minuteMs })
    else {
      later.start_ms = Math.min(later.start_ms, start_ms)
      later.lost_messages += one.lost_messages
      later.brief_failures += one.brief_failures
    }
  }
  return periods
}

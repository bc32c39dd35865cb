/** The uptime of a monitor on a status page: over the whole period, and for each local day. */
import { dayMs, isoTime } from '../../../common/durations.ts'
import { type Past, uptimeIn } from '../gaps.ts'
import { instantOf, localDayMs } from '../local-time.ts'
import type { Span } from '../spans.ts'

export const daysShown = 90

export type Day = Span & { date: string }

/** Oldest first. The last one is today, and ends now. */
export function recentDays(timeZone: string, nowMs: number): Day[] {
  const firstMs = localDayMs(timeZone, nowMs) - (daysShown - 1) * dayMs
  return Array.from({ length: daysShown }, (_, index) => {
    const midnightMs = firstMs + index * dayMs
    return {
      date: isoTime(midnightMs).slice(0, 10),
      start_ms: instantOf(timeZone, midnightMs, 0),
      end_ms: Math.min(instantOf(timeZone, midnightMs + dayMs, 0), nowMs),
    }
  })
}

export const periodOf = (days: readonly Day[]): Span => ({
  start_ms: days[0]?.start_ms ?? 0,
  end_ms: days.at(-1)?.end_ms ?? 0,
})

/** `isCutOff`: the oldest incidents are missing from `past`, so nothing is said of the time before them. */
export function uptimeByDay(days: readonly Day[], past: Past, isCutOff: boolean) {
  const knownSinceMs = isCutOff ? (past.incidents[0]?.opened_ms ?? 0) : 0
  const measure = (span: Span) => (span.start_ms < knownSinceMs ? null : uptimeIn(span, touching(past, span)))
  const measured = days.map((day) => ({ date: day.date, found: measure(day) }))
  return {
    uptime: measure(periodOf(days))?.min ?? null,
    days: measured.map(({ date, found }) => ({
      date,
      uptime: found?.min ?? null,
      observed_s: (found?.observed_ms ?? 0) / 1000,
      down_s: (found?.down_max_ms ?? 0) / 1000,
    })),
    unconfirmed_dates: measured.filter(({ found }) => found?.unconfirmed_failing_ms).map(({ date }) => date),
  }
}

/** Only for speed: a flapping monitor has thousands of incidents, and few of them concern one day. */
const touching = (past: Past, { start_ms, end_ms }: Span): Past => ({
  ...past,
  incidents: past.incidents.filter(
    (one) =>
      Math.min(one.last_good_ms ?? one.since_ms, one.since_ms, one.opened_ms) <= end_ms &&
      Math.max(one.resolved_ms ?? end_ms, one.first_pass_ms ?? 0, one.last_fail_ms ?? 0, one.since_ms) >=
        start_ms,
  ),
})

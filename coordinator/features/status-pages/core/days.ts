/** The uptime of a monitor on a status page: over the whole period, and for each local day. */
import { dayMs } from '../../../../common/durations.ts'
import { type Past, uptimeIn } from '../../../core/history/gaps.ts'
import { dateAt, datesOf, pastOf } from '../../../core/time/days.ts'
import type { Span } from '../../../core/time/spans.ts'

export const daysShown = 90

export type Day = Span & { date: string }

/** Oldest first. The last one is today, and ends now. */
export function recentDays(timeZone: string, nowMs: number): Day[] {
  const last_day = dateAt(timeZone, nowMs)
  const first_day = dateAt('UTC', Date.parse(last_day) - (daysShown - 1) * dayMs)
  return datesOf({ first_day, last_day }).map((date) => ({
    date,
    ...pastOf({ first_day: date, last_day: date }, timeZone, nowMs),
  }))
}

export const periodOf = (days: readonly Day[]): Span => ({
  start_ms: days[0]?.start_ms ?? 0,
  end_ms: days.at(-1)?.end_ms ?? 0,
})

/** `isCutOff`: the oldest incidents are missing from `past`, so earlier uptime is unknown. */
export function uptimeByDay(days: readonly Day[], past: Past, isCutOff: boolean) {
  const isOfRuns = (past.failures?.length ?? 0) > past.incidents.length
  const knownSinceMs = isCutOff ? ((isOfRuns ? past.failures?.[0] : past.incidents[0])?.since_ms ?? 0) : 0
  const measure = (span: Span) => (span.start_ms < knownSinceMs ? null : uptimeIn(span, touching(past, span)))
  const measured = days.map((day) => ({ date: day.date, found: measure(day) }))
  const whole = measure(periodOf(days))
  return {
    uptime: whole?.min ?? null,
    uptime_max: whole?.max ?? null,
    observed_s: (whole?.observed_ms ?? 0) / 1000,
    maintenance_s: (whole?.maintenance_ms ?? 0) / 1000,
    unchecked_s: whole
      ? (whole.pending_ms + whole.paused_ms + whole.unobserved_ms + whole.unconfirmed_ms) / 1000
      : 0,
    unconfirmed_s: (whole?.unconfirmed_failing_ms ?? 0) / 1000,
    days: measured.map(({ date, found }) => ({
      date,
      uptime: found?.min ?? null,
      observed_s: (found?.observed_ms ?? 0) / 1000,
      down_s: (found?.down_max_ms ?? 0) / 1000,
      unconfirmed_s: (found?.unconfirmed_failing_ms ?? 0) / 1000,
    })),
    unconfirmed_dates: measured.filter(({ found }) => found?.unconfirmed_failing_ms).map(({ date }) => date),
  }
}

/** Only for speed: a flapping monitor has thousands of incidents, and few of them concern one day. */
const touching = (past: Past, { start_ms, end_ms }: Span): Past => ({
  ...past,
  failures: (past.failures ?? []).filter(
    (run) =>
      (run.last_good_ms ?? run.since_ms) <= end_ms &&
      Math.max(run.until_ms, run.first_pass_ms ?? 0) >= start_ms,
  ),
  incidents: past.incidents.filter(
    (one) =>
      Math.min(one.last_good_ms ?? one.first_fail_ms ?? one.since_ms, one.since_ms, one.opened_ms) <=
        end_ms &&
      Math.max(one.resolved_ms ?? end_ms, one.first_pass_ms ?? 0, one.last_fail_ms ?? 0, one.since_ms) >=
        start_ms,
  ),
})

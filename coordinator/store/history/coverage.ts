/**
 * Computes the time that a monitor's tests covered. A test from any location covers one interval from its
 * start, plus some slack. Coverage can be merged like the histograms, so roll-ups preserve it exactly.
 */
import { dayMs, hourMs } from '../../../common/durations.ts'
import { keptMs } from '../../core/history/history.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Part, Sql } from '../db/connection.ts'
import { eachMonitor, only } from '../db/listing.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import { outcomesBetween } from './result-rows.ts'
import { rollupsIn, weeksOrDaysIn } from './rollup-rows.ts'

/** The longest interval and its slack. */
const coveredMsMax = 27 * hourMs

const withSlack = (sql: Sql, periodS: Part): Part =>
  sql`(${periodS} + greatest(10, ${periodS} / 10)) * interval '1 second'`

/** When the coverage of a test that starts `at` ends. A change of interval ends it and starts a new span. */
const coveredUntil = (sql: Sql, customerId: Part, monitorId: Part, at: Part): Part => sql`coalesce(
  (select least(c.at, ${at} + ${withSlack(sql, sql`c.old_period_s`)}) from period_changes c
    where c.customer_id = ${customerId} and c.monitor_id = ${monitorId} and c.at > ${at}
    order by c.at limit 1),
  (select ${at} + ${withSlack(sql, sql`own.period_s`)} from monitors own
    where own.customer_id = ${customerId} and own.id = ${monitorId}))`

/** For a row `r` of `results`. */
export const coverageOfResult = (sql: Sql): Part => sql`
  case when r.outcome = 'not_run' then tstzmultirange() else tstzmultirange(tstzrange(r.started_at,
    ${coveredUntil(sql, sql`r.customer_id`, sql`r.monitor_id`, sql`r.started_at`)})) end`

/** For a row `u` of `rollups`. A roll-up that has no recorded coverage counts as fully covered. */
export const coverageOfRollup = (sql: Sql): Part => {
  const end = sql`(u.start_at + ('1 ' || u.period)::interval)`
  return sql`coalesce(u.covered, tstzmultirange(tstzrange(u.start_at,
    ${coveredUntil(sql, sql`u.customer_id`, sql`u.monitor_id`, end)})))`
}

export type Coverage = {
  /** Merged for each monitor. Spans may extend beyond the period. */
  covered: (Span & { monitor_id: string })[]
  /** Before this, coverage is only known by the day. */
  exact_since_ms: number
}

export async function readCoverage(
  sql: Sql,
  monitors: readonly MonitorKey[],
  period: Span,
): Promise<Coverage> {
  const { until, exact_since_ms, now_ms } = only(
    await sql<{ until: number; exact_since_ms: number; now_ms: number }[]>`
      select rolled_up_until as until, coverage_since as exact_since_ms, now() as now_ms from history`,
  )
  const startOfDay = (ms: number) => Math.floor(ms / dayMs) * dayMs
  const fromMs = startOfDay(period.start_ms - coveredMsMax)
  const toMs = period.end_ms
  const customerId = sql`m.customer_id`
  const monitorId = sql`m.id`
  const ofMonitor = sql`customer_id = ${customerId} and monitor_id = ${monitorId}`
  const days = { start_ms: fromMs, end_ms: Math.min(toMs, startOfDay(until)) }
  const hours = { start_ms: Math.max(fromMs, startOfDay(until)), end_ms: Math.min(toMs, until) }
  const covered = await sql<Coverage['covered']>`
    select m.id as monitor_id, lower(span) as start_ms, upper(span) as end_ms
    from ${eachMonitor(sql, monitors)} cross join lateral unnest((select range_agg(covered) from (
      select ${coverageOfRollup(sql)} as covered
      from (${weeksOrDaysIn(sql, days)} union all ${rollupsIn(sql, 'hour', hours)}) u
      union all
      select ${coverageOfResult(sql)} from ${outcomesBetween(sql, Math.max(fromMs, until), toMs)} r
      union all
      -- The schedule restarts at these times, and its first test may be a whole interval away.
      select tstzmultirange(tstzrange(s.at, ${coveredUntil(sql, customerId, monitorId, sql`s.at`)}))
      from (
        select end_at as at from pauses where ${ofMonitor}
        union all select at from period_changes where ${ofMonitor}) s
      where s.at >= ${fromMs} and s.at < ${toMs}
      union all
      -- Incidents are kept longer than roll-ups, so treat older time as covered to keep its uptime.
      select tstzmultirange(tstzrange('-infinity', ${startOfDay(now_ms) - keptMs.day}))) parts)) span
    order by start_ms`
  return { covered, exact_since_ms }
}

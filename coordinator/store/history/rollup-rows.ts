/** Subqueries for the roll-ups of a monitor `m` that start within a span. */
import { type Period, periodMs, startOfWeek } from '../../core/history/history.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Part, Sql } from '../db/connection.ts'

const rowsOf = (sql: Sql, period: Period): Part =>
  sql`select * from rollups where customer_id = m.customer_id and monitor_id = m.id and period = ${period}`

export const rollupsIn = (sql: Sql, period: Period, { start_ms, end_ms }: Span): Part =>
  sql`(${rowsOf(sql, period)} and start_at >= ${start_ms} and start_at < ${end_ms})`

/**
 * Weeks where they exist, and days elsewhere, from the start of the span's first week. A monitor's rows lie
 * far apart, so each may cost a read from disk.
 */
export function weeksOrDaysIn(sql: Sql, { start_ms, end_ms }: Span): Part {
  const whole = { start_ms: startOfWeek(start_ms), end_ms: startOfWeek(end_ms) }
  const week = sql`${periodMs.week} * interval '1 millisecond'`
  // The subquery hides the number of weeks from the planner, which would otherwise plan every call anew.
  return sql`(
    with weeks as ${rollupsIn(sql, 'week', whole)}
    select * from weeks
    union all
    select days.*
    from generate_series((select ${whole.start_ms}::timestamptz), ${whole.end_ms}, ${week}) first
    cross join lateral (
      ${rowsOf(sql, 'day')} and start_at >= first and start_at < least(first + ${week}, ${end_ms})
      offset 0) days
    where first <> all(array(select start_at from weeks)))`
}

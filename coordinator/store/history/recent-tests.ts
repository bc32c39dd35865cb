import { minuteMs } from '../../../common/durations.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { recentTestsMax } from '../../core/history/history.ts'
import type { Sql } from '../db/connection.ts'
import type { MonitorRow } from '../monitors/monitor-rows.ts'
import { newestResults } from './result-rows.ts'

export type RecentTest = { id: string; started_ms: number; outcome: Outcome }

/**
 * By monitor id, oldest first. Only the time in which that many tests were due is read, so that the cost
 * grows neither with the number of locations nor with the weeks that are stored.
 */
export async function readRecentTests(
  sql: Sql,
  monitors: readonly MonitorRow[],
): Promise<Map<string, RecentTest[]>> {
  const locations = monitors.flatMap(({ id, customer_id, latest, period_s, timeout_s, now_ms }) => {
    const since_ms = now_ms - (Math.ceil(recentTestsMax / latest.length) * period_s + timeout_s) * 1000
    return latest.map(({ probe_id }) => ({ customer_id, monitor_id: id, probe_id, since_ms }))
  })
  if (locations.length === 0) return new Map()
  const earliestMs = Math.min(...locations.map(({ since_ms }) => since_ms)) - minuteMs
  const location = {
    customer_id: sql`l.customer_id`,
    monitor_id: sql`l.monitor_id`,
    probe_id: sql`l.probe_id`,
  }
  const isRecent = sql`r.started_at >= to_timestamp(l.since_ms / 1000) and r.id >= first_id_at(${earliestMs})`
  const rows = await sql<(RecentTest & { monitor_id: string })[]>`
    select l.monitor_id, r.id, round(date_part('epoch', r.started_at) * 1000) as started_ms, r.outcome
    from jsonb_to_recordset(${sql.json(locations)})
      as l (customer_id uuid, monitor_id uuid, probe_id uuid, since_ms float8)
    cross join lateral ${newestResults(sql, location, recentTestsMax, isRecent)} r
    order by r.started_at, r.id`
  const byMonitor = Map.groupBy(rows, ({ monitor_id }) => monitor_id)
  return new Map([...byMonitor].map(([id, tests]) => [id, tests.slice(-recentTestsMax)]))
}

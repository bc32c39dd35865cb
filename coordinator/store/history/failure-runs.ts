/** The times in which every usable test of a monitor failed (core/evaluation/failure-runs.ts). */
import type { FailureRun, RunChanges } from '../../core/evaluation/failure-runs.ts'
import type { Span } from '../../core/time/spans.ts'
import { monitorTable, type OfMonitor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import { eachMonitor } from '../db/listing.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import { incidentsMax } from './outages.ts'

type Change = Omit<RunChanges, 'state'> & { monitor: OfMonitor }

export async function saveFailureRuns(sql: Sql, changes: readonly Change[]): Promise<void> {
  const time = (column: string) => sql`to_timestamp(round(${sql(column)}) / 1000)`
  const removed = changes.flatMap(({ monitor, removed_ms: ms }) => (ms === null ? [] : { ...monitor, ms }))
  if (removed.length > 0)
    await sql`
      delete from failure_runs r using ${monitorTable(sql, removed, { ms: ['float8', ({ ms }) => ms] })}
      where r.customer_id = w.customer_id and r.monitor_id = w.monitor_id and r.since_at = ${time('ms')}`
  const runs = changes.flatMap(({ monitor: { customer_id, monitor_id }, saved }) =>
    saved.map((run) => ({ ...run, customer_id, monitor_id })),
  )
  if (runs.length === 0) return
  await sql`
    insert into failure_runs
      (customer_id, monitor_id, last_good_at, after_gap, since_at, last_fail_at, until_at, first_pass_at)
    select customer_id, monitor_id, ${time('last_good_ms')}, after_gap, ${time('since_ms')},
      ${time('last_fail_ms')}, ${time('until_ms')}, ${time('first_pass_ms')}
    from jsonb_to_recordset(${sql.json(runs)}) as r (customer_id uuid, monitor_id uuid, last_good_ms float8,
      after_gap boolean, since_ms float8, last_fail_ms float8, until_ms float8, first_pass_ms float8)
    on conflict (customer_id, monitor_id, since_at) do update
    set last_fail_at = excluded.last_fail_at, until_at = excluded.until_at,
      first_pass_at = excluded.first_pass_at`
}

/** For each monitor, the newest `incidentsMax` runs that touch the period, oldest first. */
export const failureRunsBetween = (sql: Sql, monitors: readonly MonitorKey[], { start_ms, end_ms }: Span) =>
  sql<(FailureRun & { monitor_id: string })[]>`
    select r.* from ${eachMonitor(sql, monitors)} cross join lateral (
      select monitor_id, last_good_at as last_good_ms, after_gap, since_at as since_ms,
        last_fail_at as last_fail_ms, until_at as until_ms, first_pass_at as first_pass_ms
      from failure_runs
      where customer_id = m.customer_id and monitor_id = m.id and least(last_good_at, since_at) <= ${end_ms}
        and greatest(until_at, first_pass_at) >= ${start_ms}
      order by since_at desc limit ${incidentsMax}) r
    order by r.since_ms`

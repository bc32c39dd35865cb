/** Each probe's finished figures, so that a request reads one row however many monitors there are. */
import { minuteMs } from '../../../common/durations.ts'
import type { TestFigures } from '../../core/fleet/probe-tests.ts'
import { type Sql, setStatementTimeout } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { isRecent } from './probe-hours.ts'

export type DayFigures = TestFigures & { complete: boolean }
export type HourFigures = TestFigures & { start_ms: number }
export type ProbeFigures = {
  probe_id: string
  monitors: number
  failing_monitor_ids: string[]
  last_day: DayFigures
  hours: HourFigures[]
}

/** False while another coordinator is counting. It locks no row, so nobody waits for a count. */
export async function lockCounting(sql: Sql): Promise<boolean> {
  const [rows] = await Promise.all([
    sql<{ is_locked: boolean }[]>`select pg_try_advisory_xact_lock(hashtext('probe figures')) as is_locked`,
    setStatementTimeout(sql, 10 * minuteMs),
  ])
  return only(rows).is_locked
}

export const hasRecentFigures = async (sql: Sql): Promise<boolean> =>
  (await sql`select from probe_figures where ${isRecent(sql)} limit 1`).length > 0

export const countMonitorsByProbe = (sql: Sql) => sql<Pick<ProbeFigures, 'probe_id' | 'monitors'>[]>`
  select p.id as probe_id, coalesce(a.monitors, 0) as monitors
  from probes p left join (
    select probe_id, count(*)::int as monitors from assignments
    where withdrawn_at is null and last_slot is null group by 1) a on a.probe_id = p.id`

export async function saveFigures(sql: Sql, figures: ProbeFigures[], waitMs: number): Promise<void> {
  await sql`
    insert into probe_figures (probe_id, monitors, failing_monitors, failing_monitor_ids, last_day, hours,
      counted_at, recount_at)
    select probe_id, monitors, cardinality(failing_monitor_ids), failing_monitor_ids, last_day, hours, now(),
      clock_timestamp() + ${waitMs} * interval '1 millisecond'
    from jsonb_to_recordset(${sql.json(figures)})
      as f (probe_id uuid, monitors int, failing_monitor_ids uuid[], last_day jsonb, hours jsonb)
    on conflict (probe_id) do update set monitors = excluded.monitors,
      failing_monitors = excluded.failing_monitors, failing_monitor_ids = excluded.failing_monitor_ids,
      last_day = excluded.last_day, hours = excluded.hours, counted_at = excluded.counted_at,
      recount_at = excluded.recount_at`
}

export async function readHourFigures(sql: Sql, probeId: string): Promise<HourFigures[]> {
  const [row] = await sql<Pick<ProbeFigures, 'hours'>[]>`
    select hours from probe_figures where probe_id = ${probeId}`
  return row?.hours ?? []
}

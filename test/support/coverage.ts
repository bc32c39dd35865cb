import type { Sql } from '../../coordinator/store/db/connection.ts'

/** Roll-ups by which a monitor was tested all the time between the two moments, for a test without results. */
export async function addCoverage(sql: Sql, monitorId: string, fromMs: number, toMs: number): Promise<void> {
  await sql`
    insert into rollups (customer_id, monitor_id, period, start_at, histograms, covered)
    select customer_id, id, 'day', day, '{}', tstzmultirange(tstzrange(${fromMs}, ${toMs}))
    from monitors,
      generate_series(date_trunc('day', ${fromMs}::timestamptz) - interval '1 day', ${toMs}, '1 day') day
    where id = ${monitorId}`
}

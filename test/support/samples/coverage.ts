import type { Sql } from '../../../coordinator/store/db/connection.ts'

/**
 * Adds roll-ups that show a monitor as continuously tested between the two times, for tests without results.
 */
export async function addCoverage(sql: Sql, monitorId: string, fromMs: number, toMs: number): Promise<void> {
  await sql`
    insert into rollups (customer_id, monitor_id, period, start_at, histograms, covered)
    select customer_id, id, 'day', day, '{}', tstzmultirange(tstzrange(${fromMs}, ${toMs}))
    from monitors,
      generate_series(date_trunc('day', ${fromMs}::timestamptz) - interval '1 day', ${toMs}, '1 day') day
    where id = ${monitorId}`
}

import type { Part, Sql } from './connection.ts'

/**
 * The correction to add to a time from a probe's clock. `row` is an alias of `probes`, which has the latest
 * offset, or of `results`, which has the offset at the time of each result.
 */
export const clockCorrection = (sql: Sql, row: string): Part =>
  sql`coalesce(${sql(row)}.clock_offset_ms, 0) * interval '1 millisecond'`

/** The current time in ms since the epoch, not the start of the transaction. */
export async function databaseNowMs(sql: Sql): Promise<number> {
  const [row] = await sql<{ now: number }[]>`select clock_timestamp() as now`
  return row?.now ?? Number.NaN
}

/** Since when a coordinator has been running. Without a recent heartbeat, the database was down until now. */
export const runningSince = (sql: Sql): Part => sql`(
  select coalesce(min(started_at), now()) from coordinators where seen_at > now() - interval '10 seconds')`

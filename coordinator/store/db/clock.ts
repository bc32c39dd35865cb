/** The durable clock: the database's, which all coordinators share. */
import type { Part, Sql } from './connection.ts'

/**
 * When work is due, and what time it is. Both by the database's clock, as a coordinator's own may be wrong.
 */
export type Due = { due_ms: number; now_ms: number }

/**
 * The earliest `time` of the rows that `from` selects (a table with its conditions); null if there is none.
 */
export async function earliestDue(sql: Sql, time: Part, from: Part): Promise<Due | null> {
  const [due] = await sql<Due[]>`
    select min(${time}) as due_ms, clock_timestamp() as now_ms
    from ${from}
    having min(${time}) is not null`
  return due ?? null
}

/**
 * What is added to a time by a probe's clock to put it right. `row`: of `probes`, where the newest reading is
 * kept, or of `results`, which keep the reading of their time.
 */
export const clockLacks = (sql: Sql, row: string): Part =>
  sql`coalesce(${sql(row)}.clock_offset_ms, 0) * interval '1 millisecond'`

/** UTC ms at this moment, not at the start of the transaction. */
export async function databaseNowMs(sql: Sql): Promise<number> {
  const [row] = await sql<{ now: number }[]>`select clock_timestamp() as now`
  return row?.now ?? Number.NaN
}

/** Passes many monitors, incidents or results to one statement, and sorts its rows back to them. */
import { arrayOf } from './arrays.ts'
import type { Part, Sql, SqlPool } from './connection.ts'

export type OfMonitor = { customer_id: string; monitor_id: string }
/** Of an incident or a result. */
export type Key = { customer_id: string; id: string }

/** Only for ids, numbers and words that need no quotes. Times are passed as `float8` milliseconds. */
export type Column<Row> = [
  type: 'uuid' | 'int' | 'float8' | 'text',
  read: (row: Row) => string | number | null,
]

/**
 * A table `w` with these columns and each row's `place`, counted from 1. Join other tables laterally: in a
 * burst the statistics are out of date, and the planner would read them whole.
 */
export function tableOf<Row>(sql: Sql, rows: readonly Row[], columns: Record<string, Column<Row>>): Part {
  const arrays = Object.values(columns).map(
    ([type, read]) => sql`${arrayOf([...rows], read)}::${sql.unsafe(type)}[]`,
  )
  return sql`unnest(${arrays.reduce((some, next) => sql`${some}, ${next}`)})
    with ordinality as w (${sql.unsafe(Object.keys(columns).join())}, place)`
}

/** `tableOf` monitors, with their keys and any `more` columns. */
export const monitorTable = <Row extends OfMonitor>(
  sql: Sql,
  rows: readonly Row[],
  more: Record<string, Column<Row>> = {},
): Part =>
  tableOf(sql, rows, {
    customer_id: ['uuid', (row) => row.customer_id],
    monitor_id: ['uuid', (row) => row.monitor_id],
    ...more,
  })

export const keyTable = (sql: Sql, keys: readonly Key[]): Part =>
  tableOf(sql, keys, { customer_id: ['uuid', (row) => row.customer_id], id: ['uuid', (row) => row.id] })

/** The monitor of the current row of `w`. */
export const monitorOfRow = (sql: Sql) => ({ customer_id: sql`w.customer_id`, monitor_id: sql`w.monitor_id` })

/** Runs `read` unless there is nothing to ask, and returns a way to get the rows for each of `asked`. */
export async function rowsFor<Asked, Row extends { place: number }>(
  asked: readonly Asked[],
  read: () => PromiseLike<Row[]>,
): Promise<(one: Asked) => Row[]> {
  const found = new Map<Asked | undefined, Row[]>(asked.map((one) => [one, []]))
  for (const row of asked.length === 0 ? [] : await read()) found.get(asked[row.place - 1])?.push(row)
  return (one) => found.get(one) ?? []
}

/**
 * For the rest of the transaction. Plans are cached, and one that was made while a table was empty would scan
 * the table for every row of a batch, just when an outage fills it.
 */
export async function preferIndexes(sql: Sql): Promise<void> {
  await sql`select set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true)`
}

/**
 * For the rest of the transaction, whose statements must look rows up by key. Otherwise PostgreSQL plans each
 * five times per connection, or every time, and with the weeks of results that takes longer than running it.
 */
export async function planOnce(sql: Sql): Promise<void> {
  await sql`select set_config('plan_cache_mode', 'force_generic_plan', true)`
}

/** `preferIndexes` and `planOnce` for frequent work that needs no transaction otherwise. */
export const byIndex = <T>(pool: SqlPool, work: (sql: Sql) => PromiseLike<T>): Promise<T> =>
  pool.begin(async (sql) => (await Promise.all([preferIndexes(sql), planOnce(sql), work(sql)]))[2])

/** Must come first in its transaction, whose statements then see the same data, and can change none. */
export async function readOneSnapshot(sql: Sql): Promise<void> {
  await sql`set transaction isolation level repeatable read, read only`
}

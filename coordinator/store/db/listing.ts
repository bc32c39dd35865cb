/**
 * Lists are read in pages, newest first. Every id that the coordinator makes is a UUIDv7 and sorts by the
 * time it was made, so the primary key is the index of the order. Results are ordered by their start
 * instead.
 */
import type { Sql } from './connection.ts'

export type Paging = {
  /** The id of the last row already shown. */
  before: string | undefined
  /** One more is read, so that the caller knows whether there is another page. */
  limit: number
}

/** Whose rows: one customer's, or with null all of them (the operator). */
export type Whose = string | null

/**
 * Keeps customers apart. Row-level security does so too, but cannot use an index. `column` is never a user's
 * text.
 */
export const ofCustomer = (sql: Sql, whose: Whose, column = 'customer_id') =>
  whose === null ? sql`true` : sql`${sql(column)} = ${whose}`

export const olderThan = (sql: Sql, { before }: Paging, column = 'id') =>
  before === undefined ? sql`true` : sql`${sql(column)} < ${before}`

/** The keys of these monitors as a table `m (customer_id, id)`, to read the same of each in one statement. */
export const eachMonitor = (sql: Sql, monitors: readonly { customer_id: string; id: string }[]) => sql`
  unnest(${monitors.map(({ customer_id }) => customer_id)}::uuid[], ${monitors.map(({ id }) => id)}::uuid[])
    as m (customer_id, id)`

/** The row of a statement that always returns one. */
export function only<T>(rows: readonly T[]): T {
  const [row] = rows
  if (row === undefined) throw new Error('the statement gave no row')
  return row
}

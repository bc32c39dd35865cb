/**
 * Lists are paginated, newest first. The coordinator's ids are UUIDv7 and sort by creation time, so the
 * primary key serves as the sort index. Results are ordered by their start time instead.
 */
import type { Sql } from './connection.ts'

export type Paging = {
  /** The id of the last row already shown. */
  before: string | undefined
  /** One extra row is read, so that the caller knows whether there is another page. */
  limit: number
}

/** A customer id, or null for the rows of all customers (the operator). */
export type Whose = string | null

/** Row-level security also filters by customer, but cannot use an index. `column` must be trusted. */
export const ofCustomer = (sql: Sql, whose: Whose, column = 'customer_id') =>
  whose === null ? sql`true` : sql`${sql(column)} = ${whose}`

export const olderThan = (sql: Sql, { before }: Paging, column = 'id') =>
  before === undefined ? sql`true` : sql`${sql(column)} < ${before}`

/** The keys of these monitors as a table `m (customer_id, id)`, for querying them all in one statement. */
export const eachMonitor = (sql: Sql, monitors: readonly { customer_id: string; id: string }[]) => sql`
  unnest(${monitors.map(({ customer_id }) => customer_id)}::uuid[], ${monitors.map(({ id }) => id)}::uuid[])
    as m (customer_id, id)`

/** The row of a statement that always returns one. */
export function only<T>(rows: readonly T[]): T {
  const [row] = rows
  if (row === undefined) throw new Error('the statement gave no row')
  return row
}

/** What the safety net's statements have in common. `m` is always the monitor. */
import { preferIndexes } from '../db/batch.ts'
import type { Part, Sql, SqlPool } from '../db/connection.ts'

export const readByIndex = <Rows>(pool: SqlPool, read: (sql: Sql) => PromiseLike<Rows>): Promise<Rows> =>
  pool.begin(async (sql) => (await Promise.all([preferIndexes(sql), read(sql)]))[1])

export const ofMonitor = (sql: Sql, alias: string): Part =>
  sql`${sql(alias)}.customer_id = m.customer_id and ${sql(alias)}.monitor_id = m.id`

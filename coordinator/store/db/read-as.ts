import { planOnce } from './batch.ts'
import type { Sql } from './connection.ts'
import type { Database } from './database.ts'
import type { Whose } from './listing.ts'

/** Reads what the caller may see: row-level security hides the rows of other customers. */
export const readAs = <T>(database: Database, whose: Whose, work: (sql: Sql) => Promise<T>): Promise<T> =>
  whose === null ? work(database.system) : database.asCustomer(whose, work)

/** For statements that look up the rows of given monitors. */
export function readByKeyAs<T>(database: Database, whose: Whose, work: (sql: Sql) => Promise<T>): Promise<T> {
  const planned = async (sql: Sql) => (await Promise.all([planOnce(sql), work(sql)]))[1]
  return whose === null ? database.system.begin(planned) : database.asCustomer(whose, planned)
}

import type { Sql } from '../store/db/connection.ts'
import type { Database } from '../store/db/database.ts'
import type { Whose } from '../store/db/listing.ts'

/** Reads what the caller may see: row-level security hides the rows of other customers. */
export const readAs = <T>(database: Database, whose: Whose, work: (sql: Sql) => Promise<T>): Promise<T> =>
  whose === null ? work(database.system) : database.asCustomer(whose, work)

import type { Sql } from '../../../coordinator/store/db/connection.ts'

/**
 * How many sessions of this database wait for a lock. Other test files share the server, and a wait for a row
 * names no database, so a session is recognized by its other locks.
 */
export async function sessionsWaitingForLocks(sql: Sql): Promise<number> {
  const waiting = await sql`
    select from pg_locks where not granted and pid in (
      select pid from pg_locks join pg_database d on d.oid = database where d.datname = current_database())`
  return waiting.length
}

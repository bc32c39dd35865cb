import type { Sql } from '../../../store/db/connection.ts'

/**
 * Call it in the transaction that adds thousands of rows. Otherwise every connection keeps the query plans
 * that it made for small tables until autovacuum runs, and some of those then take many seconds.
 */
export async function refreshStatistics(sql: Sql): Promise<void> {
  await sql`select analyze_config()`
}

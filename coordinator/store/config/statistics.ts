import type { Sql } from '../db/connection.ts'

/**
 * Call it after thousands of rows were added. Until autovacuum notices them, every connection keeps the
 * query plans that it made for small tables, and some of those then take many seconds.
 */
export async function refreshStatistics(sql: Sql): Promise<void> {
  await sql`select analyze_config()`
}

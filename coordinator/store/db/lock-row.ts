import type { Tables } from '../tables.ts'
import type { Sql } from './connection.ts'

/** Blocks changes to the row until the transaction ends, but not references to it. */
export async function lockRow(sql: Sql, table: keyof Tables, id: string): Promise<void> {
  await sql`select from ${sql(table)} where id = ${id} for no key update`
}

/** For a table with at most one row, which may not exist yet. Reading it is still possible. */
export async function lockSingleRow(sql: Sql, table: 'branding' | 'sign_in_rules'): Promise<void> {
  await sql`lock table ${sql(table)} in share row exclusive mode`
}

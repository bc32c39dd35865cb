import type { Sql } from '../db/connection.ts'

/** Those among `ids` that something other than test results has ended, so that no recovery was seen. */
export async function closedAmong(sql: Sql, customerId: string, ids: string[]): Promise<Set<string>> {
  if (ids.length === 0) return new Set()
  const rows = await sql<{ id: string }[]>`
    select id from incidents where customer_id = ${customerId} and id = any(${ids}::uuid[]) and closed`
  return new Set(rows.map(({ id }) => id))
}

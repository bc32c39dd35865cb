import type { Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'

export type IdentifiedTable = 'customers' | 'monitors' | 'contacts' | 'escalation_policies'

/** The id of the row that has this `external_id`. `whose` is null for a customer, and else its owner. */
export async function findByExternalId(
  sql: Sql,
  table: IdentifiedTable,
  whose: Whose,
  externalId: string,
): Promise<string | undefined> {
  const exists = table === 'customers' || table === 'monitors' ? sql`deleted_at is null` : sql`true`
  const [row] = await sql<{ id: string }[]>`
    select id from ${sql(table)}
    where external_id = ${externalId} and ${ofCustomer(sql, whose)} and ${exists}`
  return row?.id
}

/** The unique index has stopped one of two transactions that used the same `external_id`. */
export const isExternalIdRace = (error: unknown): boolean =>
  (error as { constraint_name?: string } | undefined)?.constraint_name?.endsWith('_external_id') === true

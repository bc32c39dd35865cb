/** The cache of sending addresses' names. */
import type { Sql } from '../../../store/db/connection.ts'
import type { Tables } from '../../../store/tables.ts'

export type LookedUp = Pick<Tables['address_names'], 'address' | 'name' | 'has_failed'>
export type KnownName = LookedUp & { expires_ms: number }

export async function readNames(sql: Sql, addresses: string[]): Promise<Map<string, KnownName>> {
  const rows = await sql<KnownName[]>`
    select address, name, has_failed, expires_at as expires_ms from address_names
    where address = any(${addresses}::text[])`
  return new Map(rows.map((row) => [row.address, row]))
}

/** A failed look-up keeps the previous name, so that an outage of DNS does not split a sender's history. */
export async function saveNames(sql: Sql, names: LookedUp[]): Promise<void> {
  await sql`
    insert into address_names as a (address, name, has_failed, expires_at)
    select address, name, has_failed, now() + case when has_failed then interval '3 hours' else '30 days' end
    from jsonb_to_recordset(${sql.json(names)}) as n (address text, name text, has_failed bool)
    order by address
    on conflict (address) do update set has_failed = excluded.has_failed, expires_at = excluded.expires_at,
      name = case when excluded.has_failed then a.name else excluded.name end`
}

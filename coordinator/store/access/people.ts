/** API keys that represent single sign-on users. Each user has at most one active key. */
import type { KeyScope } from '../../core/access/roles.ts'
import { teamId } from '../../core/access/team.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'

type PersonKey = {
  id: string
  subject: string
  scope: KeyScope
  customer_id: string | null
  name: string
  secret_hash: string
}

/** Held until the transaction ends. */
export async function lockPerson(sql: Sql, subject: string): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtextextended(${subject}, 0))`
}

export async function revokeOtherRoles(sql: Sql, key: PersonKey): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    update api_keys set revoked_at = now()
    where subject = ${key.subject} and revoked_at is null
      and (scope <> ${key.scope} or customer_id is distinct from ${key.customer_id}::uuid)
    returning id`
  return rows.map(({ id }) => id)
}

/** Returns the id of the active key, which may have existed already. */
export async function putPersonKey(sql: Sql, key: PersonKey): Promise<string> {
  const rows = await sql<{ id: string }[]>`
    insert into api_keys ${sql({ ...key })}
    on conflict (subject) where revoked_at is null do update set name = excluded.name
    returning id`
  return only(rows).id
}

export async function findCustomerIds(sql: Sql, nameOrId: string): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    select id from customers
    where lower(${nameOrId}) in (id::text, lower(name)) and id <> ${teamId} and deleted_at is null
    limit 2`
  return rows.map(({ id }) => id)
}

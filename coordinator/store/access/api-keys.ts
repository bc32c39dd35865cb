import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, only, type Paging, type Whose } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

export type ApiKeyRow = Pick<
  Tables['api_keys'],
  'id' | 'customer_id' | 'scope' | 'name' | 'created_at' | 'last_used_at' | 'revoked_at'
> & { single_sign_on: boolean }

const columns = (sql: Sql) => sql`
  id, customer_id, scope, name, subject is not null as single_sign_on, created_at, last_used_at, revoked_at`

/** The key behind an account is managed only as a person. */
export const isNoAccount = (sql: Sql) => sql`not exists (select from accounts where id = api_keys.id)`

/** A removed user leaves a revoked key without an account, which the audit log refers to. */
export async function listApiKeys(sql: Sql, whose: Whose, paging: Paging): Promise<ApiKeyRow[]> {
  return sql<ApiKeyRow[]>`
    select ${columns(sql)} from api_keys
    where ${ofCustomer(sql, whose)} and ${olderThan(sql, paging)} and ${isNoAccount(sql)}
      and (subject is null or revoked_at is null)
    order by id desc limit ${paging.limit + 1}`
}

export async function findApiKey(sql: Sql, whose: Whose, id: string): Promise<ApiKeyRow | undefined> {
  const [row] = await sql<ApiKeyRow[]>`
    select ${columns(sql)} from api_keys
    where id = ${id} and ${ofCustomer(sql, whose)} and ${isNoAccount(sql)}`
  return row
}

export async function insertApiKey(
  sql: Sql,
  key: Pick<Tables['api_keys'], 'id' | 'customer_id' | 'scope' | 'secret_hash' | 'name'>,
): Promise<ApiKeyRow> {
  return only(await sql<ApiKeyRow[]>`insert into api_keys ${sql({ ...key })} returning ${columns(sql)}`)
}

export async function renameApiKey(sql: Sql, id: string, name: string | null): Promise<void> {
  await sql`update api_keys set name = ${name} where id = ${id}`
}

/** Revoking a key again keeps the original `revoked_at`. */
export async function revokeApiKey(sql: Sql, whose: Whose, id: string): Promise<ApiKeyRow | undefined> {
  const [row] = await sql<ApiKeyRow[]>`
    update api_keys set revoked_at = coalesce(revoked_at, now())
    where id = ${id} and ${ofCustomer(sql, whose)} and ${isNoAccount(sql)}
    returning ${columns(sql)}`
  return row
}

export type StoredKey = Pick<Tables['api_keys'], 'id' | 'customer_id' | 'scope' | 'name' | 'secret_hash'> & {
  use_is_old: boolean
}

/** The unrevoked keys with these ids. `use_is_old`: the last recorded use is over a minute ago. */
export async function findKeysInForce(sql: Sql, ids: string[]): Promise<StoredKey[]> {
  return sql<StoredKey[]>`
    select id, customer_id, scope, name, secret_hash,
      (last_used_at is null or last_used_at < now() - interval '1 minute') as use_is_old
    from api_keys
    where id = any(${ids}::uuid[]) and revoked_at is null`
}

export async function noteKeyUse(sql: Sql, id: string): Promise<void> {
  await sql`update api_keys set last_used_at = now() where id = ${id}`
}

export async function anOperatorKeyIsInForce(sql: Sql): Promise<boolean> {
  const rows = await sql`
    select from api_keys where scope = 'operator' and revoked_at is null and subject is null limit 1`
  return rows.length > 0
}

/** Stores the operator's key from the configuration. There is only one, and a new key replaces the old. */
export async function putOperatorKey(sql: Sql, key: { id: string; secret_hash: string }): Promise<void> {
  await sql`
    insert into api_keys (id, customer_id, scope, secret_hash)
    values (${key.id}, null, 'operator', ${key.secret_hash})
    on conflict (id) do update set secret_hash = excluded.secret_hash, revoked_at = null`
}

/** Held until the transaction ends, so that two coordinators that start together make only one key. */
export async function lockOperatorKey(sql: Sql): Promise<void> {
  await sql`select pg_advisory_xact_lock(20070712)`
}

/** People count too, because each has a key. */
export async function hasCustomerKeys(sql: Sql): Promise<boolean> {
  return (
    (await sql`select from api_keys where customer_id is not null and revoked_at is null limit 1`).length > 0
  )
}

/** People's accounts are keys too. */
export async function hasApiKey(sql: Sql, customerId: string): Promise<boolean> {
  const rows =
    await sql`select from api_keys where customer_id = ${customerId} and revoked_at is null limit 1`
  return rows.length > 0
}

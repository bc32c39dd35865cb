/** Single-use links that sign a browser in as the operator. Only a hash of the token is stored. */
import { signInKeyId } from '../../core/operations/built-in.ts'
import type { Sql } from '../db/connection.ts'

/** A revoked key gets a new secret, so that its old sessions stay invalid. */
export async function putSignInKey(sql: Sql, name: string, secretHash: string): Promise<void> {
  await sql`
    insert into api_keys as k (id, customer_id, scope, secret_hash, name)
    values (${signInKeyId}, null, 'operator', ${secretHash}, ${name})
    on conflict (id) do update set secret_hash = excluded.secret_hash, revoked_at = null
    where k.revoked_at is not null`
}

export async function deleteSignInLinks(sql: Sql): Promise<void> {
  await sql`delete from sign_in_links`
}

export async function insertSignInLink(sql: Sql, tokenHash: string, lastsS: number): Promise<void> {
  await sql`
    insert into sign_in_links (token_hash, expires_at)
    values (${tokenHash}, now() + ${lastsS} * interval '1 second')`
}

/** Consumes the link. False if it is unknown, used or expired. */
export async function takeSignInLink(sql: Sql, tokenHash: string): Promise<boolean> {
  const { count } = await sql`
    delete from sign_in_links where token_hash = ${tokenHash} and expires_at > now()`
  return count > 0
}

export async function hasOperatorSignedIn(sql: Sql): Promise<boolean> {
  const rows = await sql`select from api_keys where scope = 'operator' and last_used_at is not null limit 1`
  return rows.length > 0
}

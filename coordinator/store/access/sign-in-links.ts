/** Single-use links that sign a browser in as the operator. Only a hash of the token is stored. */
import { signInKeyId } from '../../core/operations/built-in.ts'
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

/** A revoked key gets a new secret, so that its old sessions stay invalid. True if the secret is new. */
export async function putSignInKey(sql: Sql, name: string, secretHash: string): Promise<boolean> {
  const { count } = await sql`
    insert into api_keys as k (id, customer_id, scope, secret_hash, name)
    values (${signInKeyId}, null, 'operator', ${secretHash}, ${name})
    on conflict (id) do update set secret_hash = excluded.secret_hash, revoked_at = null
    where k.revoked_at is not null`
  return count > 0
}

export async function deleteSignInLinks(sql: Sql): Promise<void> {
  await sql`delete from sign_in_links`
}

export async function insertSignInLink(sql: Sql, tokenHash: string, lastsS: number): Promise<void> {
  await sql`
    insert into sign_in_links (token_hash, expires_at)
    values (${tokenHash}, now() + ${lastsS} * interval '1 second')`
}

/** Also removes expired links, of which a restart loop would leave many. */
export async function insertPrintedLink(sql: Sql, tokenHash: string, lastsS: number): Promise<void> {
  await sql`delete from sign_in_links where expires_at <= now()`
  await sql`
    insert into sign_in_links (token_hash, expires_at, is_printed)
    values (${tokenHash}, now() + ${lastsS} * interval '1 second', true)`
}

/**
 * Consumes the link. False if it is unknown, used or expired. A printed link takes the other printed ones
 * with it, so that none stays valid in a log.
 */
export async function takeSignInLink(sql: Sql, tokenHash: string): Promise<boolean> {
  const taken = await sql<Pick<Tables['sign_in_links'], 'token_hash'>[]>`
    delete from sign_in_links l using sign_in_links used
    where used.token_hash = ${tokenHash} and used.expires_at > now()
      and (l.token_hash = used.token_hash or (l.is_printed and used.is_printed))
    returning l.token_hash`
  return taken.some(({ token_hash }) => token_hash === tokenHash)
}

export async function hasOperatorSignedIn(sql: Sql): Promise<boolean> {
  const rows = await sql`select from api_keys where scope = 'operator' and last_used_at is not null limit 1`
  return rows.length > 0
}

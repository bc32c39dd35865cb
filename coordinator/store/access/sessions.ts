/** Browser sessions. As with API keys, only a hash of the token is stored. */
import type { Sql } from '../db/connection.ts'

/** Beyond this, the oldest sessions are deleted. */
const sessionsPerKeyMax = 100

export async function insertSession(
  sql: Sql,
  tokenHash: string,
  keyId: string,
  lastsS: number,
): Promise<void> {
  await sql`
    insert into sessions (token_hash, api_key_id, key_hash, expires_at)
    select ${tokenHash}, id, secret_hash, now() + ${lastsS} * interval '1 second' from api_keys
    where id = ${keyId} and revoked_at is null`
  await sql`
    delete from sessions where token_hash in (
      select token_hash from sessions where api_key_id = ${keyId}
      order by created_at desc offset ${sessionsPerKeyMax})`
}

/** Undefined if the session has expired or was deleted. */
export async function findSession(sql: Sql, tokenHash: string) {
  const [session] = await sql<{ api_key_id: string; key_hash: string }[]>`
    select api_key_id, key_hash from sessions where token_hash = ${tokenHash} and expires_at > now()`
  return session
}

export async function deleteSession(sql: Sql, tokenHash: string): Promise<void> {
  await sql`delete from sessions where token_hash = ${tokenHash}`
}

export async function deleteSessionsOfKey(sql: Sql, keyId: string): Promise<void> {
  await sql`delete from sessions where api_key_id = ${keyId}`
}

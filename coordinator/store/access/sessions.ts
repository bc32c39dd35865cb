/** Browser sessions. As with API keys, only a hash of the token is stored. */
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

/** Beyond this, the oldest sessions are deleted. */
const sessionsPerKeyMax = 100

export async function insertSession(
  sql: Sql,
  tokenHash: string,
  keyId: string,
  lastsS: number,
  browser: string | null,
): Promise<void> {
  await sql`
    insert into sessions (token_hash, api_key_id, key_hash, expires_at, browser)
    select ${tokenHash}, id, secret_hash, now() + ${lastsS} * interval '1 second', ${browser} from api_keys
    where id = ${keyId} and revoked_at is null`
  await sql`
    delete from sessions where token_hash in (
      select token_hash from sessions where api_key_id = ${keyId}
      order by created_at desc offset ${sessionsPerKeyMax})`
}

/** Undefined if the session has expired or was deleted. */
export async function findSession(sql: Sql, tokenHash: string) {
  const [session] = await sql<
    (Pick<Tables['sessions'], 'id' | 'api_key_id' | 'key_hash'> & { must_enrol: boolean })[]
  >`
    select id, api_key_id, key_hash, exists (
      select from accounts a, sign_in_rules
      where a.id = api_key_id and totp_secret_id is null and require_second_factor) as must_enrol
    from sessions where token_hash = ${tokenHash} and expires_at > now()`
  return session
}

export async function deleteSession(sql: Sql, tokenHash: string): Promise<void> {
  await sql`delete from sessions where token_hash = ${tokenHash}`
}

export async function moveSession(sql: Sql, id: string, keyId: string): Promise<void> {
  await sql`
    update sessions s set api_key_id = k.id, key_hash = k.secret_hash
    from api_keys k where s.id = ${id} and k.id = ${keyId}`
}

export type SessionRow = Pick<Tables['sessions'], 'id' | 'browser' | 'created_at' | 'expires_at'>

export const listSessions = (sql: Sql, keyId: string): Promise<SessionRow[]> =>
  sql<SessionRow[]>`
    select s.id, browser, s.created_at, expires_at from sessions s
    join api_keys k on k.id = api_key_id and secret_hash = key_hash
    where api_key_id = ${keyId} and expires_at > now() order by s.created_at desc`

export type WhichSessions = { only?: string; except?: string | undefined }

/** Returns how many were deleted. */
export async function deleteSessionsOfKey(
  sql: Sql,
  keyId: string,
  { only, except }: WhichSessions = {},
): Promise<number> {
  const { count } = await sql`
    delete from sessions where api_key_id = ${keyId}
      and id = coalesce(${only ?? null}::uuid, id) and id is distinct from ${except ?? null}::uuid`
  return count
}

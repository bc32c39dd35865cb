/**
 * Responses to POST requests by Idempotency-Key, kept for 24 h. The key is claimed in the transaction that
 * does the work. A second request with the same key blocks on the unique index until the first has ended, and
 * then finds its response. A crash leaves nothing behind.
 */
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

export type Claim =
  | { kind: 'first' }
  /** The response to the first request. */
  | { kind: 'repeated'; response: unknown }
  /** The key was used for another request. */
  | { kind: 'other_request' }

export type IdempotencyKey = Pick<Tables['idempotency_keys'], 'api_key_id' | 'key' | 'request_hash'>

export async function claimIdempotencyKey(sql: Sql, claim: IdempotencyKey): Promise<Claim> {
  const claimed = await sql`
    insert into idempotency_keys ${sql({ ...claim })}
    on conflict (api_key_id, key) do update set request_hash = excluded.request_hash, status = null,
      response = null, created_at = now()
    where idempotency_keys.created_at < now() - interval '24 hours'
    returning 1`
  if (claimed.length > 0) return { kind: 'first' }
  const [known] = await sql<Pick<Tables['idempotency_keys'], 'request_hash' | 'response'>[]>`
    select request_hash, response from idempotency_keys
    where api_key_id = ${claim.api_key_id} and key = ${claim.key}`
  return known?.request_hash === claim.request_hash
    ? { kind: 'repeated', response: known.response }
    : { kind: 'other_request' }
}

export async function saveIdempotentResponse(
  sql: Sql,
  claim: IdempotencyKey,
  status: number,
  response: unknown,
): Promise<void> {
  await sql`
    update idempotency_keys set status = ${status}, response = ${sql.json(response as never)}
    where api_key_id = ${claim.api_key_id} and key = ${claim.key}`
}

export async function purgeIdempotencyKeys(sql: Sql): Promise<number> {
  return (await sql`delete from idempotency_keys where created_at < now() - interval '24 hours'`).count
}

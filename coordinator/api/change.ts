/**
 * Every request that changes anything goes through `change`. The change, its audit log entry and the response
 * stored for its Idempotency-Key commit in one transaction.
 */
import { createHash, createHmac } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { MailscoutError } from '../../common/errors.ts'
import type { Tx } from '../manage/actor.ts'
import { fieldError } from '../manage/errors.ts'
import {
  claimIdempotencyKey,
  type IdempotencyKey,
  saveIdempotentResponse,
} from '../store/access/idempotency.ts'
import type { Sql } from '../store/db/connection.ts'
import type { Whose } from '../store/db/listing.ts'
import { withRetry } from '../store/db/retry.ts'
import type { RouteContext } from './context.ts'

type Options = {
  request: FastifyRequest
  reply: FastifyReply
  /** The customer whose rows the transaction sees. Defaults to the key's customer. */
  whose?: Whose
  /** Response fields that are shown once and never stored: a repeated request gets null. */
  secret?: string | string[]
}

export async function change<T>(
  context: RouteContext,
  { request, reply, whose = request.identity.customer_id, secret }: Options,
  work: (tx: Tx) => Promise<T>,
): Promise<T> {
  const { database, runtime } = context
  const claim = idempotencyKeyOf(request)
  const transaction = async (sql: Sql): Promise<T> => {
    if (claim !== undefined) {
      const known = await claimIdempotencyKey(sql, claim)
      if (known.kind === 'other_request') {
        throw new MailscoutError(
          'IDEMPOTENCY_CONFLICT',
          'This Idempotency-Key was used for a different request in the last 24 hours: use a new key',
        )
      }
      if (known.kind === 'repeated') {
        reply.header('idempotency-replayed', 'true')
        return known.response as T
      }
    }
    const answer = await work({ ...context, sql })
    if (claim !== undefined)
      await saveIdempotentResponse(
        sql,
        claim,
        reply.statusCode,
        withoutSecrets(answer, [secret ?? []].flat()),
      )
    return answer
  }
  return withRetry(runtime, async () => {
    if (whose !== null) return database.asCustomer(whose, transaction)
    return database.system.begin(transaction)
  })
}

/** Also clears fields named `secret` at any depth, such as in a contact's methods. A label is no secret. */
function withoutSecrets(answer: unknown, members: string[]): unknown {
  if (answer === undefined) return answer
  const labels = new Set<unknown>()
  function clear(this: unknown, name: string, value: unknown): unknown {
    if (name === 'labels' || name === 'customer_labels') labels.add(value)
    return name === 'secret' && !labels.has(this) ? null : value
  }
  const cleared = Object.fromEntries(members.map((name) => [name, null]))
  return JSON.parse(JSON.stringify(members.length === 0 ? answer : { ...answer, ...cleared }, clear))
}

/** Any printable ASCII. Most clients send a UUID. */
const keyPattern = /^[\x21-\x7e]{1,255}$/

function idempotencyKeyOf(request: FastifyRequest): IdempotencyKey | undefined {
  const header = request.headers['idempotency-key']
  if (request.method !== 'POST' || header === undefined) return undefined
  if (typeof header !== 'string' || !keyPattern.test(header))
    throw fieldError('Idempotency-Key', 'must be 1 to 255 printable characters without spaces, like a UUID')
  const secret = request.headers[request.identity.bySession ? 'cookie' : 'authorization']
  const body = JSON.stringify(request.body ?? {}, hidePasswords(secret ?? ''))
  // Ids in the URL are case-insensitive.
  const text = `${request.method} ${request.url.toLowerCase()}\n${body}`
  return {
    api_key_id: request.identity.key_id,
    key: header,
    request_hash: createHash('sha256').update(text).digest('base64url'),
  }
}

/**
 * With a plain hash, a stolen database would allow testing password guesses. The HMAC key is the request's
 * API key or cookie, which is not in the database and is the same in a repeated request.
 */
const hidePasswords = (apiKey: string) => (name: string, value: unknown) =>
  ['password', 'token', 'secret'].includes(name) || (name === 'address' && String(value).includes('/'))
    ? createHmac('sha256', apiKey).update(String(value)).digest('base64url')
    : value

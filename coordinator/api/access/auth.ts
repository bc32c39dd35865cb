/**
 * Authenticates requests by `Authorization: Bearer <key>`, or by a session cookie.
 *
 * A key is `msk_<uuid>_<32 random bytes, base64url>`. The database stores only its SHA-256: keys cannot be
 * guessed, so unlike passwords they need no slow hash. The operator key in MAILSCOUT_OPERATOR_KEY may be any
 * text, and has a fixed id.
 */

import { timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { isMailscoutError, MailscoutError } from '../../../common/errors.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { roleOf } from '../../core/access/roles.ts'
import { configuredKeyId } from '../../core/operations/built-in.ts'
import { hashKey, makeApiKey } from '../../manage/access/api-keys.ts'
import type { Actor } from '../../manage/actor.ts'
import {
  anOperatorKeyIsInForce,
  findKeysInForce,
  insertApiKey,
  lockOperatorKey,
  noteKeyUse,
  putOperatorKey,
} from '../../store/access/api-keys.ts'
import { findSession } from '../../store/access/sessions.ts'
import type { Database } from '../../store/db/database.ts'
import { readCookie } from './session-cookie.ts'

export type Identity = Actor & {
  bySession: boolean
  session?: { id: string; must_enrol: boolean }
  /** The caller is an API key without a name, so `name` is made from its id. */
  isUnnamedKey?: boolean
}

/** The access that a route requires: any key, a key with write access, or an operator key. */
export type Needs = 'read' | 'write' | 'operator'

/**
 * How long a key revoked at another coordinator may still be accepted here. An event stream takes one more
 * second to notice, and the documented limit is 5 s.
 */
const cacheMsMax = 3_000
const cacheSizeMax = 10_000
const bearerLengthMax = 512
export const operatorKeyLengthMin = 32

export const sameHash = (a: string, b: string): boolean =>
  a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b))

export type Authenticator = {
  /** Throws UNAUTHENTICATED. */
  authenticate(headers: IncomingHttpHeaders): Promise<Identity>
  /** Like `authenticate`, but returns null instead of throwing UNAUTHENTICATED. */
  identify(headers: IncomingHttpHeaders): Promise<Identity | null>
  /** Like `authenticate`, for a session whose cookie the browser does not have yet. */
  ofToken(token: string): Promise<Identity>
  /** Like `authenticate`, for a key that is not in a header. */
  ofKey(key: string): Promise<Identity>
  /** Evicts a key or a customer from the cache, so that a change or deletion takes effect immediately. */
  forget(id: string): void
  forgetSession(token: string): void
  forgetAll(): void
}

export function createAuthenticator(database: Database, runtime: Runtime, rootKid: string): Authenticator {
  const cache = new Map<string, { identity: Identity; untilMs: number }>()

  const cached = async (name: string, lookUp: () => Promise<Identity>): Promise<Identity> => {
    const nowMs = runtime.monotonicMs()
    const known = cache.get(name)
    if (known !== undefined && nowMs < known.untilMs) return known.identity
    cache.delete(name)
    const identity = await lookUp()
    if (cache.size >= cacheSizeMax) cache.clear()
    cache.set(name, { identity, untilMs: nowMs + cacheMsMax })
    return identity
  }

  const withKey = (key: string) => cached(hashKey(key), () => ofKey(database, key))

  const authenticate = async (headers: IncomingHttpHeaders): Promise<Identity> => {
    const token = readCookie(rootKid, headers)
    const byBearer = async () => withKey(readBearer(headers.authorization))
    if (token === undefined || /^Bearer +msk_/i.test(headers.authorization ?? '')) return byBearer()
    // A proxy may pass on its own password or token. Only a look-up tells that from the configured key.
    const configured = hasBearer(headers) ? await byBearer().catch(nullIfUnauthenticated) : null
    return configured ?? cached(`session ${hashKey(token)}`, () => ofSession(database, token))
  }

  return {
    authenticate,
    ofToken: (token) => ofSession(database, token),
    ofKey: withKey,
    identify: (headers) => authenticate(headers).catch(nullIfUnauthenticated),
    forget(id) {
      for (const [name, { identity }] of cache)
        if ([identity.key_id, identity.customer_id].includes(id)) cache.delete(name)
    },
    forgetAll: () => cache.clear(),
    forgetSession: (token) => void cache.delete(`session ${hashKey(token)}`),
  }
}

async function ofKey(database: Database, key: string): Promise<Identity> {
  const id = /^msk_([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})_[A-Za-z0-9_-]{43}$/.exec(key)?.[1]
  const used = await findKeyAndRecordUse(database, [configuredKeyId, id ?? configuredKeyId], hashKey(key))
  if (used === undefined) throw unauthenticated('This API key is unknown or revoked')
  const name = used.name ?? `${used.scope} key ${used.key_id}`
  return { ...used, name, bySession: false, isUnnamedKey: used.name === null }
}

async function ofSession(database: Database, token: string): Promise<Identity> {
  const session = await findSession(database.system, hashKey(token))
  const used = session && (await findKeyAndRecordUse(database, [session.api_key_id], session.key_hash))
  if (session === undefined || used === undefined)
    throw unauthenticated('Your session has ended: sign in again')
  const { id, must_enrol } = session
  return { ...used, name: used.name ?? roleOf(used), bySession: true, session: { id, must_enrol } }
}

async function findKeyAndRecordUse({ system }: Database, ids: string[], hash: string) {
  const stored = (await findKeysInForce(system, ids)).find(({ secret_hash }) => sameHash(secret_hash, hash))
  if (stored?.use_is_old) await noteKeyUse(system, stored.id)
  return (
    stored && { key_id: stored.id, scope: stored.scope, customer_id: stored.customer_id, name: stored.name }
  )
}

export const hasBearer = ({ authorization = '' }: IncomingHttpHeaders): boolean =>
  /^Bearer /i.test(authorization)

const nullIfUnauthenticated = (error: unknown): Promise<null> =>
  isMailscoutError(error, 'UNAUTHENTICATED') ? Promise.resolve(null) : Promise.reject(error)

function readBearer(authorization: string | undefined): string {
  const key = /^Bearer +(\S+)$/i.exec(authorization ?? '')?.[1]
  if (key === undefined) throw unauthenticated('Send your API key as "Authorization: Bearer <key>"')
  if (key.length < operatorKeyLengthMin || key.length > bearerLengthMax)
    throw unauthenticated('This is not an API key')
  return key
}

const unauthenticated = (message: string) => new MailscoutError('UNAUTHENTICATED', message)

export function requireEnrolled({ session }: Identity): void {
  if (session?.must_enrol)
    throw new MailscoutError('SECOND_FACTOR_REQUIRED', 'Set up a second factor to continue')
}

/** Throws FORBIDDEN where the key's scope is too narrow. A key without a customer may read everything. */
export function requireRights(identity: Identity, needs: Needs, onlyReads: boolean): void {
  if (onlyReads && identity.customer_id === null) return
  if (needs === 'operator' && identity.scope !== 'operator')
    throw new MailscoutError('FORBIDDEN', "Only an operator may do this: use an operator's key")
  if (needs === 'write' && identity.scope === 'read')
    throw new MailscoutError('FORBIDDEN', 'This key is read-only: use a key with scope customer')
}

/** Operators also see the notifications and incidents about the installation itself. Customers do not. */
export const rightsOf = ({ customer_id }: Identity): 'operator' | 'customer' =>
  customer_id === null ? 'operator' : 'customer'

/**
 * Ensures that an operator key exists. `configured` replaces any previously configured key. Without it, a key
 * is generated if none exists, and returned so that it can be shown once. Throws CONFIG_INVALID.
 */
export async function ensureOperatorKey(
  context: { database: Database; runtime: Runtime },
  configured: string | undefined,
): Promise<{ created: string | undefined }> {
  if (
    configured !== undefined &&
    !(
      configured.length >= operatorKeyLengthMin &&
      configured.length <= bearerLengthMax &&
      /^\S+$/.test(configured)
    )
  ) {
    throw new MailscoutError(
      'CONFIG_INVALID',
      `MAILSCOUT_OPERATOR_KEY must have ${operatorKeyLengthMin} to ${bearerLengthMax} characters without ` +
        'spaces: generate one with "openssl rand -base64 32"',
    )
  }
  return await context.database.system.begin(async (sql) => {
    await lockOperatorKey(sql)
    if (configured !== undefined) {
      await putOperatorKey(sql, { id: configuredKeyId, secret_hash: hashKey(configured) })
      return { created: undefined }
    }
    if (await anOperatorKeyIsInForce(sql)) return { created: undefined }
    const { id, key, secret_hash } = makeApiKey(context.runtime)
    await insertApiKey(sql, { id, customer_id: null, scope: 'operator', secret_hash, name: null })
    return { created: key }
  })
}

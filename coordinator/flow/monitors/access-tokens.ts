/**
 * Access tokens for monitors that log in with OAuth. The credentials never leave the coordinator, because a
 * service account or an application may have access to every mailbox of a domain. Tokens are kept in memory
 * and shared by a monitor's probes.
 */
import { createPrivateKey } from 'node:crypto'
import { redactor } from '../../../common/dialogue/credentials.ts'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { errorMessage, isMailscoutError } from '../../../common/errors.ts'
import { accessTokenCharsMax } from '../../../common/limits.ts'
import { type OAuthClient, type PostForm, requestToken } from '../../../common/oauth.ts'
import type { OAuthGrant } from '../../../common/wire/assignment.ts'
import { exchange } from '../../channels/http/exchange.ts'
import type { ReadSecretKeys } from '../../keys/secret-keys.ts'
import { type EncryptedSecret, replaceSecret } from '../../store/monitors/secrets.ts'
import type { DatabaseContext } from '../context.ts'

export type OAuthSecrets = { client_secret?: string; refresh_token?: string; private_key?: string }
/** The grant is stored inside the secret, so the credentials go only to the URL they were entered for. */
export type StoredOAuth = OAuthGrant & OAuthSecrets & { user: string }

/** Times are monotonic. No new token is requested before `renewAtMs`. */
export type Issued = { renewAtMs: number } & (
  | { token: string; endsAtMs: number }
  | { reason: string; rejected: boolean }
)

type Context = Pick<DatabaseContext, 'database' | 'runtime' | 'settings'> & { secretKeys: ReadSecretKeys }

const retryMs = { rejected: 5 * minuteMs, unavailable: minuteMs, busy: 5000 }
/** One customer's slow token URL must not use up the coordinator's sockets. */
const requestsPerCustomerMax = 50

export class MonitorTokens {
  readonly #context: Context
  readonly #issued = new Map<string, Issued>()
  /** By customer, then by secret. */
  readonly #requests = new Map<string, Map<string, Promise<Issued>>>()
  #prunedMs = 0

  constructor(context: Context) {
    this.#context = context
  }

  /** Never rejects. */
  async of(secret: EncryptedSecret): Promise<Issued> {
    const nowMs = this.#context.runtime.monotonicMs()
    this.#prune(nowMs)
    const { customer_id, id } = secret
    const known = this.#issued.get(id)
    if (known !== undefined && nowMs < known.renewAtMs) return known
    const requests = this.#requests.get(customer_id) ?? new Map<string, Promise<Issued>>()
    const running = requests.get(id)
    if (running !== undefined) return await running
    if (requests.size >= requestsPerCustomerMax) {
      const reason = `${requestsPerCustomerMax} requests of this customer for access tokens are waiting`
      return { reason, rejected: false, renewAtMs: nowMs + retryMs.busy }
    }
    const request = this.#request(secret, nowMs)
    this.#requests.set(customer_id, requests.set(id, request))
    const issued = await request
    this.#issued.set(id, issued)
    requests.delete(id)
    if (requests.size === 0) this.#requests.delete(customer_id)
    return issued
  }

  async #request(secret: EncryptedSecret, nowMs: number): Promise<Issued> {
    const { database, runtime, secretKeys } = this.#context
    let stored: StoredOAuth | undefined
    try {
      stored = JSON.parse(secretKeys().decrypt(secret)) as StoredOAuth
      const { accessToken, lifetimeMs, refreshToken } = await requestToken(
        clientOf(stored),
        runtime.wallMs(),
        this.#post,
      )
      if (!/^[!-~]+$/.test(accessToken) || accessToken.length > accessTokenCharsMax)
        throw new Error('the token URL returned something that is not an access token')
      // Microsoft rotates the refresh token on each request, and expires one that has not been replaced for
      // 90 days.
      if (
        stored.refresh_token !== undefined &&
        refreshToken !== undefined &&
        refreshToken !== stored.refresh_token
      ) {
        const renewed = JSON.stringify({ ...stored, refresh_token: refreshToken })
        await replaceSecret(database.system, secretKeys().encrypt(secret, renewed))
      }
      // Renew at half the lifetime, so that a token outlasts a long test and a coordinator restart.
      const lastsMs = Math.min(lifetimeMs, 24 * hourMs)
      return { token: accessToken, renewAtMs: nowMs + lastsMs / 2, endsAtMs: nowMs + lastsMs }
    } catch (error) {
      const rejected = isRejection(error)
      const renewAtMs = runtime.monotonicMs() + (rejected ? retryMs.rejected : retryMs.unavailable)
      return { reason: withoutSecrets(errorMessage(error), stored).slice(0, 400), rejected, renewAtMs }
    }
  }

  /** A customer has chosen the URL, so it obeys the same address policy as a webhook. */
  readonly #post: PostForm = (url, form, signal) => {
    const { runtime, settings } = this.#context
    const headers = { 'content-type': 'application/x-www-form-urlencoded' }
    const request = {
      url: new URL(url),
      method: 'POST',
      headers,
      body: `${new URLSearchParams(form)}`,
    } as const
    return exchange('token URL', request, { runtime, network: settings.network, signal, isCustomers: true })
  }

  #prune(nowMs: number): void {
    if (nowMs < this.#prunedMs + hourMs) return
    this.#prunedMs = nowMs
    for (const [id, { renewAtMs }] of this.#issued) if (renewAtMs < nowMs) this.#issued.delete(id)
  }
}

function clientOf({ token_url, client_id, scope, user, ...secrets }: StoredOAuth): OAuthClient {
  const { client_secret: secret, refresh_token: refreshToken, private_key: key } = secrets
  return {
    tokenUrl: token_url,
    id: client_id,
    ...(scope && { scope }),
    ...(secret && { secret }),
    ...(refreshToken && { refreshToken }),
    ...(key && { delegation: { key: createPrivateKey(key), user } }),
  }
}

const isRejection = (error: unknown): boolean =>
  error instanceof Error &&
  (('authenticationFailed' in error && error.authenticationFailed === true) ||
    isMailscoutError(error.cause, 'GATEWAY_REFUSED'))

/** A provider's error may quote the request. */
const withoutSecrets = (text: string, stored: StoredOAuth | undefined): string =>
  [stored?.client_secret, stored?.refresh_token].reduce<string>(
    (rest, password) => (password === undefined ? rest : redactor({ user: '', password })(rest)),
    text,
  )

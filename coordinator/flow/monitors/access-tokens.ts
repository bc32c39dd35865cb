/**
 * Access tokens for monitors that log in with OAuth. The credentials never leave the coordinator, because a
 * service account or an application may have access to every mailbox of a domain. Tokens are kept in memory
 * and shared by a monitor's probes.
 */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { errorMessage, isMailscoutError } from '../../../common/errors.ts'
import { accessTokenCharsMax } from '../../../common/limits.ts'
import { requestToken } from '../../../common/oauth.ts'
import { clientOf, postingForms, type StoredOAuth, withoutSecrets } from '../../channels/http/oauth-client.ts'
import type { ReadSecretKeys } from '../../settings/keys/secret-keys.ts'
import { type EncryptedSecret, replaceSecret } from '../../store/monitors/secrets.ts'
import type { DatabaseContext } from '../context.ts'

/** Times are monotonic. No new token is requested before `renewAtMs`. */
export type Issued = { renewAtMs: number } & (
  | { token: string; endsAtMs: number }
  | { reason: string; rejected: boolean }
)

type Context = Pick<DatabaseContext, 'database' | 'runtime' | 'settings'> & { secretKeys: ReadSecretKeys }

const retryMs = { rejected: 5 * minuteMs, unavailable: minuteMs, busy: 5000 }
/** One customer's slow token URL must not use up the coordinator's sockets. */
export const requestsPerCustomerMax = 50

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
    const { database, runtime, secretKeys, settings } = this.#context
    let stored: StoredOAuth | undefined
    try {
      stored = JSON.parse(secretKeys().decrypt(secret)) as StoredOAuth
      const { accessToken, lifetimeMs, refreshToken } = await requestToken(
        clientOf(stored),
        runtime.wallMs(),
        // A customer has chosen the URL, so it obeys the same address policy as a webhook.
        postingForms({ runtime, network: settings.network, isCustomers: true }),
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

  #prune(nowMs: number): void {
    if (nowMs < this.#prunedMs + hourMs) return
    this.#prunedMs = nowMs
    for (const [id, { renewAtMs }] of this.#issued) if (renewAtMs < nowMs) this.#issued.delete(id)
  }
}

const isRejection = (error: unknown): boolean =>
  error instanceof Error &&
  (('authenticationFailed' in error && error.authenticationFailed === true) ||
    isMailscoutError(error.cause, 'GATEWAY_REFUSED'))

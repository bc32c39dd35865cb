/** One order at an ACME authority (RFC 8555). It is loaded only when a certificate is due. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { type AcmeAccount, AcmeClient, CryptoKeyUtils } from '@fishballpkg/acme'
import { secondMs } from '../../../common/durations.ts'
import { errorMessage } from '../../../common/errors.ts'
import type { Proxies } from '../../../common/http/proxies.ts'
import { type HttpResponse, sendRequest } from '../../../common/http/send.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'
import { oneLine } from '../../../common/typed.ts'
import type { Refusal } from '../../core/https/problem.ts'
import type { HttpsSettings } from '../../settings/https.ts'

export type Ordering = Pick<HttpsSettings, 'name' | 'acmeUrl'> & {
  /** Empty if there is no account yet. */
  accountKey: string
  saveAccountKey(pem: string): Promise<void>
  /** Called before the authority is asked to validate. */
  publish(token: string, answer: string): void
  proxies: Proxies
  runtime: Runtime
  signal: AbortSignal
}

/** `pem` has the new key and its chain. */
export type Ordered = { pem: string } | { refusal: Refusal; retryAfterMs: number }

class Refused extends Error {
  readonly refusal: Refusal
  readonly retryAfterMs: number

  constructor(problem: unknown, is_validation: boolean, retryAfterMs = 0) {
    super('The certificate authority refuses')
    const { type, detail = '' } = (problem ?? {}) as { type?: unknown; detail?: unknown }
    const known = typeof type === 'string' ? type.replace('urn:ietf:params:acme:error:', '') : null
    this.refusal = { type: known, detail: oneLine(String(detail)).slice(0, detailLengthMax), is_validation }
    this.retryAfterMs = retryAfterMs
  }
}

const detailLengthMax = 400
const requestMsMax = 20 * secondMs
const pollMsMax = 3 * secondMs

// The library knows only the global `fetch`, which has neither our proxies nor a way to stop it. So that is
// replaced, but only for the calls that an order makes.
const ordering = new AsyncLocalStorage<Ordering>()
const usualFetch = globalThis.fetch
globalThis.fetch = (url, request) => {
  const current = ordering.getStore()
  return current === undefined ? usualFetch(url, request) : send(current, new URL(String(url)), request)
}

export async function orderCertificate(options: Ordering): Promise<Ordered> {
  try {
    return { pem: await ordering.run(options, order, options) }
  } catch (error) {
    const { refusal, retryAfterMs } =
      error instanceof Refused ? error : new Refused({ detail: errorMessage(error) }, false)
    return { refusal, retryAfterMs }
  }
}

async function order(options: Ordering): Promise<string> {
  const account = await openAccount(await AcmeClient.init(options.acmeUrl), options)
  const placed = await account.createOrder({ domains: [options.name] })
  for (const authorization of placed.authorizations) {
    // The authority remembers a recent validation.
    if ((await authorization.fetch()).status === 'valid') continue
    const challenge = authorization.findChallenge('http-01')
    if (challenge === undefined) throw new Refused({ type: '', detail: 'it offers no HTTP-01' }, false)
    options.publish(challenge.token, await challenge.keyAuthorization())
    await challenge.submit()
    const { status, challenges } = await outcomeOf(authorization, options)
    if (status !== 'valid')
      throw new Refused(errorOf(challenges.find(({ url }) => url === challenge.url)), true)
  }
  await outcomeOf(placed, options)
  const keyPair = await placed.finalize()
  const finished = await outcomeOf(placed, options)
  if (finished.status !== 'valid') throw new Refused(errorOf(finished), false)
  const { privateKey } = await CryptoKeyUtils.exportKeyPairToPem(keyPair)
  return `${privateKey.trim()}\n${await placed.getCertificate()}`
}

/** The library's types lack this field. */
const errorOf = (resource?: object): unknown => (resource as { error?: unknown } | undefined)?.error

async function openAccount(client: AcmeClient, options: Ordering): Promise<AcmeAccount> {
  const keyPair = await CryptoKeyUtils.importKeyPairFromPemPrivateKey(options.accountKey).catch(() => null)
  try {
    if (keyPair !== null) return await client.login({ keyPair })
  } catch (error) {
    if (!(error instanceof Refused && error.refusal.type === 'accountDoesNotExist')) throw error
  }
  const account = await client.createAccount({ emails: [] })
  await options.saveAccountKey((await CryptoKeyUtils.exportKeyPairToPem(account.keyPair)).privateKey)
  return account
}

/** The library's own polling cannot be stopped, and reports a failure only as a sentence. */
async function outcomeOf<T extends { status: string }>(
  resource: { fetch(): Promise<T> },
  { runtime, signal }: Ordering,
): Promise<T> {
  for (let pauseMs = 250; ; pauseMs = Math.min(2 * pauseMs, pollMsMax)) {
    const state = await resource.fetch()
    if (state.status !== 'pending' && state.status !== 'processing') return state
    await sleep(runtime, pauseMs, signal)
  }
}

/** Throws every problem but a stale nonce, because the library would lose its type and Retry-After. */
async function send({ proxies, runtime, signal }: Ordering, url: URL, request: RequestInit = {}) {
  const { method = 'GET', headers, body } = request
  const response = await sendRequest(
    { url, method, headers: { ...(headers as Record<string, string>) }, ...(body && { body: String(body) }) },
    { proxies, signal: AbortSignal.any([signal, AbortSignal.timeout(requestMsMax)]) },
  )
  const { status } = response
  if (status >= 300) {
    const problem = await new Response(response.body).json().catch(() => null)
    const fallback = { detail: `${url.host} answered ${status}` }
    const refused = new Refused(problem ?? fallback, false, retryAfterMsOf(response, runtime))
    if (refused.refusal.type !== 'badNonce') throw refused
  }
  const fields = Object.entries(response.headers).map(([name, value]) => [name, String(value)])
  return new Response(response.body || null, { status, headers: Object.fromEntries(fields) })
}

/** Seconds or a date (RFC 9110 §10.2.3). */
function retryAfterMsOf({ headers }: HttpResponse, runtime: Runtime): number {
  const text = headers['retry-after'] ?? ''
  return (/^\d+$/.test(text) ? Number(text) * secondMs : Date.parse(text) - runtime.wallMs()) || 0
}

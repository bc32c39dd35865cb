/** The REST calls of the dashboard. Every failure is an `ApiError` whose message can be shown as it is. */

import type { Static } from 'typebox'
import type { Invitee, NewSession } from '../../contract/access/account.ts'
import { dashboardHeader } from '../../core/access/dashboard-header.ts'
import { bytesOf } from './files.ts'
import { ApiError, readProblem } from './problem.ts'
import type { Forms, List, SessionInfo } from './resources.ts'
import type { Answer, Body, ItemOf, ListUrl, Method, UrlFor } from './routes.ts'

export type Credentials = Static<typeof NewSession>

export type Clock = { wallMs(): number }

export type ApiOptions = {
  /** Where the API lives, without a final slash; empty for the origin of the page. */
  base: string
  fetch: typeof fetch
  clock: Clock
  randomId(): string
  /** Called with how far the coordinator's clock is ahead of this device's, in milliseconds. */
  onServerClock(offsetMs: number): void
}

/** The body may be left out if it has no required field. */
type WithBody<B, Rest extends unknown[] = []> = undefined extends B
  ? [body?: B, ...Rest]
  : Record<never, never> extends B
    ? [body?: B, ...Rest]
    : [body: B, ...Rest]

export type Api = {
  get<U extends UrlFor<'GET'>>(url: U): Promise<Answer<'GET', U>>
  post<U extends UrlFor<'POST'>>(url: U, ...body: WithBody<Body<'POST', U>>): Promise<Answer<'POST', U>>
  /** A POST that is repeated with the same `idempotencyKey` takes effect only once. */
  send<M extends Method, U extends UrlFor<M>>(
    method: M,
    url: U,
    ...body: WithBody<Body<M, U>, [idempotencyKey?: string]>
  ): Promise<Answer<M, U>>
  /** Fails with the code PRECONDITION_FAILED if the resource no longer has this ETag. */
  patch<U extends UrlFor<'PATCH'>>(url: U, body: Body<'PATCH', U>, etag: string): Promise<Answer<'PATCH', U>>
  /** Like `send`, with a longer timeout for requests that wait for other servers. */
  sendSlow<M extends Method, U extends UrlFor<M>>(method: M, url: U, body: Body<M, U>): Promise<Answer<M, U>>
  /** Sends a file as the body. */
  upload<U extends UrlFor<'POST'>>(url: U, file: File): Promise<Answer<'POST', U>>
  entrance(): Promise<SessionInfo>
  signIn(key: string, keep: boolean): Promise<SessionInfo>
  signInWith(credentials: Credentials): Promise<SessionInfo>
  invitee(token: string): Promise<Static<typeof Invitee>>
  signOut(): Promise<SessionInfo>
  forms(): Promise<Forms>
  /** Reads pages from `cursor` until the list ends or `itemsMax` are read. `next` continues from there. */
  list<U extends ListUrl>(
    url: U,
    itemsMax: number,
    cursor?: string | null,
  ): Promise<{ items: ItemOf<U>[]; complete: boolean; next: string | null }>
  stream(path: '/stream', signal: AbortSignal): Promise<ReadableStream<Uint8Array>>
}

/** What only browsers use is outside /v1. */
const unversioned = /^\/(account|session|forms\.json)(\/|$)/
const pageItemsMax = 500
const answerMsMax = 20_000
const slowAnswerMsMax = 180_000
const jsonHeaders = { 'content-type': 'application/json' }
const fileHeaders = { 'content-type': 'application/octet-stream' }
const unanswered = 'Mailscout did not respond. Check your connection and try again'
const cookieBlocked = {
  code: 'UNAUTHENTICATED',
  detail: 'Your browser blocked the session cookie. Allow cookies for this site',
}

/** The API neither redirects nor answers with a page, so a proxy has sent its login instead. */
const isLoginPage = ({ type, ok, headers }: Response): boolean =>
  type === 'opaqueredirect' || (ok && headers.get('content-type')?.startsWith('text/html') === true)

/** The dashboard retries reads automatically but not writes. */
function askToRetry(error: ApiError): never {
  throw error.status === 0 ? new ApiError(readProblem(0, { detail: unanswered })) : error
}

export function createApi(options: ApiOptions): Api {
  const call = async (path: string, init: RequestInit): Promise<Response> => {
    const sentMs = options.clock.wallMs()
    const headers = { accept: 'application/json', [dashboardHeader]: '1', ...init.headers }
    const response = await options
      .fetch(`${options.base}${unversioned.test(path) ? '' : '/v1'}${path}`, {
        ...init,
        headers,
        cache: 'no-store',
        redirect: 'manual',
      })
      .catch(() => {
        throw new ApiError(readProblem(0, null))
      })
    if (isLoginPage(response)) throw new ApiError(readProblem(401, null))
    const offsetMs = serverClockOffsetMs(response.headers.get('date'), sentMs, options.clock.wallMs())
    if (offsetMs !== undefined) options.onServerClock(offsetMs)
    if (!response.ok)
      throw new ApiError(readProblem(response.status, await response.json().catch(() => null)))
    return response
  }

  const json = async <T>(path: string, init: RequestInit, waitMs = answerMsMax): Promise<T> => {
    const response = await call(path, { ...init, signal: AbortSignal.timeout(waitMs) })
    if (response.status === 204) return undefined as T
    return (await response.json().catch(() => {
      throw new ApiError(readProblem(0, null))
    })) as T
  }

  const send = <T>(method: string, path: string, body: unknown, headers: object, waitMs?: number) =>
    json<T>(
      path,
      {
        method,
        headers: { ...jsonHeaders, 'idempotency-key': options.randomId(), ...headers },
        body: JSON.stringify(body),
      },
      waitMs,
    ).catch(askToRetry)
  const openSession = async (body: Credentials): Promise<SessionInfo> => {
    await send('POST', '/session', body, {})
    const entrance = await json<SessionInfo>('/session', {})
    if (entrance.me === null) throw new ApiError(readProblem(401, cookieBlocked))
    return entrance
  }
  let forms: Forms | undefined

  return {
    get: (path) => json(path, {}),
    post: (path: string, body: unknown = {}) => send('POST', path, body, {}),
    send: (method: Method, path: string, body?: unknown, key?: string) =>
      send(method, path, body, key ? { 'idempotency-key': key } : {}),
    patch: (path, body, etag) => send('PATCH', path, body, { 'if-match': etag }),
    sendSlow: (method, path, body) => send(method, path, body, {}, slowAnswerMsMax),
    async upload<T>(path: string, file: File) {
      const request = { method: 'POST', headers: fileHeaders, body: await bytesOf(file) }
      return await json<T>(path, request, slowAnswerMsMax).catch(askToRetry)
    },
    entrance: () => json('/session', {}),
    // Not in Authorization, which a proxy with its own login needs for itself.
    signIn: (key, keep) => openSession({ key, keep }),
    signInWith: openSession,
    invitee: (token) => send('POST', '/session/invitation', { token }, {}),
    signOut: () => json('/session', { method: 'DELETE' }),
    async forms() {
      forms ??= await json<Forms>('/forms.json', {})
      return forms
    },
    async list<T>(path: string, itemsMax: number, from: string | null = null) {
      const items: T[] = []
      let cursor = from
      do {
        const limit = Math.min(pageItemsMax, itemsMax - items.length)
        const query = `limit=${limit}${cursor === null ? '' : `&cursor=${encodeURIComponent(cursor)}`}`
        const page: List<T> = await json(`${path}${path.includes('?') ? '&' : '?'}${query}`, {})
        items.push(...page.data)
        cursor = page.next_cursor
      } while (cursor !== null && items.length < itemsMax)
      return { items, complete: cursor === null, next: cursor }
    },
    async stream(path, signal) {
      const response = await call(path, { headers: { accept: 'text/event-stream' }, signal })
      if (response.body === null) throw new ApiError(readProblem(0, null))
      return response.body
    },
  }
}

/**
 * How far the coordinator's clock is ahead of this device's, according to a response's Date header. This
 * keeps relative times correct when the device's clock is wrong. The header has whole seconds, so an offset
 * below 2 s counts as zero.
 */
export function serverClockOffsetMs(
  dateHeader: string | null,
  sentMs: number,
  receivedMs: number,
): number | undefined {
  const serverMs = dateHeader === null ? Number.NaN : Date.parse(dateHeader)
  if (Number.isNaN(serverMs)) return undefined
  const offsetMs = serverMs + 500 - (sentMs + receivedMs) / 2
  return Math.abs(offsetMs) < 2000 ? 0 : Math.round(offsetMs)
}

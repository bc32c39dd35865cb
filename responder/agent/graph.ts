/**
 * A Microsoft 365 mailbox, through Graph. Each folder is tracked with a delta query, so a poll costs three
 * requests however full the mailbox is. They are sent one at a time, because Graph allows only four at once.
 */

import { hourMs, secondMs } from '../../common/durations.ts'
import { causeMessage } from '../../common/errors.ts'
import { type AccessTokens, accessTokensOf } from '../../common/oauth.ts'
import { printable } from '../../common/printable.ts'
import type { Runtime } from '../../common/runtime.ts'
import { drain } from '../pipe.ts'
import type { Submit } from '../submit.ts'
import type { GraphAccount } from './accounts.ts'
import {
  BackoffError,
  type ListedMail,
  lookBackMs,
  type Mailbox,
  type Place,
  requestMsMax,
  subjectMark,
} from './mailbox.ts'

/** `link`: where the delta query continues. `mails`: the receive time of each of our messages, by id. */
type Folder = { place: Place; name: string; link?: string | undefined; mails: Map<string, number> }
type Delta = {
  value: { id: string; subject?: string | null; receivedDateTime?: string; '@removed'?: object }[]
  '@odata.nextLink'?: string
  '@odata.deltaLink'?: string
}

const pageSize = 200
/** A longer delta continues in the next poll. */
const pagesMax = 100
const restMsDefault = 30 * secondMs

class GraphRefusal extends Error {
  readonly status: number

  constructor(status: number, text: string) {
    super(text)
    this.status = status
  }
}

export class GraphMailbox implements Mailbox {
  readonly #origin: string
  readonly #user: string
  readonly #runtime: Runtime
  readonly #tokens: AccessTokens
  readonly #folders: readonly Folder[] = [
    { place: 'inbox', name: 'inbox', mails: new Map() },
    { place: 'junk', name: 'junkemail', mails: new Map() },
    // Graph always saves a copy of a message that is sent as MIME.
    { place: 'sent', name: 'sentitems', mails: new Map() },
  ]
  #lacksPermanentDelete = false

  constructor({ url, user, client }: GraphAccount, runtime: Runtime) {
    this.#origin = new URL(url).origin
    this.#user = `${url}/v1.0/users/${encodeURIComponent(user)}`
    this.#runtime = runtime
    this.#tokens = accessTokensOf({ client, runtime })
  }

  /** Sends MIME, because a message in JSON cannot have headers like Auto-Submitted. */
  submit: Submit = async ({ mail }) => {
    await this.#send('POST', `${this.#user}/sendMail`, Buffer.from(mail, 'latin1').toString('base64'))
  }

  async list(): Promise<ListedMail[]> {
    for (const folder of this.#folders)
      await this.#follow(folder).catch((error: unknown) => {
        if (!isDeltaExpired(error)) throw error
        folder.link = undefined
        folder.mails.clear()
        return this.#follow(folder)
      })
    return this.#folders.flatMap(({ place, mails }) =>
      [...mails]
        .sort(([, a], [, b]) => b - a)
        .map(([id, receivedAtMs]) => this.#listed(id, place, receivedAtMs)),
    )
  }

  close(): void {}

  #listed(id: string, place: Place, receivedAtMs: number): ListedMail {
    const url = `${this.#user}/messages/${encodeURIComponent(id)}`
    return {
      id,
      place,
      read: async () => {
        const body = (await this.#request(`${url}/$value`).catch(unlessGone))?.body
        return body ? { raw: await drain(body), receivedAtMs } : undefined
      },
      remove: () => this.#remove(url),
    }
  }

  /** The clouds for the US government and for China have no permanentDelete. */
  async #remove(url: string): Promise<void> {
    if (!this.#lacksPermanentDelete) {
      try {
        return await this.#send('POST', `${url}/permanentDelete`, '')
      } catch (error) {
        if (!isUnknownAction(error)) return unlessGone(error)
      }
    }
    await this.#send('DELETE', url).then(() => {
      this.#lacksPermanentDelete = true
    }, unlessGone)
  }

  async #follow(folder: Folder): Promise<void> {
    for (let page = 0; page < pagesMax; page++) {
      const delta = (await (await this.#request(folder.link ?? this.#firstLink(folder))).json()) as Delta
      // A change may be reported more than once, and a flag change comes without the subject.
      for (const { id, subject, receivedDateTime = '', '@removed': removed } of delta.value) {
        if (removed !== undefined) folder.mails.delete(id)
        else if (subject?.includes(subjectMark)) folder.mails.set(id, Date.parse(receivedDateTime))
      }
      const link = delta['@odata.nextLink'] ?? delta['@odata.deltaLink']
      // Check the origin, because the next request carries our access token.
      if (!link?.startsWith(`${this.#origin}/`))
        throw new Error(`Graph's next link does not point to ${this.#origin}.`)
      folder.link = link
      if (delta['@odata.nextLink'] === undefined) return
    }
  }

  #firstLink({ name }: Folder): string {
    const since = new Date(this.#runtime.wallMs() - lookBackMs).toISOString()
    return (
      `${this.#user}/mailFolders/${name}/messages/delta?$select=subject,receivedDateTime` +
      `&$filter=receivedDateTime+ge+${since}&$orderby=receivedDateTime+desc`
    )
  }

  async #send(method: 'POST' | 'DELETE', url: string, body?: string): Promise<void> {
    await (await this.#request(url, method, body)).arrayBuffer()
  }

  async #request(url: string, method = 'GET', body?: string): Promise<Response> {
    let response = await this.#fetch(url, method, body)
    // A token may be revoked before it expires.
    if (response.status === 401) {
      await response.arrayBuffer()
      this.#tokens.forget()
      response = await this.#fetch(url, method, body)
    }
    if (response.ok) return response
    const { status, headers } = response
    const said = (await response.json().catch(() => null)) as { error?: Record<string, unknown> } | null
    const why = [status, said?.error?.code, said?.error?.message].filter(Boolean).join(' ')
    const text = `Graph responded ${printable(why).slice(0, 500)}`
    const retryAfter = headers.get('retry-after')
    if (status !== 429 && retryAfter === null) throw new GraphRefusal(status, text)
    throw new BackoffError(text, Math.min(Number(retryAfter) * secondMs || restMsDefault, hourMs))
  }

  async #fetch(url: string, method: string, body: string | undefined): Promise<Response> {
    const authorization = `Bearer ${(await this.#tokens.current()).text}`
    const request: RequestInit =
      body === undefined
        ? { method, headers: { authorization, prefer: `odata.maxpagesize=${pageSize}` } }
        : { method, headers: { authorization, 'content-type': 'text/plain' }, body }
    try {
      return await fetch(url, { ...request, redirect: 'error', signal: AbortSignal.timeout(requestMsMax) })
    } catch (error) {
      throw new Error(`No response from ${this.#origin}: ${causeMessage(error)}`)
    }
  }
}

/** Graph expires a delta link after a while. The folder is then read from the start. */
const isDeltaExpired = (error: unknown): boolean =>
  error instanceof GraphRefusal && (error.status === 410 || /syncState|resync/i.test(error.message))

/**
 * Microsoft does not document the response where permanentDelete is unsupported. A 404 may also mean that the
 * message is gone.
 */
const isUnknownAction = (error: unknown): boolean =>
  error instanceof GraphRefusal &&
  [400, 403, 404, 405, 501].includes(error.status) &&
  !error.message.includes('ErrorItemNotFound')

function unlessGone(error: unknown): undefined {
  if (!(error instanceof GraphRefusal && error.status === 404)) throw error
}

/**
 * One mailbox of Microsoft Graph v1.0, as far as the agent uses it: delta, MIME, sendMail and deleting.
 *
 * https://learn.microsoft.com/graph/api/message-delta
 * https://learn.microsoft.com/graph/api/message-permanentdelete
 */
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { headerValue, readMessage } from '../../../common/mail/message.ts'

type Mail = { folder: string; raw: string; receivedAtMs: number }
type Reply = { status: number; body?: string | object; headers?: Record<string, string> }

export const refusal = (status: number, code: string, headers = {}): Reply => ({
  status,
  headers,
  body: { error: { code, message: 'As the test wants it.' } },
})

export class GraphServer {
  readonly mails = new Map<string, Mail>()
  readonly sent: string[] = []
  /** Method and path of each request. */
  readonly asked: string[] = []
  /** Each is sent once, as the response to the first matching request. */
  readonly faults: [RegExp, Reply][] = []
  readonly #user: string
  readonly #revoked = new Set<string>()
  readonly #changes: { id: string; folder: string }[] = []
  readonly #server = createServer(async (request, response) => {
    const { status, body = '', headers } = this.#answer(request, await new Response(request).text())
    response.writeHead(status, headers).end(typeof body === 'string' ? body : JSON.stringify(body))
  })

  constructor(address: string) {
    this.#user = `/v1.0/users/${encodeURIComponent(address)}`
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  async start(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
  }

  stop(): void {
    this.#server.close().closeAllConnections()
  }

  /**
   * Graph may report a change more than once. This fake does so for every tenth message and every test
   * message.
   */
  deliver(folder: string, raw: string, receivedAtMs: number): void {
    const id = `AAMk/${this.#changes.length}+A=`
    this.mails.set(id, { folder, raw, receivedAtMs })
    this.#changes.push({ id, folder })
    if (this.mails.size % 10 === 0 || raw.includes('Mailscout')) this.#changes.push({ id, folder })
  }

  #answer({ method, url = '', headers }: IncomingMessage, body: string): Reply {
    const line = `${method} ${url.replace(this.#user, '')}`
    this.asked.push(line)
    const token = headers.authorization ?? ''
    if (!token.startsWith('Bearer eyJ') || this.#revoked.has(token))
      return refusal(401, 'InvalidAuthenticationToken')
    const at = this.faults.findIndex(([pattern]) => pattern.test(line))
    const fault = at < 0 ? undefined : this.faults.splice(at, 1)[0]?.[1]
    if (fault?.status === 401) this.#revoked.add(token)
    if (fault !== undefined) return fault

    const [, folder, query] =
      /^GET \/mailFolders\/(inbox|junkemail|sentitems)\/messages\/delta\?(.*)/.exec(line) ?? []
    const size = Number(/odata.maxpagesize=(\d+)/.exec(String(headers.prefer))?.[1] ?? 10)
    if (folder !== undefined) return this.#delta(folder, new URLSearchParams(query), size)
    if (line === 'POST /sendMail' && headers['content-type'] === 'text/plain') return this.#send(body)
    const read = /^GET \/messages\/([^/]+)\/\$value$/.exec(line)?.[1]
    const removed = (/^POST \/messages\/([^/]+)\/permanentDelete$/.exec(line) ??
      /^DELETE \/messages\/([^/]+)$/.exec(line))?.[1]
    const id = decodeURIComponent(read ?? removed ?? '')
    const mail = this.mails.get(id)
    if (mail === undefined) return id === '' ? refusal(400, 'BadRequest') : refusal(404, 'ErrorItemNotFound')
    if (read !== undefined) return { status: 200, body: mail.raw }
    this.mails.delete(id)
    this.#changes.push({ id, folder: mail.folder })
    return { status: 204 }
  }

  #send(body: string): Reply {
    if (!/^[A-Za-z0-9+/]+=*$/.test(body)) return refusal(400, 'ErrorMimeContentInvalidBase64String')
    const mail = Buffer.from(body, 'base64').toString()
    this.sent.push(mail)
    this.deliver('sentitems', mail, Date.parse(headerValue(readMessage(mail), 'date') ?? ''))
    return { status: 202 }
  }

  /** Its tokens are positions in the list of changes. */
  #delta(folder: string, query: URLSearchParams, size: number): Reply {
    const filter = query.get('$filter')
    if (filter !== null && !/^receivedDateTime g[et] [\d-]+T[\d:.]+Z$/.test(filter))
      return refusal(400, 'BadRequest')
    let at = Number(query.get('$skiptoken') ?? query.get('$deltatoken') ?? 0)
    const value: object[] = []
    for (; at < this.#changes.length && value.length < size; at++) {
      const change = this.#changes[at]
      if (change?.folder === folder) value.push(this.#entry(change.id))
    }
    const link = `${this.url}${this.#user}/mailFolders/${folder}/messages/delta`
    const next =
      at < this.#changes.length
        ? { '@odata.nextLink': `${link}?$skiptoken=${at}` }
        : { '@odata.deltaLink': `${link}?$deltatoken=${at}` }
    return { status: 200, body: { value, ...next } }
  }

  #entry(id: string): object {
    const mail = this.mails.get(id)
    if (mail === undefined) return { id, '@removed': { reason: 'deleted' } }
    const receivedDateTime = new Date(mail.receivedAtMs).toISOString().replace(/\.\d+/, '')
    return { id, subject: headerValue(readMessage(mail.raw), 'subject') ?? null, receivedDateTime }
  }
}

/** The routes below /demo. Only the demo's own process has them, and only an operator can use them. */
import { readFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { requireOwnOrigin } from '../../coordinator/api/access/session-cookie.ts'
import type { Api } from '../api.ts'
import { messagesOfDrill, readLatestDrill } from './drill.ts'
import { type FaultName, isFaultName, type Switches } from './faults.ts'
import { readMessages } from './phone.ts'
import { PrintedSms } from './printed.ts'
import { barParts, preparing, signedOut } from './view.ts'

export type Answer = { status: number; type?: string; body?: string }

type Options = { api: Api; apiUrl: string; publicUrl: string }

const files: Record<string, { name: string; type: string }> = {
  '/demo/bar.js': { name: 'client.js', type: 'text/javascript' },
  '/demo/bar.css': { name: 'bar.css', type: 'text/css' },
}

export class Controls {
  /** Null until the sample data is there. */
  switches: Switches | null = null
  /** The monitor whose policy the drill takes. */
  monitorId = ''
  readonly printed = new PrintedSms()
  readonly #options: Options
  readonly #startedMs = Date.now()
  #lastPressed: FaultName | undefined

  constructor(options: Options) {
    this.#options = options
  }

  async answer(request: IncomingMessage, path: string): Promise<Answer> {
    const file = files[path]
    if (file !== undefined)
      return {
        status: 200,
        type: file.type,
        body: await readFile(join(import.meta.dirname, file.name), 'utf8'),
      }
    if (path === '/demo/bar')
      return { status: 200, type: 'application/json', body: JSON.stringify(await this.#parts(request)) }
    const [, name = '', action] = /^\/demo\/faults\/(\w+)\/(break|repair)$/.exec(path) ?? []
    if (!isFaultName(name)) return { status: 404 }
    const chosen = this.switches?.[name]
    if (request.method !== 'POST' || chosen === undefined) return { status: 404 }
    if (!(await this.#isOperator(request))) return { status: 401 }
    if (!this.#isOwnRequest(request)) return { status: 403 }
    this.#lastPressed = name
    await chosen.set(action === 'break')
    return { status: 204 }
  }

  async #parts(request: IncomingMessage) {
    const { switches } = this
    if (switches === null) return preparing
    if (!(await this.#isOperator(request))) return signedOut
    const { api } = this.#options
    const [alerts, drill] = await Promise.all([readMessages(api, this.#startedMs), readLatestDrill(api)])
    const tests = drill === undefined ? [] : messagesOfDrill(drill, this.printed.latest)
    const messages = [...alerts, ...tests].sort((a, b) => b.sentMs - a.sentMs)
    const running = drill?.status === 'running' ? drill : undefined
    return barParts({
      switches,
      lastPressed: this.#lastPressed,
      messages,
      monitorId: this.monitorId,
      running,
    })
  }

  /** The coordinator decides, by the request's own session or key. */
  async #isOperator({ headers: { cookie, authorization } }: IncomingMessage): Promise<boolean> {
    const headers = { ...(cookie && { cookie }), ...(authorization && { authorization }) }
    const session = await (await fetch(`${this.#options.apiUrl}/session`, { headers })).json()
    return (session as { me?: { scope: string } | null }).me?.scope === 'operator'
  }

  /** Another site can make a browser send its cookie, but not a key. */
  #isOwnRequest({ headers }: IncomingMessage): boolean {
    try {
      if (headers.cookie !== undefined) requireOwnOrigin(headers, this.#options.publicUrl)
      return true
    } catch {
      return false
    }
  }
}

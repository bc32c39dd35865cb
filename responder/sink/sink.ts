/**
 * The responder as a small standalone mail server: connections → sessions → decide → submit → 250, or 451 so
 * that the message stays in the sender's queue.
 */
import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import { hostname } from 'node:os'
import { errorMessage } from '../../common/errors.ts'
import { mailDate } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { HostPort, ResponderConfig } from '../config.ts'
import type { Memory } from '../decide.ts'
import { respond } from '../handle-mail.ts'
import type { Journal } from '../journal.ts'
import type { Submit } from '../submit.ts'
import { isTestAddress } from '../test-addresses.ts'
import { type ReceivedMail, type SessionOptions, SmtpSession } from './smtp-session.ts'

/** `path` is a Unix socket, which only the mail server of this host reaches. */
export type Listen = HostPort | { path: string }

export type SinkParts<Address extends Listen = Listen> = {
  listen: Address
  config: ResponderConfig
  memory: Memory
  submit: Submit
  journal: Journal
  runtime: Runtime
}

export type Sink<Address extends Listen = HostPort> = {
  address: Address
  /** Stops accepting messages and gives open sessions at most 10 s to end. Resolves when all are closed. */
  close(): Promise<void>
}

const connectionsMax = 100
const idleMsMax = 60_000
const sessionMsMax = 10 * 60_000
const drainMsMax = 10_000
const lingerMsMax = 2000
/** Below the client's 10 min timeout (RFC 5321 §4.5.3.2.6), and short enough for the reply to count. */
const submitMsMax = 20_000

/** Rejects if it cannot listen on the address. */
export async function startSink<Address extends Listen>(parts: SinkParts<Address>): Promise<Sink<Address>> {
  const sessions = new Set<Connection>()
  const options = sessionOptions(parts)
  const server = createServer((socket) => {
    if (sessions.size >= connectionsMax) {
      socket.on('error', () => {})
      return void socket.end(`421 4.3.2 ${options.hostName} Too many connections\r\n`)
    }
    const connection = new Connection(socket, parts, new SmtpSession(options), () =>
      sessions.delete(connection),
    )
    sessions.add(connection)
  })
  const address = await listening(server, parts.listen)
  return {
    address,
    async close() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()))
      for (const connection of sessions) connection.drain()
      const cancel = parts.runtime.setTimer(drainMsMax, () => {
        for (const connection of sessions) connection.destroy()
      })
      await closed
      cancel()
    },
  }
}

function sessionOptions({ config, listen }: SinkParts): SessionOptions {
  const hostName = hostname() || 'localhost'
  if ('path' in listen) return { hostName, accepts: () => true, isLocal: true }
  return { hostName, accepts: (recipient) => isTestAddress(recipient, config) }
}

async function listening<Address extends Listen>(server: Server, listen: Address): Promise<Address> {
  // The permissions of a socket's folder decide who may connect.
  server.listen('path' in listen ? { ...listen, readableAll: true, writableAll: true } : listen)
  await once(server, 'listening')
  const bound = server.address()
  return typeof bound === 'object' && bound !== null ? { ...listen, port: bound.port } : listen
}

class Connection {
  readonly #socket: Socket
  readonly #parts: SinkParts
  readonly #session: SmtpSession
  readonly #timers: { idle: () => void; session: () => void }
  #draining = false
  /** A message is being processed. The socket is paused meanwhile, so that a client cannot exhaust memory. */
  #busy = false
  #over = false

  constructor(socket: Socket, parts: SinkParts, session: SmtpSession, onClosed: () => void) {
    this.#socket = socket
    this.#parts = parts
    this.#session = session
    this.#timers = { idle: () => {}, session: parts.runtime.setTimer(sessionMsMax, () => this.#giveUp()) }
    socket.setNoDelay(true)
    socket.on('data', (bytes: Buffer) => this.#received(bytes))
    socket.on('error', () => socket.destroy())
    socket.on('close', () => {
      this.#timers.idle()
      this.#timers.session()
      onClosed()
    })
    socket.write(session.greeting())
    this.#waitForInput()
  }

  drain(): void {
    this.#draining = true
    if (this.#session.isIdle) this.#giveUp()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  #received(bytes: Buffer): void {
    if (this.#over) return
    void this.#follow(this.#session.feed(bytes)).catch((error: unknown) => {
      this.#parts.journal({ msg: 'session failed', error: errorMessage(error) })
      this.#socket.destroy()
    })
  }

  async #follow(first: ReturnType<SmtpSession['feed']>): Promise<void> {
    let step = first
    while (step.mail !== undefined && !this.#busy) {
      this.#timers.idle()
      this.#busy = true
      this.#socket.pause()
      if (step.reply !== '') this.#socket.write(step.reply)
      const verdict = await this.#verdict(step.mail)
      this.#busy = false
      this.#socket.resume()
      step = this.#session.settle(verdict)
    }
    if (step.reply !== '') this.#socket.write(step.reply)
    if (step.close) this.#end()
    else if (this.#draining && this.#session.isIdle) this.#giveUp()
    else if (!this.#busy) this.#waitForInput()
  }

  async #verdict(mail: ReceivedMail): Promise<string> {
    const { runtime } = this.#parts
    const { sender, recipients } = mail
    const remoteAddress = this.#socket.remoteAddress ?? '127.0.0.1'
    const receivedAtMs = runtime.wallMs()
    const raw = Buffer.concat([traceHeader(mail, { remoteAddress, receivedAtMs }), mail.raw])
    try {
      await respond({ raw, delivery: { sender, recipients }, receivedAtMs }, { ...this.#parts, submitMsMax })
      return '250 2.0.0 Ok'
    } catch {
      return '451 4.3.0 The reply could not be sent, try again later'
    }
  }

  #waitForInput(): void {
    this.#timers.idle()
    this.#timers.idle = this.#parts.runtime.setTimer(idleMsMax, () => this.#giveUp())
  }

  /** If a message is being processed, the session ends only after that. */
  #giveUp(): void {
    if (this.#busy) this.#draining = true
    else this.#end('421 4.3.2 Closing\r\n')
  }

  /** Writes the final output, and destroys the socket if the client does not close it in time. */
  #end(lastOutput = ''): void {
    if (this.#over) return
    this.#over = true
    this.#timers.idle()
    this.#timers.idle = this.#parts.runtime.setTimer(lingerMsMax, () => this.#socket.destroy())
    this.#socket.end(lastOutput)
  }
}

/** The Received header that RFC 5321 §4.4 requires. Its time also marks the end of the outbound delivery. */
function traceHeader(mail: ReceivedMail, at: { remoteAddress: string; receivedAtMs: number }): Buffer {
  const protocol = mail.lmtp ? 'LMTP' : 'ESMTP'
  const from = mail.heloName.replace(/[^\w.:[\]-]/g, '')
  return Buffer.from(
    `Received: from ${from} ([${at.remoteAddress}])\r\n` +
      `\tby ${hostname() || 'localhost'} with ${protocol};\r\n` +
      `\t${mailDate(at.receivedAtMs)}\r\n`,
    'latin1',
  )
}

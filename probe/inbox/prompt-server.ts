/** An SMTP server that greets without delay, and tracks when each session began and whether TLS failed. */
import type { Socket } from 'node:net'
import { SMTPServer, type SMTPServerOptions, type SMTPServerSession } from 'smtp-server'
import { SMTPConnection, type SMTPConnectionOptions } from 'smtp-server/lib/smtp-connection.js'
import type { Runtime } from '../../common/runtime.ts'

const openedAt = new WeakMap<object, number>()
const startedTls = new WeakSet<object>()

/** When the connection of a session was opened, on the monotonic clock. */
export const openedAtMs = (session: SMTPServerSession): number | undefined => openedAt.get(session)

/** The client sent STARTTLS, but the handshake never completed. */
export const hasFailedTls = (session: SMTPServerSession): boolean =>
  startedTls.has(session) && !session.secure

/**
 * smtp-server (3.21) waits 100 ms before each banner to catch early talkers, with no option to disable it.
 * That wait would add to every measured return time. `init` sets the timer, so we make the connection ready
 * at once and ignore the timer's later call.
 */
class PromptConnection extends SMTPConnection {
  #isReady = false

  override init(): void {
    super.init()
    this.connectionReady()
  }

  override connectionReady(next?: () => void): void {
    if (this.#isReady) return
    this.#isReady = true
    super.connectionReady(next)
  }

  override upgrade(callback: () => void, secureCallback?: () => void): void {
    startedTls.add(this.session)
    super.upgrade(callback, secureCallback)
  }
}

export class PromptServer extends SMTPServer {
  readonly #runtime: Runtime

  constructor(options: SMTPServerOptions, runtime: Runtime) {
    super(options)
    this.#runtime = runtime
  }

  override connect(socket: Socket, socketOptions?: SMTPConnectionOptions): void {
    const connection = new PromptConnection(this, socket, socketOptions)
    openedAt.set(connection.session, this.#runtime.monotonicMs())
    this.connections.add(connection)
    connection.on('error', (error: Error) => this.emit('error', error))
    connection.init()
  }
}

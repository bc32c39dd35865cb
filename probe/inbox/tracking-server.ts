/** An SMTP server that tracks when each session began and whether TLS failed. */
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

/** smtp-server reports a failed handshake without its session. */
class TrackedConnection extends SMTPConnection {
  override upgrade(callback: () => void, secureCallback?: () => void): void {
    startedTls.add(this.session)
    super.upgrade(callback, secureCallback)
  }
}

export class TrackingServer extends SMTPServer {
  readonly #runtime: Runtime

  constructor(options: SMTPServerOptions, runtime: Runtime) {
    super(options)
    this.#runtime = runtime
  }

  override connect(socket: Socket, socketOptions?: SMTPConnectionOptions): void {
    const connection = new TrackedConnection(this, socket, socketOptions)
    openedAt.set(connection.session, this.#runtime.monotonicMs())
    this.connections.add(connection)
    connection.on('error', (error: Error) => this.emit('error', error))
    connection.init()
  }
}

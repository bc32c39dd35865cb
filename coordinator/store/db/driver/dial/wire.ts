/** Just enough of PostgreSQL's protocol to set up a connection (manual, "Message Formats"). */
import type { Socket } from 'node:net'

export type Message = { type: string; body: Buffer }

/** Far above any expected response, and far below another protocol's greeting misread as a length. */
const messageBytesMax = 65_536

export function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

/** The startup message has the type ''. */
export function encode(type: string, ...parts: (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body])
}

/** ../../errors.ts classifies the error by `code`. */
export const codedError = (code: string, message: string): Error =>
  Object.assign(new Error(message), { code })

export const closedError = () => codedError('CONNECTION_CLOSED', 'the server closed the connection')

export class Wire {
  readonly socket: Socket
  readonly #signal: AbortSignal
  #received = Buffer.alloc(0)
  #wake = () => {}
  #hasSession = false

  /** Aborting `signal` closes the connection, until `release` is called. */
  constructor(socket: Socket, signal: AbortSignal) {
    this.socket = socket
    this.#signal = signal
    socket.on('data', this.#onData).on('close', this.#onClose)
    signal.addEventListener('abort', this.close)
    if (signal.aborted) this.close()
  }

  send(type: string, ...parts: (Buffer | string)[]): void {
    this.socket.write(encode(type, ...parts))
  }

  /** Throws if the server sends an error. Skips NoticeResponse and ParameterStatus messages. */
  async next(): Promise<Message> {
    for (;;) {
      const message = this.#take()
      if (message?.type === 'Z') this.#hasSession = true
      if (message?.type === 'E') throw serverError(message.body)
      if (message !== null && !'NS'.includes(message.type)) return message
      if (message !== null) continue
      if (this.socket.destroyed) throw this.socket.errored ?? closedError()
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
  }

  /** Runs statements, and returns the first value of the last row. */
  async ask(statements: string): Promise<string> {
    this.send('Q', statements, '\0')
    let value = ''
    try {
      for (let message = await this.next(); message.type !== 'Z'; message = await this.next())
        if (message.type === 'D') value = message.body.toString('utf8', 6, 6 + message.body.readInt32BE(2))
    } catch (error) {
      // ReadyForQuery follows an error too. Left unread, it would end the next query before its answer.
      await this.next().catch(() => {})
      throw error
    }
    return value
  }

  /** Detaches from the socket, so that another reader can take over. */
  release(): Socket {
    this.#signal.removeEventListener('abort', this.close)
    return this.socket.off('data', this.#onData).off('close', this.#onClose)
  }

  readonly close = (): void => {
    // The server logs a session that ends without Terminate, but also an unfinished login that ends with it.
    if (this.#hasSession && this.socket.writable) this.send('X')
    this.socket.destroy()
  }

  readonly #onData = (bytes: Buffer): void => {
    this.#received = Buffer.concat([this.#received, bytes])
    this.#wake()
  }

  readonly #onClose = (): void => this.#wake()

  #take(): Message | null {
    if (this.#received.length < 5) return null
    const end = 1 + this.#received.readUInt32BE(1)
    if (end < 5 || end > messageBytesMax) throw new Error('the server does not answer like PostgreSQL')
    if (this.#received.length < end) return null
    const message = { type: this.#received.toString('latin1', 0, 1), body: this.#received.subarray(5, end) }
    this.#received = this.#received.subarray(end)
    return message
  }
}

const lowerLimit = 'set MAILSCOUT_DATABASE_CONNECTIONS to the number that each coordinator may open'

function serverError(body: Buffer): Error {
  const fields = body.toString().split('\0')
  const field = (tag: string) => fields.find((text) => text.startsWith(tag))?.slice(1) ?? ''
  // Supabase's pooler reports "too many connections" as an internal error, which would not be retried.
  if (field('M').includes('max clients reached'))
    return codedError('53300', `${field('M')}. Raise the pool size, use the direct address, or ${lowerLimit}`)
  if (field('C') === '53300')
    return codedError('53300', `${field('M')}. Raise the server's limit, or ${lowerLimit}`)
  return codedError(field('C'), field('M'))
}

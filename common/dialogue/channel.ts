/**
 * The socket of a protocol session: connects, upgrades to TLS, writes, and returns complete replies. Ending
 * the channel rejects every pending wait, so that nothing can hang after `end`.
 */
import type { X509Certificate } from 'node:crypto'
import { isIP, connect as netConnect, type Socket } from 'node:net'
import { type checkServerIdentity, type SecureContext, TLSSocket, connect as tlsConnect } from 'node:tls'
import { errorMessage } from '../errors.ts'
import { printable } from '../printable.ts'
import type { Runtime } from '../runtime.ts'
import { describeTls, isUnknownAuthority, type TlsDetails } from './certificate.ts'
import { DialogueError, socketReason } from './failure.ts'
import { readCertificateOnce } from './peer-certificate.ts'
import { isNotTls, tlsProblem } from './tls-problem.ts'

export type Protocol<Reply> = {
  createParser: () => ReplyParser<Reply>
  /** The command that ends a session. */
  goodbye: string
}
export type ReplyParser<Reply> = {
  /** The replies completed by `chunk`. */
  push(chunk: Uint8Array): Reply[]
  /** Set once the server has sent something that is not a valid reply. */
  readonly error: Error | undefined
  /** True while a reply has begun and not ended. */
  readonly inReply: boolean
}

export type OpenOptions = {
  address: string
  port: number
  localAddress?: string | undefined
  connectMs: number
}
export type UpgradeOptions = {
  host: string
  verify: boolean
  context: SecureContext
  checkIdentity: typeof checkServerIdentity
  /** The context already accepts legacy TLS, so an error must not suggest enabling it. */
  isLegacy: boolean
  ticketMs: number
}

/** More unrequested replies than this end the dialogue. The parser limits the size of each. */
const queuedRepliesMax = 16
const chainLengthMax = 10
const goodbyeMs = 1000
const sessionEnded = new DialogueError('connection', 'The session has ended.')
/** How long to wait in the background for the rest of a partial greeting. */
const lingerMs = 60_000

export class Channel<Reply> {
  readonly #runtime: Runtime
  readonly #protocol: Protocol<Reply>
  #socket: Socket | undefined
  #parser: ReplyParser<Reply>
  #replies: Reply[] = []
  #giveReply: ((reply: Reply) => void) | undefined
  #handshake: UpgradeOptions | undefined
  #hasReplied = false
  #tls: TlsDetails | undefined
  #socketError: Error | undefined
  #error: DialogueError | undefined
  readonly #waiting = new Set<(error: DialogueError) => void>()

  constructor(runtime: Runtime, protocol: Protocol<Reply>) {
    this.#runtime = runtime
    this.#protocol = protocol
    this.#parser = protocol.createParser()
  }

  /** Destroys the socket, and every wait fails with `error`. Only the first call counts. */
  end(error: DialogueError): void {
    if (this.#error !== undefined) return
    this.#socket?.destroy()
    this.#fail(error)
  }

  /**
   * Like `end`, but reads the rest of a partial greeting in the background and then quits properly.
   * postscreen penalizes both disconnecting and speaking early, and admits a client that waited.
   */
  giveUp(error: DialogueError): void {
    const socket = this.#socket
    if (socket === undefined || !this.isInGreeting) {
      this.end(error)
      return
    }
    this.#fail(error)
    socket.unref()
    socket.once(
      'close',
      this.#runtime.setTimer(lingerMs, () => socket.destroy()),
    )
    socket.removeAllListeners('data')
    socket.on('data', (chunk: Buffer) => {
      if (this.#parser.push(chunk).length > 0) this.#sayGoodbye(socket)
      else if (this.#parser.error !== undefined) socket.destroy()
    })
  }

  get isOpen(): boolean {
    return this.#error === undefined
  }

  /** The server has sent at least one complete reply. */
  get hasReplied(): boolean {
    return this.#hasReplied
  }

  /** The server's first reply has begun and not ended. */
  get isInGreeting(): boolean {
    return this.isOpen && !this.#hasReplied && this.#parser.inReply
  }

  /** Connects to an IP address, never a name, so that nothing is resolved again after the caller's check. */
  async open(options: OpenOptions): Promise<void> {
    if (isIP(options.address) === 0)
      throw new DialogueError('connection', `${options.address} is not an IP address.`)
    await this.#until<void>((resolve) => {
      const { address, port, localAddress, connectMs } = options
      const socket = netConnect({
        host: address,
        port,
        noDelay: true,
        ...(localAddress === undefined ? {} : { localAddress }),
      })
      this.#attach(socket)
      socket.once('connect', resolve)
      return this.#runtime.setTimer(connectMs, () =>
        this.end(
          new DialogueError(
            'connection',
            `${address} port ${port} did not answer within ${Math.round(connectMs / 1000)} s.`,
            { reasonCode: 'timed_out' },
          ),
        ),
      )
    })
  }

  get localAddress(): string | undefined {
    return this.#socket?.localAddress
  }

  /** The negotiated TLS details, even if the certificate was rejected. */
  get tls(): TlsDetails | undefined {
    return this.#tls
  }

  /** The certificates that the server sent, its own first. Empty without TLS. */
  peerChain(): X509Certificate[] {
    const chain: X509Certificate[] = []
    let next = this.#socket instanceof TLSSocket ? this.#socket.getPeerX509Certificate() : undefined
    for (; next !== undefined && chain.length < chainLengthMax; next = next.issuerCertificate)
      chain.push(next)
    return chain
  }

  /** Upgrades the connection to TLS. All replies must have been read by then. */
  async upgrade(options: UpgradeOptions): Promise<void> {
    // Plain text after the STARTTLS response is an injection that poses as a TLS response (CVE-2011-0411).
    if (this.#replies.length > 0 || this.#parser.inReply) {
      throw new DialogueError('protocol', 'The server or a proxy sent plain text before the TLS handshake.')
    }
    const raw = this.#socket
    if (raw === undefined) throw new DialogueError('connection', 'There is no connection to start TLS on.')
    for (const event of ['data', 'close', 'error']) raw.removeAllListeners(event)
    raw.on('error', () => {})
    this.#parser = this.#protocol.createParser()
    this.#handshake = options
    const secure = tlsConnect({
      socket: raw,
      host: options.host,
      ...(isIP(options.host) === 0 ? { servername: options.host } : {}),
      // Verified below instead. Otherwise the certificate would be lost with the socket, and not be reported.
      rejectUnauthorized: false,
      secureContext: options.context,
      checkServerIdentity: options.checkIdentity,
    })
    readCertificateOnce(secure)
    this.#attach(secure)
    // Attached before the handshake ends, or a ticket in the same packet would be missed.
    const ticket = this.#hasReplied
      ? new Promise<void>((resolve) => secure.once('session', () => setImmediate(resolve)))
      : null
    await this.#until<void>((resolve) => {
      secure.once('secureConnect', resolve)
      return undefined
    })
    this.#handshake = undefined
    this.#tls = describeTls(secure, options.host, this.#runtime.wallMs())
    if (options.verify && !this.#tls.authorized) {
      this.#tls.rejected = secure.getPeerCertificate().raw
      const problem = this.#tls.certificate?.problem ?? 'cannot be read'
      const reasonCode = isUnknownAuthority(secure.authorizationError) ? 'unknown_authority' : undefined
      // Keep the connection open to quit properly, because fail2ban counts clients that just disconnect.
      throw new DialogueError('tls', `The certificate of the server ${problem}.`, { reasonCode })
    }
    if (ticket !== null && secure.getProtocol() === 'TLSv1.3') await this.#ticketOr(ticket, options.ticketMs)
  }

  get unasked(): Reply | undefined {
    return this.#replies[0]
  }

  /** The next complete reply, even if the connection has ended since it arrived. */
  async reply(): Promise<Reply> {
    const queued = this.#replies.shift()
    if (queued !== undefined) return queued
    return await this.#until<Reply>((resolve) => {
      this.#giveReply = resolve
      return undefined
    })
  }

  /** A failed write surfaces when the reply is awaited. */
  write(data: string | Buffer): void {
    this.#socket?.write(data)
  }

  /** Quits in the background. The socket is closed within a second, and does not keep the process alive. */
  quit(error?: DialogueError): void {
    const socket = this.#socket
    if (socket === undefined || this.#error !== undefined) return
    this.#fail(error ?? sessionEnded)
    this.#sayGoodbye(socket)
  }

  #fail(error: DialogueError): void {
    this.#error = error
    for (const reject of this.#waiting) reject(error)
    this.#waiting.clear()
  }

  #sayGoodbye(socket: Socket): void {
    socket.removeAllListeners('data')
    socket.resume()
    socket.unref()
    const cancel = this.#runtime.setTimer(goodbyeMs, () => socket.destroy())
    socket.once('close', cancel)
    // Wait for the response before closing: Postfix treats a TLS close_notify right after QUIT as a lost
    // connection.
    socket.once('data', () => socket.end())
    socket.write(`${this.#protocol.goodbye}\r\n`)
  }

  #attach(socket: Socket): void {
    this.#socket = socket
    socket.on('data', (chunk: Buffer) => this.#read(chunk))
    socket.on('error', (error) => {
      this.#socketError = error
    })
    socket.on('close', () => {
      // After a goodbye nobody reads the error, and capturing its stack is not free.
      if (this.isOpen) this.end(this.#closed())
    })
  }

  #read(chunk: Buffer): void {
    for (const reply of this.#parser.push(chunk)) {
      this.#hasReplied = true
      const give = this.#giveReply
      this.#giveReply = undefined
      if (give === undefined) this.#replies.push(reply)
      else give(reply)
    }
    if (this.#parser.error !== undefined) this.end(new DialogueError('protocol', this.#parser.error.message))
    if (this.#replies.length > queuedRepliesMax)
      this.end(new DialogueError('protocol', 'The server keeps sending unsolicited responses.'))
  }

  #closed(): DialogueError {
    const cause = this.#socketError
    if (this.#handshake !== undefined) {
      const problem = cause ? tlsProblem(cause, this.#handshake.isLegacy) : 'the server closed the connection'
      const reasonCode = cause && isNotTls(cause) ? 'not_tls' : undefined
      return new DialogueError('tls', `TLS failed: ${problem}.`, { reasonCode, cause })
    }
    if (cause === undefined) return new DialogueError('connection', 'The server closed the connection.')
    return new DialogueError('connection', `The connection failed: ${printable(errorMessage(cause))}.`, {
      reasonCode: socketReason(cause),
      cause,
    })
  }

  /**
   * Waits for the TLS 1.3 session ticket before anything is written. A server that uses Nagle's algorithm
   * holds its next reply back until the ticket is acknowledged, which our kernel delays by 40 ms. Reading the
   * ticket first, and writing in a later turn of the loop, avoids that (42 ms → 0.8 ms). Servers without
   * tickets cost `ticketMs`. With implicit TLS the server speaks first, so there is nothing to wait for.
   */
  async #ticketOr(ticket: Promise<void>, ticketMs: number): Promise<void> {
    await this.#until<void>((resolve) => {
      const cancel = this.#runtime.setTimer(ticketMs, resolve)
      void ticket.then(resolve)
      return cancel
    })
  }

  /** Rejects when the channel ends. `start` may return a cleanup function, which always runs. */
  #until<T>(start: (resolve: (value: T) => void) => (() => void) | undefined): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (this.#error !== undefined) return reject(this.#error)
      let undo: (() => void) | undefined
      const fail = (error: DialogueError) => {
        undo?.()
        reject(error)
      }
      this.#waiting.add(fail)
      undo = start((value) => {
        this.#waiting.delete(fail)
        undo?.()
        resolve(value)
      })
    })
  }
}

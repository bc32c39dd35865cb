/**
 * A small mail server with a real queue. It keeps each accepted message in a file, passes it on by SMTP, and
 * tries again until that works.
 */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { createTransport } from 'nodemailer'
import { SMTPServer, type SMTPServerSession } from 'smtp-server'
import { minuteMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { mailDate } from '../../common/mail/headers.ts'

export type QueuedMail = {
  id: string
  from: string
  to: string
  text: string
  acceptedMs: number
  /** Why the last attempt failed. */
  error?: string
}

export type QueueServerOptions = {
  hostName: string
  port: number
  folder: string
  /** Where on this machine a message goes. Undefined if there is no route, which refuses the recipient. */
  nextPortFor: (recipient: string) => number | undefined
  sign?: (message: string) => Promise<string>
  /** Such a sender gets no answer, as if its network were cut off. */
  ignores?: (sender: string) => boolean
  /** Whether the message that has just been accepted is thrown away. */
  loses?: () => boolean
  onDelivered?: (mail: QueuedMail) => void
}

const retryMs = 2000
/**
 * A demo that is left broken must not fill the disk, or use up the responder's replies when it is repaired.
 */
const lifetimeMs = 3 * minuteMs

export class QueueServer {
  readonly #options: QueueServerOptions
  readonly #queue = new Map<string, QueuedMail>()
  readonly #server: SMTPServer
  #isStopped = false
  #retries = Promise.resolve()

  constructor(options: QueueServerOptions) {
    this.#options = options
    this.#server = new SMTPServer({
      name: options.hostName,
      disabledCommands: ['AUTH', 'STARTTLS'],
      disableReverseLookup: true,
      closeTimeout: 1,
      onMailFrom({ address }, _, answer) {
        if (!options.ignores?.(address)) answer()
      },
      onRcptTo({ address }, _, answer) {
        answer(options.nextPortFor(address) === undefined ? new Error('Relay access denied') : null)
      },
      onData: (stream, session, answer) => {
        text(stream)
          .then((message) => options.sign?.(message) ?? message)
          .then((message) => this.#accept(message, session))
          .then((id) => answer(null, `Ok: queued as ${id}`), answer)
      },
    })
    // A client that hangs up is no fault of the server.
    this.#server.on('error', () => {})
  }

  get queue(): QueuedMail[] {
    return [...this.#queue.values()]
  }

  async start(): Promise<void> {
    const { folder, port } = this.#options
    await mkdir(folder, { recursive: true })
    await once(this.#server.listen(port, '127.0.0.1'), 'listening')
    for (const id of await readdir(folder)) void this.#resume(id)
  }

  stop(): Promise<void> {
    this.#isStopped = true
    return new Promise((resolve) => this.#server.close(resolve))
  }

  async #accept(message: string, { envelope, hostNameAppearsAs }: SMTPServerSession): Promise<string> {
    const { hostName, folder, loses } = this.#options
    const id = randomBytes(5).toString('hex').toUpperCase()
    if (loses?.()) return id
    const acceptedMs = Date.now()
    const received = `Received: from ${hostNameAppearsAs} by ${hostName} id ${id}; ${mailDate(acceptedMs)}`
    const from = envelope.mailFrom ? envelope.mailFrom.address : ''
    const mail = {
      id,
      from,
      to: envelope.rcptTo[0]?.address ?? '',
      text: `${received}\r\n${message}`,
      acceptedMs,
    }
    await writeFile(join(folder, id), JSON.stringify(mail))
    void this.#deliver(mail)
    return id
  }

  /** A file that a power cut has damaged is dropped. */
  async #resume(id: string): Promise<void> {
    const file = join(this.#options.folder, id)
    const mail = await readFile(file, 'utf8')
      .then((stored): QueuedMail => JSON.parse(stored))
      .catch(() => undefined)
    await (mail === undefined ? this.#remove(id) : this.#deliver(mail))
  }

  async #deliver(mail: QueuedMail): Promise<void> {
    const { hostName, nextPortFor, onDelivered } = this.#options
    const nextPort = nextPortFor(mail.to)
    if (this.#isStopped) return
    if (nextPort === undefined || Date.now() > mail.acceptedMs + lifetimeMs)
      return await this.#remove(mail.id)
    this.#queue.set(mail.id, mail)
    try {
      const next = createTransport({ host: '127.0.0.1', port: nextPort, name: hostName, ignoreTLS: true })
      await next.sendMail({ envelope: { from: mail.from, to: mail.to }, raw: mail.text })
    } catch (error) {
      mail.error = reasonOf(error, nextPort)
      return void setTimeout(() => this.#retry(mail), retryMs).unref()
    }
    onDelivered?.(mail)
    await this.#remove(mail.id)
  }

  /** One at a time, because a whole backlog at once would delay the other domains' mail on a slow machine. */
  #retry(mail: QueuedMail): void {
    this.#retries = this.#retries.then(() => this.#deliver(mail))
  }

  /** A file that cannot be removed is only delivered once more, after the next start. */
  async #remove(id: string): Promise<void> {
    this.#queue.delete(id)
    await rm(join(this.#options.folder, id), { force: true }).catch(() => {})
  }
}

/** A refused connection is put as Postfix logs it. */
function reasonOf(error: unknown, port: number): string {
  const message = errorMessage(error)
  return message.includes('ECONNREFUSED')
    ? `connect to 127.0.0.1[127.0.0.1]:${port}: Connection refused`
    : message
}

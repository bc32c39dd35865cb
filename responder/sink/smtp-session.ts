/**
 * One SMTP (RFC 5321) or LMTP (RFC 2033) session, without I/O: bytes go in, and a response and possibly a
 * message come out. Input is buffered while a message is processed. `settle` supplies the outcome and
 * continues with any pipelined input.
 */
import { isRecipient } from '../../common/mail/headers.ts'
import { messageBytesMax } from '../../common/mail/message.ts'

export type ReceivedMail = {
  sender: string
  recipients: readonly string[]
  heloName: string
  lmtp: boolean
  raw: Buffer
}
export type SessionReply = { reply: string; mail?: ReceivedMail; close: boolean }
export type SessionOptions = {
  hostName: string
  accepts(recipient: string): boolean
  /** The client is this host's mail server. It has accepted the message, so a refusal would bounce it. */
  isLocal?: boolean
}

/** The advertised size limit. Only the beginning of a large message is kept. */
export const sizeBytesMax = 10 * 1024 * 1024
/** RFC 5321 §4.5.3.1.4 asks for 512 octets; extensions add some. */
const commandBytesMax = 1024
const recipientsMax = 100
const errorsMax = 20
const mailsMax = 1000

const endOfData = Buffer.from('\r\n.\r\n')
const lineEnd = Buffer.from('\r\n')

type Transaction = { sender: string; recipients: string[] }
type Incoming = { kept: Buffer[]; keptBytes: number; bytes: number }

export class SmtpSession {
  readonly #options: SessionOptions
  readonly #sizeBytesMax: number
  #input: Buffer = Buffer.alloc(0)
  #heloName: string | undefined
  #lmtp = false
  #transaction: Transaction | undefined
  #incoming: Incoming | undefined
  #awaiting: Transaction | undefined
  #mail: ReceivedMail | undefined
  #reply = ''
  #closed = false
  #errors = 0
  #mails = 0

  constructor(options: SessionOptions) {
    this.#options = options
    this.#sizeBytesMax = options.isLocal ? 2 ** 32 : sizeBytesMax
  }

  greeting(): string {
    return `220 ${this.#options.hostName} ESMTP Mailscout responder\r\n`
  }

  /** True between messages, when the connection can be closed without interrupting one. */
  get isIdle(): boolean {
    return this.#transaction === undefined && this.#incoming === undefined && this.#awaiting === undefined
  }

  feed(bytes: Uint8Array): SessionReply {
    this.#input = Buffer.concat([this.#input, bytes])
    return this.#run()
  }

  /** Supplies the response to the last step's message, such as `250 2.0.0 Ok`. */
  settle(verdict: string): SessionReply {
    const { recipients } = this.#awaiting ?? { recipients: [] }
    this.#awaiting = undefined
    // LMTP answers for each recipient separately (RFC 2033 §4.2).
    for (const _ of this.#lmtp ? recipients : ['once']) this.#say(verdict)
    return this.#run()
  }

  #run(): SessionReply {
    this.#mail = undefined
    while (!this.#closed && this.#awaiting === undefined) {
      const moved = this.#incoming === undefined ? this.#readCommand() : this.#readData(this.#incoming)
      if (!moved) break
    }
    const step: SessionReply = { reply: this.#reply, close: this.#closed }
    if (this.#mail !== undefined) step.mail = this.#mail
    this.#reply = ''
    return step
  }

  #readCommand(): boolean {
    const end = this.#input.indexOf(lineEnd)
    if (end > commandBytesMax || (end < 0 && this.#input.length > commandBytesMax))
      return this.#end('500 5.5.2 Line too long')
    if (end < 0) return false
    const line = this.#input.toString('latin1', 0, end)
    this.#input = this.#input.subarray(end + 2)
    // Another server may treat a bare CR or LF as a line end, and what follows as a command (SMTP smuggling).
    const allowed = this.#options.isLocal ? /^[^\r\n]*$/ : /^[\x20-\x7e\t]*$/
    if (!allowed.test(line)) return this.#end('500 5.5.2 Only printable ASCII and CRLF')
    const reply = this.#command(line)
    this.#say(reply)
    if (reply >= '4') this.#errors++
    if (this.#errors > errorsMax) return this.#end('421 4.7.0 Too many errors')
    return true
  }

  /** Executes one command and returns the response. */
  #command(line: string): string {
    const [verb = '', ...rest] = line.trim().split(/[ \t]+/)
    const argument = rest.join(' ')
    switch (verb.toUpperCase()) {
      case 'EHLO':
      case 'LHLO':
      case 'HELO':
        return this.#hello(verb.toUpperCase(), argument)
      case 'MAIL':
        return this.#mailFrom(argument)
      case 'RCPT':
        return this.#rcptTo(argument)
      case 'DATA':
        return this.#data(argument)
      case 'RSET':
        this.#transaction = undefined
        return '250 2.0.0 Ok'
      case 'NOOP':
        return '250 2.0.0 Ok'
      case 'VRFY':
        return '252 2.5.0 Cannot verify the address'
      case 'QUIT':
        this.#closed = true
        return '221 2.0.0 Bye'
      default:
        return '500 5.5.1 Unknown command'
    }
  }

  #hello(verb: string, name: string): string {
    const { hostName } = this.#options
    if (!/^\S{1,255}$/.test(name)) return '501 5.5.4 Host name required'
    this.#heloName = name
    // Accept both protocols. A server for only one permanently rejects the other's greeting (RFC 2033 §4.1),
    // so a forgotten flag would bounce messages.
    this.#lmtp = verb === 'LHLO'
    this.#transaction = undefined
    if (verb === 'HELO') return `250 ${hostName}`
    return [
      `250-${hostName}`,
      '250-PIPELINING',
      `250-SIZE ${this.#sizeBytesMax}`,
      '250-8BITMIME',
      ...(this.#options.isLocal ? ['250-SMTPUTF8'] : []),
      '250 ENHANCEDSTATUSCODES',
    ].join('\r\n')
  }

  #mailFrom(argument: string): string {
    if (this.#heloName === undefined) return '503 5.5.1 Send HELO, EHLO or LHLO first'
    if (this.#transaction !== undefined) return '503 5.5.1 Sender already given'
    if (this.#mails >= mailsMax) return '452 4.5.3 Too many messages in one session'
    if (this.#options.isLocal) {
      this.#transaction = { sender: /<(.*)>/.exec(argument)?.[1] ?? '', recipients: [] }
      return '250 2.1.0 Ok'
    }
    const [, sender, text = ''] = /^FROM: ?<([^<>\s]{0,254})>((?: \S+)*)$/i.exec(argument) ?? []
    if (sender === undefined) return '501 5.1.7 MAIL FROM:<address>'
    const parameters = text.split(' ').filter((word) => word !== '')
    if (!parameters.every((word) => /^(SIZE=\d{1,12}|BODY=(7BIT|8BITMIME))$/i.test(word)))
      return '555 5.5.4 Unknown parameter'
    const size = parameters.find((word) => /^SIZE=/i.test(word))?.slice('SIZE='.length) ?? '0'
    if (Number(size) > this.#sizeBytesMax) return '552 5.3.4 Too large'
    this.#transaction = { sender, recipients: [] }
    return '250 2.1.0 Ok'
  }

  #rcptTo(argument: string): string {
    if (this.#transaction === undefined) return '503 5.5.1 MAIL first'
    const recipient = /^TO: ?<(?:@[^<>\s:]{1,253}:)?([^<>\s]{1,254})>$/i.exec(argument)?.[1]
    if (recipient === undefined) return '501 5.1.3 RCPT TO:<address>'
    // RFC 5321 §4.5.1: every host must accept mail for its postmaster. Such mail gets no reply.
    const known =
      recipient.toLowerCase() === 'postmaster' || (isRecipient(recipient) && this.#options.accepts(recipient))
    if (!known) return '550 5.1.1 No such address here'
    if (this.#transaction.recipients.length >= recipientsMax) return '452 4.5.3 Too many recipients'
    this.#transaction.recipients.push(recipient)
    return '250 2.1.5 Ok'
  }

  #data(argument: string): string {
    if (argument !== '') return '501 5.5.4 DATA takes no argument'
    if (this.#transaction === undefined) return '503 5.5.1 MAIL first'
    if (this.#transaction.recipients.length === 0) return '554 5.5.1 No valid recipients'
    // For an empty message, the CRLF after DATA is part of the terminator. It is removed from the content
    // later.
    this.#input = Buffer.concat([lineEnd, this.#input])
    this.#incoming = { kept: [], keptBytes: 0, bytes: 0 }
    return '354 End with <CRLF>.<CRLF>'
  }

  /** Only CRLF.CRLF ends a message. A bare CR or LF cannot smuggle anything, as content is not forwarded. */
  #readData(incoming: Incoming): boolean {
    const end = this.#input.indexOf(endOfData)
    if (end < 0) {
      const ready = Math.max(0, this.#input.length - (endOfData.length - 1))
      keep(incoming, this.#input.subarray(0, ready))
      this.#input = this.#input.subarray(ready)
      return incoming.bytes > 2 * this.#sizeBytesMax ? this.#end('552 5.3.4 Too large') : false
    }
    keep(incoming, this.#input.subarray(0, end + 2))
    this.#input = this.#input.subarray(end + endOfData.length)
    this.#finishData(incoming)
    return true
  }

  #finishData(incoming: Incoming): void {
    const transaction = this.#transaction ?? { sender: '', recipients: [] }
    this.#incoming = undefined
    this.#transaction = undefined
    this.#mails++
    this.#awaiting = transaction
    if (incoming.bytes > this.#sizeBytesMax) {
      this.#awaiting = undefined
      for (const _ of this.#lmtp ? transaction.recipients : ['once']) this.#say('552 5.3.4 Too large')
      return
    }
    const content = Buffer.concat(incoming.kept).toString('latin1').replaceAll('\r\n..', '\r\n.').slice(2)
    this.#mail = {
      ...transaction,
      heloName: this.#heloName ?? '',
      lmtp: this.#lmtp,
      raw: Buffer.from(content, 'latin1'),
    }
  }

  #say(line: string): void {
    this.#reply += `${line}\r\n`
  }

  #end(line: string): false {
    this.#say(line)
    this.#closed = true
    return false
  }
}

function keep(incoming: Incoming, bytes: Buffer): void {
  incoming.bytes += bytes.length
  const room = messageBytesMax - incoming.keptBytes
  if (room <= 0) return
  const part = Buffer.from(bytes.subarray(0, room))
  incoming.kept.push(part)
  incoming.keptBytes += part.length
}

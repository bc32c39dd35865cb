/** Replies of an SMTP server (RFC 5321 §4.2), read as they arrive. Pure: bytes in, replies out. */

import { MailscoutError } from '../errors.ts'
import { responseCharsMax } from '../limits.ts'
import { printable } from '../printable.ts'

export type SmtpReply = {
  code: number
  /** Enhanced status code (RFC 3463) such as `5.1.1`, if the server gave one of the same class as `code`. */
  enhanced?: string
  /** The text of each line without code and separator; control characters are replaced by spaces. */
  lines: readonly string[]
}

/** What is kept of a reply as evidence. */
export type SmtpResponse = { code: number; enhanced?: string; text: string }

/** RFC 5321 §4.5.3.1.5 allows 512 octets per line, but some servers send longer explanations. */
export const replyLineBytesMax = 2 * 1024
export const replyBytesMax = 64 * 1024
/** More than any real server offers. It only guards against a deliberately large reply. */
const keywordsMax = 100

const lineFeed = 0x0a
const carriageReturn = 0x0d
const noBytes = Buffer.alloc(0)

export class SmtpReplyParser {
  #line: Buffer = noBytes
  #code: number | undefined
  #lines: string[] = []
  #replyBytes = 0
  #error: MailscoutError | undefined
  readonly #clean: (text: string) => string

  /** `clean` redacts secrets from the text that an error quotes. Replies are not changed. */
  constructor(clean: (text: string) => string = (text) => text) {
    this.#clean = clean
  }

  /** Set once the server has sent something that is not a valid reply. Nothing is parsed after that. */
  get error(): MailscoutError | undefined {
    return this.#error
  }

  /** True while a reply has begun and not ended. */
  get inReply(): boolean {
    return this.#line.length > 0 || this.#code !== undefined
  }

  /** The replies completed by `chunk`. The result does not depend on how the bytes are cut into chunks. */
  push(chunk: Uint8Array): SmtpReply[] {
    const replies: SmtpReply[] = []
    const bytes = Buffer.concat([this.#line, chunk])
    // By offsets, because a view for each line costs more than parsing it.
    let start = 0
    while (this.#error === undefined && start < bytes.length) {
      const end = bytes.indexOf(lineFeed, start)
      if ((end < 0 ? bytes.length : end) - start > replyLineBytesMax)
        this.#fail(`a line of more than ${replyLineBytesMax} bytes`)
      if (end < 0 || this.#error !== undefined) break
      const reply = this.#takeLine(bytes, start, end)
      if (reply !== undefined) replies.push(reply)
      start = end + 1
    }
    this.#line = start < bytes.length && this.#error === undefined ? bytes.subarray(start) : noBytes
    return replies
  }

  #takeLine(bytes: Buffer, start: number, end: number): SmtpReply | undefined {
    this.#replyBytes += end - start + 1
    if (this.#replyBytes > replyBytesMax) return this.#fail(`a reply of more than ${replyBytesMax} bytes`)
    const line = printable(bytes.toString('utf8', start, bytes[end - 1] === carriageReturn ? end - 1 : end))
    // The text may be absent, separator and all: RFC 5321 §4.2 asks clients to accept a bare code.
    const match = /^([2-5]\d\d)(?:([ -])(.*))?$/.exec(line)
    if (match === null)
      return this.#fail(`${JSON.stringify(this.#clean(line).slice(0, 100))} instead of a reply code`)
    const code = Number(match[1])
    if (this.#code !== undefined && this.#code !== code) {
      return this.#fail(`a reply that changes its code from ${this.#code} to ${code}`)
    }
    this.#lines.push(match[3] ?? '')
    if (match[2] === '-') {
      this.#code = code
      return undefined
    }
    const lines = this.#lines
    this.#code = undefined
    this.#lines = []
    this.#replyBytes = 0
    const enhanced = enhancedCode(code, lines[0] ?? '')
    return enhanced === undefined ? { code, lines } : { code, enhanced, lines }
  }

  #fail(what: string): undefined {
    this.#error = new MailscoutError(
      'SMTP_PROTOCOL',
      `The server sent ${what}; it does not speak SMTP as in RFC 5321.`,
    )
    return undefined
  }
}

/** RFC 3463: class.subject.detail, at the start of the text, of the class that the reply code has. */
function enhancedCode(code: number, text: string): string | undefined {
  const match = /^([245])\.\d{1,3}\.\d{1,3}(?= |$)/.exec(text)
  return match !== null && Number(match[1]) === Math.floor(code / 100) ? match[0] : undefined
}

/** The reply as evidence: lines joined by a space, cut at `responseCharsMax` characters. */
export function smtpResponse(reply: SmtpReply): SmtpResponse {
  const text = reply.lines.join(' ').slice(0, responseCharsMax)
  return reply.enhanced === undefined
    ? { code: reply.code, text }
    : { code: reply.code, enhanced: reply.enhanced, text }
}

export type Capabilities = {
  /** The name that the server announces. */
  name: string
  starttls: boolean
  dsn: boolean
  pipelining: boolean
  eightBitMime: boolean
  smtpUtf8: boolean
  /** Present when SIZE is offered; 0 means that no limit is declared (RFC 1870 §3). */
  sizeMax?: number
  /** AUTH mechanisms, upper case. */
  auth: readonly string[]
  /** Every keyword offered, upper case, in order. */
  keywords: readonly string[]
}

/** What a server offers in its reply to EHLO (RFC 5321 §4.1.1.1); a HELO reply offers nothing. */
export function parseCapabilities(reply: SmtpReply): Capabilities {
  const offers = new Map<string, string[]>()
  for (const line of reply.lines.slice(1, keywordsMax + 1)) {
    const [keyword, ...parameters] = line.toUpperCase().match(/[^\s=]+/g) ?? []
    if (keyword !== undefined) offers.set(keyword, offers.get(keyword)?.concat(parameters) ?? parameters)
  }
  const size = Number(offers.get('SIZE')?.[0] ?? '0')
  return {
    name: (reply.lines[0] ?? '').split(' ', 1)[0] ?? '',
    starttls: offers.has('STARTTLS'),
    dsn: offers.has('DSN'),
    pipelining: offers.has('PIPELINING'),
    eightBitMime: offers.has('8BITMIME'),
    smtpUtf8: offers.has('SMTPUTF8'),
    auth: [...new Set(offers.get('AUTH'))],
    keywords: [...offers.keys()],
    ...(offers.has('SIZE') ? { sizeMax: Number.isSafeInteger(size) && size > 0 ? size : 0 } : {}),
  }
}

/** Parses IMAP server responses (RFC 9051 §7). Pure: bytes in, complete replies out. */
import type { ReplyParser } from '../dialogue/channel.ts'
import { printable } from '../printable.ts'

/** An untagged line. In `text`, `{3}` marks the position of a three-byte literal. */
export type ImapData = { text: string; literals: Buffer[] }
/** `last` is the greeting, a command's status, a continuation request, or BYE. */
export type ImapReply = { data: ImapData[]; last: string }

/** More than one of our messages, or a list of ten thousand folders. */
const replyBytesMax = 1024 * 1024
/** Longer literals are truncated, because some servers send a whole message when asked for its start. */
const literalBytesMax = 512 * 1024
const droppedBytesMax = 64 * 1024 * 1024
const lineFeed = 0x0a

export class ImapParser implements ReplyParser<ImapReply> {
  #awaitsGreeting: boolean
  #rest: Buffer = Buffer.alloc(0)
  #data: ImapData[] = []
  #line: ImapData = { text: '', literals: [] }
  #literalBytes: number | undefined
  #bytes = 0
  #bytesToDrop = 0
  readonly #onData: ((line: ImapData) => void) | undefined

  /** `onData` is called for each untagged line immediately, before its reply is complete. */
  constructor(awaitsGreeting: boolean, onData?: (line: ImapData) => void) {
    this.#awaitsGreeting = awaitsGreeting
    this.#onData = onData
  }

  get error(): Error | undefined {
    return this.#bytes > replyBytesMax || this.#bytesToDrop > droppedBytesMax
      ? new Error('The server keeps sending data without completing its response.')
      : undefined
  }

  get inReply(): boolean {
    return this.#bytes > 0
  }

  push(chunk: Uint8Array): ImapReply[] {
    const replies: ImapReply[] = []
    this.#rest = Buffer.concat([this.#rest, chunk])
    this.#bytes += chunk.length
    for (let line = this.#takeLine(); line !== undefined; line = this.#takeLine()) {
      if (line.text === '') {
        if (this.#data.length === 0) this.#bytes = this.#rest.length
      } else if (!this.#awaitsGreeting && /^\* (?!BYE\b)/i.test(line.text)) {
        this.#data.push(line)
        this.#onData?.(line)
      } else {
        replies.push({ data: this.#data.splice(0), last: line.text })
        this.#awaitsGreeting = false
        this.#bytes = this.#rest.length
      }
    }
    return replies
  }

  /** The next line, including its literals. Undefined until it is complete. */
  #takeLine(): ImapData | undefined {
    const line = this.#line
    do {
      if (this.#literalBytes !== undefined) {
        if (this.#rest.length < this.#literalBytes) return undefined
        line.literals.push(this.#take(this.#literalBytes))
        this.#literalBytes = undefined
      }
      const dropped = this.#take(this.#bytesToDrop).length
      this.#bytesToDrop -= dropped
      this.#bytes -= dropped
      const end = this.#rest.indexOf(lineFeed)
      if (end < 0) return undefined
      const text = printable(this.#take(end + 1).toString()).trimEnd()
      // Some servers pad their responses with NUL bytes, which `printable` has turned into spaces.
      line.text += line.text === '' ? text.trimStart() : text
      // A status response has free text, which may happen to end like a literal.
      const size = /^\S+ (OK|NO|BAD|BYE)\b/i.test(line.text) ? undefined : /\{(\d+)\}$/.exec(text)?.[1]
      if (size !== undefined) {
        this.#literalBytes = Math.min(Number(size), literalBytesMax)
        this.#bytesToDrop = Number(size) - this.#literalBytes
      }
    } while (this.#literalBytes !== undefined)
    this.#line = { text: '', literals: [] }
    return line
  }

  #take(bytes: number): Buffer {
    const taken = this.#rest.subarray(0, bytes)
    this.#rest = this.#rest.subarray(bytes)
    return taken
  }
}

/** The pattern's first group, from the first line that matches. */
export const textIn = (data: readonly ImapData[], pattern: RegExp): string | undefined =>
  data.map(({ text }) => pattern.exec(text)?.[1]).find((found) => found !== undefined)

/** When the server received the fetched message; NaN if it does not say. */
export const internalDateMs = (data: readonly ImapData[]): number =>
  Date.parse(textIn(data, /INTERNALDATE "\s?([^"]+)"/i)?.replace(/-(\w+)-/, ' $1 ') ?? '')

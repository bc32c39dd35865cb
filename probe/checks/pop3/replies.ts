/**
 * Assembles a POP3 server's lines into replies. Pure. Bytes are decoded as latin1, so that a message stays
 * exactly as the server stores it.
 */
import type { ReplyParser } from '../../../common/dialogue/channel.ts'

/** Longer than any real status line. */
const statusCharsMax = 64 * 1024
/** Longer than the listing of a mailbox with 100,000 messages. */
const listCharsMax = 8 * 1024 * 1024

export const isOk = (reply: string): boolean => /^\+OK\b/i.test(reply)

export class Pop3Parser implements ReplyParser<string> {
  readonly #asksForList: () => boolean
  #rest = ''
  #list: string[] | undefined
  #listChars = 0

  /** `asksForList`: the current command has a multi-line response, ended by a dot (RFC 1939 §3). */
  constructor(asksForList: () => boolean) {
    this.#asksForList = asksForList
  }

  get error(): Error | undefined {
    if (this.#list === undefined && this.#rest.length > statusCharsMax)
      return new Error(`The server sent a line of more than ${statusCharsMax} bytes.`)
    return this.#listChars + this.#rest.length > listCharsMax
      ? new Error('The server sent a list that does not end.')
      : undefined
  }

  get inReply(): boolean {
    return this.#list !== undefined || this.#rest !== ''
  }

  push(chunk: Uint8Array): string[] {
    const lines = Buffer.from(chunk).toString('latin1').split('\n')
    lines[0] = this.#rest + lines[0]
    this.#rest = lines.pop() ?? ''
    return lines.flatMap((line) => this.#reply(line.endsWith('\r') ? line.slice(0, -1) : line) ?? [])
  }

  /** The reply that this line completes. */
  #reply(line: string): string | undefined {
    if (this.#list === undefined) {
      if (!this.#asksForList() || !isOk(line)) return line
      this.#list = [line]
      return undefined
    }
    if (line !== '.') {
      this.#list.push(line.replace(/^\./, ''))
      this.#listChars += line.length + 1
      return undefined
    }
    const reply = this.#list.join('\n')
    this.#list = undefined
    this.#listChars = 0
    return reply
  }
}

/** Puts the lines of a POP3 server together to replies. Pure: bytes in, replies out. */
import type { ReplyParser } from '../../common/dialogue/channel.ts'
import type { LineParser } from '../../common/dialogue/lines.ts'
import { MailscoutError } from '../../common/errors.ts'

/** More than the list of a mailbox with 100,000 mails. */
const listCharsMax = 8 * 1024 * 1024

export const isOk = (reply: string): boolean => /^\+OK\b/i.test(reply)

export class Pop3Parser implements ReplyParser<string> {
  readonly #lines: LineParser
  readonly #asksForList: () => boolean
  #list: string[] | undefined
  #listChars = 0

  /** `asksForList`: the answer to the command has more lines, and a dot ends it (RFC 1939 §3). */
  constructor(lines: LineParser, asksForList: () => boolean) {
    this.#lines = lines
    this.#asksForList = asksForList
  }

  get fault(): Error | undefined {
    if (this.#listChars <= listCharsMax) return this.#lines.fault
    return new MailscoutError('SMTP_PROTOCOL', 'The server sent a list that does not end.')
  }

  get inReply(): boolean {
    return this.#list !== undefined || this.#lines.inReply
  }

  push(chunk: Uint8Array): string[] {
    return this.#lines.push(chunk).flatMap((line) => this.#reply(line) ?? [])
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
      this.#listChars += line.length
      return undefined
    }
    const reply = this.#list.join('\n')
    this.#list = undefined
    this.#listChars = 0
    return reply
  }
}

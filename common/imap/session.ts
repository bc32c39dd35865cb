/** An IMAP session from its greeting to the login, and then command by command (RFC 9051). */

import { type Credentials, quoted, redactor, saslOf } from '../dialogue/credentials.ts'
import { type FailureCategory, Fault, noLoginMethod } from '../dialogue/failure.ts'
import { isForNow } from '../dialogue/for-now.ts'
import { Talk, type TalkOptions } from '../dialogue/talk.ts'
import { serverWordsMax } from '../limits.ts'
import { type ImapData, ImapParser, type ImapReply, textIn } from './reply.ts'

export class ImapSession {
  readonly talk: Talk<ImapReply>
  readonly #clean: (text: string) => string
  #capabilities: ReadonlySet<string> = new Set()
  #tag = 0

  /** `login` is taken out of all words of the server. */
  constructor(options: TalkOptions, login: Credentials | undefined) {
    this.#clean = login === undefined ? (text) => text : redactor(login)
    // No greeting follows STARTTLS.
    const createParser = () => new ImapParser(this.#tag === 0)
    this.talk = new Talk({ createParser, goodbye: 'z LOGOUT' }, options)
  }

  offers(capability: string): boolean {
    return this.#capabilities.has(capability)
  }

  /** Up to the point where the server takes a login. Returns its greeting. */
  async open(tls: 'implicit' | 'starttls' | 'none', verify: boolean): Promise<string> {
    const { talk } = this
    await talk.connect()
    if (tls === 'implicit') await talk.secure(verify)
    const greeting = await talk.during('banner', async () => {
      const { last } = await talk.channel.reply()
      const words = last.replace(/^\* /, '')
      if (!/^\* (OK|PREAUTH)\b/i.test(last)) throw this.#fault('The server greeted with', words)
      return words
    })
    talk.greeted = true
    if (!this.#noteCapabilities(greeting)) await this.askCapabilities()
    if (tls === 'starttls') {
      await talk.during('starttls', async () => {
        if (!this.offers('STARTTLS'))
          throw new Fault('tls', 'The server does not offer STARTTLS, which is required here.')
        await this.command('STARTTLS')
      })
      await talk.secure(verify)
      // What was offered in plain text no longer counts (RFC 9051 §6.2.1).
      await this.askCapabilities()
    }
    return this.#words(greeting)
  }

  async logIn(login: Credentials): Promise<void> {
    const { mechanism, response } = saslOf(login)
    if (login.isToken || this.offers('AUTH=PLAIN')) {
      if (this.offers('SASL-IR')) await this.command(`AUTHENTICATE ${mechanism} ${response}`)
      else await this.command(`AUTHENTICATE ${mechanism}`, response)
      return
    }
    const offered = [...this.#capabilities].filter((name) => /^(AUTH=|LOGINDISABLED$)/.test(name))
    if (this.offers('LOGINDISABLED')) throw noLoginMethod(offered)
    await this.command(`LOGIN "${quoted(login.user)}" "${quoted(login.password)}"`).catch(
      (error: unknown) => {
        // Exchange announces no LOGINDISABLED and answers BAD, which is about the command, not the password.
        const isUnknown = error instanceof Fault && /^BAD\b/i.test(error.reply?.text ?? '')
        throw isUnknown && offered.length > 0 ? noLoginMethod(offered) : error
      },
    )
  }

  async askCapabilities(): Promise<void> {
    const data = await this.talk.during('capability', () => this.command('CAPABILITY'))
    this.#capabilities = new Set(
      textIn(data, /^\* CAPABILITY (.*)/i)
        ?.toUpperCase()
        .split(' '),
    )
  }

  /** Waits for the status of the command; `then` is what the server asks for in between. */
  async command(line: string, ...then: string[]): Promise<ImapData[]> {
    const { channel } = this.talk
    this.#tag += 1
    const tag = `a${this.#tag} `
    channel.write(`${tag}${line}\r\n`)
    for (;;) {
      const { data, last } = await channel.reply()
      // A server that refuses a token explains itself first, and waits for an empty line.
      if (last.startsWith('+')) channel.write(`${then.shift() ?? ''}\r\n`)
      // A server that leaves has not refused the login.
      else if (last.startsWith('* '))
        throw this.#fault('The server ended the session:', last.slice(2), 'temporary')
      else if (last.startsWith(tag)) {
        const status = last.slice(tag.length)
        if (!/^OK\b/i.test(status)) throw this.#fault('The server responded', status)
        this.#noteCapabilities(status)
        return data
      }
    }
  }

  /** Some servers name them unasked, which saves a question. */
  #noteCapabilities(words: string): boolean {
    const told = /\[CAPABILITY ([^\]]*)\]/i.exec(words)?.[1]
    if (told !== undefined) this.#capabilities = new Set(told.toUpperCase().split(' '))
    return told !== undefined
  }

  #words(text: string): string {
    return this.#clean(text.slice(0, 2 * serverWordsMax)).slice(0, serverWordsMax)
  }

  #fault(how: string, text: string, category = categoryOf(text)): Fault {
    const reply = { text: this.#words(text) }
    return new Fault(category, `${how} ${JSON.stringify(reply.text)}.`, { reply })
  }
}

function categoryOf(text: string): FailureCategory {
  if (/^(BYE|NO)\b/i.test(text)) return isForNow(text) ? 'temporary' : 'permanent'
  return /^BAD\b/i.test(text) ? 'permanent' : 'protocol'
}

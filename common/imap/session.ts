/** An IMAP session from its greeting to the login, and then command by command (RFC 9051). */

import { type Credentials, type Endpoint, quoted, redactor } from '../dialogue/credentials.ts'
import {
  DialogueError,
  type FailureCategory,
  noLoginMethod,
  redacted,
  responseIn,
} from '../dialogue/failure.ts'
import { withLoginAdvice } from '../dialogue/login-advice.ts'
import {
  asUnsupported,
  blamesMethod,
  logInByFirst,
  type Mechanism,
  mechanismsFor,
  namesSharedMailbox,
  SaslExchange,
} from '../dialogue/sasl.ts'
import { Talk, type TalkOptions } from '../dialogue/talk.ts'
import { isTemporaryLoginFailure } from '../dialogue/temporary-login-failure.ts'
import { responseCharsMax } from '../limits.ts'
import { type ImapData, ImapParser, type ImapReply, textIn } from './reply.ts'

/** RFC 2683 §3.2.1.5 advises command lines of at most 1000 octets. */
const initialResponseCharsMax = 950

export class ImapSession {
  readonly talk: Talk<ImapReply>
  /** Called for each untagged response as it arrives. */
  onData: ((line: ImapData) => void) | undefined
  readonly #server: Endpoint
  readonly #clean: (text: string) => string
  #capabilities: ReadonlySet<string> = new Set()
  /** A login changes the capabilities, and not every server announces the new ones. */
  #knowsCapabilities = false
  #greeting = ''
  #hasIdentified = false
  #tag = 0

  /** `login` is redacted from all server responses that are reported. */
  constructor(options: TalkOptions, login: Credentials | undefined) {
    this.#server = options
    this.#clean = redactor(login, options)
    // No greeting follows STARTTLS.
    const createParser = () => new ImapParser(this.#tag === 0, (line) => this.onData?.(line))
    this.talk = new Talk({ createParser, goodbye: 'z LOGOUT' }, options)
  }

  offers(capability: string): boolean {
    return this.#capabilities.has(capability)
  }

  /** IMAP4rev2 includes these, and its servers need not list them (RFC 9051, appendix E). */
  supports(extension: 'IDLE' | 'UIDPLUS'): boolean {
    return this.offers(extension) || this.offers('IMAP4REV2')
  }

  /** Connects up to the point where the server accepts a login. Returns its greeting. */
  async open(tls: 'implicit' | 'starttls' | 'none', verify: boolean): Promise<string> {
    const { talk } = this
    await talk.connect()
    if (tls === 'implicit') await talk.secure(verify)
    this.#greeting = await talk.during('banner', async () => {
      const { last } = await talk.channel.reply()
      const response = last.replace(/^\* /, '')
      if (!/^\* (OK|PREAUTH)\b/i.test(last)) throw this.#error('The server greeted with', response)
      return response
    })
    talk.greeted = true
    this.#noteCapabilities(/\[CAPABILITY ([^\]]*)\]/i.exec(this.#greeting)?.[1])
    if (!this.#knowsCapabilities) await this.askCapabilities()
    if (tls === 'starttls') {
      await talk.during('starttls', async () => {
        // PREAUTH rules out STARTTLS too, so a proxy could use it to keep the session in plain text.
        if (!this.offers('STARTTLS') || this.#isPreauthenticated())
          throw new DialogueError('tls', 'The server does not offer STARTTLS, which is required here.', {
            reasonCode: 'tls_not_offered',
          })
        await this.command('STARTTLS')
      })
      await talk.secure(verify)
      // Discard the capabilities that were announced in plain text (RFC 9051 §6.2.1).
      this.#capabilities = new Set()
      await this.askCapabilities()
    }
    return this.#response(this.#greeting)
  }

  async logIn(login: Credentials): Promise<void> {
    // Dovecot never requires ID, and most checks go to Dovecot servers.
    const mayWantId = !/\bDovecot\b/.test(this.#greeting)
    const isAnswered = mayWantId && (await this.#sendId())
    if (!this.#isPreauthenticated()) {
      const offered = [...this.#capabilities].filter((name) => /^(AUTH=|LOGINDISABLED$)/.test(name))
      this.#knowsCapabilities = false
      await logInByFirst(
        this.#methodsFor(login),
        (method) => (method === 'command' ? this.#logInByCommand(login) : this.#authenticate(method, login)),
        (last) => noLoginMethod(offered, login, last),
      )
    }
    // Some servers accept ID only after the login.
    if (mayWantId && !isAnswered) await this.identify()
  }

  /**
   * Sends ID after the login (RFC 2971), without which NetEase opens no folder. False if that was already
   * done, or the server does not offer it.
   */
  async identify(): Promise<boolean> {
    if (this.#hasIdentified || !this.offers('ID')) return false
    this.#hasIdentified = true
    await this.#sendId()
    return true
  }

  async askCapabilities(): Promise<void> {
    await this.talk.during('capability', () => this.optional('CAPABILITY'))
    this.#knowsCapabilities = true
  }

  /** Sends CAPABILITY only if the server has not announced its capabilities since the login. */
  async learnCapabilities(): Promise<void> {
    if (this.#knowsCapabilities) return
    await this.optional('CAPABILITY')
    this.#knowsCapabilities = true
  }

  /**
   * Returns the command's untagged responses, followed by its status. `strings` are appended as arguments, as
   * literals if they are not ASCII (RFC 3501 §4.3).
   */
  async command(start: string, ...strings: string[]): Promise<ImapData[]> {
    const lines: string[] = []
    let line = start
    for (const text of strings) {
      if (/^[ -~]*$/.test(text)) line += ` "${quoted(text)}"`
      else {
        lines.push(`${line} {${Buffer.byteLength(text)}}`)
        line = text
      }
    }
    lines.push(line)
    return await this.#exchange(lines.shift() ?? '', () => lines.shift() ?? '')
  }

  /** Like `command`, but returns an empty list if the server rejects it. */
  async optional(start: string, ...strings: string[]): Promise<ImapData[]> {
    try {
      return await this.command(start, ...strings)
    } catch (error) {
      if (isRefused(error)) return []
      throw error
    }
  }

  /** Lets the server announce changes to `onData` until `end` resolves (RFC 2177). */
  async idle(end: Promise<void>): Promise<void> {
    await this.#exchange('IDLE', () => end.then(() => 'DONE'))
  }

  #isPreauthenticated(): boolean {
    return /^PREAUTH\b/i.test(this.#greeting)
  }

  /** Returns whether the server identified itself in return. */
  async #sendId(): Promise<boolean> {
    if (!this.offers('ID')) return false
    const data = await this.optional('ID ("name" "Mailscout" "vendor" "Mailscout")')
    return textIn(data, /^\* ID (\(.+)/i) !== undefined
  }

  /** `command` means the LOGIN command, which every server supports unless it announces LOGINDISABLED. */
  #methodsFor(login: Credentials): (Mechanism | 'command')[] {
    const offered = [...this.#capabilities].flatMap((name) => /^AUTH=(.+)/.exec(name)?.[1] ?? [])
    const mechanisms = mechanismsFor(login, offered)
    if (login.isToken || this.offers('LOGINDISABLED')) return mechanisms
    const before = namesSharedMailbox(login) ? [] : mechanisms.filter((name) => name !== 'CRAM-MD5')
    return [...before, 'command', ...mechanisms.slice(before.length)]
  }

  async #authenticate(mechanism: Mechanism, login: Credentials): Promise<void> {
    const sasl = new SaslExchange(mechanism, login, this.#server)
    const start = sasl.start(this.offers('SASL-IR') ? initialResponseCharsMax : 0)
    try {
      await this.#exchange(`AUTHENTICATE ${start}`, (challenge) => sasl.respond(challenge))
    } catch (error) {
      throw !sasl.hasResponded || (!login.isToken && isAboutMethod(error)) ? asUnsupported(error) : error
    }
  }

  async #logInByCommand({ user, password }: Credentials): Promise<void> {
    await this.command('LOGIN', user, password).catch((error: unknown) => {
      const hasOthers = [...this.#capabilities].some((name) => name.startsWith('AUTH='))
      throw hasOthers && isAboutMethod(error) ? asUnsupported(error) : error
    })
  }

  /** Sends a command and waits for its status. `onContinue` supplies the line for a continuation request. */
  async #exchange(
    line: string,
    onContinue: (prompt: string) => string | Promise<string>,
  ): Promise<ImapData[]> {
    const { channel } = this.talk
    this.#tag += 1
    const tag = `a${this.#tag} `
    channel.write(`${tag}${line}\r\n`)
    for (;;) {
      const { data, last } = await channel.reply()
      if (last.startsWith('+')) channel.write(`${await onContinue(last.slice(1).trim())}\r\n`)
      // A server that closes the session has not rejected the login.
      else if (last.startsWith('* '))
        throw this.#error('The server ended the session:', last.slice(2), 'temporary')
      else if (last.startsWith(tag)) {
        const status = last.slice(tag.length).trimStart()
        if (!/^OK\b/i.test(status)) throw this.#error('The server responded', status)
        data.push({ text: last, literals: [] })
        this.#noteCapabilities(textIn(data, /^(?:\* |\S+ OK \[)CAPABILITY ([^\]]*)/i))
        return data
      }
      // Exchange sends this without a tag, and nothing after it.
      else if (/^Server Unavailable\b/i.test(last))
        throw this.#error('The server responded', last, 'temporary')
    }
  }

  #noteCapabilities(announced: string | undefined): void {
    if (announced === undefined) return
    this.#capabilities = new Set(announced.toUpperCase().split(' '))
    this.#knowsCapabilities = true
  }

  #response(text: string): string {
    return this.#clean(text.slice(0, 2 * responseCharsMax)).slice(0, responseCharsMax)
  }

  #error(how: string, text: string, category = categoryOf(text)): DialogueError {
    const reply = redacted({ text }, this.#response(text))
    const hint = /authenticated but not connected/i.test(text)
      ? ' Exchange accepted the login, but it has no access to this mailbox, or IMAP is turned off for it.'
      : ''
    return new DialogueError(category, withLoginAdvice(`${how} ${JSON.stringify(reply.text)}.${hint}`), {
      reply,
    })
  }
}

/** The server responded NO or BAD to a command, and the session continues. */
export const isRefused = (error: unknown): error is DialogueError =>
  error instanceof DialogueError && /^(NO|BAD)\b/i.test(responseIn(error)) && error.category === 'permanent'

/** Exchange does not announce LOGINDISABLED but responds BAD, about the command, not the password. */
function isAboutMethod(error: unknown): boolean {
  const response = responseIn(error)
  return (
    blamesMethod(response) ||
    (/^BAD\b/i.test(response) && !/\b(failed|password|credentials)\b/i.test(response))
  )
}

function categoryOf(text: string): FailureCategory {
  if (!/^(BYE|NO|BAD)\b/i.test(text)) return 'protocol'
  // Microsoft 365 throttles with BAD.
  const isTemporary = /\bthrottled\b/i.test(text) || (!/^BAD/i.test(text) && isTemporaryLoginFailure(text))
  return isTemporary ? 'temporary' : 'permanent'
}

/** A POP3 client session (RFC 1939). */
import { createHash } from 'node:crypto'
import { type Credentials, type Endpoint, redactor } from '../../../common/dialogue/credentials.ts'
import { DialogueError, redacted } from '../../../common/dialogue/failure.ts'
import { withLoginAdvice } from '../../../common/dialogue/login-advice.ts'
import {
  asUnsupported,
  blamesMethod,
  isUnsupported,
  logInByFirst,
  type Mechanism,
  mechanismsFor,
  SaslExchange,
} from '../../../common/dialogue/sasl.ts'
import { Talk, type TalkOptions } from '../../../common/dialogue/talk.ts'
import { isTemporaryLoginFailure } from '../../../common/dialogue/temporary-login-failure.ts'
import { responseCharsMax } from '../../../common/limits.ts'
import { printable } from '../../../common/printable.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { isOk, Pop3Parser } from './replies.ts'

/** CAPA is optional, and a server that ignores it must not fail the check. */
const capabilitiesMsMax = 1000
/** The longer timeout applies when the login depends on the CAPA response. */
const loginCapabilitiesMsMax = 5000
const loginDelaySMax = 86_400
/** Matches a rejection of the USER command itself, as from Exchange when it accepts only NTLM or OAuth. */
const commandRejected =
  /\b(command|disabled|not (supported|allowed|available|implemented)|APOP|AUTH(?!\]))\b/i

export class Pop3Session {
  readonly talk: Talk<string>
  readonly #server: Endpoint
  readonly #clean: (text: string) => string
  #asksForList = false
  #greeting = ''
  /** In upper case; undefined: not asked since the login. */
  #capabilities: string[] | undefined

  /** `login` is redacted from every server response that is reported. */
  constructor(options: TalkOptions, login: Credentials | undefined) {
    this.#server = options
    this.#clean = redactor(login, options)
    const createParser = () => new Pop3Parser(() => this.#asksForList)
    this.talk = new Talk({ createParser, goodbye: 'QUIT' }, options)
  }

  /** Connects and sets up TLS, up to the point where the server accepts a login. Returns the greeting. */
  async open({ tls, verify_tls = true }: TargetOf<'pop3'>): Promise<string> {
    const { talk } = this
    await talk.connect()
    if (tls === 'implicit') await talk.secure(verify_tls)
    this.#greeting = await talk.during('banner', async () => this.#mustBeOk(await talk.channel.reply()))
    talk.greeted = true
    if (tls === 'starttls') {
      await talk.during('starttls', async () => {
        const reply = await this.#send('STLS')
        if (isOk(reply)) return
        throw new DialogueError('tls', `The server does not offer TLS (STLS), which is required here.`, {
          reasonCode: 'tls_not_offered',
          reply: { text: this.#response(reply) },
        })
      })
      await talk.secure(verify_tls)
    }
    return this.#response(this.#greeting)
  }

  /** Tries the usual method first, and asks for alternatives only if the server does not support it. */
  async logIn(login: Credentials): Promise<void> {
    try {
      await (login.isToken ? this.#authenticate('XOAUTH2', login) : this.#logInByUser(login))
    } catch (error) {
      if (!isUnsupported(error)) throw error
      await this.#logInOtherwise(login, error)
    }
    this.#capabilities = undefined
  }

  /** The announced minimum time between logins (RFC 2449 §6.5), or 0 if there is none or no response. */
  async loginDelayS(): Promise<number> {
    const [seconds = ''] = (await this.#capability('LOGIN-DELAY', capabilitiesMsMax)) ?? []
    return /^\d+$/.test(seconds) ? Math.min(Number(seconds), loginDelaySMax) : 0
  }

  async messageIds(): Promise<{ number: string; id: string }[]> {
    return (await this.list('UIDL')).map((line) => {
      const [number = '', id = ''] = line.trim().split(/\s+/)
      return { number, id }
    })
  }

  async ask(line: string): Promise<string> {
    return this.#mustBeOk(await this.#send(line))
  }

  /** Returns a multi-line response without its status line. */
  async list(line: string): Promise<string[]> {
    this.#asksForList = true
    try {
      return (await this.ask(line)).split('\n').slice(1)
    } finally {
      this.#asksForList = false
    }
  }

  async #logInByUser({ user, password }: Credentials): Promise<void> {
    const toUser = await this.#send(`USER ${user}`)
    if (!isOk(toUser)) {
      const error = this.#error(toUser)
      if (error.category !== 'permanent') throw error
      if (commandRejected.test(toUser) || blamesMethod(toUser)) throw asUnsupported(error)
      // Assume an unknown user, unless the server lists SASL mechanisms but not USER.
      const hasOthers = (await this.#capability('SASL', capabilitiesMsMax)) !== undefined
      throw hasOthers && !this.#capabilities?.includes('USER') ? asUnsupported(error) : error
    }
    const toPassword = await this.#send(`PASS ${password}`)
    if (isOk(toPassword)) return
    throw blamesMethod(toPassword) ? asUnsupported(this.#error(toPassword)) : this.#error(toPassword)
  }

  async #logInOtherwise(login: Credentials, first: DialogueError): Promise<void> {
    const offered = (await this.#capability('SASL', loginCapabilitiesMsMax)) ?? []
    const methods: (Mechanism | 'APOP')[] = mechanismsFor(login, offered).filter((one) => one !== 'XOAUTH2')
    const timestamp = /<[!-~]+@[!-~]+>/.exec(this.#greeting)?.[0]
    if (timestamp !== undefined && !login.isToken) methods.push('APOP')
    const digest = () => createHash('md5').update(`${timestamp}${login.password}`).digest('hex')
    const needed = login.isToken
      ? 'An OAuth login needs XOAUTH2 or OAUTHBEARER.'
      : 'A password login needs USER and PASS, PLAIN, LOGIN, CRAM-MD5 or APOP.'
    await logInByFirst(
      methods,
      (method) =>
        method === 'APOP' ? this.ask(`APOP ${login.user} ${digest()}`) : this.#authenticate(method, login),
      () =>
        new DialogueError('unsupported', `${first.message} ${needed}`, first.reply && { reply: first.reply }),
    )
  }

  /** RFC 5034. Microsoft accepts a response only on a line of its own. */
  async #authenticate(mechanism: Mechanism, login: Credentials): Promise<void> {
    const sasl = new SaslExchange(mechanism, login, this.#server)
    let reply = await this.#send(`AUTH ${sasl.start(0)}`)
    while (/^\+( |$)/.test(reply)) reply = await this.#send(sasl.respond(reply.slice(2)))
    if (!isOk(reply)) throw sasl.hasResponded ? this.#error(reply) : asUnsupported(this.#error(reply))
  }

  /** Returns the capability's parameters, or undefined if the server does not list it. */
  async #capability(name: string, waitMs: number): Promise<string[] | undefined> {
    this.#capabilities ??= (await this.talk.within(waitMs, () => this.list('CAPA')).catch(() => [])).map(
      (line) => line.trim().toUpperCase(),
    )
    return this.#capabilities
      .map((line) => line.split(/\s+/))
      .find(([first]) => first === name)
      ?.slice(1)
  }

  async #send(line: string): Promise<string> {
    this.talk.channel.write(`${line}\r\n`)
    return await this.talk.channel.reply()
  }

  #mustBeOk(reply: string): string {
    if (isOk(reply)) return reply
    throw this.#error(reply)
  }

  #error(reply: string): DialogueError {
    const redactedReply = redacted({ text: reply }, this.#response(reply))
    const category = !/^-ERR\b/i.test(reply)
      ? 'protocol'
      : isTemporaryLoginFailure(reply)
        ? 'temporary'
        : 'permanent'
    return new DialogueError(
      category,
      withLoginAdvice(`The server responded ${JSON.stringify(redactedReply.text)}.`),
      {
        reply: redactedReply,
      },
    )
  }

  #response(octets: string): string {
    const text = Buffer.from(octets.slice(0, 8 * responseCharsMax), 'latin1').toString()
    return printable(this.#clean(text)).trimEnd().slice(0, responseCharsMax)
  }
}

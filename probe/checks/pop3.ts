/** Asks a POP3 server whether people can fetch their mail: greeting, TLS, login, what the mailbox holds. */

import { type Credentials, redactor } from '../../common/dialogue/credentials.ts'
import { Fault } from '../../common/dialogue/failure.ts'
import { isForNow } from '../../common/dialogue/for-now.ts'
import { LineParser } from '../../common/dialogue/lines.ts'
import { Talk, type TalkOptions } from '../../common/dialogue/talk.ts'
import { serverWordsMax } from '../../common/limits.ts'
import type { Pop3Target } from '../../common/wire/assignment.ts'
import { atService, type Check } from './check.ts'
import { isOk, Pop3Parser } from './pop3-replies.ts'

/** CAPA is optional, and a server that ignores it must not fail the check. */
const capabilitiesMsMax = 1000
const loginDelaySMax = 86_400
const commandRejected = /\b(command|plain ?text|clear ?text)\b/i

export const checkPop3: Check<'pop3'> = (target, options) =>
  atService(target, options, async (turn) => {
    const { login, runtime, signal } = options
    const session = new Pop3Session({ ...turn, port: target.port, runtime, signal }, login)
    const { talk } = session
    return await talk.run(async () => {
      const words = await talk.opening(() => session.open(target))
      if (login === undefined) return { ...talk.report, words }
      const askDelay = async () => options.onLoginDelay?.(await session.loginDelayS())
      await talk
        .during('auth', () => session.logIn(login))
        .catch(async (error: unknown) => {
          if (error instanceof Fault && error.reply !== undefined) await askDelay()
          throw error
        })
      const status = await talk.during('stat', () => session.ask('STAT'))
      // Only now does the server know the user, whose delay may differ from that of others.
      await askDelay()
      const messages = Number(/^\+OK (\d+)/i.exec(status)?.[1] ?? 0)
      return { ...talk.report, words, measures: { messages } }
    })
  })

export class Pop3Session {
  readonly talk: Talk<string>
  #asksForList = false

  constructor(options: TalkOptions, login: Credentials | undefined) {
    const clean = login && redactor(login)
    const createParser = () => new Pop3Parser(new LineParser(clean), () => this.#asksForList)
    this.talk = new Talk({ createParser, goodbye: 'QUIT' }, options)
  }

  /** Up to the point where the server takes a login. Returns its greeting. */
  async open({ tls, verify_tls = true }: Pop3Target): Promise<string> {
    const { talk } = this
    await talk.connect()
    if (tls === 'implicit') await talk.secure(verify_tls)
    const greeting = await talk.during('banner', () => this.#answer())
    talk.greeted = true
    if (tls === 'starttls') {
      await talk.during('starttls', async () => {
        talk.channel.write('STLS\r\n')
        const reply = await talk.channel.reply()
        if (isOk(reply)) return
        throw new Fault('tls', `The server does not offer TLS (STLS), which is required here.`, {
          reply: { text: words(reply) },
        })
      })
      await talk.secure(verify_tls)
    }
    return words(greeting)
  }

  async logIn({ user, password }: Credentials): Promise<void> {
    await this.ask(`USER ${user}`).catch((error: unknown) => {
      // Exchange answers so where it accepts only NTLM or OAuth. The password has not been sent.
      if (!(error instanceof Fault) || error.reply === undefined || !commandRejected.test(error.reply.text))
        throw error
      throw new Fault('unsupported', `${error.message} A password login needs USER and PASS.`, {
        reply: error.reply,
      })
    })
    await this.ask(`PASS ${password}`)
  }

  /** The least time between logins that the server announces (RFC 2449 §6.5); 0: none, or no answer. */
  async loginDelayS(): Promise<number> {
    const capabilities = await this.talk.within(capabilitiesMsMax, () => this.list('CAPA')).catch(() => [])
    const seconds = /^LOGIN-DELAY (\d+)/im.exec(capabilities.join('\n'))?.[1]
    return Math.min(Number(seconds ?? 0), loginDelaySMax)
  }

  async ask(line: string): Promise<string> {
    this.talk.channel.write(`${line}\r\n`)
    return await this.#answer()
  }

  /** The lines below the first one of the answer. */
  async list(line: string): Promise<string[]> {
    this.#asksForList = true
    try {
      return (await this.ask(line)).split('\n').slice(1)
    } finally {
      this.#asksForList = false
    }
  }

  async #answer(): Promise<string> {
    const reply = await this.talk.channel.reply()
    if (isOk(reply)) return reply
    const told = { text: words(reply) }
    const category = !/^-ERR\b/i.test(reply) ? 'protocol' : isForNow(reply) ? 'temporary' : 'permanent'
    throw new Fault(category, `The server responded ${JSON.stringify(told.text)}.`, { reply: told })
  }
}

const words = (text: string): string => text.slice(0, serverWordsMax)

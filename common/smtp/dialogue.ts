/** The commands of an SMTP session, each waiting for the complete reply to the one before (RFC 5321). */

import { type Credentials, redactor } from '../dialogue/credentials.ts'
import {
  DialogueError,
  type FailureCategory,
  formatResponse,
  noLoginMethod,
  redacted,
} from '../dialogue/failure.ts'
import { withLoginAdvice } from '../dialogue/login-advice.ts'
import { asUnsupported, logInByFirst, type Mechanism, mechanismsFor, SaslExchange } from '../dialogue/sasl.ts'
import { Talk, type TalkOptions } from '../dialogue/talk.ts'
import { isTemporaryLoginFailure } from '../dialogue/temporary-login-failure.ts'
import { exposesLogin } from '../dialogue/tls-policy.ts'
import { MailscoutError } from '../errors.ts'
import {
  type Body,
  checkHeloName,
  type DsnRequest,
  type Envelope,
  mailCommand,
  needsUtf8,
  rcptCommand,
} from './commands.ts'
import {
  type Capabilities,
  parseCapabilities,
  type SmtpReply,
  SmtpReplyParser,
  type SmtpResponse,
  smtpResponse,
} from './reply.ts'

/**
 * - `opportunistic`: STARTTLS if offered; as between mail servers, the certificate is reported but need not
 *   be valid
 * - `required`: STARTTLS with a valid certificate
 * - `implicit`: TLS from the first byte, with a valid certificate
 * - `never`: plain text
 */
export type TlsMode = 'opportunistic' | 'required' | 'implicit' | 'never'

export type SessionOptions = TalkOptions & {
  /** The name for EHLO. If undefined, our own IP address is used, as RFC 5321 §4.1.4 specifies. */
  heloName: string | undefined
  tls: TlsMode
  /** If false, any certificate is accepted, and a password may be sent in plain text. */
  verify?: boolean | undefined
  /** Sent only over verified TLS, unless `verify` is false. */
  auth?: Credentials | undefined
  /** Skips the login if the server offers none. */
  isAuthOptional?: boolean | undefined
}

/** A command line has at most 512 octets (RFC 4954 §4). */
const initialResponseCharsMax = 490

export const addressLiteral = (ip = '127.0.0.1'): string => (ip.includes(':') ? `[IPv6:${ip}]` : `[${ip}]`)

export class SmtpDialogue {
  readonly talk: Talk<SmtpReply>
  readonly #options: SessionOptions
  readonly #clean: (text: string) => string

  /** @throws MailscoutError ADDRESS_INVALID or CONFIG_INVALID. */
  constructor(options: SessionOptions) {
    if (options.heloName !== undefined) checkHeloName(options.heloName)
    checkCredentials(options)
    this.#options = options
    const clean = redactor(options.auth, options)
    this.#clean = clean
    this.talk = new Talk({ createParser: () => new SmtpReplyParser(clean), goodbye: 'QUIT' }, options)
  }

  /** Connects, and logs in if there are credentials, up to the point where the server is ready for MAIL. */
  async open(): Promise<{ greeting: SmtpResponse; capabilities: Capabilities }> {
    const opened = await this.talk.opening(() => this.#greet())
    await this.#authenticate(opened.capabilities)
    return opened
  }

  async #greet(): Promise<{ greeting: SmtpResponse; capabilities: Capabilities }> {
    const { talk } = this
    const { tls, verify = tls !== 'opportunistic' } = this.#options
    await talk.connect()
    if (tls === 'implicit') await talk.secure(verify)
    const greeting = this.#response(await talk.during('banner', () => this.#answer(2)))
    let capabilities = await talk.during('ehlo', () => this.#hello())
    talk.greeted = true
    if (tls === 'required' || (tls === 'opportunistic' && capabilities.starttls)) {
      const ready = await talk.during('starttls', () => this.#startTls(capabilities))
      if (ready) {
        await talk.secure(verify)
        // Discard the capabilities that were announced in plain text (RFC 3207 §4.2).
        capabilities = await talk.during('ehlo2', () => this.#hello())
      }
    }
    return { greeting, capabilities }
  }

  async mailFrom(envelope: Envelope, body: Body, offered: Capabilities, dsn?: DsnRequest): Promise<void> {
    await this.talk.during('mail', async () => {
      if (needsUtf8(envelope) && !offered.smtpUtf8) {
        throw new DialogueError(
          'permanent',
          'The address is not ASCII and the server does not offer SMTPUTF8 (RFC 6531).',
        )
      }
      await this.#answer(2, mailCommand(envelope, body, offered, dsn))
    })
  }

  async rcptTo(envelope: Envelope, offered: Capabilities, dsn?: DsnRequest): Promise<SmtpResponse> {
    const reply = await this.talk.during('rcpt', () => this.#answer(2, rcptCommand(envelope, offered, dsn)))
    return this.#response(reply)
  }

  /**
   * Sends the body. `sent` is called right before the write, because a busy event loop reports its completion
   * late, and the message would seem to arrive before it left.
   */
  async transmit(body: Body, sent: () => void): Promise<SmtpResponse> {
    const { talk } = this
    await talk.during('data', () => this.#answer(3, 'DATA'))
    return await talk.during('accept', async () => {
      sent()
      talk.acceptedUnknown = true
      // Send body and final dot in one write: with Nagle's algorithm and delayed ACKs, two cost 40 ms.
      talk.channel.write(body.wire)
      const reply = await talk.channel.reply()
      talk.acceptedUnknown = false
      return this.#response(this.#mustBe(2, reply))
    })
  }

  /** Writes one command and waits for its complete reply, whatever the code. */
  async #ask(line: string): Promise<SmtpReply> {
    const { channel } = this.talk
    // An unsolicited reply would be mistaken for the response to this command, and every later one would be
    // off by one. Only a server that is shutting down may send one (RFC 5321 §3.8).
    const { unasked } = channel
    if (unasked !== undefined && unasked.code !== 421) {
      throw new DialogueError('protocol', 'The server responded before it was asked.', {
        reply: this.#response(unasked),
      })
    }
    channel.write(`${line}\r\n`)
    return await channel.reply()
  }

  /** The next reply, which must be of the given class: 2 for success, 3 to continue. */
  async #answer(replyClass: 2 | 3, line?: string): Promise<SmtpReply> {
    const reply = line === undefined ? await this.talk.channel.reply() : await this.#ask(line)
    return this.#mustBe(replyClass, reply)
  }

  #mustBe(replyClass: 2 | 3, reply: SmtpReply): SmtpReply {
    if (Math.floor(reply.code / 100) === replyClass) return reply
    const response = this.#response(reply)
    const category = this.talk.stage === 'auth' ? loginCategoryOf(smtpResponse(reply)) : categoryOf(response)
    throw new DialogueError(category, this.#refusal(response), { reply: response })
  }

  #refusal(response: SmtpResponse): string {
    return withLoginAdvice(
      `The server responded ${JSON.stringify(formatResponse(response))} at stage ${this.talk.stage}.`,
    )
  }

  /** Sends EHLO, and falls back to HELO (RFC 5321 §3.2). */
  async #hello(): Promise<Capabilities> {
    const name = this.#options.heloName ?? addressLiteral(this.talk.channel.localAddress)
    const reply = await this.#ask(`EHLO ${name}`)
    if (reply.code < 500) return parseCapabilities(this.#mustBe(2, reply))
    const helo = await this.#answer(2, `HELO ${name}`)
    return parseCapabilities({ ...helo, lines: helo.lines.slice(0, 1) })
  }

  /** Returns whether the TLS handshake may begin. A rejection is not an error if TLS is optional. */
  async #startTls(offered: Capabilities): Promise<boolean> {
    const mustHave = this.#options.tls === 'required'
    if (!offered.starttls)
      throw new DialogueError('tls', 'The server does not offer STARTTLS, which is required here.', {
        reasonCode: 'tls_not_offered',
      })
    const reply = await this.#ask('STARTTLS')
    if (Math.floor(reply.code / 100) === 2) return true
    if (reply.code === 421) this.#mustBe(2, reply)
    if (!mustHave) return false
    const response = this.#response(reply)
    throw new DialogueError('tls', this.#refusal(response), { reply: response })
  }

  async #authenticate(offered: Capabilities): Promise<void> {
    const { auth, isAuthOptional } = this.#options
    if (auth === undefined || (isAuthOptional && offered.auth.length === 0)) return
    await this.talk.during('auth', () =>
      logInByFirst(
        mechanismsFor(auth, offered.auth),
        (mechanism) => this.#logInBy(mechanism, auth),
        (last) => noLoginMethod(offered.auth, auth, last),
      ),
    )
  }

  async #logInBy(mechanism: Mechanism, auth: Credentials): Promise<void> {
    const sasl = new SaslExchange(mechanism, auth, this.#options)
    let reply = await this.#ask(`AUTH ${sasl.start(initialResponseCharsMax)}`)
    while (reply.code === 334) reply = await this.#ask(sasl.respond(reply.lines[0] ?? ''))
    try {
      this.#mustBe(2, reply)
    } catch (error) {
      throw sasl.hasResponded ? error : asUnsupported(error)
    }
  }

  /** Redacts the credentials for reporting. Decisions use the original reply. */
  #response(reply: SmtpReply): SmtpResponse {
    const lines = reply.lines.map((line) => this.#clean(line))
    return redacted(smtpResponse(reply), smtpResponse({ ...reply, lines }).text)
  }
}

function checkCredentials({ auth, tls, verify }: SessionOptions): void {
  if (auth === undefined || !exposesLogin({ tls, verify_tls: verify })) return
  throw new MailscoutError(
    'CONFIG_INVALID',
    'A password is sent only over verified TLS: set tls to "required" or "implicit".',
    {
      field: 'tls',
    },
  )
}

/** Categorizes an unexpected reply by the class of its code (RFC 5321 §4.2.1). */
function categoryOf({ code }: SmtpResponse): FailureCategory {
  if (code >= 500) return 'permanent'
  return code >= 400 ? 'temporary' : 'protocol'
}

/** The command or its mechanism is not accepted, at all or without TLS (RFC 4954 §6). */
const unsupportedCodes = [500, 502, 503, 504, 530, 538]

function loginCategoryOf(response: SmtpResponse): FailureCategory {
  if (isTemporaryLoginFailure(response.text)) return 'temporary'
  return unsupportedCodes.includes(response.code) ? 'unsupported' : categoryOf(response)
}

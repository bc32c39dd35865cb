/** Hands one mail to one server address (RFC 5321), and reports each stage with its time. */
import { DialogueError } from '../dialogue/failure.ts'
import type { TalkReport } from '../dialogue/talk.ts'
import { checkAddress, type DsnRequest, type Envelope, encodeBody } from './commands.ts'
import { type SessionOptions, SmtpDialogue } from './dialogue.ts'
import type { Capabilities, SmtpResponse } from './reply.ts'

/**
 * The stages of one attempt, in order. With implicit TLS `tls` comes before `banner`. Without TLS there is no
 * `starttls`, `tls` or `ehlo2`, without credentials no `auth`. `accept` runs from the final dot to the
 * server's answer.
 */
export const smtpStages = [
  'connect',
  'banner',
  'ehlo',
  'starttls',
  'tls',
  'ehlo2',
  'auth',
  'mail',
  'rcpt',
  'data',
  'accept',
] as const

export type SendOptions = SessionOptions & {
  envelope: Envelope
  /** More recipients than `envelope.to`. The message is sent if the server accepts any one of them all. */
  alsoTo?: readonly string[] | undefined
  /** Asked for if the server offers DSN. */
  dsn?: DsnRequest | undefined
  /** The whole mail, every line ended by CRLF. */
  message: Uint8Array
}

export type SendResult = TalkReport & {
  startedAtWallMs: number
  startedAtMonotonicMs: number
  /** When the mail was handed to the network, in one write: its last byte cannot have left earlier. */
  sentAtWallMs: number
  endOfDataMonotonicMs: number
  greeting: SmtpResponse
  capabilities: Capabilities
  /** The server's words of acceptance. */
  reply: SmtpResponse
  /** The recipients that did not get it. */
  rejected: string[]
}

/**
 * Sends one mail through one address. Resolves when the server has accepted it.
 * @throws DialogueFailure for everything that happens on the wire, MailscoutError (ADDRESS_INVALID,
 * MAIL_MALFORMED, CONFIG_INVALID) before.
 */
export async function sendMail(options: SendOptions): Promise<SendResult> {
  const { runtime, envelope, dsn, alsoTo = [] } = options
  const recipients = [envelope.to, ...alsoTo]
  const body = encodeBody(options.message)
  checkAddress(envelope.from, 'envelope.from')
  for (const to of recipients) checkAddress(to, 'envelope.to')
  const dialogue = new SmtpDialogue(options)
  const { talk } = dialogue
  return await talk.run(async () => {
    const started = { startedAtWallMs: runtime.wallMs(), startedAtMonotonicMs: runtime.monotonicMs() }
    const { greeting, capabilities } = await dialogue.open()
    await dialogue.mailFrom(envelope, body, capabilities, dsn)
    const rejected: string[] = []
    for (const to of recipients)
      await dialogue.rcptTo({ ...envelope, to }, capabilities, dsn).catch((error: unknown) => {
        rejected.push(to)
        const isRejection = error instanceof DialogueError && error.reply !== undefined
        if (!isRejection || rejected.length === recipients.length) throw error
      })
    const sent = { sentAtWallMs: 0, endOfDataMonotonicMs: 0 }
    const reply = await dialogue.transmit(body, () => {
      sent.sentAtWallMs = runtime.wallMs()
      sent.endOfDataMonotonicMs = runtime.monotonicMs()
    })
    return { ...talk.report, ...started, ...sent, greeting, capabilities, reply, rejected }
  })
}

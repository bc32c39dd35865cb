/** Delivers one message to one server address (RFC 5321), and reports the time of each stage. */
import { DialogueError } from '../dialogue/failure.ts'
import type { TalkResult } from '../dialogue/talk.ts'
import { checkAddress, type DsnRequest, type Envelope, encodeBody } from './commands.ts'
import { type SessionOptions, SmtpDialogue } from './dialogue.ts'
import type { Capabilities, SmtpResponse } from './reply.ts'

export type SendOptions = SessionOptions & {
  envelope: Envelope
  /** Recipients in addition to `envelope.to`. The message is sent if the server accepts any recipient. */
  alsoTo?: readonly string[] | undefined
  /** Requested if the server offers DSN. */
  dsn?: DsnRequest | undefined
  /** The whole message, with CRLF after every line. */
  message: Uint8Array
}

export type SendResult = TalkResult & {
  startedAtWallMs: number
  startedAtMonotonicMs: number
  /** When the message was written to the socket, in one write. Its last byte cannot have left earlier. */
  sentAtWallMs: number
  endOfDataMonotonicMs: number
  greeting: SmtpResponse
  capabilities: Capabilities
  reply: SmtpResponse
  /** The recipients that the server rejected. */
  rejected: string[]
}

/**
 * Sends one message to one server address. Resolves when the server has accepted it.
 * @throws DialogueFailure for any network or protocol failure, and MailscoutError (ADDRESS_INVALID,
 * MAIL_MALFORMED, CONFIG_INVALID) before connecting.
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

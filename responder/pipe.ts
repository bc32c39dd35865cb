/**
 * standard input → find a token → reply → exit with 0 or 75.
 *
 * Mail servers differ on every other status, and mostly bounce the message to its sender. 75 means "try again
 * later", so an authentic message whose reply could not be sent stays in the mail server's queue.
 */
import { errorMessage } from '../common/errors.ts'
import { findTokens, messageBytesMax, readMessage } from '../common/mail/message.ts'

export type PipeStatus = 0 | 75

export type PipeParts = {
  input: AsyncIterable<Uint8Array>
  /** Throws if a reply is due and could not be sent. */
  answer(raw: Uint8Array): Promise<void>
  /** Writes one line for the mail server's log and queue listing. Used only with status 75. */
  complain(line: string): void
}

/** The watchdog ends the process at 8 s, before Dovecot's Sieve does at 10 s. */
export const watchdogMs = 8000

export async function runPipe({ input, answer, complain }: PipeParts): Promise<PipeStatus> {
  try {
    const raw = await drain(input)
    // Most messages in a person's mailbox are not ours. For those, read no configuration or state, print
    // nothing and load no further module.
    if (findTokens(readMessage(raw)).length > 0) await answer(raw)
    return 0
  } catch (error) {
    complain(complaint(errorMessage(error)))
    return 75
  }
}

/** Postfix and others use a leading status code as the delivery status, so it must be a temporary one too. */
export const complaint = (text: string): string =>
  `4.3.0 mailscout-responder: ${text.replace(/\s+/g, ' ').slice(0, 800)}`

/** Reads to the end even beyond the size limit, because a mail server treats a broken pipe as a failure. */
export async function drain(input: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const kept: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of input) {
    if (bytes < messageBytesMax) kept.push(chunk.subarray(0, messageBytesMax - bytes))
    bytes += chunk.length
  }
  return Buffer.concat(kept)
}

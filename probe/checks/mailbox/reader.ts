/** Polls a mailbox for a test message. Implemented once per protocol. */
import type { Certificate } from '../../../common/dialogue/certificate.ts'
import type { Instant } from '../../../common/runtime.ts'
import type { CheckOptions, Contents } from '../check.ts'
import type { Claim } from './own-mail.ts'

export type Reader = {
  /**
   * Reads new messages. Resolves with the time at which the wanted message was found, if it was.
   * `everywhere`: also in the folders that filters use, which only IMAP has.
   * `isLast`: with a new list of them.
   */
  look(deadlineMs: number, where?: { everywhere: boolean; isLast?: boolean }): Promise<Instant | undefined>
  /** Whether it has looked everywhere, and has left nothing unread. */
  hasSearched?(): boolean
  /** Set if the message was found in one. */
  spamFolder?(): string | undefined
  /** The one that the server presented to the latest session. */
  certificate(): Certificate | undefined
  /** Resolves when new mail may have arrived, or after `ms`. */
  rest(ms: number): Promise<void>
  close(): void
}

export type ReaderOptions = Omit<CheckOptions, 'deadlineMs' | 'login'> & {
  login: NonNullable<CheckOptions['login']>
  /**
   * The contents before the test message was sent. Newer messages are read even if their headers do not look
   * like ours, because a gateway may have rewritten them.
   */
  before?: Contents | undefined
  /** The address that the message was sent to. A folder may be named after its tag. */
  recipient?: string
  /** Decides whether a message is ours. Ours are deleted. */
  claim: (raw: Uint8Array | string) => Claim
}

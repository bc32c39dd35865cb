/** A way to read a mailbox until a mail of ours is there. Each protocol is a file behind these members. */
import type { Instant } from '../../../common/runtime.ts'
import type { CheckOptions, Contents } from '../check.ts'
import type { Claim } from './own-mail.ts'

export type Reader = {
  /** Reads what is new. Resolves with the time at which the wanted mail was there, if it was. */
  look(deadlineMs: number): Promise<Instant | undefined>
  /** Resolves when there may be news, or after `ms`. */
  rest(ms: number): Promise<void>
  close(): void
}

export type ReaderOptions = Omit<CheckOptions, 'deadlineMs' | 'login'> & {
  login: NonNullable<CheckOptions['login']>
  /**
   * What was there before the test's message was sent. Only later messages are read without a sign of ours in
   * their headers, which a gateway may have rewritten.
   */
  before?: Contents | undefined
  /** Says of a mail whose it is. Those of ours are deleted. */
  claim: (raw: Uint8Array | string) => Claim
}

/** Polls a mailbox and the folders of filters. Somebody is waiting, so the pauses are short. */
import { responseIn } from '../../../common/dialogue/failure.ts'
import type { Instant } from '../../../common/runtime.ts'
import { ImapReader } from '../../checks/mailbox/imap-reader.ts'
import { Pop3Reader } from '../../checks/mailbox/pop3-reader.ts'
import type { Reader, ReaderOptions } from '../../checks/mailbox/reader.ts'
import { failureOf } from '../../runner/failed-attempt.ts'
import type { SendTestArguments } from './arguments.ts'

export type Found = { at: Instant; spamFolder: string | undefined }

const pauseMsMin = 250
const pauseMsMax = 4000
/** The last poll begins at the deadline. */
const pollMsMin = 3000
/** Mail that the filter accepts is usually there by then. */
const pollsBeforeSpam = 2
/** RFC 2449 §8.1 and RFC 9051 §7.1: the password is right, but the mailbox is not free yet. */
const tryLater = /\[(IN-?USE|LOGIN-DELAY)\]/i

/** Waits until `endMs`. Throws if the mailbox cannot be read then. */
export async function awaitMessage(
  { kind, target: mailbox }: SendTestArguments['mailbox']['service'],
  options: ReaderOptions,
  endMs: number,
): Promise<Found | 'missing' | 'unfinished'> {
  const reader: Reader = kind === 'imap' ? new ImapReader(mailbox, options) : new Pop3Reader(mailbox, options)
  const leftMs = () => endMs - options.runtime.monotonicMs()
  try {
    for (let polls = 0; ; polls += 1) {
      const isLast = leftMs() <= 0
      try {
        const everywhere = polls >= pollsBeforeSpam || isLast
        const at = await reader.look(Math.max(pollMsMin, leftMs()), { everywhere, isLast })
        if (at !== undefined) return { at, spamFolder: reader.spamFolder?.() }
      } catch (error) {
        const isRejected = failureOf(error).outcome === 'auth' && !tryLater.test(responseIn(error))
        if (isRejected || leftMs() <= 0) throw error
      }
      if (isLast) return reader.hasSearched?.() === false ? 'unfinished' : 'missing'
      await reader.rest(Math.max(0, Math.min(pauseMsMin * 2 ** polls, pauseMsMax, leftMs())))
    }
  } finally {
    reader.close()
  }
}

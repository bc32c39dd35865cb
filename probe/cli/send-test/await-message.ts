/** Polls a mailbox and its spam folder. Somebody is waiting, so the pauses are shorter than a monitor's. */
import { responseIn } from '../../../common/dialogue/failure.ts'
import type { Instant } from '../../../common/runtime.ts'
import { ImapReader } from '../../checks/mailbox/imap-reader.ts'
import { Pop3Reader } from '../../checks/mailbox/pop3-reader.ts'
import type { ReaderOptions } from '../../checks/mailbox/reader.ts'
import { failureOf } from '../../runner/failed-attempt.ts'
import type { SendTestArguments } from './arguments.ts'

export type Found = { at: Instant; spamFolder?: string }

const pauseMsMin = 250
const pauseMsMax = 4000
/** The last poll begins at the deadline. */
const pollMsMin = 3000
/** Mail that the filter accepts is usually there by then, and the spam folder takes a second login. */
const pollsBeforeSpam = 2
/** RFC 2449 §8.1 and RFC 9051 §7.1: the password is right, but the mailbox is not free yet. */
const tryLater = /\[(IN-?USE|LOGIN-DELAY)\]/i

/** Undefined if the message has not arrived by `endMs`. Throws if the mailbox cannot be read then. */
export async function awaitMessage(
  { kind, target: mailbox }: SendTestArguments['mailbox']['service'],
  options: ReaderOptions,
  endMs: number,
): Promise<Found | undefined> {
  const reader = kind === 'imap' ? new ImapReader(mailbox, options) : new Pop3Reader(mailbox, options)
  const leftMs = () => endMs - options.runtime.monotonicMs()
  let spam: { spamFolder: string; reader: ImapReader } | undefined
  const lookInSpam = async (main: ImapReader): Promise<Found | undefined> => {
    const folder = spam?.spamFolder ?? (await main.findSpamFolder(pollMsMin))
    if (folder === undefined) return undefined
    spam ??= {
      spamFolder: folder,
      reader: new ImapReader({ ...mailbox, folder }, { ...options, before: undefined }),
    }
    const at = await spam.reader.look(pollMsMin)
    return at && { at, spamFolder: folder }
  }
  try {
    for (let polls = 0; ; polls += 1) {
      const isLast = leftMs() <= 0
      try {
        const at = await reader.look(Math.max(pollMsMin, leftMs()))
        if (at !== undefined) return { at }
        if (reader instanceof ImapReader && (polls >= pollsBeforeSpam || isLast)) {
          // A spam folder that cannot be read must not hide what the inbox shows.
          const found = await lookInSpam(reader).catch(() => undefined)
          if (found !== undefined) return found
        }
      } catch (error) {
        const isRejected = failureOf(error).outcome === 'auth' && !tryLater.test(responseIn(error))
        if (isRejected || leftMs() <= 0) throw error
      }
      if (isLast) return undefined
      await reader.rest(Math.max(0, Math.min(pauseMsMin * 2 ** polls, pauseMsMax, leftMs())))
    }
  } finally {
    reader.close()
    spam?.reader.close()
  }
}

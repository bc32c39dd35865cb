/** Reading the notification log: what one destination knows of one subject, and what it is owed. */
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { NotificationKind } from '../alerts/alert.ts'
import type { Entry, Subject } from './inputs.ts'

const retryMsMin = 2 * minuteMs
const retryMsMax = hourMs
/** After that, news of an outage that is over is given up. */
export const followUpMsMax = dayMs

export const alertKindOf = ({ warning }: Subject): NotificationKind => (warning === null ? 'down' : 'warning')

export const isQueued = ({ state }: Entry): boolean => state === 'pending' || state === 'sending'

/** It has arrived, is on its way, or was tried until more attempts would only be duplicates. */
export const counts = (entry: Entry): boolean =>
  isQueued(entry) || entry.state === 'sent' || (entry.state === 'failed' && entry.in_doubt)

export const mayHaveArrived = (entry: Entry): boolean => counts(entry) || entry.in_doubt

export const has = (
  entries: readonly Entry[],
  kind: NotificationKind,
  test: (entry: Entry) => boolean = counts,
) => entries.some((entry) => entry.kind === kind && test(entry))

/** The destination may believe that the incident is still open. */
export const believesDown = (entries: readonly Entry[]): boolean =>
  (has(entries, 'down', mayHaveArrived) || has(entries, 'reminder', mayHaveArrived)) &&
  !has(entries, 'resolved')

/**
 * When a message of this kind may be written again after a failed one; 0 if none failed. Waiting as long as
 * the news is old doubles the pause each time.
 */
export function retryMs(subject: Subject, entries: readonly Entry[], kind: NotificationKind): number {
  const failedMs = Math.max(
    ...entries.flatMap((entry) => (entry.kind === kind && entry.state === 'failed' ? entry.written_ms : [])),
  )
  if (failedMs < (subject.progress.edited_ms ?? 0)) return 0
  const ageMs = failedMs - (subject.end?.at_ms ?? subject.opened_ms)
  if (subject.end !== null && ageMs > followUpMsMax) return Number.POSITIVE_INFINITY
  return failedMs + Math.min(Math.max(ageMs, retryMsMin), retryMsMax)
}

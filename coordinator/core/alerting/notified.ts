/** Queries on the notification log entries of one destination and subject. */
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { NotificationKind } from '../notifications/alert.ts'
import { isOnlyWay } from '../notifications/carries.ts'
import type { ChannelKind } from '../notifications/channels.ts'
import type { AlertSubject, Method, NotificationEntry, RunInput } from './inputs.ts'

const retryMsMin = 2 * minuteMs
const retryMsMax = hourMs
/** Notifications about an outage that has ended are abandoned after this long. */
export const followUpMsMax = dayMs

export const alertKindOf = ({ warning, drill }: AlertSubject): NotificationKind =>
  drill ? 'drill' : warning === null ? 'down' : 'warning'

export const isQueued = ({ state }: NotificationEntry): boolean => state === 'pending' || state === 'sending'

/** The message was sent, is queued, or was retried until more attempts would only cause duplicates. */
export const countsAsSent = (entry: NotificationEntry): boolean =>
  isQueued(entry) || entry.state === 'sent' || (entry.state === 'failed' && entry.in_doubt)

export const mayHaveArrived = (entry: NotificationEntry): boolean => countsAsSent(entry) || entry.in_doubt

export const hasNotification = (
  entries: readonly NotificationEntry[],
  kind: NotificationKind,
  test: (entry: NotificationEntry) => boolean = countsAsSent,
) => entries.some((entry) => entry.kind === kind && test(entry))

/** Whether a message of this kind can reach the contact only as a call. */
export function needsCall(
  { contacts, now_ms }: RunInput,
  { log }: AlertSubject,
  { channel, contact_id }: { channel: ChannelKind; contact_id?: string },
  kind: NotificationKind,
): boolean {
  const contact = contacts.get(contact_id ?? '')
  if (channel !== 'voice' || contact === undefined) return false
  const messageTo = ({ address }: Method) => {
    const entries = log.filter(
      (entry) => entry.address === address && entry.kind === kind && entry.state !== 'cancelled',
    )
    const is_sent = entries.some(({ state }) => state === 'sent')
    const has_failed = !is_sent && entries.some(({ state }) => state === 'failed')
    return { is_sent, has_failed, written_ms: Math.min(...entries.map(({ written_ms }) => written_ms)) }
  }
  const enabled = contact.methods.filter(({ is_disabled }) => !is_disabled)
  return isOnlyWay(enabled, messageTo, now_ms)
}

/** The destination may believe that the incident is still open. */
export const believesDown = (entries: readonly NotificationEntry[]): boolean =>
  (hasNotification(entries, 'down', mayHaveArrived) ||
    hasNotification(entries, 'reminder', mayHaveArrived)) &&
  !hasNotification(entries, 'resolved') &&
  !hasNotification(entries, 'past')

/**
 * The earliest time to queue a message of this kind again after one has failed, or 0 if none has. The pause
 * equals the age of the event, so it doubles each time.
 */
export function retryMs(
  subject: AlertSubject,
  entries: readonly NotificationEntry[],
  kind: NotificationKind,
): number {
  const failedMs = Math.max(
    ...entries.flatMap((entry) => (entry.kind === kind && entry.state === 'failed' ? entry.written_ms : [])),
  )
  if (failedMs < (subject.progress.edited_ms ?? 0)) return 0
  // A drill sends no more than it has announced.
  if (subject.drill) return Number.POSITIVE_INFINITY
  const ageMs = failedMs - (subject.end?.at_ms ?? subject.opened_ms)
  if (subject.end !== null && ageMs > followUpMsMax) return Number.POSITIVE_INFINITY
  return failedMs + Math.min(Math.max(ageMs, retryMsMin), retryMsMax)
}

/** The retry schedule for notifications that were not accepted. */
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import { isMinor, type NotificationKind } from './alert.ts'
import { type ChannelKind, isSystem } from './channels.ts'

/** `doubts`: how many earlier attempts may have arrived. */
type Tried = {
  channel: ChannelKind
  attempts: number
  doubts: number
  age_ms: number
  kind: NotificationKind
}

/** These are retried until the alerting engine cancels them. */
const awaitedKinds: readonly NotificationKind[] = ['down', 'unconfirmed', 'blind']

const firstRetryMs = 2_000
const retryMsMax = minuteMs
/** About two hours. */
const attemptsMax = 130
/**
 * If earlier attempts may have reached a person, the pause doubles each time: eight attempts in the first
 * half hour, then one an hour.
 */
const firstDoubtMs = 15_000
const doubtMsMax = hourMs
const doubtsMax = 8
/** Events to a program survive an overnight outage. Retries slow down after the first hour. */
const systemAgeMsMax = dayMs
const systemRetryMsMax = 10 * minuteMs
/** A longer Retry-After would silence a destination for whole outages. */
const retryAfterMsMax = hourMs

/** A message counts as not delivered after this: enough for a gateway to restart, and to try all others. */
export const lateMs = 2 * minuteMs
export const minorRetriesMs = lateMs
const minorAgeMsMax = 10 * minuteMs

/** After downtime, nobody should be woken by a drill that is long over. */
export const isTooLate = (notification: Pick<Tried, 'kind' | 'age_ms'>): boolean =>
  isMinor(notification) && notification.age_ms > minorAgeMsMax

export const hasTooManyDoubts = ({ doubts }: Pick<Tried, 'doubts'>): boolean => doubts + 1 >= doubtsMax

/**
 * How long to pause a destination after a failed attempt. Without the minimum, a dead destination with a
 * large backlog would keep the dispatcher busy.
 */
export const heldForMs = (retryAfterMs: number): number =>
  Math.min(Math.max(retryAfterMs, firstRetryMs), retryAfterMsMax)

/**
 * The pause before the next attempt, or null to give up. `inDoubt`: this attempt may have arrived.
 * `awaitedKinds` to a person are never given up.
 */
export function retryInMs(notification: Tried, inDoubt: boolean): number | null {
  const { attempts, doubts, age_ms } = notification
  const awaited = awaitedKinds.includes(notification.kind)
  const growingMs = firstRetryMs * 2 ** (attempts - 1)
  if (isMinor(notification) && (inDoubt || age_ms > minorRetriesMs)) return null
  // A program recognizes duplicates by their id, so a retry is always safe.
  if (isSystem(notification.channel)) {
    if (age_ms > systemAgeMsMax) return null
    return Math.min(growingMs, awaited || age_ms < hourMs ? retryMsMax : systemRetryMsMax)
  }
  if (!awaited && (inDoubt ? hasTooManyDoubts(notification) : attempts >= attemptsMax)) return null
  return inDoubt ? Math.min(firstDoubtMs * 2 ** doubts, doubtMsMax) : Math.min(growingMs, retryMsMax)
}

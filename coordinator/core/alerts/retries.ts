/** When a notification that was not accepted is tried again, and when it is given up. */
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { NotificationKind } from './alert.ts'
import { type ChannelKind, isSystem } from './channels.ts'

/** `doubts`: how many earlier attempts may have arrived. */
type Tried = {
  channel: ChannelKind
  attempts: number
  doubts: number
  age_ms: number
  kind: NotificationKind
}

/** The engine cancels these once they no longer matter. */
const awaitedKinds: readonly NotificationKind[] = ['down', 'unconfirmed', 'blind']

const firstRetryMs = 2_000
const retryMsMax = minuteMs
/** About two hours. */
const attemptsMax = 130
/**
 * If earlier attempts may have reached a person, each pause is twice the last one: eight attempts in the
 * first half hour, then one an hour.
 */
const firstDoubtMs = 15_000
const doubtMsMax = hourMs
const doubtsMax = 8
/** A program gets its events even if it is down for a night, and is asked less often after the first hour. */
const systemAgeMsMax = dayMs
const systemRetryMsMax = 10 * minuteMs
/** A longer Retry-After would silence a destination for whole outages. */
const retryAfterMsMax = hourMs

export const isDoubtfulForLong = ({ doubts }: Pick<Tried, 'doubts'>): boolean => doubts + 1 >= doubtsMax

/**
 * How long nothing is sent to a destination after an attempt has failed. Without the minimum, a dead one with
 * a large backlog would keep the dispatcher busy.
 */
export const heldForMs = (retryAfterMs: number): number =>
  Math.min(Math.max(retryAfterMs, firstRetryMs), retryAfterMsMax)

/**
 * The pause before the next attempt; null: give up. `inDoubt`: this attempt may have arrived. Nothing that
 * somebody is waiting for is given up.
 */
export function retryInMs(notification: Tried, inDoubt: boolean): number | null {
  const { attempts, doubts, age_ms } = notification
  const awaited = awaitedKinds.includes(notification.kind)
  const growingMs = firstRetryMs * 2 ** (attempts - 1)
  // A program recognizes a repeat by its id, so doubt costs nothing.
  if (isSystem(notification.channel)) {
    if (age_ms > systemAgeMsMax) return null
    return Math.min(growingMs, awaited || age_ms < hourMs ? retryMsMax : systemRetryMsMax)
  }
  if (!awaited && (inDoubt ? isDoubtfulForLong(notification) : attempts >= attemptsMax)) return null
  return inDoubt ? Math.min(firstDoubtMs * 2 ** doubts, doubtMsMax) : Math.min(growingMs, retryMsMax)
}

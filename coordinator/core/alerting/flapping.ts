/**
 * Flapping only limits the messages to people. From a monitor's third outage within an hour, their recovery
 * notification waits until tests have passed for a while. series.ts handles an outage during that wait.
 */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { isSystem } from '../notifications/channels.ts'
import type { AlertSubject, NotificationEntry } from './inputs.ts'

/** How many outages an hour are not flapping. */
export const ordinaryOutagesMax = 2
/** A monitor stops flapping when tests have passed for this long. */
export const steadyAfterMs = 15 * minuteMs

/** A flap that lasts this long is an ordinary outage. */
export const flapMsMax = 15 * minuteMs

export type EarlierOutage = { detected_ms: number; ended_ms: number; flapping: boolean }

/** Whether an outage that is detected now is flapping. */
export const isFlapping = (earlier: readonly EarlierOutage[], nowMs: number): boolean =>
  earlier.filter(({ detected_ms }) => detected_ms > nowMs - hourMs).length >= ordinaryOutagesMax ||
  earlier.some(({ flapping, ended_ms }) => flapping && nowMs < ended_ms + steadyAfterMs)

/** When a flap becomes an ordinary outage. Infinity if it is no flap, or has ended before. */
export function flapUntilMs({ incident, since_ms, opened_ms, end }: AlertSubject): number {
  const untilMs = since_ms + flapMsMax
  // One that was over before its results arrived has kept nobody waiting, however long ago it began.
  const hasEnded = end !== null && (end.at_ms < untilMs || end.at_ms === opened_ms)
  return incident?.flapping && !hasEnded ? untilMs : Number.POSITIVE_INFINITY
}

export const isUnstable = (subject: AlertSubject, nowMs: number): boolean =>
  subject.incident?.flapping === true && nowMs < flapUntilMs(subject)

/** What a person was sent during a flap does not stand for the ordinary outage that it has become. */
export function isOutlasted(
  subject: AlertSubject,
  { channel, written_ms }: NotificationEntry,
  nowMs: number,
): boolean {
  const untilMs = flapUntilMs(subject)
  // MAYBE DOWN reads the same during a flap, so only one for an earlier flap is out of date.
  const currentFromMs = subject.incident?.status === 'down' ? untilMs : subject.opened_ms
  return !isSystem(channel) && written_ms < currentFromMs && untilMs <= nowMs
}

/**
 * From when people may get the subject's recovery notification: 0 if it does not wait, and Infinity while the
 * monitor fails. `ofMonitor`: the monitor's subjects.
 */
export function recoveryAllowedMs(subject: AlertSubject, ofMonitor: readonly AlertSubject[]): number {
  if (!subject.incident?.flapping) return 0
  const flaps = ofMonitor.filter(({ incident }) => incident?.flapping)
  const endedMs = Math.max(...flaps.map(({ end }) => end?.at_ms ?? Number.POSITIVE_INFINITY))
  const last = flaps.filter(({ end }) => end?.at_ms === endedMs)
  if (last.some((one) => one.end?.by !== 'resolved' || !isUnstable(one, endedMs))) return 0
  return subject.incident.monitor_status === 'suspected' ? Number.POSITIVE_INFINITY : endedMs + steadyAfterMs
}

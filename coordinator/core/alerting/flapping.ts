/**
 * Flapping only limits the messages to people. From a monitor's third outage within an hour, their recovery
 * notification waits until tests have passed for a while. series.ts handles an outage during that wait.
 */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { Subject } from './inputs.ts'

/** How many outages an hour are not flapping. */
export const ordinaryOutagesMax = 2
/** A monitor stops flapping when tests have passed for this long. */
export const steadyAfterMs = 15 * minuteMs

export type EarlierOutage = { detected_ms: number; ended_ms: number; flapping: boolean }

/** Whether an outage that is detected now is flapping. */
export const isFlapping = (earlier: readonly EarlierOutage[], nowMs: number): boolean =>
  earlier.filter(({ detected_ms }) => detected_ms > nowMs - hourMs).length >= ordinaryOutagesMax ||
  earlier.some(({ flapping, ended_ms }) => flapping && nowMs < ended_ms + steadyAfterMs)

/**
 * From when people may get the subject's recovery notification: 0 if it does not wait, and Infinity while the
 * monitor fails. `ofMonitor`: the monitor's subjects.
 */
export function steadyMs(subject: Subject, ofMonitor: readonly Subject[]): number {
  if (!subject.incident?.flapping) return 0
  const flaps = ofMonitor.filter(({ incident }) => incident?.flapping)
  const endedMs = Math.max(...flaps.map(({ end }) => end?.at_ms ?? Number.POSITIVE_INFINITY))
  const wasClosed = flaps.some(({ end }) => end?.at_ms === endedMs && end.by !== 'resolved')
  if (wasClosed) return 0
  return subject.incident.monitor_status === 'suspected' ? Number.POSITIVE_INFINITY : endedMs + steadyAfterMs
}

/** A recovery while mail is still delayed reads SLOW. People get UP when the delay is over too. */
import type { Delay } from '../incidents/delay.ts'
import type { AlertSubject, NotificationEntry } from './inputs.ts'
import { countsAsSent, followUpMsMax, hasNotification } from './notified.ts'
import type { RunOutput } from './run-output.ts'

/**
 * Keeps the subject active until mail is no longer delayed. A later outage of the monitor has its own
 * recovery.
 */
export function followDelay(out: RunOutput, subject: AlertSubject, ofMonitor: readonly AlertSubject[]): void {
  const { end, incident, progress, log } = subject
  if (end === null || currentDelay(subject)?.state !== 'ongoing') return
  const isSuperseded = ofMonitor.some((one) => one.opened_ms >= end.at_ms && one.incident?.status === 'down')
  if (isSuperseded || out.nowMs >= end.at_ms + followUpMsMax) return
  // Just after the recovery, a monitor is `up` until enough locations have reported that they are slow.
  const overMs = incident?.monitor_status === 'up' ? end.at_ms + subject.grace_ms : Number.POSITIVE_INFINITY
  out.scheduleRun(subject, overMs)
  if (overMs <= out.nowMs) progress.delay_over_ms = out.nowMs
  else if (log.length > 0) out.keep(subject)
}

export function currentDelay({ end, progress }: AlertSubject): Delay | null {
  const delay = end?.delay ?? null
  return delay?.state === 'ongoing' && progress.delay_over_ms !== undefined
    ? { ...delay, state: 'over' }
    : delay
}

/** The destination's last message is SLOW, and the delay is over. */
export const awaitsEndOfDelay = (
  { progress: { delay_over_ms } }: AlertSubject,
  entries: readonly NotificationEntry[],
): boolean =>
  delay_over_ms !== undefined &&
  hasNotification(entries, 'resolved') &&
  !hasNotification(entries, 'resolved', (entry) => countsAsSent(entry) && entry.written_ms >= delay_over_ms)

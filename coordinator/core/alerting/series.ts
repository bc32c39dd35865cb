/**
 * Each outage of a flapping monitor has its own incident, but to people they are one series. Unless somebody
 * has acknowledged it, an outage hands its escalation and its delivered alerts on to the next.
 */
import { isSystem } from '../notifications/channels.ts'
import { isUnstable, steadyAfterMs } from './flapping.ts'
import type { AlertSubject, FlappingSeries, NotificationEntry } from './inputs.ts'
import { believesDown, hasNotification, mayHaveArrived } from './notified.ts'
import type { RunOutput } from './run-output.ts'

/** `byMonitor`: the subjects of one group, oldest first for each monitor. */
export function continueSeries(out: RunOutput, byMonitor: readonly (readonly AlertSubject[])[]): void {
  const recoveries = lastRecoveries(byMonitor.flat())
  for (const subjects of byMonitor) {
    const outages = subjects.filter(isOutage)
    for (const [index, subject] of outages.entries()) {
      const previous = outages[index - 1]
      if (previous === undefined || !follows(subject, previous)) continue
      subject.progress.series ??= handedOn(previous)
      if (previous.incident?.flapping && previous.acknowledged === null)
        carryAlerts(out, previous, subject, recoveries)
    }
  }
}

/** Leaves out past outages, and incidents that only say that the status was unknown. */
const isOutage = ({ incident, progress, opened_ms, end }: AlertSubject): boolean =>
  incident !== null &&
  end?.at_ms !== opened_ms &&
  (incident.status === 'down' || incident.flapping || progress.last !== undefined)

const detectedMs = ({ incident, opened_ms }: AlertSubject): number =>
  incident?.down_ms ?? incident?.corroborated_ms ?? opened_ms

const follows = (subject: AlertSubject, { end }: AlertSubject): boolean =>
  subject.incident?.flapping === true &&
  end?.by === 'resolved' &&
  detectedMs(subject) < end.at_ms + steadyAfterMs

function handedOn(previous: AlertSubject): FlappingSeries {
  const { last, asked = {}, series, from_ms = 0 } = previous.progress
  if (previous.acknowledged !== null) return { alerted: Object.keys(asked) }
  if (last !== undefined) return { ...series, last, asked }
  return { ...series, since_ms: Math.max(series?.since_ms ?? detectedMs(previous), from_ms) }
}

/** By address, when it was last sent that an outage of the group is over. */
function lastRecoveries(group: readonly AlertSubject[]): Map<string, number> {
  const times = new Map<string, number>()
  for (const entry of group.flatMap(({ log }) => log))
    if ((entry.kind === 'resolved' || entry.kind === 'past') && mayHaveArrived(entry))
      times.set(entry.address, Math.max(entry.sent_ms ?? entry.written_ms, times.get(entry.address) ?? 0))
  return times
}

/**
 * An alert that was not followed by a recovery still says all there is to say, so it is logged for the new
 * outage too. The recovery of another monitor of the group counts, because it may be read as all clear.
 */
function carryAlerts(
  out: RunOutput,
  previous: AlertSubject,
  subject: AlertSubject,
  recoveries: ReadonlyMap<string, number>,
): void {
  const own = Map.groupBy(subject.log, ({ address }) => address)
  const alerts: NotificationEntry[] = []
  for (const [address, entries] of Map.groupBy(previous.log, ({ address }) => address)) {
    const [alert] = entries
      .filter(({ kind, state, channel }) => kind === 'down' && state === 'sent' && !isSystem(channel))
      .toSorted((a, b) => b.written_ms - a.written_ms)
    const hasReadRecovery =
      !believesDown(entries) || (recoveries.get(address) ?? 0) >= (previous.end?.at_ms ?? 0)
    if (
      alert !== undefined &&
      !hasReadRecovery &&
      !hasNotification(own.get(address) ?? [], 'down', () => true)
    )
      alerts.push(alert)
  }
  if (alerts.length === 0) return
  subject.log = [...subject.log, ...alerts]
  for (const { message_id } of alerts) out.carried.push({ subject, message_id })
  if (isUnstable(subject, out.nowMs)) out.log(subject, 'page_suppressed_by_flapping')
}

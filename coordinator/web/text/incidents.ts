/** Text for incidents: their duration and screen reader announcements. */
import { outageLength } from '../../core/text/uptime.ts'
import { asSentence } from '../api/problem.ts'
import type { Incident } from '../api/resources.ts'
import { howLong, moment, timeOf } from './time.ts'
import { evaluatedStatusMark } from './verdicts.ts'

/** `Down since 03:12 UTC (14 min)` or, once it is over, `Down from 03:12 UTC to 03:40 UTC (28 min)`. */
export function incidentSpan(incident: Incident, nowMs: number): string {
  const sinceMs = timeOf(incident.since_at)
  const kind =
    incident.flapping && incident.kind === 'down' ? 'Down again' : evaluatedStatusMark(incident.kind).word
  if (incident.resolved_at === null)
    return `${kind} since ${moment(sinceMs, nowMs)} (${howLong(nowMs - sinceMs)})`
  // The outage may have ended long before its results reached the coordinator.
  const endMs = timeOf(incident.outage?.latest_end_at ?? incident.resolved_at)
  const length = outageLength(endMs - sinceMs)
  return `${kind} from ${moment(sinceMs, nowMs)} to ${moment(endMs, nowMs)} (${length})`
}

/**
 * Keeps an unconfirmed incident from being read as "mail was fine after all"; null if it was confirmed, or
 * if some test passed.
 */
export function failingSentence({ kind, every_test_failed, resolved_at }: Incident): string | null {
  if (kind !== 'unconfirmed' || !every_test_failed) return null
  return resolved_at === null
    ? 'Every test is failing, but there are too few healthy probes to confirm an outage.'
    : 'Every test failed, but there were too few healthy probes to confirm an outage.'
}

/**
 * Screen reader announcements for the changes between two versions of an incident. An incident that is
 * already resolved when first loaded is not announced.
 */
export function incidentAnnouncements(before: Incident | undefined, after: Incident): string[] {
  const name = incidentName(after)
  if (before === undefined) {
    return after.resolved_at === null
      ? [asSentence(`${name}: ${after.cause?.text ?? evaluatedStatusMark(after.kind).meaning}`)]
      : []
  }
  const news: string[] = []
  if (before.acknowledged_at === null && after.acknowledged_at !== null)
    news.push(`${name} was acknowledged.`)
  if (before.resolved_at === null && after.resolved_at !== null) news.push(endedAnnouncement(after))
  return news
}

export const endedAnnouncement = (incident: Incident): string => `${incidentName(incident)} is resolved.`

const incidentName = ({ code, monitor_name }: Incident): string => `Incident ${code}, ${monitor_name}`

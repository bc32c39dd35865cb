/** Text for incidents: their duration, how they ended, and screen reader announcements. */
import type { Outage } from '../../core/history/outage.ts'
import { closings } from '../../core/notifications/alert.ts'
import { outageDuration, outageLength } from '../../core/text/uptime.ts'
import { asSentence } from '../api/problem.ts'
import type { Incident } from '../api/resources.ts'
import { howLong, moment, timeOf } from './time.ts'
import { evaluatedStatusMark, type Mark } from './verdicts.ts'

/** Null if it is open, or tests have ended it. */
const closingOf = ({ ending }: Incident): string | null =>
  ending === null || ending === 'resolved' ? null : closings[ending]

/** For an incident that has ended. Only tests can resolve one: after anything else, mail may still fail. */
export function endedMark(incident: Incident): Mark {
  const closing = closingOf(incident)
  if (closing === null)
    return { tone: 'good', shape: 'check', word: 'Resolved', meaning: 'Tests have ended the incident.' }
  return { tone: 'idle', shape: 'dash', word: 'Closed', meaning: asSentence(closing) }
}

/** Its outage or, if it is unconfirmed, its own times. */
export function timesOfIncident({ outage, since_at, resolved_at }: Incident): Outage {
  const endedAt = outage === null ? resolved_at : outage.ended_at
  return {
    start_ms: timeOf(outage?.started_at ?? since_at),
    end_ms: endedAt === null ? null : timeOf(endedAt),
    is_upper_bound: outage?.is_upper_bound ?? false,
    ...(outage?.lost_s && { lost_ms: outage.lost_s * 1000 }),
  }
}

/** `Down since 03:12 UTC at the earliest (4 min)`, `Down from 03:12 UTC to 03:40 UTC (at most 28 min)` */
export function incidentSpan(incident: Incident, nowMs: number): string {
  const kind =
    incident.flapping && incident.kind === 'down' ? 'Down again' : evaluatedStatusMark(incident.kind).word
  return `${kind} ${incidentTimes(incident, nowMs)}`
}

function incidentTimes(incident: Incident, nowMs: number): string {
  const { start_ms, end_ms, is_upper_bound, lost_ms = 0 } = timesOfIncident(incident)
  const start = moment(start_ms, nowMs)
  const soFar = howLong(nowMs - start_ms - lost_ms)
  if (end_ms === null) return `since ${start}${is_upper_bound ? ' at the earliest' : ''} (${soFar})`
  if (closingOf(incident) !== null) return closedTimes(start_ms, closedMs(incident), nowMs)
  const isOutage = incident.outage !== null || incident.every_test_failed
  const length = isOutage
    ? outageDuration({ start_ms, end_ms, is_upper_bound, lost_ms })
    : outageLength(end_ms - start_ms)
  return `from ${start} to ${moment(end_ms, nowMs)} (${length})`
}

const closedMs = ({ resolved_at, opened_at }: Incident): number => timeOf(resolved_at ?? opened_at)

/** It has no duration, because the outage may have gone on. */
const closedTimes = (startMs: number, endMs: number, nowMs: number): string =>
  `from ${moment(startMs, nowMs)}, closed at ${moment(endMs, nowMs)} with no recovery seen`

/** Like `incidentSpan`, from the first start to the last end. `isNamed`: its status is shown beside it. */
export function groupSpan(incidents: readonly Incident[], nowMs: number, isNamed: boolean): string {
  const [first] = incidents.toSorted((a, b) => timesOfIncident(a).start_ms - timesOfIncident(b).start_ms)
  if (first === undefined) return ''
  if (isNamed && !first.flapping) return incidentTimes(first, nowMs)
  if (incidents.length === 1 || first.resolved_at === null) return incidentSpan(first, nowMs)
  if (closingOf(first) !== null)
    return `Down ${closedTimes(timesOfIncident(first).start_ms, Math.max(...incidents.map(closedMs)), nowMs)}`
  const endMs = Math.max(...incidents.map((incident) => timesOfIncident(incident).end_ms ?? nowMs))
  return `Down between ${moment(timesOfIncident(first).start_ms, nowMs)} and ${moment(endMs, nowMs)}`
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
 * already over when first loaded is not announced.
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

/** Without an `ending`, it has only left the list of open incidents, and the reason is unknown. */
export function endedAnnouncement(incident: Incident): string {
  const name = incidentName(incident)
  const closing = closingOf(incident)
  if (closing !== null) return `${name} was closed: ${closing}. No recovery was seen.`
  return incident.ending === null ? `${name} is no longer open.` : `${name} is resolved.`
}

const incidentName = ({ code, monitor_name }: Incident): string => `Incident ${code}, ${monitor_name}`

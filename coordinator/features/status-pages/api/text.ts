/** The wording that the page, the feed and the badge share. */

import { spanText, timeText } from '../../../core/text/dates.ts'
import { outageDuration } from '../../../core/text/uptime.ts'
import type { PublicIncident } from '../contract/public-status.ts'
import type { Status } from '../core/current.ts'

export const statusNames: Record<Status, string> = {
  operational: 'Operational',
  degraded: 'Degraded',
  outage: 'Outage',
  maintenance: 'Maintenance',
  unknown: 'Unknown',
}

type Statuses = { status: Status; monitors: readonly { status: Status }[] }

export function headline({ status, monitors }: Statuses): string {
  const isAll = monitors.every((monitor) => monitor.status === status)
  return {
    operational: 'All services are operational',
    degraded: 'Degraded service',
    outage: isAll ? 'Outage' : 'Partial outage',
    maintenance: 'Maintenance is in progress',
    unknown: isAll ? 'The current status is unknown' : 'The status of some services is unknown',
  }[status]
}

export function incidentTimes(incident: PublicIncident, timeZone: string): string {
  const { kind, started_at, ended_at, closed, is_upper_bound } = incident
  const start = timeText(started_at, timeZone)
  if (ended_at === null) return `Since ${start}`
  if (closed) return `From ${start}, closed with no recovery seen on ${timeText(ended_at, timeZone)}`
  if (ended_at === started_at) return start
  const length = outageDuration({
    start_ms: Date.parse(started_at),
    end_ms: Date.parse(ended_at),
    is_upper_bound,
  })
  return spanText(started_at, ended_at, timeZone) + (kind === 'outage' ? ` (${length})` : '')
}

export const affects = (monitors: readonly string[]): string => `Affects: ${monitors.join(', ')}`

/** XML 1.0 §2.2 has no way to write these characters, not even escaped. */
export const fitForXml = (text: string): string =>
  text.replaceAll(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')

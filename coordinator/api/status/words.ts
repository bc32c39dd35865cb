/** The wording that the page, the feed and the badge share. */
import { formatDuration, minuteMs } from '../../../common/durations.ts'
import type { PublicIncident, PublicStatus } from '../../contract/public-status.ts'
import { offsetMs } from '../../core/local-time.ts'
import type { Status } from '../../core/status/current.ts'

export const statusNames: Record<Status, string> = {
  operational: 'Operational',
  degraded: 'Degraded',
  outage: 'Outage',
  maintenance: 'Maintenance',
  unknown: 'Unknown',
}

export function headline({ status, monitors }: PublicStatus): string {
  const isAll = monitors.every((monitor) => monitor.status === status)
  return {
    operational: 'All services are operational',
    degraded: 'Degraded service',
    outage: isAll ? 'Outage' : 'Partial outage',
    maintenance: 'Maintenance is in progress',
    unknown: isAll ? 'The current status is unknown' : 'The status of some services is unknown',
  }[status]
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']

/** `2026-11-23…` → `23 Nov 2026`. */
export const dateWords = (date: string): string =>
  `${Number(date.slice(8, 10))} ${months[Number(date.slice(5, 7)) - 1]} ${date.slice(0, 4)}`

function localOf(time: string, timeZone: string): { day: string; clock: string } {
  const atMs = Date.parse(time)
  const local = new Date(atMs + offsetMs(timeZone, atMs)).toISOString()
  return { day: dateWords(local), clock: local.slice(11, 16) }
}

export function timeWords(time: string, timeZone: string): string {
  const { day, clock } = localOf(time, timeZone)
  return `${day}, ${clock}`
}

export function spanWords(from: string, to: string, timeZone: string): string {
  const [start, end] = [localOf(from, timeZone), localOf(to, timeZone)]
  return `${timeWords(from, timeZone)} to ${start.day === end.day ? end.clock : timeWords(to, timeZone)}`
}

/** Rounded up to minutes, so that an outage never looks shorter than it was. */
export const lengthWords = (lengthMs: number): string =>
  formatDuration(Math.max(1, Math.ceil(lengthMs / minuteMs)) * minuteMs)

export function incidentTimes({ kind, started_at, ended_at }: PublicIncident, timeZone: string): string {
  if (ended_at === null) return `Since ${timeWords(started_at, timeZone)}`
  if (ended_at === started_at) return timeWords(started_at, timeZone)
  const length = lengthWords(Date.parse(ended_at) - Date.parse(started_at))
  return spanWords(started_at, ended_at, timeZone) + (kind === 'outage' ? ` (${length})` : '')
}

export const zoneWords = (timeZone: string): string => timeZone.replaceAll('_', ' ')

export const affects = (monitors: readonly string[]): string => `Affects: ${monitors.join(', ')}`

/** XML 1.0 §2.2 has no way to write these characters, not even escaped. */
export const fitForXml = (text: string): string =>
  text.replaceAll(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')

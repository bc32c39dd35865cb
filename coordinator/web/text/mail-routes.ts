/** Text for the status of each route (MX host and IP version) to a target. */
import type { MonitorRoute } from '../api/resources.ts'
import { ago, moment } from './time.ts'
import { type Mark, outcomeMark } from './verdicts.ts'

const marks: Record<MonitorRoute['standing'], Mark> = {
  ok: {
    tone: 'good',
    shape: 'check',
    word: 'up',
    meaning: 'This host passed a test of its own.',
  },
  failing: {
    tone: 'warn',
    shape: 'alert',
    word: 'failing',
    meaning: 'The last two checks of this host failed. That is no outage while another way in works.',
  },
  unknown: {
    tone: 'idle',
    shape: 'dots',
    word: 'unknown',
    meaning: 'No recent check of this host was conclusive.',
  },
}

export const routeMark = (status: MonitorRoute['standing']): Mark => marks[status] ?? marks.unknown

export const routeName = ({ mx, family }: Pick<MonitorRoute, 'mx' | 'family'>): string =>
  `${mx} over ${family === 'ipv6' ? 'IPv6' : 'IPv4'}`

/** When the route last passed or was tested, or since when and how it has been failing. */
export function routeNote(route: MonitorRoute, nowMs: number): string {
  const { standing, failing_since, tested_at, passed_at, outcome, words } = route
  if (standing === 'ok') return `last passed ${ago(passed_at, nowMs)}`
  if (standing !== 'failing') return `last tested ${ago(tested_at, nowMs)}`
  const how = outcome === null ? 'not delivering' : outcomeMark(outcome).word
  const since = `since ${moment(failing_since, nowMs)}: ${how}`
  return words === null ? since : `${since} (${words})`
}

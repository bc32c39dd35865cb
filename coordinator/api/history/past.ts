/** The period that a request asks about, and what is known of a monitor in it. */
import { Type } from 'typebox'
import { dayMs } from '../../../common/durations.ts'
import { field, query, Time } from '../../contract/schemas.ts'
import { type Past, resultWaitMs, untestedSpans } from '../../core/gaps.ts'
import { maintenanceSpans } from '../../core/maintenance.ts'
import { merged, type Span } from '../../core/spans.ts'
import { fieldFault } from '../../manage/faults.ts'
import { readTime } from '../../manage/read-time.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readCoverage } from '../../store/history/coverage.ts'
import { incidentsBetween, incidentsMax, watchedSince } from '../../store/history/outages.ts'
import { windowHistory } from '../../store/monitors/maintenance.ts'
import type { BareMonitor } from '../../store/monitors/monitors.ts'
import { pausesSince } from '../../store/monitors/pauses.ts'
import { pendingAgain } from '../../store/monitors/targets.ts'

export const PeriodQuery = query({
  from: Type.Optional(field(Time, 'The start of the period. Default: 30 days before its end')),
  to: Type.Optional(field(Time, 'The end of the period. Default: now')),
})

const daysDefault = 30
const daysMax = 366

/** The future is not known, so a period ends now at the latest. */
export function periodOf({ from, to }: { from?: string; to?: string }, nowMs: number): Span {
  const end_ms = Math.min(to === undefined ? nowMs : readTime('to', to), nowMs)
  const start_ms = from === undefined ? end_ms - daysDefault * dayMs : readTime('from', from)
  if (start_ms >= end_ms) throw fieldFault('from', 'must be before to, and in the past')
  if (end_ms - start_ms > daysMax * dayMs)
    throw fieldFault('from', `must be at most ${daysMax} days before to`)
  return { start_ms, end_ms }
}

export async function readPast(sql: Sql, monitor: BareMonitor, period: Span): Promise<Past> {
  const { id, customer_id, pause } = monitor
  const { start_ms, end_ms } = period
  const incidents = await incidentsBetween(sql, customer_id, id, start_ms, end_ms)
  if (incidents.length >= incidentsMax)
    throw fieldFault(
      'from',
      `is too early: the period has more than ${incidentsMax} incidents, so choose a shorter one`,
    )
  const { covered, exact_since_ms } = await readCoverage(sql, monitor, {
    start_ms,
    end_ms: end_ms + resultWaitMs(monitor),
  })
  return {
    incidents,
    untested: untestedSpans(period, covered, monitor),
    exact_since_ms,
    watched_since_ms: await watchedSince(sql, customer_id, id),
    maintenance: maintenanceSpans(await windowHistory(sql, customer_id, id, start_ms, end_ms), period),
    pending_again: await pendingAgain(sql, customer_id, id),
    paused: merged([
      ...(await pausesSince(sql, monitor, start_ms)),
      { start_ms: pause?.since_ms ?? end_ms, end_ms },
    ]),
  }
}

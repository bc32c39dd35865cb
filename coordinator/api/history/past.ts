/** Parses the requested period, and loads a monitor's history for it. */
import { Type } from 'typebox'
import { dayMs } from '../../../common/durations.ts'
import { field, query, Time } from '../../contract/schemas.ts'
import type { Past } from '../../core/history/gaps.ts'
import type { Span } from '../../core/time/spans.ts'
import { fieldError, found } from '../../manage/errors.ts'
import { readTime } from '../../manage/read-time.ts'
import type { Sql } from '../../store/db/connection.ts'
import { incidentsMax } from '../../store/history/outages.ts'
import { isCutOff, readPasts } from '../../store/history/past.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'

export const PeriodQuery = query({
  from: Type.Optional(field(Time, 'The start of the period. Default: 30 days before its end')),
  to: Type.Optional(field(Time, 'The end of the period. Default: now')),
})

const daysDefault = 30
const daysMax = 366

/** The end of the period is capped at the current time. */
export function periodOf({ from, to }: { from?: string; to?: string }, nowMs: number): Span {
  const end_ms = Math.min(to === undefined ? nowMs : readTime('to', to), nowMs)
  const start_ms = from === undefined ? end_ms - daysDefault * dayMs : readTime('from', from)
  if (start_ms >= end_ms) throw fieldError('from', 'must be before to, and in the past')
  if (end_ms - start_ms > daysMax * dayMs)
    throw fieldError('from', `must be at most ${daysMax} days before to`)
  return { start_ms, end_ms }
}

export async function readPast(sql: Sql, monitor: MonitorKey, period: Span): Promise<Past> {
  const past = found((await readPasts(sql, [monitor], period)).get(monitor.id), 'monitor')
  if (isCutOff(past))
    throw fieldError(
      'from',
      `is too early: the period has more than ${incidentsMax} incidents, so choose a shorter one`,
    )
  return past
}

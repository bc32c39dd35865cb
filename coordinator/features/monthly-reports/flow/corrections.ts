/** A report's list of corrections. It never names who made one, because it is meant for the customer. */
import { isoTime } from '../../../../common/durations.ts'
import { timeText } from '../../../core/text/dates.ts'
import { amount } from '../../../core/text/numbers.ts'
import { type Html, html } from '../../../helpers/html.ts'
import { findCorrections } from '../../../store/history/corrections.ts'
import type { MonthlyReport } from '../contract/monthly-reports.ts'
import { correctionsIn } from '../core/corrections.ts'
import { monthlyReportLimits } from '../core/limits.ts'
import { lengthText } from '../core/text.ts'
import type { Measured, Read } from './pasts.ts'
import { remark, section, table, withNote } from './tables.ts'

export async function readCorrections(
  read: Read,
  customerId: string,
  all: readonly Measured[],
): Promise<Pick<MonthlyReport, 'corrections' | 'corrections_total'>> {
  const found = all
    .flatMap(({ monitor, lifetime, past }) =>
      correctionsIn(lifetime, past).map((one) => ({ ...one, monitor })),
    )
    .sort((a, b) => a.start_ms - b.start_ms || a.monitor.name.localeCompare(b.monitor.name))
  const listed = found.slice(0, monthlyReportLimits.incidents)
  const ids = listed.map(({ id }) => id)
  const rows = ids.length === 0 ? [] : await read((sql) => findCorrections(sql, customerId, 'id', ids))
  const byId = Map.groupBy(rows, ({ id }) => id)
  const corrections = listed.flatMap(({ id, monitor, start_ms, end_ms }) =>
    (byId.get(id) ?? []).map(({ incident_id, is_outage, reason, created_at }) => ({
      id,
      monitor_id: monitor.id,
      monitor_name: monitor.name,
      incident_id,
      started_at: isoTime(start_ms),
      ended_at: isoTime(end_ms),
      counts_as: is_outage ? ('outage' as const) : ('none' as const),
      reason,
      created_at: isoTime(created_at),
    })),
  )
  return { corrections, corrections_total: found.length }
}

export function correctionsSection({
  corrections,
  corrections_total,
  time_zone,
}: MonthlyReport): Html | null {
  if (corrections.length === 0) return null
  const rows = corrections.map(({ monitor_name, reason, started_at, ended_at, ...one }) => [
    withNote(monitor_name, reason),
    html`<time>${timeText(started_at, time_zone)}</time>`,
    lengthText((Date.parse(ended_at) - Date.parse(started_at)) / 1000),
    withNote(
      one.counts_as === 'outage' ? 'Outage' : 'No outage',
      one.incident_id ? 'incident' : 'lost mail or brief failures',
    ),
    html`<time>${timeText(one.created_at, time_zone)}</time>`,
  ])
  return section(
    'Corrections',
    remark('The operator has corrected what the tests showed. The figures in this report follow that.'),
    table(['Monitor and reason', 'Started', '>Duration', 'Counts as', 'Corrected on'], rows),
    corrections_total > corrections.length
      ? remark(`These are the first ${amount(corrections.length)} of ${amount(corrections_total)}.`)
      : null,
  )
}

/** A report's table of incidents, whose last rows lead to the downtime in its summary. */
import { timeText } from '../../../core/text/dates.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import { amount } from '../../../core/text/numbers.ts'
import { outageDuration } from '../../../core/text/uptime.ts'
import { type Html, html } from '../../../helpers/html.ts'
import type { MonthlyReport } from '../contract/monthly-reports.ts'
import { lengthText, unlistedDowntime } from '../core/text.ts'
import { lengthOrDash, remark, section, table, withNote } from './tables.ts'

const headings = ['Monitor and cause', 'Started', '>Duration', '>Downtime', '>Acknowledged after']

function durationOf({ duration_s, ended_at, closed, is_upper_bound }: MonthlyReport['incidents'][number]) {
  if (ended_at === null) return `${lengthText(duration_s)}, ongoing`
  if (closed) return `${lengthText(duration_s)}, then closed`
  return outageDuration({ start_ms: 0, end_ms: Math.round(duration_s * 1000), is_upper_bound })
}

export function incidentsSection(report: MonthlyReport): Html {
  const { incidents, incidents_total, time_zone, down_s, merged_down_s } = report
  const moved = new Set(
    report.monitors.flatMap(({ id, earlier_domains }) => (earlier_domains.length > 0 ? id : [])),
  )
  const nameOf = ({ monitor_id, monitor_name, domain }: (typeof incidents)[number]) =>
    domain !== null && moved.has(monitor_id) ? `${monitor_name} (${inUnicode(domain)})` : monitor_name
  const sumRow = (name: string | Html, length: string) => [name, '', '', length, '']
  const rows = [
    ...incidents.map((one) => [
      withNote(nameOf(one), one.confirmed ? one.cause : `Unconfirmed: ${one.cause}`),
      html`<time>${timeText(one.started_at, time_zone)}</time>`,
      durationOf(one),
      lengthOrDash(one.down_s),
      one.acknowledged_after_s === null ? '–' : lengthText(one.acknowledged_after_s),
    ]),
    ...unlistedDowntime(report).map((one) =>
      sumRow(withNote(one.monitor_name, one.what), lengthText(one.down_s)),
    ),
  ]
  if (rows.length === 0) return section('Incidents', remark('None in this period.'))
  const overlapS = Math.round((down_s - merged_down_s) * 1000) / 1000
  if (overlapS > 0)
    rows.push(sumRow(withNote('Overlap', 'monitors that were down together'), `−${lengthText(overlapS)}`))
  if (rows.length > 1) rows.push(sumRow('Total', lengthOrDash(merged_down_s)))
  return section(
    'Incidents',
    table(headings, rows),
    incidents.some((one) => one.down_s < one.duration_s)
      ? remark('Downtime is the part of an incident in this period and outside excluded time.')
      : null,
    incidents.some(({ closed }) => closed)
      ? remark('“Then closed”: no recovery was seen, so the outage may have lasted longer.')
      : null,
    incidents_total > incidents.length
      ? remark(`These are the longest ${amount(incidents.length)} of ${amount(incidents_total)} incidents.`)
      : null,
  )
}

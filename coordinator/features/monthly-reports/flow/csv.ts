/** Renders reports as CSV. The columns are named after the JSON fields. */
import { stringify } from 'csv-stringify/sync'
import { hundredthsOf } from '../../../core/text/uptime.ts'
import type { CustomerUsage, MonthlyReport } from '../contract/monthly-reports.ts'

import { unlistedDowntime } from '../core/text.ts'

export const csvType = 'text/csv; charset=utf-8'

const names = (text: string) => text.split(' ')
const columns = {
  monitors: names(
    'customer_name first_day last_day name kind uptime_percent uptime_target_percent target_met outages ' +
      'down_s observed_s maintenance_s paused_s pending_s unobserved_s unconfirmed_s unconfirmed_failing_s ' +
      'tests failed p50_ms p95_ms deleted id lost_messages loss_rate brief_failures brief_s domain',
  ),
  incidents: names(
    'customer_name monitor_name started_at ended_at duration_s down_s acknowledged_after_s ' +
      'confirmed cause id closed is_upper_bound corrected_to correction_reason domain',
  ),
  customers: names(
    'customer_name first_day last_day time_zone service_level monitors monitors_at_end sms test_sms ' +
      'team_sms calls uptime_percent uptime_target_percent target_met outages deleted mail_state ' +
      'customer_id merged_outages merged_down_s external_id down_s unconfirmed_failing_s observed_s ' +
      'maintenance_s paused_s pending_s unobserved_s unconfirmed_s',
  ),
}

/** Excel needs the BOM to read UTF-8, and would run a cell that starts with `=` as a formula. */
const write = (rows: object[], table: keyof typeof columns, isStart = true): string =>
  stringify(rows, {
    columns: columns[table],
    header: isStart,
    bom: isStart,
    escape_formulas: true,
    record_delimiter: 'windows',
    // Where the list separator is a semicolon, an unquoted one would start a new cell.
    quoted_match: /[;\t\n]/,
    cast: { boolean: String },
  })

const withPercent = <Row extends { uptime: number | null }>(row: Row) => ({
  ...row,
  uptime_percent: row.uptime === null ? null : hundredthsOf(row.uptime) / 100,
})

const unlisted = (report: MonthlyReport) =>
  unlistedDowntime(report).map(({ what, ...row }) => ({ ...row, cause: what }))

/** A correction is in the row of its outage or, where there is none, in a row without downtime. */
function withCorrections({ incidents, corrections }: MonthlyReport) {
  const noted = corrections.map(
    ({ id, incident_id, monitor_id, monitor_name, started_at, ended_at, counts_as, reason }) => ({
      id: incident_id ?? id,
      monitor_id,
      monitor_name,
      started_at,
      ended_at,
      down_s: 0,
      corrected_to: counts_as,
      correction_reason: reason,
    }),
  )
  const byId = new Map(noted.map((one) => [one.id, one]))
  const listed = new Set(incidents.map(({ id }) => id))
  return [
    ...incidents.map((one) => ({ ...byId.get(one.id), ...one })),
    ...noted.filter(({ id }) => !listed.has(id)),
  ]
}

/** Only an incident knows the domain of its time. The other rows get their monitor's, if it had only one. */
function incidentRows(report: MonthlyReport) {
  const unmoved = report.monitors.filter(({ earlier_domains }) => earlier_domains.length === 0)
  const domains = new Map(unmoved.map(({ id, domain }) => [id, domain]))
  const rows = [...withCorrections(report), ...unlisted(report)]
  return rows.map((row) => ({ domain: domains.get(row.monitor_id), ...row }))
}

export function reportCsv(report: MonthlyReport, table: 'monitors' | 'incidents'): string {
  const { customer_name, first_day, last_day, uptime_target_percent } = report
  const rows = table === 'monitors' ? report.monitors.map(withPercent) : incidentRows(report)
  const shared = { customer_name, first_day, last_day, uptime_target_percent }
  return write(
    rows.map((row) => ({ ...shared, ...row })),
    table,
  )
}

export const usageCsv = (rows: readonly CustomerUsage[], isStart: boolean): string =>
  write(
    rows.map((row) => ({ ...withPercent(row), ...row.times })),
    'customers',
    isStart,
  )

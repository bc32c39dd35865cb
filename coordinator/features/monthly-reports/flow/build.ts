/** Computes the report for one customer. Every format is rendered from its result. */

import { isoTime } from '../../../../common/durations.ts'
import { MailscoutError } from '../../../../common/errors.ts'
import { sendsMail } from '../../../../common/monitor-types/kinds.ts'
import { sourcesFor } from '../../../core/history/sources.ts'
import { maintenanceSpans } from '../../../core/monitors/maintenance.ts'
import { countDays, type Days, pastOf, spanOf } from '../../../core/time/days.ts'
import { type Span, within } from '../../../core/time/spans.ts'
import { isMailArriving } from '../../../core/warnings/evidence.ts'
import { textOf } from '../../../core/warnings/warning.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { readTested, rolledUpUntil, samplesOf } from '../../../store/history/histograms.ts'
import { incidentsMax } from '../../../store/history/outages.ts'
import { isCutOff } from '../../../store/history/past.ts'
import { readLossRates } from '../../../store/loss/rates.ts'
import { windowVersions } from '../../../store/monitors/maintenance.ts'
import { listWarnings } from '../../../store/warnings/rows.ts'
import { summarize } from '../../aggregate-reports/core/summary.ts'
import { busiestDomains, readDays } from '../../aggregate-reports/store/days.ts'
import type { MonthlyReport } from '../contract/monthly-reports.ts'
import { outagesIn } from '../core/incidents.ts'
import { monthlyReportLimits } from '../core/limits.ts'
import { mergedOutages, uptimeOfAll } from '../core/uptime.ts'
import { type MonthlyReportCustomer, monitorsDuring, type ReportMonitor } from '../store/customers.ts'
import { readCorrections } from './corrections.ts'
import { DailyDurations, timesOf } from './durations.ts'
import { inBatches, type Measured, measurer, type Read } from './pasts.ts'

export const monitorsMaxFor = (days: Days): number =>
  Math.floor(monthlyReportLimits.monitorDays / countDays(days))

const tooLarge = (why: string) => new MailscoutError('CONFLICT', `${why}: choose a shorter period`)

export const customerFieldsOf = ({
  id,
  name,
  service_level,
  uptime_target_percent,
  time_zone,
}: MonthlyReportCustomer) => ({
  customer_id: id,
  customer_name: name,
  service_level,
  uptime_target_percent,
  time_zone,
})

/** @throws MailscoutError CONFLICT if the period is too long for this customer. */
export async function buildMonthlyReport(
  read: Read,
  customer: MonthlyReportCustomer,
  days: Days,
): Promise<MonthlyReport> {
  const { id, time_zone, now_ms, uptime_target_percent: target } = customer
  const period = pastOf(days, time_zone, now_ms)
  const limit = monitorsMaxFor(days)
  const monitors = await read((sql) => monitorsDuring(sql, [id], period, limit + 1))
  if (monitors.length > limit)
    throw tooLarge(
      `A report on ${countDays(days)} days can cover ${limit} monitors, and this customer has more`,
    )
  const sources = sourcesFor(period, await read(rolledUpUntil), now_ms)
  const delivery = new DailyDurations(days, time_zone)
  const response = new DailyDurations(days, time_zone)
  const all: Measured[] = []
  const rows = new Map<string, MonthlyReport['monitors'][number]>()
  const measure = await measurer(read, monitors, period)
  const addBatch = async (batch: ReportMonitor[]) => {
    const measured = await measure(batch)
    const [tested, lossOf] = await read((sql) =>
      Promise.all([readTested(sql, batch, sources), readLossRates(sql, batch, period)]),
    )
    const byMonitor = Map.groupBy(tested, ({ monitor_id }) => monitor_id)
    const testsOf = (monitor: ReportMonitor) => byMonitor.get(monitor.id) ?? []
    delivery.add(batch.filter(({ kind }) => sendsMail(kind)).flatMap(testsOf), sources)
    response.add(batch.filter(({ kind }) => !sendsMail(kind)).flatMap(testsOf), sources)
    for (const { monitor, past, uptime } of measured) {
      if (isCutOff(past)) throw tooLarge(`${monitor.name} has more than ${incidentsMax} incidents`)
      rows.set(monitor.id, {
        id: monitor.id,
        name: monitor.name,
        kind: monitor.kind,
        mail_system_id: monitor.mail_system_id,
        domain: monitor.domain,
        earlier_domains: monitor.earlier_domains,
        deleted: monitor.deleted_ms !== null,
        ...uptimeOfAll([uptime], target),
        ...lossOf(monitor, uptime),
        ...timesOf(samplesOf(testsOf(monitor))),
      })
    }
    all.push(...measured)
  }
  // Process two batches concurrently, so that the database reads one while the other is summed.
  const batches = inBatches(monitors, countDays(days))
  const lane = async () => {
    for (let batch = batches.pop(); batch !== undefined; batch = batches.pop()) await addBatch(batch)
  }
  await Promise.all([lane(), lane()]).finally(() => batches.splice(0))
  const uptimes = all.map(({ uptime }) => uptime)
  return {
    ...customerFieldsOf(customer),
    ...days,
    from: isoTime(period.start_ms),
    to: isoTime(period.end_ms),
    complete: spanOf(days, time_zone).end_ms <= now_ms,
    created_at: isoTime(now_ms),
    ...uptimeOfAll(uptimes, target),
    ...mergedOutages(uptimes),
    lost_messages: [...rows.values()].reduce((sum, row) => sum + row.lost_messages, 0),
    delivery: delivery.series(),
    response: response.series(),
    mail_systems: mailSystemsOf(all),
    monitors: monitors.flatMap(({ id }) => rows.get(id) ?? []),
    ...incidentsOf(all, now_ms),
    ...(await readCorrections(read, id, all)),
    maintenance: await read((sql) => readMaintenance(sql, id, period)),
    ...(await read((sql) => readReportedDomains(sql, id, days))),
    findings: await read((sql) => readWarnings(sql, id)),
  }
}

function mailSystemsOf(all: readonly Measured[]): MonthlyReport['mail_systems'] {
  const systems = [...Map.groupBy(all, ({ monitor }) => monitor.mail_system_id)].flatMap(([id, its]) => {
    const name = its[0]?.monitor.mail_system_name ?? null
    if (id === null || name === null) return []
    return { id, name, monitors: its.length, ...mergedOutages(its.map(({ uptime }) => uptime)) }
  })
  return systems.sort((a, b) => a.name.localeCompare(b.name))
}

function incidentsOf(
  all: readonly Measured[],
  nowMs: number,
): Pick<MonthlyReport, 'incidents' | 'incidents_total'> {
  const found = all.flatMap((of) =>
    outagesIn(of.lifetime, of.past, of.uptime).map((one) => ({
      ...one,
      monitor: of.monitor,
      durationMs: Math.min(one.end_ms ?? nowMs, nowMs) - one.start_ms - (one.lost_ms ?? 0),
    })),
  )
  const longest = found.sort((a, b) => b.durationMs - a.durationMs).slice(0, monthlyReportLimits.incidents)
  const incidents = longest
    .sort((a, b) => a.start_ms - b.start_ms || a.monitor.name.localeCompare(b.monitor.name))
    .map(({ incident, monitor, start_ms, end_ms, acknowledged_after_ms: afterMs, ...one }) => ({
      id: incident.id,
      joined_ids: one.joined_ids,
      monitor_id: monitor.id,
      monitor_name: monitor.name,
      domain: incident.domain ?? monitor.domain,
      confirmed: incident.kind === 'down',
      cause: incident.cause,
      started_at: isoTime(start_ms),
      ended_at: end_ms === null ? null : isoTime(Math.min(end_ms, nowMs)),
      closed: one.closed,
      duration_s: one.durationMs / 1000,
      is_upper_bound: one.is_upper_bound,
      down_s: one.down_ms / 1000,
      acknowledged_after_s: afterMs === null ? null : afterMs / 1000,
    }))
  return { incidents, incidents_total: found.length }
}

async function readMaintenance(
  sql: Sql,
  customerId: string,
  period: Span,
): Promise<MonthlyReport['maintenance']> {
  const windows = await windowVersions(sql, customerId, period)
  return windows
    .flatMap((window) =>
      within(maintenanceSpans([window], period), period).map((span) => ({ ...span, window })),
    )
    .sort((a, b) => a.start_ms - b.start_ms)
    .slice(0, monthlyReportLimits.listed)
    .map(({ start_ms, end_ms, window: { name, monitors } }) => ({
      name,
      from: isoTime(start_ms),
      to: isoTime(end_ms),
      monitors,
    }))
}

async function readReportedDomains(sql: Sql, customerId: string, days: Days) {
  const busiest = await busiestDomains(sql, customerId, days, monthlyReportLimits.domains)
  const reported_domains: MonthlyReport['reported_domains'] = []
  for (const { id, name } of busiest) {
    const { groups, messages, passed, tls } = summarize(name, await readDays(sql, id, days, 'all'))
    reported_domains.push({
      domain: name,
      own_messages: groups.own.messages,
      own_failed: groups.own.failed,
      other_failed: messages - passed - groups.own.failed,
      tls_sessions: tls.sessions,
      tls_failed: tls.failed,
    })
  }
  return { reported_domains, reported_domains_total: busiest[0]?.total ?? 0 }
}

async function readWarnings(sql: Sql, customerId: string): Promise<MonthlyReport['findings']> {
  const paging = { before: undefined, limit: monthlyReportLimits.listed }
  const rows = await listWarnings(sql, customerId, paging, {
    subjects: ['monitor'],
    state: 'open',
    muted: false,
  })
  return rows.slice(0, paging.limit).map((row) => ({
    monitor_id: row.monitor_id,
    monitor_name: row.subject_name,
    kind: row.kind,
    text: textOf(row, { now_ms: row.now_ms, mail_arrives: isMailArriving(row.decision) }),
    since: isoTime(row.since_ms),
  }))
}

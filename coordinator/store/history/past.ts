/** A period's history without its tests, in a fixed number of statements for any number of monitors. */
import { type CorrectedPast, type Correction, withCorrections } from '../../core/history/corrections.ts'
import { briefFailuresOf } from '../../core/history/failure-periods.ts'
import { untilPause } from '../../core/history/failure-run.ts'
import { type Past, resultWaitMs, untestedSpans } from '../../core/history/gaps.ts'
import { maintenanceSpans } from '../../core/monitors/maintenance.ts'
import { byCoverage } from '../../core/monitors/maintenance-coverage.ts'
import { merged, type Span, within } from '../../core/time/spans.ts'
import type { Sql } from '../db/connection.ts'
import { eachMonitor } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { windowsBetween } from '../monitors/maintenance.ts'
import { type MonitorKey, type Pause, pausesSince } from '../monitors/pauses.ts'
import { pendingAgain } from '../monitors/targets.ts'
import type { Tables } from '../tables.ts'
import { correctionsOfMonitor } from './corrections.ts'
import { readCoverage } from './coverage.ts'
import { failureRunsBetween } from './failure-runs.ts'
import { lostSpans } from './lost-time.ts'
import { incidentsBetween, incidentsMax } from './outages.ts'

type Present = MonitorKey &
  Pick<Tables['monitors'], 'timeout_s'> &
  Narrowed<Tables['monitors'], { pause: Pause | null }> & {
    watched_since_ms: number | null
    now_ms: number
    lost: Span[]
    corrections: Correction[]
  }

export type MaintenanceOf = (monitor: MonitorKey) => Span[]

/** By monitor id. `period` must not extend into the future. Pass `maintenance` if it is already loaded. */
export async function readPasts(
  sql: Sql,
  keys: readonly MonitorKey[],
  period: Span,
  maintenance?: MaintenanceOf,
): Promise<Map<string, CorrectedPast>> {
  const { start_ms, end_ms } = period
  const monitors = await sql<Present[]>`
    select m.customer_id, m.id, own.timeout_s, own.pause, clock_timestamp() as now_ms,
      ${lostSpans(sql, sql`m.customer_id`, sql`m.id`)} as lost, ${correctionsOfMonitor(sql)} as corrections,
      coalesce(s.watched_since, own.was_watched_since) as watched_since_ms
    from ${eachMonitor(sql, keys)} join monitors own using (customer_id, id)
    left join monitor_states s on (s.customer_id, s.monitor_id) = (m.customer_id, m.id)`
  if (monitors.length === 0) return new Map()
  const waitMs = Math.max(...monitors.map(resultWaitMs))
  // Sent together, because waiting for each answer takes longer than most of these statements.
  const [{ covered, exact_since_ms }, incidentsOf, runsOf, pendingOf, pausesOf, maintenanceOf] =
    await Promise.all([
      readCoverage(sql, monitors, { start_ms, end_ms: end_ms + waitMs }),
      incidentsBetween(sql, monitors, period).then(byMonitor),
      failureRunsBetween(sql, monitors, period).then(byMonitor),
      pendingAgain(sql, monitors).then(byMonitor),
      pausesSince(sql, monitors, start_ms).then(byMonitor),
      maintenance ?? readPastMaintenance(sql, monitors, period),
    ])
  const coveredOf = byMonitor(covered)
  const pastOf = (monitor: Present): Past => ({
    incidents: incidentsOf(monitor).map((incident) => ({ ...incident, lost: monitor.lost })),
    untested: merged([
      ...untestedSpans(period, coveredOf(monitor), monitor),
      ...within(monitor.lost, period),
    ]),
    lost: merged(monitor.lost),
    failures: runsOf(monitor).map((run) => untilPause(run, pausesOf(monitor))),
    exact_since_ms,
    watched_since_ms: monitor.watched_since_ms,
    maintenance: maintenanceOf(monitor),
    pending_again: pendingOf(monitor),
    paused: merged([...pausesOf(monitor), { start_ms: monitor.pause?.since_ms ?? end_ms, end_ms }]),
  })
  return new Map(
    monitors.map((monitor) => [monitor.id, withCorrections(pastOf(monitor), monitor.corrections)]),
  )
}

/** Those that began in the period, and that no correction covers. */
export async function readBriefFailures(sql: Sql, monitor: MonitorKey, period: Span): Promise<Span[]> {
  const pasts = await readPasts(sql, [monitor], period)
  return [...pasts.values()]
    .flatMap(briefFailuresOf)
    .filter(({ start_ms }) => start_ms >= period.start_ms && start_ms < period.end_ms)
}

/** True if the oldest incidents were not read, so that the uptime would be too high. */
export const isCutOff = ({ recorded }: CorrectedPast): boolean =>
  Math.max(recorded.incidents.length, recorded.failures?.length ?? 0) >= incidentsMax

function byMonitor<Row extends { monitor_id: string }>(rows: readonly Row[]): (monitor: MonitorKey) => Row[] {
  const groups = Map.groupBy(rows, ({ monitor_id }) => monitor_id)
  return ({ id }) => groups.get(id) ?? []
}

export async function readPastMaintenance(
  sql: Sql,
  monitors: readonly MonitorKey[],
  period: Span,
): Promise<MaintenanceOf> {
  const versions = await windowsBetween(sql, monitors, period)
  const windows = versions.map((window) => ({ ...window, spans: maintenanceSpans([window], period) }))
  return byCoverage(windows, (covering) => merged(covering.flatMap(({ spans }) => spans)))
}

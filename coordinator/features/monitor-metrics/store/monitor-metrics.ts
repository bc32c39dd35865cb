/** Monitor metrics for a customer's own monitoring system, in two queries for any number of monitors. */

import type { Outcome, ResultDetail } from '../../../../common/wire/results.ts'
import type { MonitorSettings } from '../../../contract/monitors/monitor-settings.ts'
import type { Part, Sql } from '../../../store/db/connection.ts'
import { ofCustomer, type Whose } from '../../../store/db/listing.ts'
import type { Narrowed } from '../../../store/db/narrowed.ts'
import { locationOf, newestResults } from '../../../store/history/result-rows.ts'
import { isPassed } from '../../../store/history/results.ts'
import { readMaintained } from '../../../store/monitors/maintenance.ts'
import { activeLocations, ofTarget } from '../../../store/monitors/monitor-columns.ts'
import { isMaintained } from '../../../store/monitors/monitor-search.ts'
import type { Tables } from '../../../store/tables.ts'

export type MeasuredMonitor = Pick<MonitorSettings, 'name' | 'target' | 'period_s' | 'timeout_s'> &
  Pick<Tables['monitors'], 'id' | 'customer_id'> &
  Pick<Tables['monitor_states'], 'decision'> & {
    customer_name: string
    has_incident: boolean
    is_paused: boolean
    in_maintenance: boolean
    /** One that is open and not muted. */
    has_warning: boolean
    vantages: MeasuredLocation[]
  }

/** The newest test from one location. */
export type MeasuredLocation = Pick<Tables['full_results'], 'rtt_ms'> &
  Narrowed<Tables['full_results'], { outcome: Outcome; detail: ResultDetail }> & {
    probe_id: string
    region: string
    started_ms: number
    finished_ms: number
    /** When a test from this location last passed. */
    passed_ms: number | null
  }

/** Oldest first; null if there are more than `limit`. */
export async function readMeasuredMonitors(
  sql: Sql,
  whose: Whose,
  limit: number,
): Promise<MeasuredMonitor[] | null> {
  const maintained = await readMaintained(sql, whose)
  const monitors = await sql<Omit<MeasuredMonitor, 'vantages'>[]>`
    select m.id, m.customer_id, c.name as customer_name, m.name, m.target, s.decision,
      s.incident_id is not null as has_incident, m.pause is not null as is_paused, m.period_s, m.timeout_s,
      ${isMaintained(sql, maintained)} as in_maintenance,
      m.id in (select monitor_id from findings
        where closed_at is null and muted_at is null and monitor_id is not null) as has_warning
    from monitors m
    join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
    join customers c on c.id = m.customer_id
    where ${ofCustomer(sql, whose, 'm.customer_id')} and m.deleted_at is null
    order by m.id limit ${limit + 1}`
  if (monitors.length > limit) return null
  const current = ofTarget(sql, sql`r`, sql`m.target_generation`)
  const newest = (where: Part) =>
    newestResults(sql, locationOf(sql, 'm', 'p'), 1, sql`${current} and ${where}`)
  const locations = await sql<(MeasuredLocation & { monitor_id: string })[]>`
    select m.id as monitor_id, p.id as probe_id, p.region, newest.started_at as started_ms, newest.outcome,
      newest.rtt_ms, newest.finished_at as finished_ms,
      case when ${isPassed(sql, 'newest')} then newest.finished_at else passed.finished_at end as passed_ms,
      jsonb_strip_nulls(jsonb_build_object('mx', newest.detail->'mx', 'address', newest.detail->'address',
        'certificate', newest.detail->'certificate')) as detail
    from ${activeLocations(sql, monitors)}
    cross join lateral ${newest(sql`true`)} newest
    left join lateral ${newest(sql`${isPassed(sql, 'r')} and not ${isPassed(sql, 'newest')}`)} passed on true
    order by p.region, newest.started_at`
  const byMonitor = Map.groupBy(locations, ({ monitor_id }) => monitor_id)
  return monitors.map((monitor) => ({ ...monitor, vantages: byMonitor.get(monitor.id) ?? [] }))
}

/** Monitor counts by status. The dashboard shows them for all monitors, not just those it has loaded. */
import type { DisplayStatus } from '../../core/monitors/display-status.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, only, type Whose } from '../db/listing.ts'
import { boundingPass } from '../history/lost-time.ts'
import { readMaintained } from './maintenance.ts'
import { failingRegions } from './monitor-columns.ts'
import { asDecided, isMaintained, isNotUp, statusOf } from './monitor-search.ts'

export type MonitorCount = {
  decision: string
  standing: DisplayStatus
  monitors: number
  /** The earliest time at which one of them entered this status. Null for those that are up. */
  since_ms: number | null
  /** The earliest start of their outages, as core/history/outage.ts states it. */
  outage_ms: number | null
  /** How many of them are flapping. */
  flapping: number
  failing_regions: string[]
}

/** The number of monitors. Triggers maintain each customer's count. */
export const monitorsOf = (sql: Sql, whose: Whose): Part =>
  sql`(select coalesce(sum(monitors), 0)::int from monitor_counts where ${ofCustomer(sql, whose)})`

/** Grouped by status and failing regions. Few monitors are not up, so only those are read individually. */
export async function countMonitors(sql: Sql, whose: Whose): Promise<MonitorCount[]> {
  const maintained = await readMaintained(sql, whose)
  const present = sql`${ofCustomer(sql, whose, 'm.customer_id')} and m.deleted_at is null`
  const { all, all_maintained, others } = only(
    await sql<{ all: number; all_maintained: number; others: MonitorCount[] }[]>`
      with other as (
        select s.decision, ${statusOf(sql, asDecided(sql), maintained)} as standing,
          coalesce(i.flapping, false) as flapping, ${failingRegions(sql)} as failing_regions,
          coalesce((m.pause->>'since_ms')::float8,
            extract(epoch from coalesce(i.since_at, s.decision_since)) * 1000) as since_ms,
          case when i.kind = 'down'
            then extract(epoch from least(${boundingPass(sql)}, i.first_fail_at, i.since_at)) * 1000
            end as outage_ms
        from monitor_states s
        join monitors m on m.customer_id = s.customer_id and m.id = s.monitor_id
        left join incidents i on i.customer_id = s.customer_id and i.id = s.incident_id
        where ${isNotUp(sql)} and ${present}),
      counted as (
        select decision, standing, count(*) as monitors, floor(min(since_ms)) as since_ms,
          floor(min(outage_ms)) as outage_ms, count(*) filter (where flapping) as flapping, failing_regions
        from other
        group by decision, standing, failing_regions)
      select ${monitorsOf(sql, whose)} as all,
        (select count(*) from monitors m
          where ${present} and m.pause is null and ${isMaintained(sql, maintained)}) as all_maintained,
        (select coalesce(jsonb_agg(counted), '[]') from counted) as others`,
  )
  const sum = (counts: readonly MonitorCount[]) => counts.reduce((total, { monitors }) => total + monitors, 0)
  const upMaintained = all_maintained - sum(others.filter(({ standing }) => standing === 'maintenance'))
  const up = (standing: DisplayStatus, monitors: number) => ({
    decision: 'up',
    standing,
    monitors,
    since_ms: null,
    outage_ms: null,
    flapping: 0,
    failing_regions: [],
  })
  return [...others, up('maintenance', upMaintained), up('up', all - sum(others) - upMaintained)].filter(
    ({ monitors }) => monitors > 0,
  )
}

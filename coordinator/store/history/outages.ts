/** The incidents of a period, with their times. */
import { dayMs } from '../../../common/durations.ts'
import { resultAgeMsMax } from '../../../common/limits.ts'
import type { PastIncident } from '../../core/history/gaps.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Sql } from '../db/connection.ts'
import { eachMonitor } from '../db/listing.ts'
import type { MonitorKey } from '../monitors/pauses.ts'

/** How many incidents of one monitor are read at most. */
export const incidentsMax = 5_000

/** How long after an outage its incident can still be opened, as results that old are still evaluated. */
const openedAfterMs = resultAgeMsMax + dayMs

/**
 * For each monitor, the newest `incidentsMax` incidents that may overlap the period, oldest first. The
 * incident for an outage within the period may have been opened after it.
 */
export function incidentsBetween(
  sql: Sql,
  monitors: readonly MonitorKey[],
  { start_ms, end_ms }: Span,
): Promise<PastIncident[]> {
  return sql<PastIncident[]>`
    select i.* from ${eachMonitor(sql, monitors)} cross join lateral (
      select id, monitor_id, kind, last_good_at as last_good_ms, since_at as since_ms, opened_at as opened_ms,
        last_fail_at as last_fail_ms, first_pass_at as first_pass_ms, resolved_at as resolved_ms,
        first_fail_at as first_fail_ms, shown_from_failure, closed, domain,
        cause->>'text' as cause, down_at as confirmed_ms,
        least(acknowledged_at, (select min(e.acknowledged_at) from escalations e
          where e.subject_id = incidents.id))
          as acknowledged_ms
      from incidents
      where customer_id = m.customer_id and monitor_id = m.id and opened_at <= ${end_ms + openedAfterMs}
        and (resolved_at is null or resolved_at >= ${start_ms})
      order by opened_at desc limit ${incidentsMax}) i
    order by i.opened_ms`
}

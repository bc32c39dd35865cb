/**
 * Schedules the work that follows changes to monitors, of which one transaction can have thousands. Ingestion
 * and evaluation block on a monitor's state row but not on its settings, so the state rows are updated last.
 */

import type { Sql } from '../db/connection.ts'
import type { MonitorKey } from './pauses.ts'

/** Well below the rate of evaluation, so that no outage queues behind healthy monitors. */
const healthyPerSecond = 50

/** Locks in the same order as result ingestion, so that the two cannot deadlock. */
export async function requestEvaluations(sql: Sql, monitors: readonly MonitorKey[]): Promise<void> {
  if (monitors.length === 0) return
  await sql`
    with locked as (
      select s.customer_id, s.monitor_id, changed.place
      from unnest(${monitors.map((one) => one.customer_id)}::uuid[], ${monitors.map((one) => one.id)}::uuid[])
        with ordinality as changed (customer_id, monitor_id, place)
      join monitor_states s using (customer_id, monitor_id)
      order by s.customer_id, s.monitor_id for no key update of s)
    update monitor_states s set judge_at = least(s.judge_at, clock_timestamp() + interval '1 second' *
      case when s.decision in ('up', 'pending') then (l.place - 1)::float8 / ${healthyPerSecond} else 0 end)
    from locked l where s.customer_id = l.customer_id and s.monitor_id = l.monitor_id`
}

/**
 * Schedules the work that follows changes to monitors, of which one transaction can have thousands. Ingestion
 * and evaluation block on a monitor's state row but not on its settings, so the state rows are updated last.
 */

import type { Sql } from '../db/connection.ts'
import { fleetDigest, reviewDigest } from '../fleet/reviews.ts'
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

const assignedAtOnce = 50
const assignEveryS = 2

/**
 * A probe tests each new monitor immediately. Thousands of such requests would saturate its link and delay
 * the results of other monitors.
 */
export async function spreadAssignments(sql: Sql, monitors: readonly MonitorKey[]): Promise<void> {
  const later = monitors.slice(assignedAtOnce)
  if (later.length === 0) return
  await sql`
    update monitors m set reviewed_for = ${reviewDigest(sql, fleetDigest(sql))},
      assign_at = statement_timestamp()
      + ceil(written.place::float8 / ${assignedAtOnce}) * ${assignEveryS} * interval '1 second'
    from unnest(${later.map((one) => one.customer_id)}::uuid[], ${later.map((one) => one.id)}::uuid[])
      with ordinality as written (customer_id, id, place)
    where m.customer_id = written.customer_id and m.id = written.id and m.assign_at is not null`
}

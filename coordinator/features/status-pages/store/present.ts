/** The current state for a status page. It reads no target, cause or private name. */

import type { Sql } from '../../../store/db/connection.ts'
import { eachMonitor, only } from '../../../store/db/listing.ts'
import { isLost } from '../../../store/fleet/probes.ts'
import { locationOf, newestResults } from '../../../store/history/result-rows.ts'
import type { MonitorKey } from '../../../store/monitors/pauses.ts'
import type { Tables } from '../../../store/tables.ts'
import type { Evaluated } from '../core/current.ts'

export async function readTimeZone(sql: Sql, customerId: string): Promise<string> {
  const rows = await sql<Pick<Tables['customers'], 'time_zone'>[]>`
    select time_zone from customers where id = ${customerId}`
  return only(rows).time_zone
}

/** By monitor id. */
export async function readEvaluated(sql: Sql, keys: readonly MonitorKey[]): Promise<Map<string, Evaluated>> {
  const rows = await sql<(Evaluated & { id: string })[]>`
    select m.id, s.decision, own.pause is not null as paused,
      own.period_s, own.timeout_s, s.judge_at as evaluate_ms, (
        select max(r.finished_at)
        from assignments a
        join probes p on p.id = a.probe_id and not ${isLost(sql)}
        cross join lateral ${newestResults(sql, locationOf(sql, 'm', 'p'), 1)} r
        where a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
          and r.outcome <> 'not_run') as tested_ms
    from ${eachMonitor(sql, keys)} join monitors own using (customer_id, id)
    join monitor_states s on (s.customer_id, s.monitor_id) = (m.customer_id, m.id)`
  return new Map(rows.map((row) => [row.id, row]))
}

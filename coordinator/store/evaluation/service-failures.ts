/** Loads the service checks that may corroborate a relayed test (core/evaluation/lasting.ts). */
import type { ServiceFailure } from '../../core/evaluation/evidence.ts'
import { monitorTable, rowsFor } from '../db/batch.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import { resultsOfMonitor, startedSince } from '../history/result-rows.ts'
import { mailKindList } from '../monitors/mail-kinds.ts'
import type { ClaimedMonitor } from './evaluation.ts'

/** For each monitor, the checks of its mail system that are down, and whose newest test found no service. */
export function loadServiceFailures(sql: Sql, monitors: readonly ClaimedMonitor[]) {
  const ofCheck = { customer_id: sql`c.customer_id`, monitor_id: sql`c.id` }
  const isRecent = sql`r.outcome <> 'not_run' and ${startedSince(sql, sql`now() - interval '15 minutes'`)}`
  const newest = resultsOfMonitor(sql, ofCheck, isRecent, { order: sql`started_at desc`, count: 1 })
  return rowsFor(
    monitors,
    () => sql<(ServiceFailure & { place: number })[]>`
      select w.place, (s.state#>>'{incident,since_ms}')::float8 as since_ms, r.outcome,
        r.started_at + ${clockCorrection(sql, 'r')} as started_ms, coalesce(r.detail->>'stage', '') as stage,
        coalesce(r.detail->>'server_words', '') as server_words
      from ${monitorTable(sql, monitors)}
      cross join lateral (
        select c.customer_id, c.id from monitors c
        where c.customer_id = w.customer_id and c.deleted_at is null and c.kind not in ${mailKindList(sql)}
          and c.mail_system_id = (
            select mail_system_id from monitors where customer_id = w.customer_id and id = w.monitor_id)
        offset 0) c
      cross join lateral (
        select state from monitor_states
        where customer_id = c.customer_id and monitor_id = c.id and decision = 'down' offset 0) s
      cross join lateral (select * from ${newest} r order by started_at desc limit 1) r
      where r.outcome in ('dns', 'unreachable', 'refused', 'deferred')`,
  )
}

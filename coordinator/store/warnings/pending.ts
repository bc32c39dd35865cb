/** Since when, and why, monitors have been pending. */

import { detectionBoundS, type Timing } from '../../core/monitors/time-to-alert/detection-bound.ts'
import type { Pending } from '../../core/warnings/evidence.ts'
import { monitorTable, type OfMonitor } from '../db/batch.ts'
import { runningSince } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import { kindsWith } from '../monitors/mail-kinds.ts'
import { overdueColumn, settingColumns } from '../monitors/monitor-columns.ts'

/** By monitor. All of `monitors` must be pending. */
export async function pendingOfMonitors(
  sql: Sql,
  monitors: readonly OfMonitor[],
): Promise<Map<string, Pending>> {
  if (monitors.length === 0) return new Map()
  const ofMonitor = sql`customer_id = w.customer_id and monitor_id = w.monitor_id`
  // Of these times, only `decision_since` follows a clock that is set back.
  const rows = await sql<(Timing & Omit<Required<Pending>, 'time_to_alert_ms'>)[]>`
    select w.monitor_id, ${settingColumns(sql)}, ${overdueColumn(sql)}, m.relayed,
      least(s.decision_since,
        greatest(m.created_at, span.start_at, (select max(end_at) from pauses where ${ofMonitor})))
        as since_ms,
      ${runningSince(sql)} as running_ms,
      case when s.watched_since is null then 'new'
        when span.is_restart and m.kind in ${kindsWith(sql, 'arrival', 'forward_mailbox')}
          then 'forward_mailbox' else 'edit' end as cause
    from ${monitorTable(sql, monitors)}
    cross join lateral (select * from monitor_states where ${ofMonitor} offset 0) s
    cross join lateral (
      select * from monitors where customer_id = w.customer_id and id = w.monitor_id offset 0) m
    left join lateral (
      select * from pending_spans where ${ofMonitor} and end_at is null limit 1) span on true`
  return new Map(
    rows.map(({ monitor_id, since_ms, cause, running_ms, ...timing }) => [
      monitor_id,
      { monitor_id, since_ms, cause, running_ms, time_to_alert_ms: detectionBoundS(timing) * 1000 },
    ]),
  )
}

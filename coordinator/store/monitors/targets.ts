/**
 * What is kept and what is deleted when a monitor's target changes. `ofTarget` in monitor-columns.ts
 * separates the results of the old and new targets.
 */

import { monitorTable } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import { eachMonitor } from '../db/listing.ts'
import type { Tables } from '../tables.ts'
import { closeWarnings } from '../warnings/warnings.ts'
import { forgetJunk } from './junk-returns.ts'
import { forgetRoutes } from './mail-routes.ts'
import type { MonitorKey } from './pauses.ts'

type Named = Pick<Tables['pending_spans'], 'customer_id' | 'monitor_id'>

/**
 * Deletes the old target's state, so that delayed results for it have no effect. The time until the first
 * reply from the new target is stored as pending.
 */
export async function leaveTarget(sql: Sql, { customer_id, monitor_id }: Named): Promise<void> {
  const ofMonitor = sql`customer_id = ${customer_id} and monitor_id = ${monitor_id}`
  await sql`delete from probe_failures where ${ofMonitor}`
  await sql`delete from overdues where ${ofMonitor}`
  await sql`update loss_states set extra_tests = default where ${ofMonitor}`
  await forgetRoutes(sql, { customer_id, monitor_id })
  await forgetJunk(sql, { customer_id, monitor_id })
  await closeWarnings(sql, [monitor_id], 'target_changed')
  await sql`
    insert into pending_spans (customer_id, monitor_id, start_at)
    select customer_id, monitor_id, now() from monitor_states
    where ${ofMonitor} and watched_since is not null
      and not exists (select from pending_spans where ${ofMonitor} and end_at is null)
    on conflict do nothing`
}

/** Call when the first reply arrives from the new target. */
export async function endPending(sql: Sql, monitors: readonly Named[]): Promise<void> {
  if (monitors.length === 0) return
  await sql`
    update pending_spans p set end_at = now() from ${monitorTable(sql, monitors)}
    where p.customer_id = w.customer_id and p.monitor_id = w.monitor_id and end_at is null`
}

/** The times when the monitors were pending again after a change of their target, oldest first. */
export async function pendingAgain(sql: Sql, monitors: readonly MonitorKey[]) {
  const rows = await sql<{ monitor_id: string; start_ms: number; end_ms: number | null }[]>`
    select monitor_id, start_at as start_ms, end_at as end_ms
    from ${eachMonitor(sql, monitors)}
    join pending_spans p on (p.customer_id, p.monitor_id) = (m.customer_id, m.id)
    order by start_at`
  return rows.map((row) => ({ ...row, end_ms: row.end_ms ?? Number.POSITIVE_INFINITY }))
}

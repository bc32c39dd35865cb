/** Notifications sent to the customer or team about a monitor, and when a recovery may follow. */

import type { OpenIncident } from '../../core/evaluation/evidence.ts'
import { notificationWindowMs, recoveryMs } from '../../core/evaluation/flapping.ts'
import type { Part, Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'

/**
 * The times of distinct notifications, newest first, as a JSON array. Later steps and rounds of the same
 * escalation do not count. Manually closed incidents are omitted: it is unknown whether mail recovered, so
 * they do not count towards flapping, and their CLOSED message is not a recovery notification.
 */
export const notificationTimesOf = (sql: Sql, customerId: Part, monitorId: Part): Part => sql`to_jsonb(array(
  select floor(extract(epoch from min(p.created_at)) * 1000)
  from incidents n join pages p on p.incident_id = n.id
  where n.customer_id = ${customerId} and n.monitor_id = ${monitorId}
    and p.kind in ('down', 'resolved', 'past') and p.state not in ('cancelled', 'failed') and not n.closed
    and (n.resolved_at is null or n.resolved_at > now() - ${notificationWindowMs} * interval '1 millisecond')
  group by p.incident_id, p.kind
  having min(p.created_at) > now() - ${notificationWindowMs} * interval '1 millisecond'
  order by 1 desc))`

type OfMonitor = { customer_id: string; monitor_id: string; incident_id: string | null }

/** `incident_notified`: an alert about the open incident was sent, or is on its way. */
export async function readNotified(sql: Sql, { customer_id, monitor_id, incident_id }: OfMonitor) {
  return only(
    await sql<{ notified_ms: number[]; incident_notified: boolean }[]>`
      select ${notificationTimesOf(sql, sql`${customer_id}`, sql`${monitor_id}`)} as notified_ms,
        exists (
          select from pages where incident_id = ${incident_id} and kind = 'down'
            and state not in ('cancelled', 'failed'))
        -- A customer's transaction cannot see the team's notifications.
        or exists (select from escalations where subject_id = ${incident_id} and progress ? 'alerted_ms')
          as incident_notified`,
  )
}

/** Tests pass again, and the open incident closes at `closes_ms` if they keep passing. */
export type Recovery = { since_ms: number; closes_ms: number }

/** Null if tests are still failing, or no incident is open. */
export async function readRecovery(
  sql: Sql,
  monitor: OfMonitor,
  incident: OpenIncident | null,
): Promise<Recovery | null> {
  const since_ms = incident?.well_since_ms ?? null
  if (incident === null || since_ms === null) return null
  const notified = await readNotified(sql, monitor)
  return { since_ms, closes_ms: recoveryMs(incident, notified, since_ms) }
}

/** What the customer was told about a monitor, and when its all-clear may follow. */
import type { OpenIncident } from '../../core/judgement/evidence.ts'
import { allClearMs, noticeWindowMs } from '../../core/judgement/flapping.ts'
import type { Sql } from '../db/connection.ts'
import { isPaged } from './incident-log.ts'

/**
 * When the customer was told something new. Later steps and rounds of the same escalation are not new.
 * Incidents that a person closed are left out: nobody knows whether mail came back, so they belong to no
 * series, and their CLOSED is no all-clear.
 */
export async function listNotices(
  sql: Sql,
  { customer_id, monitor_id }: { customer_id: string; monitor_id: string },
): Promise<number[]> {
  const rows = await sql<{ told_ms: number }[]>`
    select min(p.created_at) as told_ms
    from incidents i
    join pages p on p.customer_id = i.customer_id and p.incident_id = i.id
    where i.customer_id = ${customer_id} and i.monitor_id = ${monitor_id}
      and p.kind in ('down', 'resolved', 'past') and p.state not in ('cancelled', 'failed') and not i.closed
      and (i.resolved_at is null or i.resolved_at > now() - ${noticeWindowMs} * interval '1 millisecond')
    group by p.incident_id, p.kind
    having min(p.created_at) > now() - ${noticeWindowMs} * interval '1 millisecond'
    order by told_ms desc`
  return rows.map((row) => row.told_ms)
}

/** Whether the customer has a page about the incident, sent or on its way. */
export async function isTold(
  sql: Sql,
  { customer_id, incident_id }: { customer_id: string; incident_id: string | null },
): Promise<boolean> {
  if (incident_id === null) return false
  const paged = await sql`
    select from incidents
    where customer_id = ${customer_id} and id = ${incident_id} and ${isPaged(sql)}`
  return paged.length > 0
}

/** Mail is back, and the open incident closes at `closes_ms` if it stays. */
export type Recovery = { since_ms: number; closes_ms: number }

/** Null if mail is not back, or no incident is open. */
export async function readRecovery(
  sql: Sql,
  monitor: { customer_id: string; monitor_id: string; incident_id: string | null },
  incident: OpenIncident | null,
): Promise<Recovery | null> {
  const since_ms = incident?.well_since_ms ?? null
  if (incident === null || since_ms === null) return null
  const told = { told_ms: await listNotices(sql, monitor), incident_told: await isTold(sql, monitor) }
  return { since_ms, closes_ms: allClearMs(incident, told, since_ms) }
}

/** Acknowledged incidents that have stayed open for as long as their policy allows. */
import type { Sql } from '../db/connection.ts'
import { type IncidentRow, incidentRows } from '../incidents/incident-log.ts'
import { mailIsGone } from './incident-steps.ts'

/** Locks the next one after `afterId`. */
export async function claimDueReminder(sql: Sql, afterId: string | null): Promise<IncidentRow | null> {
  const [row] = await sql<IncidentRow[]>`
    ${incidentRows(sql)}
    join escalation_policies p on p.customer_id = m.customer_id and p.id = m.escalation_policy_id
    where i.resolved_at is null and i.acknowledged_at is not null and i.reminded_at is null
      and i.acknowledged_at + p.remind_after_s * interval '1 second' <= now()
      and ${afterId === null ? sql`true` : sql`i.id > ${afterId}`} and ${mailIsGone(sql)}
    order by i.id limit 1 for no key update of i skip locked`
  return row ?? null
}

export async function noteReminded(sql: Sql, { customer_id, id }: IncidentRow): Promise<void> {
  await sql`update incidents set reminded_at = now() where customer_id = ${customer_id} and id = ${id}`
}

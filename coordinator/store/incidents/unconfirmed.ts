import { staffLabel } from '../../core/access/signature.ts'
import type { VoteView } from '../../core/evaluation/evidence.ts'
import type { Cause } from '../../core/incidents/cause.ts'
import type { Part, Sql } from '../db/connection.ts'
import { targetDomain } from '../monitors/monitor-columns.ts'

/** The open unconfirmed incidents that are not held for maintenance, as `i`. */
export const unevaluatedIncidents = (sql: Sql) => sql`
  incidents i where kind = 'unconfirmed' and resolved_at is null and exists (
    select from escalations e where e.subject_id = i.id and e.owner_id = i.customer_id and not e.held)`

/**
 * Records that a quorum of independent locations sees failures, or with null that it no longer does. The
 * operator's earlier acknowledgement was not about those failures, so it ends.
 */
export async function corroborateIncident(
  sql: Sql,
  incident: { customer_id: string; id: string },
  seen: { at_ms: number; cause: Cause; vantages: VoteView[]; flapping: boolean; since_ms?: number } | null,
): Promise<void> {
  const evidence =
    seen === null
      ? sql``
      : sql`, cause = ${sql.json(seen.cause)}, vantages = ${sql.json(seen.vantages)},
        flapping = flapping or ${seen.flapping}`
  const since = seen?.since_ms === undefined ? sql`` : sql`, since_at = ${seen.since_ms}`
  await sql`
    update incidents set witnessed_at = ${seen?.at_ms ?? null} ${evidence} ${since}
    where customer_id = ${incident.customer_id} and id = ${incident.id}`
  if (seen !== null) await withdrawAsOperator(sql, sql`i.id = ${incident.id}`)
}

/**
 * If all probes are disconnected, thousands of incidents request this count at once. This many are enough to
 * show that the problem is on our side.
 */
const incidentsMax = 200

/**
 * How many mail domains cannot be evaluated right now, from this customer's point of view. Each other
 * customer counts as one domain, so that one customer's problem is not mistaken for ours.
 */
export async function countUnevaluatedSystems(sql: Sql, customerId: string): Promise<number> {
  const [count] = await sql<{ systems: number }[]>`
    select least(count(distinct ${targetDomain(sql)}), count(distinct case
      when m.customer_id = ${customerId} then ${targetDomain(sql)} else m.customer_id::text end))::int
      as systems
    from (
      select customer_id, monitor_id from ${unevaluatedIncidents(sql)} limit ${incidentsMax}) i
    join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id`
  return count?.systems ?? 0
}

/** The state of the newest notification to the operator that does not wait on purpose, or null. */
export async function readOperatorNotification(
  sql: Sql,
): Promise<{ state: string; created_ms: number } | null> {
  const [notification] = await sql<{ state: string; created_ms: number }[]>`
    select * from (
      select case when delivery = 'failed' then 'failed' else state end as state, created_at as created_ms
      from pages
      where recipient = 'operator' and kind not in ('test', 'reply_answer') and hold is null) sent
    -- It may have gone to several destinations, and one is enough.
    order by created_ms desc, state = 'accepted' desc limit 1`
  return notification ?? null
}

/**
 * Records the operator's acknowledgement, which the incident shows until the customer is alerted. False if
 * the operator or the customer had already acknowledged it, or if it is resolved.
 */
export async function acknowledgeAsOperator(
  sql: Sql,
  { id }: { id: string },
  atMs: number | null = null,
): Promise<boolean> {
  const isWaiting = sql`not exists (
    select from escalations e
    where e.subject_id = i.id and e.owner_id = i.customer_id and e.progress ? 'last')`
  const { count } = await sql`
    update incidents i set put_off_at = coalesce(${atMs}::timestamptz, clock_timestamp()),
      acknowledged_at = case when ${isWaiting} then now() end,
      acknowledged_by = case when ${isWaiting} then ${staffLabel} end
    where id = ${id} and put_off_at is null and acknowledged_at is null and resolved_at is null`
  return count > 0
}

/** For the incident `i`, whose `acknowledged_at` may be the operator's instead. */
export const hasCustomerAcknowledged = (sql: Sql): Part => sql`exists (
  select from escalations e
  where e.subject_id = i.id and e.owner_id = i.customer_id and e.acknowledged_at is not null)`

/** Takes back the operator's acknowledgement of the incidents `i`. The customer's own stays. */
export async function withdrawAsOperator(sql: Sql, where: Part): Promise<void> {
  const isCustomers = hasCustomerAcknowledged(sql)
  await sql`
    update incidents i set put_off_at = null,
      acknowledged_at = case when ${isCustomers} then acknowledged_at end,
      acknowledged_by = case when ${isCustomers} then acknowledged_by end
    where put_off_at is not null and ${where}`
}

/** Those that a BLIND of that time stands for: failures that a quorum has seen since are news. */
export const listUnevaluated = (sql: Sql, toldMs: number) =>
  sql<{ customer_id: string; id: string; monitor_id: string }[]>`
    select customer_id, id, monitor_id from ${unevaluatedIncidents(sql)} and put_off_at is null
      and acknowledged_at is null and (witnessed_at is null or witnessed_at <= ${toldMs})
    order by customer_id, id limit 10000`

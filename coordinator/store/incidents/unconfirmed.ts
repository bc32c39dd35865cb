/**
 * Unconfirmed incidents: who has seen mail fail, who looks after them, and who was told that nobody
 * watches.
 */

import type { Cause } from '../../core/alerts/cause.ts'
import type { VoteView } from '../../core/judgement/evidence.ts'
import type { Sql } from '../db/connection.ts'
import { targetDomain } from '../monitors/monitors.ts'
import { isPaged } from './incident-log.ts'

/** A quorum of witnesses sees mail fail, or with null no longer does. */
export async function witnessIncident(
  sql: Sql,
  incident: { customer_id: string; id: string },
  seen: { at_ms: number; cause: Cause; vantages: VoteView[]; since_ms?: number } | null,
): Promise<void> {
  const told =
    seen === null ? sql`` : sql`, cause = ${sql.json(seen.cause)}, vantages = ${sql.json(seen.vantages)}`
  const since = seen?.since_ms === undefined ? sql`` : sql`, since_at = ${seen.since_ms}`
  await sql`
    update incidents set witnessed_at = ${seen?.at_ms ?? null} ${told} ${since}
    where customer_id = ${incident.customer_id} and id = ${incident.id}`
}

/**
 * If all probes are cut off, thousands of incidents ask for this count at once. This many incidents are
 * enough to tell that the trouble is ours.
 */
const incidentsMax = 200

/**
 * How many mail domains cannot be judged right now, as this customer is to see it. Those of each other
 * customer count as one, so that no customer's own trouble passes for ours.
 */
export async function countUnjudgedSystems(sql: Sql, customerId: string): Promise<number> {
  const [count] = await sql<{ systems: number }[]>`
    select least(count(distinct ${targetDomain(sql)}), count(distinct case
      when m.customer_id = ${customerId} then ${targetDomain(sql)} else m.customer_id::text end))::int
      as systems
    from (
      select customer_id, monitor_id from incidents
      where kind = 'unconfirmed' and resolved_at is null and not held limit ${incidentsMax}) i
    join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id`
  return count?.systems ?? 0
}

/** The state of the newest page to the operator; null: there was none. */
export async function readOperatorPage(sql: Sql): Promise<{ state: string; created_ms: number } | null> {
  const [page] = await sql<{ state: string; created_ms: number }[]>`
    select state, created_at as created_ms from pages
    where recipient = 'operator'
    -- It may have gone to several destinations, and one is enough.
    order by created_at desc, state = 'accepted' desc limit 1`
  return page ?? null
}

/**
 * The operator acknowledges the incident, so the next message to the customer waits until `untilMs`. A
 * customer who was paged already can still acknowledge it himself. False if either had acknowledged it
 * before, or if it was over.
 */
export async function putOffIncident(
  sql: Sql,
  incident: { customer_id: string; id: string },
  by: string,
  untilMs: number,
): Promise<boolean> {
  const { count } = await sql`
    update incidents set put_off_at = now(),
      acknowledged_at = case when not ${isPaged(sql)} then now() end,
      acknowledged_by = case when not ${isPaged(sql)} then ${by} end,
      next_step_at = case when ${isPaged(sql)}
        then greatest(next_step_at, ${untilMs}::timestamptz)
        else next_step_at end
    where customer_id = ${incident.customer_id} and id = ${incident.id} and put_off_at is null
      and acknowledged_at is null and resolved_at is null`
  return count > 0
}

/** The customer is paged now, and must acknowledge it himself: the operator's acknowledgement is removed. */
export async function askCustomer(sql: Sql, incident: { customer_id: string; id: string }): Promise<void> {
  await sql`
    update incidents set acknowledged_at = null, acknowledged_by = null
    where customer_id = ${incident.customer_id} and id = ${incident.id}`
}

/** All open unconfirmed incidents of a customer, or with null those of everybody that nobody looks after. */
export function listUnjudged(
  sql: Sql,
  customerId: string | null,
): Promise<{ customer_id: string; id: string }[]> {
  const whose =
    customerId === null
      ? sql`put_off_at is null and acknowledged_at is null`
      : sql`customer_id = ${customerId}`
  return sql<{ customer_id: string; id: string }[]>`
    select customer_id, id from incidents
    where kind = 'unconfirmed' and resolved_at is null and not held and ${whose}
    order by customer_id, id limit 10000`
}

/** The customer's phones that were or may have been told NOT WATCHED, and have had no CONFIRMED OK. */
export function listNotWatched(
  sql: Sql,
  customerId: string,
): Promise<{ incident_id: string; address: string; resolved: boolean }[]> {
  return sql<{ incident_id: string; address: string; resolved: boolean }[]>`
    select p.incident_id, p.address, i.resolved_at is not null as resolved
    from pages p
    join incidents i on i.customer_id = p.customer_id and i.id = p.incident_id
    where p.customer_id = ${customerId} and p.kind = 'unconfirmed' and p.recipient <> 'operator'
      and (p.state not in ('cancelled', 'failed') or p.doubts > 0)
      and not exists (
        select from pages c
        where c.customer_id = p.customer_id and c.incident_id = p.incident_id and c.address = p.address
          and c.kind in ('resolved', 'unconfirmed_resolved'))`
}

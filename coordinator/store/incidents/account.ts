/** What an incident's account needs besides the incident itself. */

import { dayMs } from '../../../common/durations.ts'
import { teamId } from '../../core/access/team.ts'
import { type Hold, holds, type Reader, type SentAlert } from '../../core/incidents/account/facts.ts'
import type { Delay } from '../../core/incidents/delay.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { contactNameOf, customerNameAt, monitorAt, monitorOfIncident } from '../history/former-versions.ts'
import { namedDomain } from '../monitors/monitor-columns.ts'
import type { ReadIncident } from './incidents.ts'
import { hasCustomerAcknowledged } from './unconfirmed.ts'

export type Background = {
  domain: string | null
  is_witnessed: boolean
  /** The operator's acknowledgement while it was unconfirmed, unless `acknowledged_at` still shows it. */
  put_off_ms: number | null
  /** The owners whose escalation was acknowledged with a key that has no name. */
  unnamed: string[]
  now_ms: number
}

export async function readBackground(sql: Sql, { customer_id, id }: ReadIncident): Promise<Background> {
  return only(
    await sql<Background[]>`
      select coalesce(i.domain, ${namedDomain(sql)}) as domain,
        i.witnessed_at is not null as is_witnessed, clock_timestamp() as now_ms,
        case when i.acknowledged_at is null or ${hasCustomerAcknowledged(sql)}
          then i.put_off_at end as put_off_ms,
        array(select owner_id::text from escalations where subject_id = i.id and acknowledged_by_unnamed_key)
          as unnamed
      from incidents i cross join lateral ${monitorOfIncident(sql)} m
      where i.customer_id = ${customer_id} and i.id = ${id}`,
  )
}

export type AccountEvent = {
  type: Hold | 'opened' | 'confirmed' | 'witnessed' | 'cause_changed' | 'resolved'
  at: number
  detail: { cause?: { text: string }; over_before_heard?: boolean; delay?: Delay }
}

/** The first of each type. */
export function listAccountEvents(sql: Sql, { customer_id, id }: ReadIncident): Promise<AccountEvent[]> {
  const types: AccountEvent['type'][] = [
    ...holds,
    'opened',
    'confirmed',
    'witnessed',
    'cause_changed',
    'resolved',
  ]
  return sql<AccountEvent[]>`
    select distinct on (type) type, at, detail from incident_events
    where customer_id = ${customer_id} and incident_id = ${id} and type = any(${types}::text[])
    order by type, id`
}

/** By destination and kind: the first alert that went out or else the latest, and the first delivered. */
export function listSentAlerts(sql: Sql, { customer_id, id }: ReadIncident, reader: Reader) {
  const isVisible =
    reader === 'operator' ? sql`true` : sql`p.customer_id = ${customer_id} and p.recipient <> 'operator'`
  return sql<SentAlert[]>`
    select distinct on (side, p.address, p.channel, p.kind, m.delivery is not distinct from 'delivered')
      case when p.recipient = 'operator' then 'operator' when p.customer_id = ${teamId} then 'team'
        else 'customer' end as side,
      coalesce(m.contact_id::text, p.recipient) as person_id, ${contactNameOf(sql, 'p', 'm')} as name,
      p.kind, p.channel, m.state, m.delivery,
      m.last_failure is not null as has_failed, m.doubts > 0 as in_doubt, m.accepted_at as accepted_ms,
      m.delivered_at as delivered_ms, least(p.first_due_at, p.created_at) as due_ms
    from pages p
    cross join lateral (select * from pages where id = coalesce(p.merged_into, p.id) offset 0) m
    where p.incident_id = ${id} and p.kind in ('down', 'unconfirmed', 'past') and ${isVisible}
    order by side, p.address, p.channel, p.kind, m.delivery is not distinct from 'delivered',
      case when m.state = 'accepted' and coalesce(m.delivery, '') not in ('failed', 'unanswered')
        then m.accepted_at end,
      m.state = 'cancelled', m.created_at desc`
}

const namesMax = 3

type Neighbor = { monitor_name: string; customer_id: string; customer_name: string; count: number }

/** The first few other monitors that were down at the same server at the same time, and their number. */
export async function listNeighbors(sql: Sql, incident: ReadIncident, reader: Reader): Promise<Neighbor[]> {
  const { customer_id, id, monitor_id, server, since_at, resolved_at } = incident
  if (incident.kind !== 'down' || server === null) return []
  // Only the ids have an index that begins with the customer, and they tell when an incident was opened.
  const idMs = Number.parseInt(id.slice(0, 8) + id.slice(9, 13), 16)
  const at = sql`${resolved_at === null ? null : incident.opened_at}::timestamptz`
  return await sql<Neighbor[]>`
    select m.name as monitor_name, m.customer_id, first.count,
      ${customerNameAt(sql, sql`m.customer_id`, at)} as customer_name
    from (
      select *, count(*) over ()::int as count from (
        select distinct customer_id, monitor_id from incidents
        where ${reader === 'operator' ? sql`true` : sql`customer_id = ${customer_id}`}
          and id between first_id_at(${idMs - dayMs}) and first_id_at(${idMs + dayMs})
          and server = ${server} and kind = 'down' and monitor_id <> ${monitor_id}
          and since_at <= coalesce(${incident.first_pass_at ?? resolved_at}::timestamptz, 'infinity')
          and coalesce(first_pass_at, resolved_at, 'infinity') >= ${since_at}) others
      order by customer_id <> ${customer_id}, monitor_id limit ${namesMax}) first
    cross join lateral
      ${monitorAt(sql, { customer_id: sql`first.customer_id`, id: sql`first.monitor_id` }, at)} m
    order by m.customer_id <> ${customer_id}, customer_name, m.name`
}

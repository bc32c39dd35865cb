/** Links in pages, and whom they belong to. */
import type { IncidentEventType } from '../../contract/incidents.ts'
import type { PageKind } from '../../core/alerts/alert.ts'
import type { Sql } from '../db/connection.ts'

export type PhoneLink = {
  customer_id: string
  page_id: string
  incident_id: string
  monitor_id: string
  kind: PageKind
  /** The phone that it was sent to. */
  address: string
  /** The contact's name, or `operator`. */
  who: string
  is_operator: boolean
}

export async function insertPhoneLink(
  sql: Sql,
  { token_hash, customer_id, page_id }: { token_hash: string; customer_id: string; page_id: string },
): Promise<void> {
  await sql`
    insert into phone_links (token_hash, customer_id, page_id)
    values (${token_hash}, ${customer_id}, ${page_id})`
}

/** Null also if the contact is deleted or has another phone by now. */
export async function findPhoneLink(sql: Sql, tokenHash: string): Promise<PhoneLink | null> {
  const [row] = await sql<PhoneLink[]>`
    select p.customer_id, p.id as page_id, p.incident_id, i.monitor_id, p.kind, p.address,
      coalesce(c.name, 'operator') as who, p.recipient = 'operator' as is_operator
    from phone_links l
    join pages p on p.customer_id = l.customer_id and p.id = l.page_id
    join incidents i on i.customer_id = p.customer_id and i.id = p.incident_id
    left join contact_methods m on m.customer_id = p.customer_id and m.id = p.contact_method_id
      and m.address = p.address
    left join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
    where l.token_hash = ${tokenHash} and (p.recipient = 'operator' or c.id is not null)`
  return row ?? null
}

export type ToldEvent = { type: IncidentEventType; at: number; detail: Record<string, unknown> }

/** The log entries that the page behind a link shows: who was paged, whether pages wait, and how it ended. */
export function listToldEvents(sql: Sql, { customer_id, incident_id }: PhoneLink): Promise<ToldEvent[]> {
  const told: IncidentEventType[] = ['paged', 'page_held_by_fleet_guard', 'fleet_acknowledged']
  const ends: IncidentEventType[] = [
    'resolved',
    'resolved_by_hand',
    'monitor_deleted',
    'monitor_paused',
    'target_changed',
  ]
  return sql<ToldEvent[]>`
    select type, at, detail from incident_events
    where customer_id = ${customer_id} and incident_id = ${incident_id} and type = any(${[...told, ...ends]})
    order by id`
}

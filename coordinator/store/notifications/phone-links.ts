import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import { teamId } from '../../core/access/team.ts'
import type { NotificationKind } from '../../core/notifications/alert.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'
import type { SentMessage } from './sent-messages.ts'

export type PhoneLink = Pick<Tables['pages'], 'address'> &
  Narrowed<Tables['pages'], { kind: NotificationKind; channel: ChannelKind }> & {
    customer_id: string
    incident_id: string
    monitor_id: string
    /** The contact's name, or `operator`. */
    who: string
    who_id?: string | undefined
    is_operator: boolean
    is_team: boolean
  }

export async function insertPhoneLink(
  sql: Sql,
  { token_hash, customer_id, page_id }: Omit<Tables['phone_links'], 'created_at'>,
): Promise<void> {
  await sql`
    insert into phone_links (token_hash, customer_id, page_id)
    values (${token_hash}, ${customer_id}, ${page_id})`
}

/**
 * The incident that the page behind a message's link is about, or null if it has none. An alert that stands
 * for later outages of a flapping monitor leads to the newest of them.
 */
export async function findPhoneLink(sql: Sql, message: SentMessage): Promise<PhoneLink | null> {
  const { id, kind, channel, address, contact, is_operator, owner_id } = message
  const [incident] = await sql<Pick<PhoneLink, 'customer_id' | 'incident_id' | 'monitor_id'>[]>`
    select i.customer_id, i.id as incident_id, i.monitor_id from incidents named
    join incidents i on i.id = coalesce((
      select flap.id from pages carried join incidents flap on flap.id = carried.incident_id
      where carried.merged_into = ${id} and carried.kind = 'down' and flap.monitor_id = named.monitor_id
      order by flap.opened_at desc limit 1), named.id)
    where named.id = ${message.incident_id}`
  if (incident === undefined) return null
  const recipient = {
    who: contact?.name ?? 'operator',
    who_id: contact?.id,
    is_operator,
    is_team: owner_id === teamId,
  }
  return { ...incident, ...recipient, kind, channel, address }
}

export type ShownEvent = Pick<Tables['incident_events'], 'at'> &
  Narrowed<Tables['incident_events'], { type: IncidentEventType; detail: Record<string, unknown> }>

/** The log entries that the link's page shows: whether alerts are held, and whether mail is still slow. */
export function listShownEvents(
  sql: Sql,
  { customer_id, incident_id }: Pick<PhoneLink, 'customer_id' | 'incident_id'>,
): Promise<ShownEvent[]> {
  const types: IncidentEventType[] = ['page_held_by_fleet_guard', 'fleet_acknowledged', 'resolved']
  return sql<ShownEvent[]>`
    select type, at, detail from incident_events
    where customer_id = ${customer_id} and incident_id = ${incident_id}
      and type = any(${types})
    order by id`
}

import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import { teamId } from '../../core/access/team.ts'
import type { NotificationKind } from '../../core/notifications/alert.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'
import { mayBeDelivered } from './outbox.ts'

export type PhoneLink = Pick<Tables['pages'], 'address'> &
  Narrowed<Tables['pages'], { kind: NotificationKind; channel: ChannelKind }> & {
    customer_id: string
    page_id: string
    incident_id: string
    monitor_id: string
    /** The contact's name, or `operator`. */
    who: string
    contact_id: string | null
    is_operator: boolean
    is_team: boolean
    /** The incident's escalation has come to this destination, which may therefore stop it. */
    is_due: boolean
  }

export async function insertPhoneLink(
  sql: Sql,
  { token_hash, customer_id, page_id }: Omit<Tables['phone_links'], 'created_at'>,
): Promise<void> {
  await sql`
    insert into phone_links (token_hash, customer_id, page_id)
    values (${token_hash}, ${customer_id}, ${page_id})`
}

export const findPhoneLink = (sql: Sql, tokenHash: string): Promise<PhoneLink | null> =>
  findRecipient(sql, sql`p.id = (select page_id from phone_links where token_hash = ${tokenHash})`)

/** As with links, a customer cannot acknowledge the notification that their mail is not being monitored. */
const isAcknowledgeable = (sql: Sql, kinds: readonly NotificationKind[]) => sql`
  p.kind = any(${kinds as string[]}::text[]) and (p.kind <> 'unconfirmed' or p.recipient = 'operator')`

export const findAlerted = (
  sql: Sql,
  notificationId: string,
  kinds: readonly NotificationKind[],
): Promise<PhoneLink | null> =>
  findRecipient(sql, sql`p.id = ${notificationId} and ${isAcknowledgeable(sql, kinds)}`)

/** The recipient at one of these addresses who may have been alerted with this code to an open incident. */
export async function findAlertedByCode(
  sql: Sql,
  code: string,
  addresses: string[],
  kinds: readonly NotificationKind[],
): Promise<PhoneLink | null> {
  const wasAlerted = sql`p.address = any(${addresses}::text[]) and ${isAcknowledgeable(sql, kinds)}
    and (${mayBeDelivered(sql)} or p.accepted_at is not null)`
  const ofIncident = sql`named.code = ${code} and named.resolved_at is null`
  const ofEarlierFlap = sql`p.facts->>'code' = ${code} and p.id = any(array(
    select carried.merged_into from incidents flap join pages carried on carried.incident_id = flap.id
    where flap.resolved_at is null and flap.flapping and carried.address = any(${addresses}::text[])))`
  return (
    (await findRecipient(sql, sql`${ofIncident} and ${wasAlerted}`)) ??
    (await findRecipient(sql, sql`${ofEarlierFlap} and ${wasAlerted}`))
  )
}

/** Whether `escalations e` has come to this address. */
const hasAsked = (sql: Sql, address: Part) => sql`e.progress->'asked' ? ${address}`

/**
 * Also null if the contact was deleted or has changed their address. An operator who is also a contact is
 * treated as the contact. A message that shows the incident's code is preferred to one that only lists it.
 * An alert that stands for later outages of a flapping monitor leads to the newest of them.
 */
async function findRecipient(sql: Sql, ofNotification: Part): Promise<PhoneLink | null> {
  const [row] = await sql<PhoneLink[]>`
    select i.customer_id, p.id as page_id, i.id as incident_id, i.monitor_id, p.kind, p.channel, p.address,
      p.customer_id = ${teamId} as is_team,
      coalesce(c.name, 'operator') as who, c.id as contact_id, p.recipient = 'operator' as is_operator,
      exists (select from escalations e
        where e.subject_id = i.id and e.owner_id = p.customer_id and ${hasAsked(sql, sql`p.address`)})
        as is_due
    from pages p
    join incidents named on named.id = p.incident_id
    join incidents i on i.id = coalesce((
      select flap.id from pages carried join incidents flap on flap.id = carried.incident_id
      where carried.merged_into = p.id and carried.kind = 'down' and flap.monitor_id = named.monitor_id
      order by flap.opened_at desc limit 1), named.id)
    left join contact_methods m on m.customer_id = p.customer_id and m.id = p.contact_method_id
      and m.address = p.address
    left join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
    where ${ofNotification} and (p.recipient = 'operator' or c.id is not null)
    order by is_operator, p.merged_into is not null, p.id desc limit 1`
  return row ?? null
}

export type GroupMember = Pick<Tables['incidents'], 'customer_id' | 'id' | 'monitor_id' | 'code'> & {
  monitor_name: string
  customer_name: string
  server: string | null
}

/** The most incidents that the page behind a link can show. */
export const groupMax = 500

/**
 * The open incidents that this message stands for, and whose running escalations include its destination.
 * `withUpdates` adds those that later messages to the same destination listed together with them.
 */
export const readListed = (sql: Sql, notificationId: string, withUpdates: boolean): Promise<GroupMember[]> =>
  sql<GroupMember[]>`
    with own as (
      select *, coalesce(listed, '{}') || incident_id
        || array(select incident_id from pages where merged_into = ${notificationId} and kind = 'down') as ids
      from pages where id = ${notificationId})
    select i.customer_id, i.id, i.monitor_id, i.code, m.name as monitor_name, c.name as customer_name,
      coalesce(i.server_name, i.server) as server
    from own
    join incidents i on i.id = any(own.ids || array(
      select unnest(listed) from pages
      where ${withUpdates}::boolean and customer_id = own.customer_id and address = own.address
        and created_at >= own.created_at and listed && own.ids[1:${groupMax}] and ${mayBeDelivered(sql)}))
    join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id
    join customers c on c.id = i.customer_id
    where i.resolved_at is null and exists (
      select from escalations e
      where e.subject_id = i.id and e.owner_id = own.customer_id and e.acknowledged_at is null
        and ${hasAsked(sql, sql`own.address`)})
    order by c.name, m.name, i.id limit ${groupMax}`

export type ShownEvent = Pick<Tables['incident_events'], 'at'> &
  Narrowed<Tables['incident_events'], { type: IncidentEventType; detail: Record<string, unknown> }>

/** The log entries that the link's page shows: whether alerts are held, and how it ended. */
export function listShownEvents(sql: Sql, { customer_id, incident_id }: PhoneLink): Promise<ShownEvent[]> {
  const alertEvents: IncidentEventType[] = ['page_held_by_fleet_guard', 'fleet_acknowledged']
  const ends: IncidentEventType[] = [
    'resolved',
    'resolved_by_hand',
    'monitor_deleted',
    'monitor_paused',
    'target_changed',
    'root_key_replaced',
  ]
  return sql<ShownEvent[]>`
    select type, at, detail from incident_events
    where customer_id = ${customer_id} and incident_id = ${incident_id}
      and type = any(${[...alertEvents, ...ends]})
    order by id`
}

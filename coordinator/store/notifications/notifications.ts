/** Reads the notification log. Sending is in outbox.ts. */

import type { Static } from 'typebox'
import type { Notification } from '../../contract/notifications/notifications.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { HoldReason } from '../../core/notifications/held.ts'
import type { DeliveryState } from '../../core/notifications/receipts.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { contactNameOf } from '../history/former-versions.ts'
import type { Tables } from '../tables.ts'

export type NotificationRow = Pick<
  Tables['pages'],
  | 'id'
  | 'incident_id'
  | 'finding_id'
  | 'kind'
  | 'step'
  | 'round'
  | 'recipient'
  | 'contact_method_id'
  | 'address'
  | 'text'
  | 'state'
  | 'due_at'
  | 'accepted_at'
  | 'gateway'
  | 'provider_id'
  | 'attempts'
  | 'last_error'
  | 'last_failure'
> &
  Narrowed<Tables['pages'], { customer_id: string; channel: ChannelKind; delivery: DeliveryState | null }> & {
    contact_name: string | null
    hold: HoldReason | null
    first_due_at: number
    ending: Static<typeof Notification>['ending']
  }

/** Messages before 0.9 could name the operator's people to a customer. */
const textFor = (sql: Sql, isOperator: boolean) =>
  isOperator ? sql`p.text` : sql`coalesce(p.facts->>'customer_text', p.text) as text`

/** A merged row shows the attempts of the message that was `sent` for it. */
const selection = (sql: Sql, rows: Part, isOperator: boolean) => sql`
  select p.id, p.customer_id, p.incident_id, p.finding_id, p.kind, p.step, p.round, p.recipient,
    p.contact_method_id, p.channel, p.address, ${textFor(sql, isOperator)}, p.state, p.delivery,
    coalesce(sent.due_at, p.due_at) as due_at,
    p.accepted_at, p.gateway, p.provider_id, least(p.first_due_at, p.created_at) as first_due_at,
    coalesce(sent.attempts, p.attempts) as attempts, coalesce(sent.last_error, p.last_error) as last_error,
    coalesce(sent.last_failure, p.last_failure) as last_failure,
    coalesce(sent.hold, p.hold) as hold, ${ending(sql)} as ending,
    ${contactNameOf(sql, 'p', 'sent')} as contact_name
  from (${rows}) p
  left join lateral (select * from pages where id = p.merged_into offset 0) sent on true
  order by p.id desc`

/** A summary counts its recovered and its closed incidents. */
function ending(sql: Sql): Part {
  const facts = sql`coalesce(sent.facts, p.facts)`
  return sql`case when p.kind in ('resolved', 'unconfirmed_resolved') then case
    when (${facts}#>>'{closed,count}')::int > 0 and (${facts}#>>'{up,count}')::int > 0 then 'mixed'
    when (select closed from incidents where id = p.incident_id) then 'closed'
    else 'resolved' end end`
}

type Filter = { incident_id?: string; finding_id?: string; contact_id?: string; all?: boolean }

/** Customers do not see notifications to the operator, which are about the installation. */
export async function listNotifications(
  sql: Sql,
  reader: { whose: Whose; rights: 'operator' | 'customer' },
  { incident_id, finding_id, contact_id, all = false }: Filter,
  paging: Paging,
): Promise<NotificationRow[]> {
  const isOperator = reader.rights === 'operator'
  // A summary is one message, however many incidents it is about.
  const isSentItself = sql`merged_into is null`
  const isListed =
    contact_id === undefined && !all
      ? sql`incident_id is not null`
      : sql`kind <> 'reply_answer' and customer_id is not null`
  const newest = (where: Part) => sql`
    select * from pages
    where ${where} and ${ofCustomer(sql, reader.whose)} and ${olderThan(sql, paging)}
      and ${isOperator ? sql`true` : sql`recipient <> 'operator'`}
      and ${incident_id === undefined ? isSentItself : sql`incident_id = ${incident_id}`}
      and ${finding_id === undefined ? isListed : sql`finding_id = ${finding_id}`}
    order by id desc limit ${paging.limit + 1}`
  if (contact_id === undefined)
    return sql<NotificationRow[]>`${selection(sql, newest(sql`true`), isOperator)}`
  // Only the row that was sent has a contact. Within one incident, its message is looked up.
  const contactOfRow =
    incident_id === undefined
      ? sql`pages.contact_id`
      : sql`(select contact_id from pages sent where sent.id = coalesce(pages.merged_into, pages.id))`
  const isAtSource = sql`${contactOfRow} = source.contact
    and (source.shared is null or pages.address = source.shared and pages.id > source.since_id)`
  const ofContact = sql`
    select distinct on (found.id) found.* from (${sourcesOf(sql, contact_id)}) source
    cross join lateral (${newest(isAtSource)}) found
    order by found.id desc limit ${paging.limit + 1}`
  return sql<NotificationRow[]>`${selection(sql, ofContact, isOperator)}`
}

/**
 * Where a contact's messages are filed. A destination that several contacts share gets one message, under one
 * of them. Ids sort by time, so `since_id` leaves out what was sent before the contact had that destination.
 */
const sourcesOf = (sql: Sql, contactId: string) => sql`
  select ${contactId}::uuid as contact, null::text as shared, null::uuid as since_id
  union all
  select other.contact_id, own.address, own.id from contact_methods own
  join contact_methods other on other.customer_id = own.customer_id and other.address = own.address
  where own.customer_id = (select customer_id from contacts where id = ${contactId})
    and own.contact_id = ${contactId} and other.contact_id <> own.contact_id`

/** If `whose` is null, notifications to the operator are included. */
export async function findNotifications(sql: Sql, whose: Whose, ids: string[]): Promise<NotificationRow[]> {
  const rows = sql`
    select * from pages
    where id = any(${ids}::uuid[]) and customer_id is not null and kind <> 'reply_answer'
      and ${whose === null ? sql`true` : sql`customer_id = ${whose} and recipient <> 'operator'`}`
  return sql<NotificationRow[]>`${selection(sql, rows, whose === null)}`
}

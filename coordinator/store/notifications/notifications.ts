/** Reads the notification log. Sending is in outbox.ts. */

import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { DeliveryState } from '../../core/notifications/receipts.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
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
> &
  Narrowed<Tables['pages'], { customer_id: string; channel: ChannelKind; delivery: DeliveryState | null }> & {
    contact_name: string | null
  }

const columns = (sql: Sql) => sql`
  id, customer_id, incident_id, finding_id, kind, step, round, recipient,
  contact_method_id, channel, address, text,
  state, delivery, due_at, accepted_at, gateway, provider_id, attempts, last_error,
  (select c.name from contact_methods cm
    join contacts c on (c.customer_id, c.id) = (cm.customer_id, cm.contact_id)
    where (cm.customer_id, cm.id) = (pages.customer_id, pages.contact_method_id)) as contact_name`

/** Customers do not see notifications to the operator, which are about the installation. */
export async function listNotifications(
  sql: Sql,
  reader: { whose: Whose; rights: 'operator' | 'customer' },
  { incident_id, finding_id }: { incident_id?: string; finding_id?: string },
  paging: Paging,
): Promise<NotificationRow[]> {
  // A summary is one message, however many incidents it is about.
  const isSentItself = sql`merged_into is null`
  return sql<NotificationRow[]>`
    select ${columns(sql)} from pages
    where ${ofCustomer(sql, reader.whose)} and ${olderThan(sql, paging)}
      and ${reader.rights === 'operator' ? sql`true` : sql`recipient <> 'operator'`}
      and ${incident_id === undefined ? isSentItself : sql`incident_id = ${incident_id}`}
      and ${finding_id === undefined ? sql`incident_id is not null` : sql`finding_id = ${finding_id}`}
    order by id desc limit ${paging.limit + 1}`
}

/** If `whose` is null, notifications to the operator are included. */
export async function findNotifications(sql: Sql, whose: Whose, ids: string[]): Promise<NotificationRow[]> {
  return sql<NotificationRow[]>`
    select ${columns(sql)} from pages
    where id = any(${ids}::uuid[]) and customer_id is not null and kind <> 'reply_answer'
      and ${whose === null ? sql`true` : sql`customer_id = ${whose} and recipient <> 'operator'`}`
}

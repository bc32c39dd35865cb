/** The incidents that a message has shown to its recipient. */
import type { Sql } from '../db/connection.ts'
import { namedDomain } from '../monitors/monitor-columns.ts'
import { mayBeDelivered } from '../notifications/outbox.ts'
import type { Tables } from '../tables.ts'
import { policyIdOf } from './subjects.ts'

export type ShownIncident = Pick<Tables['incidents'], 'customer_id' | 'id' | 'monitor_id' | 'code'> & {
  monitor_name: string
  domain: string | null
  customer_name: string
  server: string | null
  /** Otherwise only the page behind its link shows the incident. */
  is_in_message: boolean
  /** The rest is about the escalation of the message's owner. */
  is_acknowledged: boolean
  policy_id: string | null
  /** A step has come to the destination, or to another one of its contact. */
  has_come_to_them: boolean
}

/** The most incidents that the page behind a link lists, and that the API acknowledges at once. */
export const groupMax = 500

/**
 * Those that are open, and the later flaps for which the message stands. `withUpdates` adds those that later
 * messages to the same destination listed together with them.
 */
export const listShown = (sql: Sql, messageId: string, contactId: string | null, withUpdates: boolean) =>
  sql<ShownIncident[]>`
    with own as (
      select customer_id, address, created_at, coalesce(listed, '{}') || incident_id
        || array(select incident_id from pages where merged_into = ${messageId} and kind = 'down') as ids
      from pages where id = ${messageId}),
    shown as (
      select id, bool_or(is_in_message) as is_in_message from (
        select unnest(ids) as id, true as is_in_message from own
        union all
        select unnest(listed), false from own join pages p using (customer_id, address)
        where ${withUpdates}::boolean and p.created_at >= own.created_at
          and listed && own.ids[1:${groupMax}] and ${mayBeDelivered(sql)}) every
      group by id)
    select i.customer_id, i.id, i.monitor_id, i.code, m.name as monitor_name, ${namedDomain(sql)} as domain,
      c.name as customer_name, coalesce(i.server_name, i.server) as server, shown.is_in_message,
      e.acknowledged_at is not null as is_acknowledged, ${policyIdOf(sql)} as policy_id,
      coalesce(e.progress->'asked' ?| ((select address from own) || array(
        select address from contact_methods
        where customer_id = (select customer_id from own) and contact_id = ${contactId})), false)
        as has_come_to_them
    from shown
    join incidents i on i.id = shown.id and i.resolved_at is null
    join escalations e on e.subject_id = i.id and e.owner_id = (select customer_id from own)
    join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id
    join customers c on c.id = i.customer_id
    order by c.name, m.name, i.id`

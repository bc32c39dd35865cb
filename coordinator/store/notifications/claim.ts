import type { NotificationKind } from '../../core/notifications/alert.ts'
import { accountChannels, type Saturated } from '../../core/notifications/capacity.ts'
import type { Part, Sql } from '../db/connection.ts'
import { type Due, type DueRows, readNextDue, type Selection } from '../queues/due-rows.ts'
import { addressIn } from '../queues/names.ts'
import { type ClaimedNotification, isMinor } from './outbox.ts'

export const notificationsToSend: DueRows = {
  queue: 'notifications',
  table: 'pages',
  alias: 'pages',
  column: 'due_at',
  where: (sql) => sql`state in ('pending', 'sending') and merged_into is null`,
  key: (sql) => sql`pages.id`,
  nameOf: addressIn('pages'),
}

export type Claim = {
  coordinatorId: string
  leaseMs: number
  inHand: readonly string[]
  saturated: Saturated
}

/**
 * Also claims notifications that a dead coordinator was sending, and increments `doubts` because they may
 * have reached the provider. The same applies to our own claims that are not in `inHand`: the database
 * connection was lost before we received the claim or stored the outcome.
 */
export async function claimDueNotifications(
  sql: Sql,
  selection: Selection,
  claim: Claim,
): Promise<ClaimedNotification[]> {
  const { coordinatorId, leaseMs, inHand, saturated } = claim
  // Materialized, because the planner may run a plain subquery once per row. Each run would skip the rows
  // that are already locked, and so claim more notifications than are returned.
  const find = (isDue: Part) => sql<ClaimedNotification[]>`
    with due as materialized (
      select id, due_at, channel, address from pages
      where ${isDue} and ${isFree(sql, saturated)}
        and (state = 'pending'
          or claimed_until < now()
          or claimed_by = ${coordinatorId} and not id = any(${inHand}::uuid[])
          or claimed_by <> ${coordinatorId} and not exists (
            select 1 from coordinators c
            where c.id = claimed_by and c.seen_at > now() - interval '5 seconds'))
      order by due_at, id limit ${saturated.room} for no key update skip locked),
    -- One per account or destination: if it is not saturated, it has room for at least one more.
    chosen as (
      select distinct on (place) id as due_id from (
        select *, case when channel = any(${accountChannels}::text[]) then channel else address end as place
        from due) placed
      order by place, due_at, id)
    update pages set doubts = doubts + (state = 'sending')::int, attempts = attempts + 1, state = 'sending',
      hold = case when state = 'pending' then hold end,
      claimed_by = ${coordinatorId}, claimed_until = now() + ${leaseMs} * interval '1 millisecond'
    where id = any(array(select due_id from chosen))
    returning customer_id, id, about_id, incident_id, finding_id, drill_id, kind, step, round, recipient,
      contact_method_id, channel, address, facts, text, attempts, doubts, queued_by, receipts, listed[1:1],
      hold, created_at as created_ms,
      (extract(epoch from now() - created_at) * 1000)::float8 as age_ms`
  const canWait = sql`(hold is not null or ${isMinor(sql)})`
  // Always search from the head of the queue, so that a notification committed late keeps its position.
  const claimed = await selection.inTurn(
    (isDue) => find(sql`${isDue} and not ${canWait}`),
    () => 0,
  )
  // Thousands of held warnings may be due for another look just when their outages are confirmed.
  return claimed.length > 0 ? claimed : await find(sql`${selection.isDue} and ${canWait}`)
}

/** Sent in this order, after all other kinds. Timestamps and ids need not follow the commit order. */
const laterKinds: NotificationKind[] = [
  'diagnosis',
  'acknowledged',
  'reminder',
  'resolved',
  'unconfirmed_resolved',
  'fleet_over',
  'blind_resolved',
  'warning_cleared',
  'fault_over',
]
const sendOrderOf = (sql: Sql, table: string) =>
  sql`(coalesce(array_position(${laterKinds}::text[], ${sql(table)}.kind), 0), ${sql(table)}.id)`

/** Replaces the operator's null customer id, so that a hash lookup can skip a busy destination's backlog. */
const operatorId = '00000000-0000-0000-0000-000000000000'

/** True if there is capacity, the destination is not on hold, and no earlier notification must go first. */
function isFree(sql: Sql, { channels, customers, destinations, allCustomers, minor }: Saturated): Part {
  const owner = sql`case recipient when 'operator' then ${operatorId}::uuid else customer_id end`
  const waitsFor = (subject: Part) => sql`exists (
    select from pages earlier
    where ${subject} and earlier.address = pages.address and earlier.state in ('pending', 'sending')
      and earlier.merged_into is null and earlier.customer_id is not distinct from pages.customer_id
      and ${sendOrderOf(sql, 'earlier')} < ${sendOrderOf(sql, 'pages')} offset 0)`
  return sql`
    (address, ${owner}) not in (
      select address, coalesce(customer_id, ${operatorId}::uuid) from destination_states
      where held_until > now()
      union all
      select address, coalesce(owner, ${operatorId}::uuid)
      from jsonb_to_recordset(${sql.json(destinations)}) as busy (address text, owner uuid))
    and (recipient = 'operator' or channel <> all(${channels}::text[]) and (
      channel = any(${accountChannels}::text[])
      or not ${allCustomers}::boolean and customer_id <> all(${customers}::uuid[])))
    and not (${isMinor(sql)}
      and (channel = any(${minor?.channels ?? []}::text[])
        or address = any(${minor?.addresses ?? []}::text[])))
    and not ${waitsFor(
      sql`coalesce(earlier.incident_id, earlier.finding_id) = coalesce(pages.incident_id, pages.finding_id)`,
    )}
    -- The opening may be filed under an incident.
    and not (kind = 'warning_cleared' and ${waitsFor(sql`earlier.finding_id = pages.finding_id`)})
    and not (kind in ('unreached', 'unreached_over')
      and ${waitsFor(sql`earlier.kind in ('unreached', 'unreached_over')`)})`
}

/** Ignores overdue rows that could not be claimed. They wait for a send to finish, or for the next poll. */
export const nextNotificationDue = (sql: Sql): Promise<Due | null> =>
  readNextDue(sql, notificationsToSend, sql`state = 'pending' and due_at > now()`)

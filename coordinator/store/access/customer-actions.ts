import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import { signatureOf } from '../../core/access/signature.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { settingColumns } from '../monitors/monitor-columns.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { customerName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'

export type CustomerAction = Pick<
  Tables['customer_actions'],
  'customer_id' | 'action' | 'actor' | 'until_at'
> &
  Partial<Pick<Tables['customer_actions'], 'staff_actor' | 'actor_id'>>

export function signedBy(person: Parameters<typeof signatureOf>[0]) {
  const { by, staff_actor = null, by_id, staff_id } = signatureOf(person)
  return { actor: by, staff_actor, actor_id: staff_id ?? by_id ?? null }
}

/**
 * Replaces the customer's pending action, if there is one. False if that must finish first, because pausing
 * and suspending do not undo each other.
 */
export async function saveCustomerAction(sql: Sql, action: CustomerAction): Promise<boolean> {
  const { count } = await sql`
    insert into customer_actions (customer_id, action, actor, staff_actor, actor_id, until_at,
      requested_at, continued_at)
    values (${action.customer_id}, ${action.action}, ${action.actor}, ${action.staff_actor ?? null},
      ${action.actor_id ?? null}, ${action.until_at}, clock_timestamp(), now())
    on conflict (customer_id) do update set action = excluded.action, actor = excluded.actor,
      staff_actor = excluded.staff_actor, until_at = excluded.until_at, requested_at = excluded.requested_at,
      actor_id = excluded.actor_id, last_monitor_id = null
    where excluded.action = 'delete'
      or (excluded.action in ('pause', 'resume')) = (customer_actions.action in ('pause', 'resume'))`
  return count > 0
}

export const customerActions: DueRows = {
  queue: 'customer actions',
  table: 'customer_actions',
  alias: 'a',
  column: 'continued_at',
  key: (sql) => sql`a.customer_id`,
  nameOf: customerName,
}

/** Locks the action that has waited longest. */
export const claimCustomerActions = (sql: Sql, { isDue }: Selection): Promise<CustomerAction[]> =>
  sql<CustomerAction[]>`
    select customer_id, action, actor, staff_actor, actor_id, until_at from customer_actions a where ${isDue}
    order by continued_at limit 1 for update skip locked`

export async function lockCustomerAction(sql: Sql, customerId: string): Promise<CustomerAction | undefined> {
  const [action] = await sql<CustomerAction[]>`
    select customer_id, action, actor, staff_actor, actor_id, until_at from customer_actions
    where customer_id = ${customerId}
    for update`
  return action
}

/** The `monitors m` that the saved action has yet to change. Singly paused monitors keep their pause. */
function remaining(sql: Sql, { customer_id, action }: CustomerAction) {
  const saved = sql`from customer_actions where customer_id = ${customer_id}`
  const applies = {
    pause: sql`m.deleted_at is null and m.created_at <= (select requested_at ${saved})
      and (m.pause is null or 'true' in (m.pause->>'with_customer', m.pause->>'with_suspension'))`,
    resume: sql`m.pause is not null and m.pause->>'with_customer' = 'true'`,
    suspend: sql`m.deleted_at is null and m.pause is null`,
    unsuspend: sql`m.pause is not null and m.pause->>'with_suspension' = 'true'`,
    // Monitors that were deleted earlier still refer to their policy and mail system.
    delete: sql`(m.deleted_at is null or m.escalation_policy_id is not null or m.mail_system_id is not null)`,
  }
  return sql`m.customer_id = ${customer_id} and ${applies[action]}
    and m.id > (select coalesce(last_monitor_id, '00000000-0000-0000-0000-000000000000') ${saved})`
}

export async function countRemainingMonitors(sql: Sql, action: CustomerAction): Promise<number> {
  return only(await sql<{ count: number }[]>`select count(*) from monitors m where ${remaining(sql, action)}`)
    .count
}

export const lockRemainingMonitors = (sql: Sql, action: CustomerAction, limit: number) =>
  sql<(MonitorSettings & MonitorKey & { is_deleted: boolean })[]>`
    select m.id, m.customer_id, m.deleted_at is not null as is_deleted, ${settingColumns(sql)} from monitors m
    where ${remaining(sql, action)}
    order by m.id limit ${limit} for no key update`

export async function advanceCustomerAction(sql: Sql, last: MonitorKey): Promise<void> {
  await sql`
    update customer_actions set last_monitor_id = ${last.id}, continued_at = now()
    where customer_id = ${last.customer_id}`
}

export async function endCustomerAction(sql: Sql, customerId: string): Promise<void> {
  await sql`delete from customer_actions where customer_id = ${customerId}`
}

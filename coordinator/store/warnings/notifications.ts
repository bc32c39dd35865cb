import { teamId } from '../../core/access/team.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import { keywordKinds } from '../../core/warnings/kinds.ts'
import type { Opening } from '../../core/warnings/notify.ts'
import { escalatesOnceMs } from '../../core/warnings/summary.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { teamPolicyOf } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { disabledReason } from '../notifications/destinations.ts'
import type { OfMonitor } from './reviews.ts'
import type { StoredWarning } from './warnings.ts'

type OfWarning = Pick<StoredWarning, 'id'>

const openingKinds = ['warning', 'fault', ...keywordKinds]

/** For `pages`: it reports that a warning opened, and has arrived, may have arrived, or is still queued. */
export const isOpening = (sql: Sql) =>
  sql`kind = any(${openingKinds}::text[]) and (state not in ('failed', 'cancelled') or doubts > 0)`

const openings = (sql: Sql, { id }: { id: string }) =>
  sql`pages where finding_id = ${id} and ${isOpening(sql)}`

/** The contact methods that were notified of the warning, if they still exist and are enabled. */
export const readWarned = (sql: Sql, warning: OfWarning) =>
  sql<(Destination & { owner_id: string })[]>`
    select m.customer_id as owner_id, m.id as recipient, m.id as contact_method_id, m.kind as channel,
      m.address
    from contact_methods m
    where ${disabledReason(sql, 'm')} is null and (m.customer_id, m.id, m.address) in (
      select customer_id, contact_method_id, address from ${openings(sql, warning)})
    order by m.id`

/** The newest opening to each of the operator's destinations, with the customer that it was about. */
export const readOperatorOpenings = (sql: Sql, { id }: OfWarning) =>
  sql<(Opening & { customer_id: string | null })[]>`
    select distinct on (address) address, customer_id, created_at as written_ms,
      (state = 'failed' and doubts = 0 or state = 'accepted' and delivery = 'failed') is true as has_failed,
      state = 'accepted' as is_sent, (facts ? 'code') is true as has_code
    from pages
    where finding_id = ${id} and recipient = 'operator' and kind = any(${openingKinds}::text[])
      and (state <> 'cancelled' or doubts > 0)
    order by address, created_at desc`

/** Cancels queued notifications. Returns true if somebody may already have been notified of the warning. */
export async function cancelNotifications(sql: Sql, warning: OfWarning): Promise<boolean> {
  // A summary is still needed for its other warnings.
  await sql`
    update pages set state = 'cancelled', hold = null
    where finding_id = ${warning.id} and state = 'pending' and merged_into is null
      and facts->'summary' is null`
  return (await sql`select from ${openings(sql, warning)} limit 1`).length > 0
}

/** True if the same condition was sent for another monitor of this policy, and has not been cleared there. */
export async function isSentForOtherMonitor(
  sql: Sql,
  { customer_id, monitor_id, kind, key }: Warning & OfMonitor,
  policyId: string,
): Promise<boolean> {
  const rows = await sql`
    select from findings f join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
    where f.customer_id = ${customer_id} and f.kind = ${kind} and f.key = ${key} and f.notified
      and f.monitor_id <> ${monitor_id}
      and coalesce(m.escalation_policy_id, ${teamPolicyOf(sql)}) = ${policyId}
    limit 1`
  return rows.length > 0
}

/** True if another warning of this kind, which opened at about the same time, escalates by the policy. */
export async function isOtherEscalating(
  sql: Sql,
  { id, kind, opened_ms }: Warning,
  policy: { id: string; customer_id: string },
): Promise<boolean> {
  const rows = await sql`
    select from findings f join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
    where f.kind = ${kind} and f.escalates and f.closed_at is null and f.notified and f.id <> ${id}
      and ${policy.customer_id === teamId ? sql`true` : sql`f.customer_id = ${policy.customer_id}`}
      and f.opened_at between ${opened_ms - escalatesOnceMs} and ${opened_ms + escalatesOnceMs}
      and coalesce(m.escalation_policy_id, ${teamPolicyOf(sql)}) = ${policy.id}
    limit 1`
  return rows.length > 0
}

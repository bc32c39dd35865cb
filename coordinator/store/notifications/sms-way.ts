/** Evidence of whether this installation can send SMS. */

import type { OperatorSmsTest, StuckNotifications } from '../../core/sms/delivery.ts'
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import { disabledReason } from './destinations.ts'

/** Enough for any realistic number of gateways and consecutive tests. */
const testsRead = 50

/** The test SMS sent to this operator phone, newest first. */
export async function listOperatorTests(
  sql: Sql,
  phone: string | null,
): Promise<(OperatorSmsTest & { id: string; state: string })[]> {
  if (phone === null) return []
  return await sql<(OperatorSmsTest & { id: string; state: string })[]>`
    select id, state, created_at as created_ms, attempts, arrived from sms_tests
    where customer_id is null and address = ${phone}
    order by id desc limit ${testsRead}`
}

/** By then every gateway has been tried more than once. */
const stuckAfter = (sql: Sql) => sql`now() - interval '2 minutes'`

/**
 * SMS that were attempted but not accepted, and are newer than the last accepted one. A single wrong phone
 * number does not mean that the gateways are failing.
 */
export async function readStuckNotifications(sql: Sql): Promise<StuckNotifications | null> {
  const [row] = await sql<{ count: number; since_ms: number | null; error: string | null }[]>`
    select count(*)::int as count, min(created_at) as since_ms, min(last_error) as error from pages
    where state in ('pending', 'sending') and attempts > 1 and last_error is not null and channel = 'sms'
      and created_at < ${stuckAfter(sql)}
      and created_at > coalesce(
        (select max(accepted_at) from pages where accepted_at is not null and channel = 'sms'), '-infinity')`
  const { count = 0, since_ms = null, error = null } = row ?? {}
  return count === 0 || since_ms === null ? null : { count, since_ms, error: error ?? '' }
}

export async function countedDomains(sql: Sql): Promise<number> {
  const [row] = await sql<Pick<Tables['fleet'], 'watched'>[]>`select watched from fleet`
  return row?.watched ?? 0
}

/** Whether any contact can be alerted without SMS. */
export async function hasOtherChannels(sql: Sql, withoutAccount: readonly string[]): Promise<boolean> {
  const rows = await sql`
    select from contact_methods m
    where kind <> 'sms' and kind <> all(${withoutAccount as string[]}::text[])
      and ${disabledReason(sql, 'm')} is null
    limit 1`
  return rows.length > 0
}

/** Compares a customer's SMS in the last 24 hours with its allowance. Alerts are never held back. */

import { teamId } from '../../core/access/team.ts'
import type { SmsOverage } from '../../core/warnings/evidence.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { isOfDrill } from './outbox.ts'
import { hasLeft } from './tests.ts'

const aDayAgo = (sql: Sql) => sql`now() - interval '24 hours'`

/** SMS to the customer's contacts. Notifications to the operator do not count, and neither do drills. */
const acceptedNotifications = (sql: Sql) => sql`
  select customer_id, count(*)::int as sms from pages
  where accepted_at > ${aDayAgo(sql)} and recipient <> 'operator' and channel = 'sms' and merged_into is null
    and not ${isOfDrill(sql)}
  group by customer_id`

/** The customers that exceeded their allowance, the largest excess first. */
export function listSmsOverages(sql: Sql): Promise<SmsOverage[]> {
  return sql<SmsOverage[]>`
    select c.id as customer_id, c.name, l.name as service_level, p.sms, l.sms_per_day,
      latest.id as incident_id, latest.code
    from (${acceptedNotifications(sql)}) p
    join customers c on c.id = p.customer_id
    join service_levels l on l.id = c.service_level_id
    left join lateral (
      select i.id, i.code from pages sent
      join incidents i on i.customer_id = sent.customer_id and i.id = sent.incident_id
      where p.sms > l.sms_per_day and sent.customer_id = c.id and sent.accepted_at > ${aDayAgo(sql)}
        and sent.recipient <> 'operator'
      order by sent.accepted_at desc limit 1) latest on true
    where p.sms > l.sms_per_day
    order by p.sms - l.sms_per_day desc, c.id`
}

/** How many test SMS the customer may still send today. Notifications and tests share the allowance. */
export const smsLeftForTests = (sql: Sql, customerId: string): Promise<number> =>
  smsLeft(sql, customerId, true)

async function smsLeft(sql: Sql, customerId: string, withDrills: boolean): Promise<number> {
  const [row] = await sql<{ left: number }[]>`
    select l.sms_per_day - (
      select count(*)::int from pages p
      where p.customer_id = c.id and p.accepted_at > ${aDayAgo(sql)} and p.recipient <> 'operator'
        and p.channel = 'sms' and p.merged_into is null and (${withDrills} or not ${isOfDrill(sql, 'p')})) - (
      select count(*)::int from sms_tests t
      where t.customer_id = c.id and t.created_at > ${aDayAgo(sql)} and t.channel = 'sms'
        and ${hasLeft(sql)}) as left
    from customers c
    join service_levels l on l.id = c.service_level_id
    where c.id = ${customerId}`
  return row?.left ?? 0
}

/** The team has no service level. Its alerts do not count, because one outage could use this up. */
export const teamWarningsPerDay = 50

/** Also counts what is queued, or a burst of warnings would exceed the allowance. Drills take none of it. */
export async function smsLeftForWarnings(sql: Sql, ownerId: string): Promise<number> {
  const isTeam = ownerId === teamId
  const { count } = only(
    await sql<{ count: number }[]>`
      select count(*)::int from pages
      where customer_id = ${ownerId} and recipient <> 'operator' and channel = 'sms' and merged_into is null
        and not ${isOfDrill(sql)}
        and (state in ('pending', 'sending') and ${isTeam ? sql`kind = 'warning'` : sql`true`}
          or ${isTeam} and kind = 'warning' and accepted_at > ${aDayAgo(sql)})`,
  )
  return Math.max(0, (isTeam ? teamWarningsPerDay : await smsLeft(sql, ownerId, false)) - count)
}

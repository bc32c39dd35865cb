import type { Sql } from '../../../store/db/connection.ts'
import type { DueRows, Selection } from '../../../store/queues/due-rows.ts'
import { customerName } from '../../../store/queues/names.ts'
import type { Tables } from '../../../store/tables.ts'
import { type MailState, retryMs } from '../core/mail.ts'

export type DueCustomer = Pick<Tables['customers'], 'id' | 'time_zone'> & {
  due_ms: number | null
  now_ms: number
}

/** A customer whose report has no due time yet is due at once. */
export const reportsToPlan: DueRows = {
  queue: 'report schedule',
  table: 'customers',
  alias: 'c',
  column: null,
  where: (sql) => sql`report_recipients <> '{}' and (report_due_at is null or report_due_at <= now())`,
  key: (sql) => sql`c.id`,
  nameOf: customerName,
}

export const claimDueCustomers = (sql: Sql, { isDue }: Selection) => sql<DueCustomer[]>`
  select id, time_zone, report_due_at as due_ms, now() as now_ms from customers c where ${isDue}
  order by report_due_at nulls first limit 1 for no key update skip locked`

export async function planMail(
  sql: Sql,
  customerId: string,
  { month, due_ms }: { month: string | null; due_ms: number },
): Promise<void> {
  await sql`update customers set report_due_at = ${due_ms} where id = ${customerId}`
  if (month !== null)
    await sql`
      insert into report_mails (customer_id, month) values (${customerId}, ${month}) on conflict do nothing`
}

export type ClaimedMail = Pick<Tables['report_mails'], 'customer_id' | 'month' | 'attempts'> & {
  waited_ms: number
  recipients: string[]
}

export const reportsToSend: DueRows = {
  queue: 'reports',
  table: 'report_mails',
  alias: 'm',
  column: 'due_at',
  where: (sql) => sql`state = 'pending'`,
  key: (sql) => sql`m.customer_id || ' ' || m.month`,
  nameOf: (sql, key) => customerName(sql, key.split(' ')[0] ?? ''),
}

/** Also schedules a retry, in case this coordinator dies before sending. */
export const claimMails = (sql: Sql, { isDue }: Selection): Promise<ClaimedMail[]> =>
  sql<ClaimedMail[]>`
    update report_mails r set attempts = attempts + 1, due_at = now() + ${retryMs} * interval '1 millisecond'
    where (customer_id, month) = (
      select customer_id, month from report_mails m where ${isDue}
      order by due_at limit 1 for update skip locked)
    returning customer_id, month, attempts, date_part('epoch', now() - created_at) * 1000 as waited_ms,
      (select report_recipients from customers where id = r.customer_id) as recipients`

/** False if another coordinator has claimed it since. */
export async function recordMail(
  sql: Sql,
  { customer_id, month, attempts }: ClaimedMail,
  state: MailState,
  response: string,
): Promise<boolean> {
  const { count } = await sql`
    update report_mails set state = ${state}, response = ${response}
    where customer_id = ${customer_id} and month = ${month} and attempts = ${attempts}`
  return count > 0
}

export type MonthlyReportMail = Pick<Tables['report_mails'], 'customer_id' | 'state' | 'response'>

export const readMails = (sql: Sql, customerIds: string[], month: string) => sql<MonthlyReportMail[]>`
  select customer_id, state, response from report_mails
  where customer_id = any(${customerIds}::uuid[]) and month = ${month}`

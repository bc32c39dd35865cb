/** Evidence of whether this installation can send SMS. */

import type { OperatorSmsTest } from '../../core/operations/readiness/facts.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import { disabledReason } from './destinations.ts'

/** Enough for any realistic number of consecutive tests. */
const testsRead = 50

/** The operator's test SMS to this phone, and anybody's that arrived there. Newest first. */
export async function listOperatorTests(sql: Sql, phone: string | null): Promise<OperatorSmsTest[]> {
  if (phone === null) return []
  return await sql<OperatorSmsTest[]>`
    select id, state, created_at as created_ms, arrived from sms_tests
    where address = ${phone} and (customer_id is null or arrived)
    order by id desc limit ${testsRead}`
}

const lastAnswer = (sql: Sql, address: Part, isOwn: Part) => sql`(
  select p.answered_at from pages p
  where p.address = ${address} and p.answered_at is not null and (${isOwn}) is true
  order by p.answered_at desc limit 1)`

/** When a notification to a contact's method was last answered. Takes the alias of `contact_methods`. */
export const methodAnsweredAt = (sql: Sql, method: string) =>
  lastAnswer(
    sql,
    sql`${sql(method)}.address`,
    sql`p.customer_id = ${sql(method)}.customer_id and p.recipient <> 'operator'`,
  )

/** The last answer from each of the operator's addresses, also as a contact: it is the same phone. */
export async function readOperatorAnswers(sql: Sql, addresses: string[]): Promise<Map<string, number>> {
  const rows = await sql<{ address: string; at_ms: number | null }[]>`
    select own.address, ${lastAnswer(sql, sql`own.address`, sql`true`)} as at_ms
    from unnest(${addresses}::text[]) as own (address)`
  return new Map(rows.flatMap(({ address, at_ms }) => (at_ms === null ? [] : [[address, at_ms] as const])))
}

/** When the latest test SMS that arrived at each of these phones was sent. */
export async function readReceivedTests(sql: Sql, addresses: string[]): Promise<Map<string, number>> {
  const rows = await sql<{ address: string; at_ms: number | null }[]>`
    select address, test_received_at(address) as at_ms from unnest(${addresses}::text[]) as own (address)`
  return new Map(rows.flatMap(({ address, at_ms }) => (at_ms === null ? [] : [[address, at_ms] as const])))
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

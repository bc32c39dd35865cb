/** Test SMS. Each is stored before it is sent. */
import type { EarlierTest } from '../../core/sms/test-sms.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, only, type Paging, type Whose } from '../db/listing.ts'

export type SmsTestState = 'sending' | 'accepted' | 'not_accepted' | 'unknown'
export type SmsTestAttempt = { gateway: string; outcome: string; said: string | null }

export type SmsTestRow = {
  id: string
  /** Null: to the operator's phone. */
  customer_id: string | null
  address: string
  state: SmsTestState
  attempts: SmsTestAttempt[]
  created_at: number
  arrived: boolean | null
  answered_at: number | null
}

/** Far longer than a gateway may take to answer: the sender is gone, and nobody sends the test again. */
const isAbandoned = (sql: Sql) => sql`state = 'sending' and created_at < now() - interval '3 minutes'`

const columns = (sql: Sql) => sql`
  id, customer_id, address, case when ${isAbandoned(sql)} then 'unknown' else state end as state, attempts,
  created_at, arrived, answered_at`

/**
 * The lock is held until the transaction ends, so that tests of one phone are counted one after the other.
 */
export async function lockTestsOf(sql: Sql, address: string): Promise<EarlierTest[]> {
  await sql`select pg_advisory_xact_lock(hashtext('sms_tests'), hashtext(${address}))`
  return await sql<EarlierTest[]>`
    select created_at as created_ms, state <> 'not_accepted' as may_have_reached from sms_tests
    where address = ${address}
    order by id desc limit 100`
}

export async function insertSmsTest(
  sql: Sql,
  test: Pick<SmsTestRow, 'id' | 'customer_id' | 'address'>,
): Promise<SmsTestRow> {
  return only(await sql<SmsTestRow[]>`insert into sms_tests ${sql({ ...test })} returning ${columns(sql)}`)
}

export async function endSmsTest(
  sql: Sql,
  id: string,
  { state, attempts }: Pick<SmsTestRow, 'state' | 'attempts'>,
): Promise<SmsTestRow> {
  return only(
    await sql<SmsTestRow[]>`
      update sms_tests set state = ${state}, attempts = ${sql.json(attempts)}
      where id = ${id}
      returning ${columns(sql)}`,
  )
}

export async function answerSmsTest(sql: Sql, id: string, arrived: boolean): Promise<SmsTestRow> {
  return only(
    await sql<SmsTestRow[]>`
      update sms_tests set arrived = ${arrived}, answered_at = now()
      where id = ${id}
      returning ${columns(sql)}`,
  )
}

/** What a person has reported is kept. */
export async function noteTestReceipt(sql: Sql, id: string, arrived: boolean): Promise<void> {
  await sql`
    update sms_tests set arrived = ${arrived}, answered_at = now()
    where id = ${id} and arrived is null`
}

export async function saveTestLink(sql: Sql, id: string, tokenHash: string): Promise<void> {
  await sql`update sms_tests set token_hash = ${tokenHash} where id = ${id}`
}

export async function findTestByLink(sql: Sql, tokenHash: string): Promise<SmsTestRow | undefined> {
  const [row] = await sql<SmsTestRow[]>`
    select ${columns(sql)} from sms_tests
    where token_hash = ${tokenHash} and created_at > now() - interval '7 days'`
  return row
}

export async function listSmsTests(sql: Sql, whose: Whose, paging: Paging): Promise<SmsTestRow[]> {
  return await sql<SmsTestRow[]>`
    select ${columns(sql)} from sms_tests
    where ${ofCustomer(sql, whose)} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`
}

export async function findSmsTest(sql: Sql, whose: Whose, id: string): Promise<SmsTestRow | undefined> {
  const [row] = await sql<SmsTestRow[]>`
    select ${columns(sql)} from sms_tests
    where id = ${id} and ${ofCustomer(sql, whose)}`
  return row
}

/** Test messages on all channels. Each is stored before it is sent. */
import { storable } from '../../../common/storable.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { Receipt } from '../../core/notifications/receipts.ts'
import type { EarlierTest } from '../../core/notifications/test-limits.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, only, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'

export type TestRow = Pick<
  Tables['sms_tests'],
  'id' | 'address' | 'state' | 'outcome' | 'response' | 'created_at' | 'arrived' | 'answered_at'
> &
  Narrowed<
    Tables['sms_tests'],
    {
      channel: ChannelKind
      attempts: { gateway: string; outcome: string; said: string | null }[]
      receipt: Receipt | null
    }
  > & {
    /** Null for a test to the operator. */
    customer_id: Tables['sms_tests']['customer_id']
  }

/** Far longer than a gateway may take to respond, so the sender has died. Tests are never retried. */
const isAbandoned = (sql: Sql) => sql`state = 'sending' and created_at < now() - interval '3 minutes'`

const columns = (sql: Sql) => sql`
  id, customer_id, address, case when ${isAbandoned(sql)} then 'unknown' else state end as state, attempts,
  channel, outcome, response, created_at, arrived, answered_at, receipt`

/** Only such a test counts towards a daily limit. One whose sender has died stays in the state `sending`. */
export const hasLeft = (sql: Sql) =>
  sql`(state in ('accepted', 'sending') or arrived is true or attempts @> '[{"outcome": "queued"}]')`

export type NewTest = Pick<TestRow, 'id' | 'customer_id' | 'channel' | 'address'> &
  Partial<Pick<Tables['sms_tests'], 'contact_id'>>

/** The lock is held until the transaction ends, so that concurrent tests are counted one at a time. */
export async function lockEarlierTests(sql: Sql, { customer_id, address }: NewTest): Promise<EarlierTest[]> {
  await sql`select pg_advisory_xact_lock(hashtext('test_messages'))`
  return await sql<EarlierTest[]>`
    select * from (
      select created_at as created_ms, channel, state <> 'not_accepted' as may_have_arrived,
        ${hasLeft(sql)} as has_left,
        customer_id is not distinct from ${customer_id}::uuid as is_of_customer,
        lower(address) = lower(${address}) as is_to_address
      from sms_tests where created_at > now() - interval '24 hours') recent
    where is_of_customer or is_to_address order by created_ms desc`
}

export const insertTest = async (sql: Sql, test: NewTest): Promise<TestRow> =>
  only(await sql<TestRow[]>`insert into sms_tests ${sql({ ...test })} returning ${columns(sql)}`)

type TestEnd = Pick<TestRow, 'outcome' | 'response' | 'attempts'> &
  Pick<Tables['sms_tests'], 'gateway_fingerprint'>

export async function endTest(sql: Sql, id: string, end: TestEnd) {
  const { outcome, response, attempts, gateway_fingerprint } = end
  const state = outcome === 'accepted' || outcome === 'unknown' ? outcome : 'not_accepted'
  return only(
    await sql<TestRow[]>`
      update sms_tests set state = ${state}, outcome = ${outcome}, response = ${response},
        attempts = ${sql.json(attempts)}, gateway_fingerprint = ${gateway_fingerprint}
      where id = ${id} returning ${columns(sql)}`,
  )
}

export async function answerSmsTest(sql: Sql, id: string, arrived: boolean): Promise<TestRow> {
  return only(
    await sql<TestRow[]>`
      update sms_tests set arrived = ${arrived}, answered_at = now()
      where id = ${id}
      returning ${columns(sql)}`,
  )
}

/** Does not overwrite what a person has reported. */
export async function noteTestReceipt(sql: Sql, id: string, receipt: Receipt): Promise<void> {
  await sql`
    update sms_tests set receipt = ${sql.json(storable(receipt))},
      arrived = coalesce(arrived, ${receipt.delivery === 'delivered'}),
      answered_at = coalesce(answered_at, now())
    where id = ${id} and receipt is null`
}

export async function saveTestLink(sql: Sql, id: string, tokenHash: string): Promise<void> {
  await sql`update sms_tests set token_hash = ${tokenHash} where id = ${id}`
}

export async function findTestByLink(sql: Sql, tokenHash: string): Promise<TestRow | undefined> {
  const [row] = await sql<TestRow[]>`
    select ${columns(sql)} from sms_tests
    where token_hash = ${tokenHash} and created_at > now() - interval '7 days'`
  return row
}

export async function listSmsTests(sql: Sql, whose: Whose, paging: Paging): Promise<TestRow[]> {
  return await sql<TestRow[]>`
    select ${columns(sql)} from sms_tests
    where channel = 'sms' and ${ofCustomer(sql, whose)} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`
}

export async function findTest(sql: Sql, whose: Whose, id: string): Promise<TestRow | undefined> {
  const [row] = await sql<TestRow[]>`
    select ${columns(sql)} from sms_tests
    where id = ${id} and ${ofCustomer(sql, whose)}`
  return row
}

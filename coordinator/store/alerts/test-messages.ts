/** Test messages on the channels other than SMS. They are stored to be counted. */
import type { ChannelKind } from '../../core/alerts/channels.ts'
import type { EarlierTests } from '../../core/alerts/test-limits.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'

export type NewTestMessage = { id: string; customer_id: string | null; channel: ChannelKind; address: string }

/** The lock is held until the transaction ends, so that tests are counted one after the other. */
export async function lockEarlierTests(
  sql: Sql,
  { customer_id, address }: NewTestMessage,
): Promise<EarlierTests> {
  await sql`select pg_advisory_xact_lock(hashtext('test_messages'))`
  const isCustomers = customer_id === null ? sql`customer_id is null` : sql`customer_id = ${customer_id}`
  const mayHaveArrived = sql`outcome in ('accepted', 'unknown')`
  return only(
    await sql<EarlierTests[]>`
      select count(*) filter (where ${isCustomers})::int as of_customer,
        count(*) filter (where ${isCustomers} and channel = 'voice' and ${mayHaveArrived})::int
          as calls_of_customer,
        count(*) filter (where lower(address) = lower(${address}) and ${mayHaveArrived})::int as to_address
      from test_messages
      where (${isCustomers} or lower(address) = lower(${address}))
        and created_at > now() - interval '24 hours'`,
  )
}

export async function insertTestMessage(sql: Sql, test: NewTestMessage): Promise<void> {
  await sql`insert into test_messages ${sql(test, 'id', 'customer_id', 'channel', 'address')}`
}

export type TestOutcome = { outcome: string; response: string | null }

export async function endTestMessage(
  sql: Sql,
  id: string,
  { outcome, response }: TestOutcome,
): Promise<void> {
  await sql`update test_messages set outcome = ${outcome}, response = ${response} where id = ${id}`
}

export async function readTestOutcome(sql: Sql, id: string): Promise<TestOutcome> {
  const [row] = await sql<TestOutcome[]>`select outcome, response from test_messages where id = ${id}`
  return row ?? { outcome: 'unknown', response: null }
}

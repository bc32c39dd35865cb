/** A transaction that loses its connection fails only for its caller. */
import { once } from 'node:events'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { connect, type Sql, type SqlPool } from '../../../coordinator/store/db/connection.ts'
import { isConnectionError } from '../../../coordinator/store/db/errors.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
  await own.admin`create table marks (mark text not null)`
})
afterAll(async () => await own?.drop())

async function behindRelay(statement: string | null): Promise<{ relay: DatabaseRelay; pool: SqlPool }> {
  const relay = await DatabaseRelay.before(own.address, statement)
  const pool = connect(relay.url, {
    connectionsMax: 1,
    name: 'relayed',
    statementMsMax: 10_000,
    lockMsMax: 10_000,
  })
  onTestFinished(async () => {
    await pool.end({ timeout: 1 })
    relay.close()
  })
  return { relay, pool }
}

const mark = (sql: Sql, text: string) => sql`insert into marks values (${text})`

/** An uncatchable error, as postgres.js throws, would end the process. Vitest reports such errors. */
const failed = async (transaction: Promise<unknown>): Promise<unknown> =>
  transaction.then(
    () => expect.unreachable('committed'),
    (error: unknown) => error,
  )

test.each([
  ['before its first statement', 'begin'],
  ['in a statement', 'insert into marks'],
  ['in the commit', 'commit'],
])(
  'the database disconnects %s: it is a connection error, and the next transaction succeeds',
  async (_when, statement) => {
    const { relay, pool } = await behindRelay(statement)
    expect(await failed(pool.begin((sql) => mark(sql, statement)))).toSatisfy(isConnectionError)
    expect(relay.refusing).not.toBeNull()
    expect(await pool.begin(async (sql) => [...(await mark(sql, 'next')), 'done'])).toEqual(['done'])
    expect(await own.admin`select mark from marks where mark = ${statement}`).toEqual([])
  },
)

test.each([
  ['and it has another statement', (sql: Sql) => mark(sql, 'orphan')],
  ['and it has nothing more to do', async () => 'value'],
  [
    'and it fails for another reason',
    async () => {
      throw new Error('the work failed')
    },
  ],
])(
  'the database disconnects while the transaction awaits something else, %s: it is a connection error',
  async (_what, rest) => {
    const { relay, pool } = await behindRelay(null)
    const transaction = pool.begin(async (sql) => {
      await mark(sql, 'orphan')
      await relay.drop()
      // The pool detects the disconnect a little later.
      await once(AbortSignal.timeout(50), 'abort')
      return await rest(sql)
    })
    expect(await failed(transaction)).toSatisfy(isConnectionError)
    await once(AbortSignal.timeout(50), 'abort')
    expect(await pool.begin(async (sql) => (await sql`select 1 as one`).count)).toBe(1)
    expect(await own.admin`select mark from marks where mark = 'orphan'`).toEqual([])
  },
)

test('a transaction that throws is rolled back, and its own error is reported', async () => {
  const { pool } = await behindRelay(null)
  const transaction = pool.begin(async (sql) => {
    await mark(sql, 'rolled back')
    throw new Error('changed my mind')
  })
  await expect(transaction).rejects.toThrow('changed my mind')
  expect(await own.admin`select mark from marks where mark = 'rolled back'`).toEqual([])
})

test('a transaction that begins behind a full pipeline includes no unrelated statement', async () => {
  const pool = connect(own.address, {
    connectionsMax: 2,
    name: 'busy',
    statementMsMax: 10_000,
    lockMsMax: 10_000,
  })
  onTestFinished(() => pool.end({ timeout: 1 }))
  const reads = (count: number) => Array.from({ length: count }, () => pool`select 1`.execute())
  await Promise.all(reads(10))
  // postgres.js pipelines up to 100 statements per connection.
  for (const ahead of [199, 200, 201]) {
    await Promise.all([...reads(ahead), pool.begin((sql) => mark(sql, 'busy'))])
    await Promise.all([mark(pool, 'busy'), mark(pool, 'busy')])
  }
  expect(await own.admin`select from marks where mark = 'busy'`).toHaveLength(9)
})

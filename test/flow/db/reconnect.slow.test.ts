/** Connections that go silent, a server that cannot write, and a pooler that drops our session settings. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { setStatementTimeout } from '../../../coordinator/store/db/connection.ts'
import { asAdministrator, type Database, openDatabase } from '../../../coordinator/store/db/database.ts'
import { isConnectionError } from '../../../coordinator/store/db/errors.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { sessionsWaitingForLocks } from '../../support/database/locks.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

const customer = uuidv7(systemRuntime)
let primary: TestDatabase
beforeAll(async () => {
  primary = await freshDatabase()
})
afterAll(() => primary?.drop())

async function relayTo({ address }: TestDatabase): Promise<DatabaseRelay> {
  const relay = await DatabaseRelay.before(address, null)
  onTestFinished(() => relay.close())
  return relay
}

async function open(target = primary, query = '') {
  const relay = await relayTo(target)
  const runtime = new FakeRuntime()
  const database = await openDatabase({ address: relay.url + query, logger, runtime })
  onTestFinished(async () => {
    await relay.drop()
    await database.close()
  })
  /** Moves the clock, and lets each second's write check finish. */
  const pass = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      await runtime.advanceAsync(1_000)
      await database.ping().catch(() => {})
    }
  }
  return { relay, runtime, database, pass }
}

const outcomeOf = (work: PromiseLike<unknown>): Promise<unknown> =>
  Promise.resolve(work).then(
    () => 'succeeded',
    (error: unknown) => error,
  )

const read = (sql: Sql) => sql`select 1`
const write = (sql: Sql) => sql`delete from coordinators`
const uses: [string, string, (database: Database) => Promise<unknown>][] = [
  ['a statement', 'system', ({ system }) => read(system)],
  ['a transaction', 'system', ({ system }) => system.begin(read)],
  ['a customer transaction', 'customer', (database) => database.asCustomer(customer, read)],
]

describe('connections that silently drop packets', () => {
  test.each(uses)('%s fails within 30 s, and the next one succeeds', async (_what, pool, use) => {
    const { relay, database, pass } = await open()
    await use(database)
    relay.silence(pool)
    const stuck = outcomeOf(use(database))
    await pass(30)
    expect(await stuck).toSatisfy(isConnectionError)
    expect(await outcomeOf(use(database))).toBe('succeeded')
  })

  test('a commit that is never answered fails within 30 s', async () => {
    const { relay, database, pass } = await open()
    const worked = Promise.withResolvers<void>()
    const stuck = outcomeOf(
      database.system.begin(async (sql) => {
        await read(sql)
        relay.silence('system')
        worked.resolve()
      }),
    )
    await worked.promise
    await pass(30)
    expect(await stuck).toSatisfy(isConnectionError)
  })

  test('if all go silent, the database is not ready, then reconnects after 10 s and listens again', async () => {
    const { relay, runtime, database } = await open()
    const heard: string[] = []
    const note = (event: string) => void heard.push(event)
    await database.listen('news', note, () => note('listening'))
    await Promise.all([database.ping(), ...uses.map(([, , use]) => use(database))])
    relay.silence()
    const stuck = Promise.all(uses.map(([, , use]) => outcomeOf(use(database))))
    const ping = outcomeOf(database.ping())
    await runtime.advanceAsync(10_000)
    expect(await ping).toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
    expect((await stuck).map(isConnectionError)).toEqual([true, true, true])

    await runtime.advanceAsync(1_000)
    await database.ping()
    await expect.poll(() => heard).toEqual(['listening', 'listening'])
    await database.notify('news', 'hello')
    await expect.poll(() => heard.at(-1)).toBe('hello')
  })

  test('a transaction that has asked for more time is not cut off', async () => {
    const { database, pass } = await open()
    const waiting = Promise.withResolvers<void>()
    const finish = Promise.withResolvers<void>()
    const long = database.system.begin(async (sql) => {
      await setStatementTimeout(sql, 600_000)
      waiting.resolve()
      await finish.promise
      return await sql`show statement_timeout`
    })
    await waiting.promise
    await pass(40)
    finish.resolve()
    expect(await long).toEqual([{ statement_timeout: '10min' }])
  })
})

describe('a server that cannot write', () => {
  test('a read-only former primary is not ready, and is replaced by the new one at the same address', async () => {
    const former = await freshDatabase()
    onTestFinished(() => former.drop())
    const { relay, database, pass } = await open(former)
    const [{ name } = {}] = await former.admin`select current_database() as name`
    await former.admin.unsafe(`alter database ${name} set default_transaction_read_only = on`)
    await relay.drop()
    await expect.poll(() => outcomeOf(database.ping()).then(String)).toContain('read-only')
    await expect.poll(() => outcomeOf(write(database.system))).toMatchObject({ code: '25006' })
    expect(database.problem()).toBe('read_only')

    relay.target = primary.address
    await pass(10)
    await database.ping()
    expect(await outcomeOf(write(database.system))).toBe('succeeded')
    expect(database.problem()).toBeNull()
  })

  test('a full disk makes the database not ready, although small writes still succeed', async () => {
    const { database, pass } = await open()
    const full = `do $$ begin raise disk_full using message = 'No space left on device'; end $$`
    expect(await outcomeOf(database.system.begin((sql) => sql.unsafe(full)))).toSatisfy(isConnectionError)
    await expect(database.ping()).rejects.toThrow('No space left on device')
    expect(database.problem()).toBe('disk_full')
    await pass(15)
    expect(database.problem()).toBeNull()
  })

  test('the database stays ready when a locked queue blocks every pooled connection', async () => {
    const { database } = await open()
    const count = (sql: Sql) => sql`select count(*) from pages`
    const waiting = await primary.admin.begin(async (sql) => {
      await sql`lock table pages`
      const blocked = Array.from({ length: 8 }, () => [
        outcomeOf(count(database.system)),
        outcomeOf(count(database.sender)),
        outcomeOf(database.system.begin(count)),
      ])
      await expect.poll(() => sessionsWaitingForLocks(sql)).toBe(14)
      expect(await outcomeOf(database.ping())).toBe('succeeded')
      return blocked.flat()
    })
    await Promise.all(waiting)
  })
})

describe('a pooler that loses session settings', () => {
  test.each([
    'role',
    'app.customer',
    'statement_timeout',
    'lock_timeout',
    'idle_in_transaction_session_timeout',
  ])('without %s the start is refused, with the cause and the fix', async (parameter) => {
    const relay = await relayTo(primary)
    relay.ignoredParameters = [parameter]
    const refusal = await outcomeOf(openDatabase({ address: relay.url, logger, runtime: systemRuntime }))
    expect(refusal).toMatchObject({ code: 'CONFIG_INVALID' })
    expect(String(refusal)).toContain(`(${parameter} is `)
    expect(String(refusal)).toMatch(/PgBouncer.*point DATABASE_URL directly at PostgreSQL/)
  })

  test('a backup, which would see no rows, is refused too', async () => {
    const relay = await relayTo(primary)
    relay.ignoredParameters = ['app.customer']
    const backup = asAdministrator({ address: relay.url, logger, runtime: systemRuntime }, read)
    await expect(backup).rejects.toMatchObject({ code: 'CONFIG_INVALID' })
  })

  test('a later connection without the role runs no work, and nothing is served until it is back', async () => {
    const { relay, database, pass } = await open()
    relay.ignoredParameters = ['role']
    await relay.drop()
    const roles: unknown[] = []
    const noteRole = async (sql: Sql) => void roles.push(...(await sql`select current_user as role`))
    await expect
      .poll(() => outcomeOf(database.asCustomer(customer, noteRole)).then(String))
      .toContain('(role is ')
    await pass(2)
    expect(await outcomeOf(noteRole(database.system))).toSatisfy(isConnectionError)
    expect([database.problem(), roles]).toEqual(['wrong_session', []])

    relay.ignoredParameters = []
    await pass(10)
    await database.asCustomer(customer, noteRole)
    expect([database.problem(), roles]).toEqual([null, [{ role: 'mailscout_app' }]])
  })

  test('timeouts in DATABASE_URL still override ours', async () => {
    const { database } = await open(primary, '?statement_timeout=2min&lock_timeout=0')
    expect(await database.system.begin((sql) => sql`show statement_timeout`)).toEqual([
      { statement_timeout: '2min' },
    ])
  })
})

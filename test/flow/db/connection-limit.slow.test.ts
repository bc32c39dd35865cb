/** MAILSCOUT_DATABASE_CONNECTIONS, on a server that refuses any connection beyond its limit. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { workerProcesses } from '../../../coordinator/core/operations/connection-budget.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { type Database, openDatabase } from '../../../coordinator/store/db/database.ts'
import { openReplica } from '../../../coordinator/store/db/replica.ts'
import { openForTasks } from '../../../coordinator/store/db/task-database.ts'
import { TcpPostgres } from '../../support/database/tcp-postgres.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { firstInGate } from '../../support/thorough.ts'

const server = new TcpPostgres()
let url: string
beforeAll(async () => {
  await server.start()
  server.write({ 'pg_hba.conf': 'local all all trust\nhost all all 127.0.0.1/32 trust\n' })
  await server.stop()
  await server.start()
  await server.administer('create role hoster login createrole')
  await server.administer('create database scout owner hoster')
  url = `postgres://hoster@127.0.0.1:${server.port}/scout`
})
afterAll(() => server.remove())

const read = (sql: Sql) => sql`select pg_backend_pid() as pid`

/** Gives every pool of a coordinator and its workers more work than it has connections. */
async function fillPools(serverLimit: number, settings: Record<string, string>) {
  // The workers of an earlier test keep their idle connections.
  const endSessions = `select pg_terminate_backend(pid) from pg_stat_activity where usename = 'hoster'`
  await expect.poll(() => server.administer(endSessions)).toEqual([])
  await server.administer(`alter role hoster connection limit ${serverLimit}`)
  const { databaseReadUrl, poolSizes } = readCoordinatorConfig({ DATABASE_URL: url, ...settings })
  const database = await openDatabase({ address: url, logger, runtime, poolSizes })
  onTestFinished(() => database.close())
  await Promise.all([database.ping(), database.listen('news', () => {})])
  const replica =
    databaseReadUrl === null
      ? undefined
      : openReplica(databaseReadUrl, { database, coordinatorId: uuidOf(1), runtime, logger })
  onTestFinished(() => replica?.close())
  await replica?.check()
  const workers = Array.from({ length: workerProcesses }, () =>
    openForTasks(database.access, databaseReadUrl, () => {}),
  )
  const work = ({ system, sender, asCustomer }: Database, onReplica: Database['asCustomer'] | undefined) =>
    Array.from({ length: 8 }, () => [
      read(system),
      read(sender),
      system.begin(read),
      asCustomer(uuidOf(1), read),
      ...(onReplica === undefined ? [] : [onReplica(uuidOf(1), read)]),
    ]).flat()
  const outcomes = await Promise.allSettled([
    ...work(database, replica?.asCustomer),
    ...workers.flatMap((worker) => work(worker.database, worker.onReplica)),
  ])
  const errors = outcomes.flatMap((one) => (one.status === 'rejected' ? [String(one.reason)] : []))
  const backends = outcomes.flatMap((one) => (one.status === 'fulfilled' ? [one.value[0]?.pid] : []))
  return { errors, busyConnections: new Set(backends).size, workers }
}

// Besides the busy ones: the listener, the write check, the daily backup, and the check of a standby.
test.each(
  firstInGate(1, [
    [30, false, 27],
    [35, false, 32],
    [40, true, 36],
  ]),
)('a limit of %i is kept and used (with a standby: %s)', async (limit, hasReplica, busyConnections) => {
  const settings = { MAILSCOUT_DATABASE_CONNECTIONS: String(limit), DATABASE_READ_URL: hasReplica ? url : '' }
  expect(await fillPools(limit, settings)).toMatchObject({ errors: [], busyConnections })
})

test('without the setting, the pools have their full size', async () => {
  expect(await fillPools(-1, {})).toMatchObject({ errors: [], busyConnections: 55 })
})

test('when the server has no more connections, the error names the setting', async () => {
  const { errors } = await fillPools(35, {})
  expect(errors[0]).toMatch(/too many connections.*MAILSCOUT_DATABASE_CONNECTIONS/)
})

test('in a worker with the smallest pools, a transaction can wait for a single statement', async () => {
  const { workers } = await fillPools(30, { MAILSCOUT_DATABASE_CONNECTIONS: '30' })
  for (const { database } of workers) expect(await database.system.begin(database.nowMs)).toBeGreaterThan(0)
})

test.each([
  ['29', '', 'from 30 to'],
  ['many', '', 'from 30 to'],
  ['39', 'postgres://standby/scout', 'from 40 to'],
])('the limit %s is refused', (MAILSCOUT_DATABASE_CONNECTIONS, DATABASE_READ_URL, range) => {
  const settings = { DATABASE_URL: url, DATABASE_READ_URL, MAILSCOUT_DATABASE_CONNECTIONS }
  expect(() => readCoordinatorConfig(settings)).toThrow(`CONNECTIONS must be a whole number ${range}`)
})

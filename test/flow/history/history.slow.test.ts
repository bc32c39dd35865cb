/** Results from the first release: upgrade, roll-ups and expiry. The tests run in order. */

import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { dayMs, hourMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import { figuresOf } from '../../../coordinator/core/history/percentiles.ts'
import { within } from '../../../coordinator/core/time/spans.ts'
import { rotateWeeks } from '../../../coordinator/flow/history/history.ts'
import { loadSnapshot, openSnapshot } from '../../../coordinator/store/db/backup.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { migrationsFolder } from '../../../coordinator/store/db/migrate.ts'
import { readCoverage } from '../../../coordinator/store/history/coverage.ts'
import { readHistograms, samplesOf } from '../../../coordinator/store/history/histograms.ts'
import { defaultRetentionDays, dropOldestWeek } from '../../../coordinator/store/history/result-weeks.ts'
import { rollUpNext } from '../../support/coordinator/queues.ts'
import { emptyDatabase, freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { sessionsWaitingForLocks } from '../../support/database/locks.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { addResult } from '../../support/samples/records.ts'
import { variant } from '../../support/variant.ts'

const id = uuidOf(1)
const daysAgo = (days: number) => (Math.floor(Date.now() / dayMs) - days) * dayMs
const idAt = (ms: number) => uuidv7({ ...runtime, wallMs: () => ms })

async function addMonitor(sql: Sql): Promise<void> {
  await sql`insert into service_levels values (${id}, '', 3, 2, 60, 'seed', '{}', 0)`
  await sql`insert into customers values (${id}, 'Example', ${id})`
  await sql`insert into probes (id, name, region) values (${id}, 'eu-1', 'eu')`
  await sql`
    insert into monitors values (${id}, ${id}, 'Mail', 'roundtrip', '{"address": "a@b.example"}',
      60, 30, 10, 5, 5, 60, 3, 2, 'seed', false, null, now())`
}

const addTestTo =
  (table: string) =>
  (sql: Sql, atMs: number, rttMs: number | null, testId = idAt(atMs)) =>
    sql`
  insert into ${sql(table)} (customer_id, id, monitor_id, probe_id, region, cause, attempt, started_at,
    finished_at, outcome, rtt_ms, stages, detail)
  values (${id}, ${testId}, ${id}, ${id}, 'eu', 'slot', 1, ${atMs}, ${atMs},
    ${rttMs === null ? 'timeout' : 'ok'}, ${rttMs}, '[]', '{}')
  on conflict do nothing`
const addOldTest = addTestTo('results')
const addTest = addTestTo('full_results')
const addIncident = (sql: Sql, sinceMs: number) => sql`
  insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, resolved_at, cause,
    vantages)
  values (${id}, ${id}, ${id}, 'K7QX', 'down', ${sinceMs}, ${sinceMs}, ${sinceMs + hourMs}, '{}', '[]')`

async function rollUp({ database }: TestDatabase): Promise<void> {
  while (await rollUpNext({ database })) {}
}
const rollups = async ({ admin }: TestDatabase, period: string) =>
  (await admin`select histograms from rollups where period = ${period} order by start_at`).map(
    ({ histograms }) => histograms[id],
  )
const places = async (sql: Sql) =>
  (await sql`select tableoid::regclass::text as place from full_results order by started_at, id`).map(
    ({ place }) => (place === 'results_apart' ? 'apart' : 'week'),
  )

let upgraded: TestDatabase
let fresh: TestDatabase
let oldFile: unknown
const first = idAt(daysAgo(2))

beforeAll(async () => {
  const directory = temporaryDirectory()
  for (const name of readdirSync(migrationsFolder).sort().slice(0, 18))
    cpSync(join(migrationsFolder, name), join(directory.path, name))
  const old = await emptyDatabase()
  const options = { address: old.address, logger, runtime }
  await (await openDatabase({ ...options, migrations: directory.path })).close()
  directory.remove()
  await addMonitor(old.admin)
  await old.admin`update monitors set generation = 2`
  await addOldTest(old.admin, daysAgo(2), 1023, first)
  await addOldTest(old.admin, daysAgo(2) + 1, 1023, idAt(daysAgo(-4000)))
  await addOldTest(old.admin, daysAgo(2) + hourMs, null)
  oldFile = await old.admin`select pg_relation_filenode('results') as file`
  upgraded = { ...old, database: await openDatabase(options) }
  fresh = await freshDatabase()
  await addMonitor(fresh.admin)
})
afterAll(async () => {
  await upgraded.database.close()
  await Promise.all([upgraded.drop(), fresh.drop()])
})

test('the old table is attached unchanged, results with a wrong clock are stored apart, and no test counts twice', async () => {
  const { system } = upgraded.database
  await addTest(system, daysAgo(2), 1023, first)
  expect(await places(system)).toEqual(['week', 'apart', 'week'])
  expect(
    await system`select pg_relation_filenode(tableoid) as file from full_results where id = ${first}`,
  ).toEqual(oldFile)
})

test('its results are in the charts before any roll-up is made', async () => {
  const period = { start_ms: daysAgo(365), end_ms: daysAgo(0) }
  const rows = await readHistograms(upgraded.database.system, { id, customer_id: id }, period, dayMs)
  expect(figuresOf(samplesOf(rows))).toMatchObject({
    tests: 3,
    failed: 1,
  })
})

test('its results are rolled up, and again after a delayed one arrives', async () => {
  await Promise.all([rollUp(upgraded), rollUp(upgraded)])
  // Each may have stopped because the other held the lock. This is the next poll.
  await rollUp(upgraded)
  expect(await rollups(upgraded, 'hour')).toEqual([{ 'ok 80': 2 }, { timeout: 1 }])
  const late = { outcome: 'ok', startedMs: daysAgo(2) + hourMs, rttMs: 2047 } as const
  await addResult(upgraded.database.system, { id, customer_id: id }, { id, region: 'eu' }, late)
  await rollUp(upgraded)
  expect(await rollups(upgraded, 'hour')).toEqual([{ 'ok 80': 2 }, { timeout: 1, 'ok 88': 1 }])
  expect(await rollups(upgraded, 'day')).toEqual([{ 'ok 80': 2, 'ok 88': 1, timeout: 1 }])
})

test('its monitor was changed at some time, so the current interval creates no gaps between its results', async () => {
  const period = { start_ms: daysAgo(2), end_ms: daysAgo(1) }
  const { covered } = await readCoverage(upgraded.database.system, [{ id, customer_id: id }], period)
  expect(within(covered, period)).toEqual([period])
})

test('only a new installation drops results by default', async () => {
  expect(await defaultRetentionDays(upgraded.admin)).toBe(Number.POSITIVE_INFINITY)
  expect(await defaultRetentionDays(fresh.admin)).toBe(90)
})

test("a new week's partition takes over its results, also in a restore", async () => {
  const { admin, database } = fresh
  await addTest(admin, daysAgo(100), 1023)
  await addTest(admin, daysAgo(100) + 5 * hourMs, null)
  await addTest(admin, daysAgo(80), 1023)
  expect(await places(admin)).toEqual(['apart', 'apart', 'apart'])
  await database.system`select add_result_week(${daysAgo(100)}), add_result_week(${daysAgo(80)})`
  expect(await places(admin)).toEqual(['week', 'week', 'week'])
  const target = await freshDatabase()
  await admin.begin((from) => target.admin.begin(async (to) => loadSnapshot(to, await openSnapshot(from))))
  expect(await places(target.admin)).toEqual(['week', 'week', 'week'])
  await target.drop()
})

test('an old week is dropped once it is rolled up, and the evidence of its incident stays', async () => {
  const { admin, database } = fresh
  const sinceMs = daysAgo(100) + 5 * hourMs
  await addIncident(admin, sinceMs)
  await admin`update history set rolled_up_until = ${daysAgo(100)}`
  for (let hour = 0; hour < 24; hour++) {
    await rotateWeeks({ database, logger }, null)
    await rollUpNext({ database })
  }
  expect(await places(admin)).toHaveLength(3)
  expect(await rollups(fresh, 'hour')).toHaveLength(2)
  await admin`update history set rolled_up_until = ${daysAgo(1) - hourMs}`
  await rollUp(fresh)
  await rotateWeeks({ database, logger }, Number.POSITIVE_INFINITY)
  expect(await places(admin)).toHaveLength(3)
  await rotateWeeks({ database, logger }, null)
  expect(await places(admin)).toEqual(['apart', 'week'])
  await rotateWeeks({ database, logger }, 14)
  expect(await admin`select outcome from results`).toEqual([{ outcome: 'timeout' }])
  expect([await rollups(fresh, 'hour'), await rollups(fresh, 'day')]).toEqual([
    [],
    [{ 'ok 80': 1, timeout: 1 }],
  ])
})

test.for(['before', 'after'])(
  'a backup that starts just %s a week is dropped has its evidence',
  async (when) => {
    const source = await freshDatabase()
    onTestFinished(source.drop)
    const { admin, database } = source
    const sinceMs = daysAgo(100)
    await addMonitor(admin)
    await database.system`select add_result_week(${sinceMs})`
    await addTest(admin, sinceMs, null)
    await addIncident(admin, sinceMs)
    await admin`delete from stale_rollups`
    await admin`update history set rolled_up_until = ${daysAgo(1)}`
    const backUp = (meanwhile?: () => Promise<unknown>) =>
      admin.begin(async (sql) => {
        const { rows } = await openSnapshot(sql)
        await meanwhile?.()
        return await Array.fromAsync(rows)
      })
    const whileDropping = () =>
      database.system.begin(async (sql) => {
        await sql`select drop_result_week(14)`
        const saving = backUp()
        await expect.poll(() => sessionsWaitingForLocks(sql)).toBe(1)
        return { saving }
      })
    const saved = await (when === 'before'
      ? backUp(() => Promise.allSettled([dropOldestWeek(database.system, 14)]))
      : (await whileDropping()).saving)
    expect(saved.filter(({ table }) => table === 'full_results')).toHaveLength(1)
  },
)

variant('the time that dropped tests covered stays observed, also after a restore', async () => {
  const target = await freshDatabase()
  await fresh.admin.begin((from) =>
    target.admin.begin(async (to) => loadSnapshot(to, await openSnapshot(from))),
  )
  const day = { start_ms: daysAgo(100), end_ms: daysAgo(99) }
  const { covered } = await readCoverage(target.admin, [{ id, customer_id: id }], day)
  await target.drop()
  expect(within(covered, day)).toEqual(
    [0, 5 * hourMs].map((ms) => ({ start_ms: day.start_ms + ms, end_ms: day.start_ms + ms + 70_000 })),
  )
})

test('the application role cannot remove results in any other way', async () => {
  const { system, asCustomer } = fresh.database
  for (const table of ['full_results', 'compact_results', 'result_shapes'])
    await expect(system`delete from ${system(table)}`).rejects.toThrow('permission denied')
  await expect(system`select from results_apart`).rejects.toThrow('permission denied')
  await expect(system`select drop_result_week(1)`).rejects.toThrow('14 days at least')
  await expect(asCustomer(id, (sql) => sql`select drop_result_week(90)`)).rejects.toThrow('all customers')
})

test('a job is deleted once no result for it can arrive', async () => {
  for (const days of [7, 9])
    await fresh.admin`insert into jobs values (${id}, ${uuidOf(days)}, ${id}, ${id}, 'open', now(), ${daysAgo(days)})`
  await tidyUp(fresh.database.system)
  expect(await fresh.admin`select id from jobs`).toEqual([{ id: uuidOf(7) }])
})

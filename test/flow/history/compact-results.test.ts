/** The compact form of results, through the functions that write and read them. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { TestResult } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import { readDiskUse } from '../../../coordinator/store/embedded/disk-use.ts'
import { type AdmittedResult, pack } from '../../../coordinator/store/history/compact-form.ts'
import { insertResults } from '../../../coordinator/store/history/insert-results.ts'
import { newestResults } from '../../../coordinator/store/history/result-rows.ts'
import { listResults } from '../../../coordinator/store/history/results.ts'
import { Random } from '../../sim/random.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { randomResult } from '../../support/samples/random-results.ts'
import { addProbe } from '../../support/samples/records.ts'
import { passedTest } from '../../tools/bench/passed-test.ts'

let own: TestDatabase
let probe: { id: string; region: string }

beforeAll(async () => {
  own = await freshDatabase()
  probe = await addProbe(own.admin, 'eu')
})
afterAll(() => own?.drop())

const newId = () => uuidv7(systemRuntime)
const newMonitor = () => ({ customer_id: newId(), id: newId() })
type Monitor = ReturnType<typeof newMonitor>

const pass = ({ customer_id, id }: Monitor, changes: Partial<TestResult> = {}): AdmittedResult => ({
  ...passedTest(id, 0, Date.now()),
  customer_id,
  ...changes,
})
const store = (results: AdmittedResult[], from = probe) =>
  own.database.system.begin((sql) => insertResults(sql, from, results))
const read = (monitor: Monitor, sql: Sql = own.database.system) =>
  listResults(sql, monitor, { sinceMs: undefined, before: undefined, limit: 5000 })

async function counts({ customer_id }: Monitor) {
  const count = (table: string) =>
    own.admin`(select count(*) from ${own.admin(table)} where customer_id = ${customer_id})`
  const [row] = await own.admin`
    select ${count('full_results')} as full, ${count('compact_results')} as compact,
      ${count('result_shapes')} as shapes`
  return row
}

test.each([1n, 2n])('any accepted result reads back equal (seed %i)', async (seed) => {
  const random = new Random(seed)
  const monitor = newMonitor()
  const accept = checker(TestResult, 'RESULT_MALFORMED')
  const { customer_id } = monitor
  const results = Array.from({ length: 1000 }, () => ({
    ...accept(randomResult(random, monitor.id, Date.now())),
    customer_id,
  }))
  for (const waiting = [...results]; waiting.length > 0;)
    await store(waiting.splice(0, random.pick([1, 1, 200])))

  const expected = results.map(({ slot: _, ...result }) => ({
    ...result,
    probe_id: probe.id,
    region: 'eu',
    ingested_at: expect.closeTo(Date.now(), -6),
  }))
  const rows = await own.database.asCustomer(customer_id, (sql) => sql`select * from results`)
  const byId = new Map(rows.map((row) => [row.id, row]))
  expect(rows).toHaveLength(results.length)
  for (const result of expected) expect(byId.get(result.id)).toEqual(result)
  const listed = await read(monitor)
  const newestFirst = rows.toSorted((a, b) => b.started_at - a.started_at || (a.id < b.id ? 1 : -1))
  expect(listed.map(({ id, stages, detail }) => ({ id, stages, detail }))).toEqual(
    newestFirst.map(({ id, stages, detail }) => ({ id, stages, detail })),
  )
  expect((await counts(monitor))?.compact).toBeGreaterThan(500)
})

test('a server whose response differs every time needs only one shape', async () => {
  const random = new Random(3n)
  const monitor = newMonitor()
  for (let batch = 0; batch < 5; batch++) {
    const detail = () => ({ server_words: random.next().toString(36), mailbox_wait_ms: random.next() })
    await store(Array.from({ length: 20 }, () => pass(monitor, { detail: detail() })))
  }
  expect(await counts(monitor)).toEqual({ full: 0, compact: 100, shapes: 1 })
})

test('a probe that has moved keeps its old region in its old results', async () => {
  const monitor = newMonitor()
  await store([pass(monitor)])
  await store([pass(monitor)], { ...probe, region: 'us' })
  expect((await read(monitor)).map(({ region }) => region)).toEqual(['us', 'eu'])
})

test('a shape that was rolled back is stored again', async () => {
  const monitor = newMonitor()
  const failing = own.database.system.begin(async (sql) => {
    await insertResults(sql, probe, [pass(monitor)])
    throw new Error('rolled back')
  })
  await expect(failing).rejects.toThrow('rolled back')
  await store([pass(monitor)])
  expect(await counts(monitor)).toEqual({ full: 0, compact: 1, shapes: 1 })
})

test('a test counts once, in either form and with any number of concurrent writers', async () => {
  const monitor = newMonitor()
  const passes = Array.from({ length: 50 }, () => pass(monitor))
  const failures = passes.map((result) => ({ ...result, outcome: 'timeout' as const }))
  const batches = [failures.slice(0, 30), passes, passes.toReversed(), failures, [...passes, ...passes]]
  const added = await Promise.all(batches.map((batch) => store(batch)))
  expect(added.flat()).toHaveLength(50)
  expect(await read(monitor)).toHaveLength(50)
})

test('two customers may have the same id', async () => {
  const id = newId()
  const monitors = [newMonitor(), newMonitor(), newMonitor()]
  const results = monitors.map((monitor) => pass(monitor, { id }))
  await store(results.slice(0, 2))
  await store(results)
  for (const monitor of monitors) expect(await read(monitor)).toMatchObject([{ id, monitor_id: monitor.id }])
})

test('a result whose shape has the id of another is stored in full', async () => {
  const monitor = newMonitor()
  await store([pass(monitor, { detail: { mx: 'first' } })])
  const second = pass(monitor, { detail: { mx: 'second' } })
  const id = pack(second, probe.region)?.shape.id ?? 0
  await own.admin`update result_shapes set id = ${id} where customer_id = ${monitor.customer_id}`
  await own.admin`update compact_results set shape = ${id} where customer_id = ${monitor.customer_id}`
  await store([second])
  expect((await read(monitor)).map(({ detail }) => detail.mx)).toEqual(['second', 'first'])
})

test.each([-400, -8, 400])('a result in a week without a table is stored in full (%i days)', async (days) => {
  const monitor = newMonitor()
  const atMs = Date.now() + days * dayMs
  const id = uuidv7({ ...systemRuntime, wallMs: () => atMs })
  await store([pass(monitor, { ...passedTest(monitor.id, 0, atMs), id })])
  expect(await counts(monitor)).toEqual({ full: 1, compact: 0, shapes: 0 })
})

test.each(['\0', '\ud83d'])('text that could not be read back is rejected on write (%j)', async (text) => {
  const monitor = newMonitor()
  await store([pass(monitor, { detail: { server_words: 'ok' } })])
  for (const detail of [{ server_words: text }, { server_words: 'ok', reason: text }])
    await expect(store([pass(monitor, { detail })])).rejects.toMatchObject({
      code: expect.stringMatching(/^22/),
    })
})

test('a customer sees neither the results nor the shapes of another', async () => {
  const mine = newMonitor()
  const theirs = newMonitor()
  await store([pass(mine), pass(theirs)])
  await own.database.asCustomer(mine.customer_id, async (sql) => {
    for (const table of ['results', 'unpacked_results', 'compact_results', 'result_shapes'])
      expect(await sql`select customer_id from ${sql(table)}`).toEqual([{ customer_id: mine.customer_id }])
    expect(await read(theirs, sql)).toEqual([])
  })
})

test('the newest results are found without reading the others', async () => {
  const monitor = newMonitor()
  const earlier = (n: number) => pass(monitor, passedTest(monitor.id, 0, Date.now() - n * 1000))
  await store(Array.from({ length: 2000 }, (_, n) => earlier(n)))
  await own.admin`analyze compact_results, result_shapes`
  const location = { customer_id: monitor.customer_id, monitor_id: monitor.id, probe_id: probe.id }
  const plan = await own.database.asCustomer(
    monitor.customer_id,
    (sql) => sql`explain (analyze, format json) select * from ${newestResults(sql, location, 60)} r`,
  )
  const rowsRead = [...JSON.stringify(plan).matchAll(/"Actual Rows":(\d+)/g)].map(([, rows]) => Number(rows))
  expect(Math.max(...rowsRead)).toBe(60)
})

test('a batch reads no other results, even with plans from when the tables were empty', async () => {
  await own.admin`truncate full_results, compact_results, result_shapes`
  await own.admin`analyze full_results, compact_results, result_shapes`
  const { customer_id } = newMonitor()
  const batch = (size: number) =>
    Array.from({ length: size }, (_, n) =>
      pass({ customer_id, id: newId() }, { outcome: n % 2 === 0 ? 'ok' : 'timeout' }),
    )
  await own.database.system.begin(async (sql) => {
    const rowsRead = async () => {
      const [stats] = await sql`
        select sum(seq_tup_read + idx_tup_fetch)::int as count from pg_stat_xact_user_tables
        where relname like '%result%'`
      return stats?.count
    }
    // PostgreSQL keeps a statement's plan from its sixth use on.
    for (const size of [...Array(8).fill(2), 400]) await insertResults(sql, probe, batch(size))
    const before = await rowsRead()
    await insertResults(sql, probe, batch(20))
    expect((await rowsRead()) - before).toBeLessThan(20)
  })
})

test('disk usage is read for this week and the next', async () => {
  const directory = temporaryDirectory()
  mkdirSync(join(directory.path, 'postgres'))
  const use = await readDiskUse(own.database.system, { dataDir: directory.path, retentionDays: null })
  directory.remove()
  expect(use).toMatchObject({ retention_days: 90, began_ms: expect.any(Number) })
  expect(use.free_bytes).toBeGreaterThan(0)
  // A new week may have begun since the tables were made.
  const { madeMs } = only(
    await own.admin<{ madeMs: number }[]>`select min(applied_at) as "madeMs" from schema_migrations`,
  )
  expect(use.weeks.map(({ until_ms }) => Math.ceil((until_ms - madeMs) / (7 * dayMs)))).toEqual([1, 2])
})

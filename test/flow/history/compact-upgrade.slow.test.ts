/** Results from 0.2 alongside compact ones: upgrade, restore and expiry. The tests run in order. */
import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs, hourMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import { loadSnapshot, openSnapshot } from '../../../coordinator/store/db/backup.ts'
import type { Sql, SqlPool } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { migrationsFolder } from '../../../coordinator/store/db/migrate.ts'
import { insertResults } from '../../../coordinator/store/history/insert-results.ts'
import { dropOldestWeek } from '../../../coordinator/store/history/result-weeks.ts'
import { listResults } from '../../../coordinator/store/history/results.ts'
import { rollUpHour } from '../../../coordinator/store/history/rollups.ts'
import { emptyDatabase, freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { sessionsWaitingForLocks } from '../../support/database/locks.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { passedTest } from '../../tools/bench/passed-test.ts'

const id = uuidOf(1)
const probe = { id, region: 'eu' }
const weekMs = 7 * dayMs
const hourAgoMs = (Math.floor(Date.now() / hourMs) - 1) * hourMs

const passAt = (ms: number) => ({
  ...passedTest(id, 0, ms),
  id: uuidv7({ ...runtime, wallMs: () => ms }),
  customer_id: id,
})
const oldPass = passAt(hourAgoMs + 2000)
const newPass = passAt(hourAgoMs + 1000)
const evidence = passAt(hourAgoMs - weekMs)
const expiring = passAt(hourAgoMs - weekMs + 1000)
const read = (sql: Sql) =>
  listResults(sql, { id, customer_id: id }, { sinceMs: undefined, before: undefined, limit: 10 })
const restore = (from: SqlPool, to: SqlPool) =>
  from.begin((source) => to.begin(async (target) => loadSnapshot(target, await openSnapshot(source))))
const fileOfOldPass = (sql: Sql, table: string) =>
  sql`select pg_relation_filenode(tableoid) as file, ctid from ${sql(table)} where id = ${oldPass.id}`

let own: TestDatabase
let oldFile: unknown

beforeAll(async () => {
  const directory = temporaryDirectory()
  for (const name of readdirSync(migrationsFolder).sort().slice(0, 35))
    cpSync(join(migrationsFolder, name), join(directory.path, name))
  const old = await emptyDatabase()
  const sql = old.admin
  const options = { address: old.address, logger, runtime }
  await (await openDatabase({ ...options, migrations: directory.path })).close()
  directory.remove()
  await sql`insert into service_levels values (${id}, '', 3, 2, 60, 'seed', '{}', 0)`
  await sql`insert into customers values (${id}, 'Example', ${id})`
  await sql`insert into probes (id, name, region) values (${id}, 'eu-1', 'eu')`
  await sql`
    insert into monitors values (${id}, ${id}, 'Mail', 'roundtrip', '{"address": "a@b.example"}',
      60, 30, 10, 5, 5, 60, 3, 2, 'seed', false, null, now())`
  const { slot: _, stages, detail, ...columns } = oldPass
  const row = { ...columns, probe_id: id, region: 'eu', stages: sql.json(stages), detail: sql.json(detail) }
  await sql`insert into results ${sql(row as never)}`
  // So that a backup of that version is tested too.
  const restored = await freshDatabase()
  await restored.database.close()
  await restore(sql, restored.admin)
  await old.drop()
  oldFile = await fileOfOldPass(restored.admin, 'results')
  own = { ...restored, database: await openDatabase({ ...options, address: restored.address }) }
})
afterAll(async () => {
  await own.database.close()
  await own.drop()
})

test('an old row stays where it is, is not stored again, and is listed among the new ones', async () => {
  const { system } = own.database
  await system`select add_result_week(${evidence.started_at}), add_result_week(${hourAgoMs})`
  expect(await insertResults(system, probe, [oldPass, newPass, evidence, expiring])).toHaveLength(3)
  expect(await fileOfOldPass(system, 'full_results')).toEqual(oldFile)
  expect(await system`select from compact_results`).toHaveLength(3)
  expect(await read(system)).toMatchObject(
    [oldPass, newPass, expiring, evidence].map(({ id, stages, detail }) => ({ id, stages, detail })),
  )
})

test('both forms are rolled up', async () => {
  await rollUpHour(own.database.system, [id], hourAgoMs)
  expect(await own.admin`select histograms from rollups`).toEqual([{ histograms: { [id]: { 'ok 79': 2 } } }])
})

test('a batch that waits for a week to be dropped does not block the drop', async () => {
  const { admin, database } = own
  const { waiting } = await admin.begin(async (sql) => {
    await sql`lock table only full_results`
    const waiting = database.system.begin((other) => insertResults(other, probe, [newPass]))
    await expect.poll(() => sessionsWaitingForLocks(sql)).toBe(1)
    await sql`lock table only compact_results nowait`
    return { waiting }
  })
  expect(await waiting).toEqual([])
})

test('both forms are restored', async () => {
  const target = await freshDatabase()
  await restore(own.admin, target.admin)
  const all = (sql: Sql) => sql`select r::text from results r order by id`
  expect(await all(target.admin)).toEqual(await all(own.admin))
  await target.drop()
})

/** Old weeks accept no compact results, so this moves last week's results back by four more weeks. */
async function ageLastWeek(sql: Sql): Promise<void> {
  const by = sql`interval '4 weeks'`
  const isOld = sql`started_at < now() - interval '6 days'`
  await sql`select add_result_week(${evidence.started_at}::timestamptz - ${by})`
  await sql`
    update result_shapes set week_until = week_until - ${by}
    where id in (select shape from compact_results where ${isOld})`
  await sql`
    update compact_results set started_at = started_at - ${by},
      id = overlay(id::text placing left(first_id_at(started_at - ${by})::text, 13) from 1)::uuid
    where ${isOld}`
}

test("shapes and late replies are dropped with their week, and an incident's evidence stays complete", async () => {
  const { admin, database } = own
  await ageLastWeek(admin)
  const [first, second, lost, kept] = await read(admin)
  const sinceMs = (kept?.started_at ?? 0) - 5 * 60_000
  await admin`
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, resolved_at, cause,
      vantages)
    values (${id}, ${id}, ${id}, 'K7QX', 'down', ${sinceMs}, ${sinceMs}, ${sinceMs}, '{}', '[]')`
  await admin`
    insert into late_returns (customer_id, test_id, monitor_id, probe_id, returned_at, rtt_ms)
    values (${id}, ${lost?.id ?? ''}, ${id}, ${id}, now(), 1)`
  await admin`delete from stale_rollups`
  expect(await dropOldestWeek(database.system, 14)).not.toBeNull()
  expect(await read(database.system)).toEqual([first, second, kept])
  expect(await admin`select from result_shapes`).toHaveLength(1)
  expect(await admin`select from late_returns`).toHaveLength(0)
})

/** The embedded database after a power cut or a move, and on a slow machine. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import {
  type EmbeddedOptions,
  type EmbeddedPostgres,
  startEmbeddedPostgres,
} from '../../../coordinator/store/embedded/embedded.ts'
import { isAlive } from '../../../coordinator/store/embedded/processes.ts'
import { allDamages, commandIn, damages, openFolder } from '../../support/damage.ts'
import { adminSession } from '../../support/database/address.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'
import { recordingLogger } from '../../support/probe/probe-parts.ts'

const isRoot = process.getuid?.() === 0
const folder = openFolder()
/** Its server keeps running, so a copy has the lock files and the log that a power cut would leave. */
const original = join(folder, 'original')
let running: EmbeddedPostgres
let copies = 0

const options = (dataDir: string): EmbeddedOptions => ({
  dataDir,
  logger: recordingLogger().logger,
  runtime: systemRuntime,
  settings: { fsync: 'off' },
})

async function run({ connection }: EmbeddedPostgres, statement: string): Promise<unknown[]> {
  const sql = connect(connection, adminSession)
  return [...(await sql.unsafe(statement).finally(() => sql.end({ timeout: 1 })))]
}

function copy(how = '-a', dataDir = join(folder, `copy-${++copies}`)): string {
  execFileSync('cp', [how, original, dataDir])
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  return dataDir
}

async function start(dataDir: string, changes: Partial<EmbeddedOptions> = {}): Promise<EmbeddedPostgres> {
  const embedded = await startEmbeddedPostgres({ ...options(dataDir), ...changes })
  onTestFinished(embedded.stop)
  return embedded
}

const expectData = async (embedded: EmbeddedPostgres) =>
  expect(await run(embedded, 'select answer from kept')).toEqual([{ answer: 42 }])

const failureOf = (dataDir: string): Promise<string> =>
  start(dataDir).then(
    () => 'it started',
    (error: Error) => error.message,
  )

beforeAll(async () => {
  running = await startEmbeddedPostgres(options(original))
  await run(running, 'create table kept as select 42 as answer')
})
afterAll(async () => {
  await running?.stop()
  rmSync(folder, { recursive: true })
})

const rebuildable = [
  'lock',
  'supervisor',
  'sockets/.s.PGSQL.5432.lock',
  'data/postmaster.pid',
  'data/postmaster.opts',
  'data/PG_VERSION',
  'data/base/5/PG_VERSION',
  'data/postgresql.conf',
  'data/postgresql.auto.conf',
  'data/pg_hba.conf',
  'data/pg_ident.conf',
  'data/pg_logical/replorigin_checkpoint',
]

test.each(allDamages)('starts if all the files without data are %s', async (damage) => {
  const dataDir = copy()
  for (const name of rebuildable) damages[damage](join(dataDir, 'postgres', name))
  await expectData(await start(dataDir))
  for (const name of ['PG_VERSION', 'pg_hba.conf'])
    expect(existsSync(join(dataDir, `postgres/data/${name}.damaged`))).toBe(damage !== 'missing')
})

test('an empty postmaster.pid is kept, and the log says where', async () => {
  const dataDir = copy()
  const { logger, logged } = recordingLogger()
  damages.empty(join(dataDir, 'postgres/data/postmaster.pid'))
  await start(dataDir, { logger })
  await logged('postmaster.pid.damaged')
})

test('a copy of a running database starts with a warning, and leaves the original alone', async () => {
  const { logger, logged } = recordingLogger()
  await expectData(await start(copy(), { logger }))
  await logged('may be inconsistent')
  await expectData(running)
})

test("a copy whose path is the end of the original's does not stop that server", async () => {
  const dataDir = copy()
  const longer = join(folder, 'mounted', dataDir)
  mkdirSync(join(longer, '..'), { recursive: true })
  const other = await start(copy('-a', longer))
  const pidFile = 'postgres/data/postmaster.pid'
  writeFileSync(join(dataDir, pidFile), readFileSync(join(longer, pidFile)))
  await start(dataDir)
  expect(await isAlive(other.pid)).toBe(true)
})

test('starts from a copy without owners, modes and empty folders', async () => {
  const dataDir = copy('-r')
  execFileSync('chmod', ['-R', 'a+rX', dataDir])
  execFileSync('find', [dataDir, '-type', 'd', '-empty', '-delete'])
  const embedded = await start(dataDir)
  await expectData(embedded)
  expect(statSync(embedded.folder).mode & 0o777).toBe(0o700)
})

test.each([
  ['global/pg_control', 'zeroed'],
  ['global/pg_control', 'missing'],
  ['pg_wal/000000010000000000000001', 'empty'],
  ['pg_xact/0000', 'truncated'],
] as const)('if %s is %s, it gives the command that restores a backup', async (name, damage) => {
  const dataDir = copy()
  damages[damage](join(dataDir, 'postgres/data', name))
  expect(commandIn(await failureOf(dataDir))).toMatch(/^mv .*postgres\.damaged' && mailscout restore FILE$/)
})

test("an administrator's mistake in postgresql.conf is not overwritten, and the command helps", async () => {
  const dataDir = copy()
  writeFileSync(join(dataDir, 'postgres/data/postgresql.conf'), "work_mem = '4")
  execFileSync('sh', ['-c', commandIn(await failureOf(dataDir))])
  await expectData(await start(dataDir))
})

test.each([
  ['empty', ''],
  ['zeroed', '\0'.repeat(40)],
  ['cut off at a folder that exists', folder],
])('a pointer that is %s does not lead to an empty database', async (_, text) => {
  const dataDir = join(folder, `pointing-${++copies}`)
  mkdirSync(join(dataDir, 'postgres'), { recursive: true })
  writeFileSync(join(dataDir, 'postgres/LOCATION'), text)
  expect(await failureOf(dataDir)).toContain('LOCATION is damaged')
})

test.runIf(isRoot)('after a move below a closed folder, the command opens it', async () => {
  const closed = join(folder, 'closed')
  mkdirSync(closed, { mode: 0o700 })
  const dataDir = copy('-a', join(closed, 'data'))
  execFileSync('sh', ['-c', commandIn(await failureOf(dataDir))])
  await expectData(await start(dataDir))
})

test('a recovery that takes hours is waited for, and the log says so', async () => {
  const { logger, logged } = recordingLogger()
  await expectData(await start(copy(), { logger, runtime: fastRuntime(1_000_000) }))
  await logged('still waiting for the database to start')
})

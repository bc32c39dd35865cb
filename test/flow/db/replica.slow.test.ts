/**
 * DATABASE_READ_URL, against a real primary and a standby that follows it. Each test builds on the one
 * before.
 */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { openReplica, type Replica } from '../../../coordinator/store/db/replica.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import { freePort } from '../../../demo/free-port.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { adminSession } from '../../support/database/address.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { TcpPostgres } from '../../support/database/tcp-postgres.ts'
import { patienceMs } from '../../support/patience.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { addProbe, addResult, type RecordedMonitor } from '../../support/samples/records.ts'
import { variant } from '../../support/variant.ts'

const primary = new TcpPostgres()
let standby: TcpPostgres
let relay: DatabaseRelay
let replica: Replica
let api: TestApi
let acme: Awaited<ReturnType<TestApi['customer']>>
let monitor: RecordedMonitor
let probe: { id: string; region: string }
const coordinatorId = uuidOf(1)
const urlOf = ({ port }: TcpPostgres) => `postgres://postgres@127.0.0.1:${port}/postgres`
const streaming = { wal_level: 'replica', max_wal_senders: '2' }

beforeAll(async () => {
  await primary.start(streaming)
  await primary.stop()
  primary.write({
    'pg_hba.conf': 'local all all trust\nhost all all all trust\nhost replication all all trust',
  })
  standby = primary.standby()
  await primary.start(streaming)
  await standby.start({ ...streaming, primary_conninfo: urlOf(primary) })
  const address = urlOf(primary)
  const database = await openDatabase({ address, logger, runtime })
  const admin = connect(address, adminSession)
  relay = await DatabaseRelay.before(urlOf(standby), null)
  replica = openReplica(relay.url, { database, coordinatorId, runtime, logger })
  const drop = async () => void (await Promise.all([replica.close(), database.close(), admin.end()]))
  api = await startTestApi({ replica }, { database, admin, address, drop })
  acme = await api.customer('Acme')
  probe = await addProbe(admin, 'eu')
  monitor = await addMonitor()
})
afterAll(async () => {
  await api?.stop()
  relay?.close()
  await Promise.all([primary.remove(), standby?.remove()])
})

const addMonitor = async () =>
  (
    await acme.ask('POST', '/v1/monitors', {
      name: 'Mail',
      kind: 'imap',
      target: { host: 'imap.acme.example' },
    })
  ).body
const addTest = () =>
  addResult(api.admin, monitor, probe, { outcome: 'ok', startedMs: Date.now() - 1000, rttMs: 50 })

/** How many tests the chart and the report have. */
async function testsShown(): Promise<number[]> {
  const today = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10)
  const history = await acme.ask('GET', `/v1/monitors/${monitor.id}/history`)
  const report = await api.operator('GET', `/v1/reports/${acme.id}?first_day=${today}`)
  return [history.body.tests, report.body.response.tests]
}

const problem = () => expect.poll(() => replica.check().then(replica.problem))

/** Lets the standby catch up, then stops replication. */
async function freezeStandby(): Promise<void> {
  await standby.administer('select pg_wal_replay_resume()')
  await saveHeartbeat(api.admin, coordinatorId)
  await problem().toBeNull()
  await standby.administer('select pg_wal_replay_pause()')
  await expect
    .poll(() => standby.administer('select pg_get_wal_replay_pause_state() s'))
    .toEqual([{ s: 'paused' }])
}

test('a server that has no heartbeat of this coordinator is not used', async () => {
  await problem().toContain('not a standby of this database')
})

test('charts and reports come from the standby, and what it lacks from the primary', async () => {
  await addTest()
  await freezeStandby()
  await addTest()
  expect(await testsShown()).toEqual([1, 1])
  expect((await acme.ask('GET', `/v1/monitors/${monitor.id}/results`)).body.data).toHaveLength(2)
  expect((await acme.ask('GET', `/v1/monitors/${(await addMonitor()).id}/availability`)).status).toBe(200)
})

test('row-level security applies on the standby, and keys are checked on the primary', async () => {
  const visible = (whose: string) => replica.asCustomer(whose, (sql) => sql`select from monitors`)
  expect([(await visible(acme.id)).length, (await visible(uuidOf(2))).length]).toEqual([1, 0])
  const other = await api.customer('Other')
  expect((await other.ask('GET', `/v1/monitors/${monitor.id}/history`)).status).toBe(404)
  expect((await other.ask('GET', `/v1/reports/${other.id}`)).status).toBe(200)
  await api.operator('DELETE', `/v1/customers/${other.id}`)
  expect((await other.ask('GET', `/v1/reports/${other.id}`)).status).toBe(401)
})

test('a standby that lags is not used', async () => {
  await api.admin`update coordinators set seen_at = now() - interval '1 minute'`
  await standby.administer('select pg_wal_replay_resume()')
  await problem().toMatch(/^it is 1 min.* behind$/)
  await standby.administer('select pg_wal_replay_pause()')
  await addTest()
  expect(await testsShown()).toEqual([3, 3])
})

test('a request survives a standby that hangs or stops', async () => {
  await freezeStandby()
  await addTest()
  relay.silence()
  expect((await testsShown())[0]).toBe(4)
  await freezeStandby()
  await addTest()
  await standby.stop()
  expect(await testsShown()).toEqual([5, 5])
  await problem().toContain('cannot be read')
})

variant(
  'coordinator, doctor and backup accept a URL that lists the standby first',
  async ({ onTestFinished }) => {
    await standby.start({ ...streaming, primary_conninfo: urlOf(primary) })
    const url = `postgres://postgres@127.0.0.1:${standby.port},127.0.0.1:${primary.port}/postgres`
    const env = {
      PATH: process.env.PATH,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      HOST: '127.0.0.1',
      PORT: String(await freePort()),
      DATA_DIR: join(primary.directory, 'coordinator'),
      DATABASE_URL: url,
      DATABASE_READ_URL: url,
      MAILSCOUT_OPERATOR_KEY: 'k'.repeat(32),
    }
    // The sample's probes are enrolled, so the first start would create no root key.
    loadCoordinatorKeys(env.DATA_DIR, runtime)
    const program = join(import.meta.dirname, '../../../bin/cli.ts')
    const coordinator = spawn(process.execPath, [program, 'coordinator'], { env, stdio: 'ignore' })
    const exited = once(coordinator, 'exit')
    onTestFinished(async () => void (coordinator.kill() && (await exited)))
    const run = (...text: string[]) => promisify(execFile)(process.execPath, [program, ...text], { env })

    // The doctor's exit status is non-zero because this installation has no probes.
    const doctor = async (): Promise<string> =>
      (await run('doctor', 'coordinator').catch((exit) => exit)).stdout
    await expect
      .poll(doctor, { timeout: 2 * patienceMs, interval: 1000 })
      .toContain('Charts and reports are read from it.')
    const { stdout } = await run('backup', join(primary.directory, 'backup'))
    expect(stdout).toContain('contains the database and the keys')
  },
)

test('the setting prefers a standby among several hosts, and needs DATABASE_URL', () => {
  const DATABASE_READ_URL = 'postgres://scout@db1,db2/mailscout'
  expect(() => readCoordinatorConfig({ DATABASE_READ_URL })).toThrow('needs DATABASE_URL')
  expect(
    readCoordinatorConfig({ DATABASE_READ_URL, DATABASE_URL: DATABASE_READ_URL }).databaseReadUrl,
  ).toContain('target_session_attrs=prefer-standby')
})

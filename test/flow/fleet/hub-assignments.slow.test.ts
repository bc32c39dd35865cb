/** The assignments of a probe with many monitors: what is signed again, and which jobs go first. */

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { decodeJwt } from 'jose'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { Job } from '../../../common/wire/assignment.ts'
import type { Chunk, Manifest } from '../../../common/wire/documents.ts'
import { type CoordinatorFrame, readCoordinatorFrame, writeFrame } from '../../../common/wire/frames.ts'
import { chunksOn } from '../../../coordinator/hub/assignment-chunks.ts'
import { sendManifest } from '../../../coordinator/hub/assignments.ts'
import type { HubContext, Session } from '../../../coordinator/hub/context.ts'
import { noteJobTaken, sendJobs } from '../../../coordinator/hub/jobs.ts'
import { startHub } from '../../../coordinator/hub/server.ts'
import { wakeSessions } from '../../../coordinator/hub/wake.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { sealSetting } from '../../../coordinator/settings/stored.ts'
import type { SqlPool } from '../../../coordinator/store/db/connection.ts'
import { insertJobs } from '../../../coordinator/store/evaluation/evaluation.ts'
import { findProbe, testsNowAtOnce } from '../../../coordinator/store/fleet/probe-link.ts'
import { saveSetting } from '../../../coordinator/store/settings/settings.ts'
import { secretKeysOf } from '../../support/coordinator/api.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { insertJob } from '../../support/database/insert-job.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { patienceMs } from '../../support/patience.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { addNewMonitors } from '../../support/samples/large-installation.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { type Enrolled, enrolProbes, SimulatedProbe } from '../../tools/bench/simulated-probe.ts'

const many = 600
let own: TestDatabase
let monitor: WatchedMonitor
let context: HubContext

async function addMonitors(count: number): Promise<void> {
  await addNewMonitors(own.admin, count)
  while (await assignNext(context)) {}
}

beforeAll(async () => {
  own = await freshDatabase()
  monitor = await WatchedMonitor.create(own, { regions: ['eu'] })
  const directory = temporaryDirectory()
  const keys = loadCoordinatorKeys(directory.path, monitor.context.runtime)
  directory.remove()
  context = {
    ...monitor.context,
    keys,
    secretKeys: secretKeysOf('any key'),
    settings: testSettings({ references: [] }),
  }
  await addMonitors(many)
})
afterAll(() => own.drop())

async function connect() {
  const manifests: Manifest[] = []
  const jobs: Job[] = []
  const session = {
    probe: await findProbe(own.admin, monitor.probe('eu').id),
    buckets: [],
    jobsSent: new Map(),
    socket: {
      sendFrame(frame: CoordinatorFrame) {
        if (frame.type === 'manifest') manifests.push(bodyOf(frame.manifest))
        if (frame.type === 'job') jobs.push(bodyOf(frame.job))
      },
    },
  } as unknown as Session
  await sendManifest(context, session)
  const assignments = () =>
    [...chunksOn(session.buckets, manifests.at(-1)?.page_hashes ?? [])].flatMap(
      ({ page }) => bodyOf<Chunk>(page).assignments,
    )
  return { session, manifests, jobs, assignments }
}
const bodyOf = <T>(signed: string): T => decodeJwt<{ body: T }>(signed).body

test('a confirmation goes first, and first tests follow each second as the probe accepts them, each once', async () => {
  const { session, jobs } = await connect()
  const runtime = new FakeRuntime()
  const about = { customer_id: monitor.customerId, monitor_id: monitor.id, probe_id: session.probe.id }
  await insertJob(own.admin, { id: uuidOf(1), ...about, cause: 'confirm', expires_in_ms: 90_000 })
  await sendJobs({ ...context, runtime }, session)
  expect(jobs[0]?.cause).toBe('confirm')
  for (let sent = testsNowAtOnce; sent <= many; sent += testsNowAtOnce) {
    await expect.poll(() => jobs.length).toBe(sent + 1)
    await Promise.all(jobs.map(({ id }) => noteJobTaken({ ...context, runtime }, session, id)))
    expect(jobs).toHaveLength(sent + 1)
    runtime.advance(1100)
  }
  expect(new Set(jobs.map(({ id }) => id)).size).toBe(many + 1)
})

test('locations take turns on one mailbox: the next job is sent 5 s later', async () => {
  const auth = { user: 'scout', secret: uuidOf(9) }
  const target = { host: 'mail.acme.example', port: 995, tls: 'implicit', auth } as const
  const probes = [monitor.probe('eu')]
  const pop3 = await WatchedMonitor.create(own, {
    regions: ['eu'],
    probes,
    settings: { kind: 'pop3', target },
  })
  const { session, jobs } = await connect()
  const about = { customer_id: pop3.customerId, monitor_id: pop3.id, probe_id: session.probe.id }
  const job = (id: number) => ({ ...about, id: uuidOf(id), retry_login: true })
  await insertJobs(own.admin, [job(11), job(12)], 'confirm', 90_000)
  await insertJobs(own.admin, [job(13)], 'test_now', 90_000)
  const turns =
    await own.admin`select turn_at, expires_at from jobs where monitor_id = ${pop3.id} order by id`
  expect(turns.map(({ turn_at }) => turn_at - turns[0]?.turn_at)).toEqual([0, 5000, 10_000])
  expect(turns.map(({ turn_at, expires_at }) => expires_at - turn_at)).toEqual([90_000, 90_000, 90_000])

  const runtime = new FakeRuntime()
  await sendJobs({ ...context, runtime }, session)
  expect(jobs).toMatchObject([{ id: uuidOf(11), cause: 'confirm' }])
  await own.admin`update jobs set turn_at = now() where id = ${uuidOf(12)}`
  runtime.advance(5100)
  await expect.poll(() => jobs).toMatchObject([{}, { id: uuidOf(12), retry_login: true }])
  await own.admin`delete from jobs where monitor_id = ${pop3.id}`
  await own.admin`update assignments set withdrawn_at = now() where monitor_id = ${pop3.id}`
})

test('ending an assignment re-signs one chunk, and a new session gets the same assignments', async () => {
  const { session, manifests, assignments } = await connect()
  const before = new Set(session.buckets.values())
  const ended = await own.admin`
    update assignments set last_slot = 7 where monitor_id = ${monitor.id} returning spot`
  for (let times = 0; times < 2; times++) await sendManifest(context, session, [ended[0]?.spot])
  expect(manifests).toHaveLength(2)
  expect([before.size, new Set(session.buckets.values()).difference(before).size]).toEqual([4, 1])
  expect(assignments()).toHaveLength(many + 1)
  expect(assignments().filter(({ last_slot }) => last_slot === 7)).toHaveLength(1)
  const { version, page_hashes } = manifests[1] ?? {}
  expect((await connect()).manifests).toMatchObject([{ version, page_hashes }])
})

test('a burst of new monitors reaches the probe completely, although its chunks are redistributed', async () => {
  const { session, assignments } = await connect()
  const stop = await wakeSessions(context, new Map([[session.probe.id, session]]))
  await addMonitors(many)
  await vi.waitFor(() => expect(assignments()).toHaveLength(2 * many + 1), patienceMs)
  await stop()
  expect(new Set(assignments().map(({ plan }) => plan.monitor_id)).size).toBe(2 * many + 1)
})

test('assignments that could not be read after a reconnect are sent without another NOTIFY', async () => {
  const { session, assignments } = await connect()
  const before = assignments().length
  await addMonitors(1)
  const runtime = new FakeRuntime()
  // The listener has reconnected, but the first statement still goes to the former primary.
  const system = new Proxy<SqlPool>(context.database.system, {
    apply: vi.fn(Reflect.apply).mockImplementationOnce(() => {
      throw new Error('the database connection was abandoned')
    }),
  })
  const failing = { ...context, runtime, database: { ...context.database, system } }
  const stop = await wakeSessions(failing, new Map([[session.probe.id, session]]))
  await runtime.advanceAsync(2_000)
  await expect.poll(() => assignments().length, { timeout: 5_000 }).toBe(before + 1)
  await stop()
})

test("another customer's job overtakes a backlog, and only probes that support the field get its customer", async () => {
  const other = await WatchedMonitor.create(own, { regions: ['eu'], probes: [monitor.probe('eu')] })
  const probe_id = monitor.probe('eu').id
  const jobOf = ({ customerId, id }: WatchedMonitor, n: number) => ({
    id: uuidOf(n),
    customer_id: customerId,
    monitor_id: id,
    probe_id,
  })
  const backlog = Array.from({ length: 700 }, (_, n) => jobOf(monitor, 1000 + n))
  await insertJobs(own.admin, backlog, 'confirm', 60_000)
  await insertJobs(own.admin, [jobOf(other, 20)], 'confirm', 90_000)
  const { session, jobs, assignments } = await connect()
  await sendJobs(context, session)
  const customers = [jobs, assignments()].map((orders) =>
    orders.filter(({ plan }) => plan.monitor_id === other.id).map(({ customer_id }) => customer_id),
  )
  expect(customers).toEqual([[other.customerId], [other.customerId]])
  await own.admin`delete from jobs`
})

test('a customer gets no more first tests than a probe can be sent in time, but others still get theirs', async () => {
  const probes = [monitor.probe('eu')]
  const importing = await WatchedMonitor.create(own, { regions: ['eu'], probes })
  const other = await WatchedMonitor.create(own, { regions: ['eu'], probes })
  await own.admin`
    insert into jobs (customer_id, id, monitor_id, probe_id, cause, expires_at)
    select ${importing.customerId}, gen_random_uuid(), ${importing.id}, id, 'test_now', now() + interval '1 min'
    from probes, generate_series(1, ${90 * testsNowAtOnce}::int) where id = ${monitor.probe('eu').id}`
  const isNew = own.admin`in (${importing.id}, ${other.id})`
  await own.admin`delete from assignments where monitor_id ${isNew}`
  await own.admin`update monitors set assign_at = now() where id ${isNew}`
  await assignNext(context)
  const counts =
    await own.admin`select count(*) from jobs where monitor_id ${isNew} group by monitor_id order by 1`
  expect(counts).toEqual([{ count: 1 }, { count: 90 * testsNowAtOnce }])
  await own.admin`delete from jobs`
})

test('jobs and assignments say when to send a follow-up', async () => {
  const quick = await WatchedMonitor.create(own, {
    regions: ['eu'],
    probes: [monitor.probe('eu')],
    settings: { follow_up: true },
  })
  await own.admin`update assignments set plan = plan || '{"overdue_s": 30}' where monitor_id = ${quick.id}`
  const job = {
    id: uuidOf(21),
    customer_id: quick.customerId,
    monitor_id: quick.id,
    probe_id: monitor.probe('eu').id,
  }
  await insertJobs(own.admin, [job], 'confirm', 60_000)
  const { session, jobs, assignments } = await connect()
  await sendJobs(context, session)
  const plans = [...jobs, ...assignments()].flatMap(({ plan }) => (plan.monitor_id === quick.id ? plan : []))
  expect(plans.map(({ overdue_s }) => overdue_s)).toEqual([30, 30])
  await own.admin`delete from jobs`
})

test('a chunk of the longest targets still fits into a frame', async () => {
  const text = '\u{1f4e7}'
  const host = `${'h'.repeat(245)}.example`
  const auth = { user: text.repeat(320), secret: uuidOf(9) }
  const mailbox = { protocol: 'imap', host, port: 993, tls: 'implicit', auth, folder: text.repeat(200) }
  const long = own.admin.json({ kind: 'mailbox', target: { address: `s@${host}`, host, mailbox } })
  // Chunks are fullest at 1,000 assignments.
  await own.admin`
    update assignments set withdrawn_at = now()
    where id in (select id from assignments where withdrawn_at is null offset 1000)`
  await own.admin`update assignments set plan = plan || ${long}`
  const { session, manifests, assignments } = await connect()
  for (const chunk of chunksOn(session.buckets, manifests[0]?.page_hashes ?? []))
    expect(readCoordinatorFrame(writeFrame({ v: 1, type: 'page', ...chunk })).type).toBe('page')
  expect(assignments().filter(({ plan }) => plan.kind === 'mailbox')).toHaveLength(1000)
})

test('a probe that sends thousands of frames at once is throttled, not disconnected', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const hub = await startHub(context, server)
  const [enrolled] = await enrolProbes(own.admin, 1)
  const probe = new SimulatedProbe(enrolled as Enrolled, (server.address() as AddressInfo).port)
  await probe.connected
  for (let n = 0; n < 2500; n++) probe.send({ type: 'applied', manifest_version: 1 })
  const about = { customer_id: monitor.customerId, monitor_id: monitor.id, probe_id: enrolled?.id ?? '' }
  await insertJob(own.admin, { id: uuidOf(2), ...about, cause: 'confirm', expires_in_ms: 90_000 })
  probe.send({ type: 'job_taken', job_id: uuidOf(2) })
  const taken = () => own.admin`select from jobs where id = ${uuidOf(2)} and taken_at is not null`
  await vi.waitFor(async () => expect(await taken()).toHaveLength(1), 20_000)
  expect([...hub.sessions.values()]).toMatchObject([{ socket: { readyState: 1 } }])
  await hub.close()
  server.close()
})

test('reference servers that are saved in the dashboard reach a connected probe at once', async () => {
  const settings = testSettings({ references: null })
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const hub = await startHub({ ...context, settings }, server)
  await own.admin`update probes set name = id`
  const [enrolled] = await enrolProbes(own.admin, 1)
  await new SimulatedProbe(enrolled as Enrolled, (server.address() as AddressInfo).port).connected
  const version = () => [...hub.sessions.values()][0]?.manifestVersion ?? 0
  await expect.poll(version).toBeGreaterThan(0)
  const before = version()
  await saveSetting(own.admin, sealSetting(testKeys(), 'references', [{ address: 'scout@new.example' }]))
  await settings.load(own.admin)
  await expect.poll(version).toBeGreaterThan(before)
  await hub.close()
  server.close()
})

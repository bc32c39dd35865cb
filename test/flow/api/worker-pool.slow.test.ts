/** Real worker processes, whose limits end a task without harm to the coordinator or the data. */
import type { ChildProcess } from 'node:child_process'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { createLogger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { heavyTasks } from '../../../coordinator/process/worker-pool/pool.ts'
import { startWorkerPools } from '../../../coordinator/process/worker-pool/start.ts'
import { type Json, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { type Oddity, oddTask, timeoutMs } from '../../support/coordinator/odd-tasks.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { variant } from '../../support/variant.ts'

let api: TestApi
let usual: ReturnType<typeof startWorkerPools> | undefined
let tight: ReturnType<typeof startWorkerPools> | undefined
const logged: Json[] = []

beforeAll(async () => {
  const own = await freshDatabase()
  const logger = createLogger('test', 'warn', undefined, {
    write: (line) => void logged.push(JSON.parse(line)),
  })
  const context = {
    database: own.database,
    runtime,
    logger,
    settings: testSettings(),
    secretKeys: testKeys,
    coordinatorId: '',
    operatorWaitMs: 0,
    publicUrl: null,
    setup: testSetup(),
    keys: { rootX: '', rootKid: '' },
  }
  const { NODE_COMPILE_CACHE } = process.env
  const start = (limits: object) =>
    startWorkerPools(
      context,
      readCoordinatorConfig({ NODE_COMPILE_CACHE, MAILSCOUT_SECRET_KEY: 'k'.repeat(32), ...limits }),
    )
  usual = start({})
  tight = start({ MAILSCOUT_WORKER_TIMEOUT_S: `${timeoutMs / 1000}`, MAILSCOUT_WORKER_HEAP_MB: '100' })
  api = await startTestApi({ heavyWork: usual.shared }, own)
})
afterAll(async () => {
  await Promise.all([usual?.stop(), tight?.stop()])
  await api.stop()
})

const run = (oddity: Oddity) => tight?.shared.run({ owner: oddity, name: oddity }, oddTask, () => oddity)

test.each([
  ['eats memory', 'crashed', 'memory limit of 100 MB'],
  ['throws', 'failed', 'on purpose'],
  ['is late', 'timeout', 'longer than 15 s'],
  ['blocks', 'timeout', 'longer than 15 s'],
] as const)('a task that %s changes nothing, says why, and is counted', async (oddity, outcome, text) => {
  await expect(run(oddity)).rejects.toThrow(text)
  expect(await api.admin`select from service_levels where name = 'standard' for update`).toHaveLength(1)
  expect((await heavyTasks.get()).values).toContainEqual({ labels: { task: oddity, outcome }, value: 1 })
})

test('after that, tasks run again in another process, and their log arrives', async () => {
  expect(await run('none')).not.toBe(process.pid)
  expect(await api.admin`update service_levels set name = 'standard' where name = 'none'`).toHaveProperty(
    'count',
    1,
  )
  expect(logged).toContainEqual(expect.objectContaining({ level: 'warn', msg: 'renamed', oddity: 'none' }))
})

function killNextWorkers(count: number): void {
  let left = count
  const kill = (message: unknown) => {
    const child = (message as { process: ChildProcess }).process
    if (left-- > 0) child.once('spawn', () => child.kill('SIGKILL'))
  }
  subscribe('child_process', kill)
  onTestFinished(() => void unsubscribe('child_process', kill))
}

test.each([
  ['every worker dies as it starts, the task fails at once', Number.POSITIVE_INFINITY, 'process ended'],
  ['one worker dies as it starts, the next one runs the task', 1, 'on purpose'],
])('if %s', async (_, deaths, text) => {
  killNextWorkers(deaths)
  const running = tight?.forAlerts.run({ owner: 'any', name: 'any' }, oddTask, (): Oddity => 'throws')
  await expect(running).rejects.toThrow(text)
})

test("a heavy route runs with its caller's identity, ignoring a forged identity header", async () => {
  const { ask } = await api.customer('Acme')
  await api.customer('Other')
  const operator = encodeURIComponent(JSON.stringify({ scope: 'operator', customer_id: null }))
  const { body, headers } = await ask('GET', '/v1/config', undefined, { 'x-forwarded-identity': operator })
  expect(body.customers).toMatchObject([{ name: 'Acme' }])
  expect(headers).toMatchObject({ 'cache-control': 'no-store', 'x-frame-options': 'DENY' })
  expect((await ask('GET', '/v1/readiness')).status).toBe(403)
  expect((await api.operator('GET', '/v1/readiness')).body.items.length).toBeGreaterThan(3)
})

test('an entirely invalid configuration is parsed in a worker, only as far as the reported errors', async () => {
  const { ask } = await api.customer('Careless')
  const window = { name: 'w', monitors: Array(1900).fill(0) }
  const customers = [{ name: 'Careless', maintenance_windows: Array(2500).fill(window) }]
  const { status, body } = await ask('POST', '/v1/config/apply?dry_run=true', { customers })
  expect(status).toBe(400)
  expect(body.errors).toHaveLength(201)
  expect(body.errors.at(-1)).toEqual({ field: 'config', message: 'has more errors than these 200' })
  expect((await heavyTasks.get()).values).toContainEqual(
    expect.objectContaining({ labels: { task: 'POST /v1/config/apply', outcome: 'done' } }),
  )
})

variant('a status page with 50 monitors and 96 windows back to back is served', async () => {
  const { ask } = await api.customer('Chained')
  const monitors = []
  for (let index = 0; index < 50; index++) {
    const monitor = { name: `m${index}`, kind: 'smtp', target: { host: `m${index}.example` } }
    monitors.push({ monitor_id: (await ask('POST', '/v1/monitors', monitor)).body.id, name: monitor.name })
  }
  const days = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat']
  for (let index = 0; index < 96; index++) {
    const start_time = new Date(index * 900_000).toISOString().slice(11, 16)
    const weekly = { days, start_time, duration_s: 900, time_zone: 'UTC' }
    await ask('POST', '/v1/maintenance-windows', { name: start_time, weekly })
  }
  await ask('POST', '/v1/status-pages', { title: 'Chained', slug: 'chained', published: true, monitors })
  const read = async () => (await api.as('')('GET', '/status/chained/status.json')).body.status
  await expect.poll(read).toBe('maintenance')
})

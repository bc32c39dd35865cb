/** Maintenance across customers: what it selects, what customers see of it, and its commands. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { runMaintenance } from '../../../bin/operate/maintenance.ts'
import { runStatus } from '../../../bin/operate/status.ts'
import { customerLimits } from '../../../coordinator/core/access/customer-limits.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { reviewServerWindowNext } from '../../support/coordinator/queues.ts'
import { reviewAlerts } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

type Customer = Awaited<ReturnType<TestApi['customer']>>
let api: TestApi
let url: string
let acme: Customer
let bolt: Customer
let count = 0

beforeAll(async () => {
  api = await startTestApi()
  url = await api.app.listen({ host: '127.0.0.1', port: 0 })
})
afterAll(() => api.stop())
beforeEach(async () => {
  for (const { id } of (await api.operator('GET', '/v1/server-windows?active=true')).body.data) await end(id)
  await api.admin`update monitors set deleted_at = now() where deleted_at is null`
  count += 1
  acme = await api.customer(`Acme ${count}`)
  bolt = await api.customer(`Bolt ${count}`)
})

const mx7 = { server: 'mx7' }
const setLabels = (id: string, labels: Record<string, string>) =>
  api.admin`update monitors set labels = ${api.admin.json(labels)} where id = ${id}`

async function addMonitor(
  { ask }: Customer,
  name: string,
  labels = {},
  host = 'mail.example',
): Promise<string> {
  const { body } = await ask('POST', '/v1/monitors', { name, kind: 'smtp', target: { host } })
  await setLabels(body.id, labels)
  return body.id
}

const open = (body: object) => api.operator('POST', '/v1/server-windows', { duration_s: '30m', ...body })
const end = (id: string) => api.operator('POST', `/v1/server-windows/${id}/end`, {})
const windowsOf = async ({ ask }: Customer) => (await ask('GET', '/v1/maintenance-windows')).body.data
const maintained = async (): Promise<string[]> =>
  (await api.operator('GET', '/v1/monitors?standing=maintenance')).body.data
    .map(({ name }: Json) => name)
    .sort()

async function review(): Promise<void> {
  await api.admin`update server_windows set review_at = now() where review_at is not null`
  while (await reviewServerWindowNext(api.context));
}

test('each customer sees a window with only its own monitors, which it cannot change', async () => {
  const own = await addMonitor(acme, 'a', mx7)
  await addMonitor(acme, 'elsewhere')
  const other = await addMonitor(bolt, 'b')
  await api.admin`update customers set labels = '{"server": "MX7"}' where id = ${bolt.id}`
  const { status, body } = await open({ labels: mx7 })
  expect({ status, body }).toMatchObject({ status: 201, body: { monitors: 2, customers: 2, active: true } })
  expect(await maintained()).toEqual(['a', 'b'])
  const [seen] = await windowsOf(acme)
  expect(seen).toMatchObject({ monitor_ids: [own], by_operator: true, active: true, ends_at: body.ends_at })
  const visible = JSON.stringify([seen, (await acme.ask('GET', '/v1/audit-log')).body])
  for (const secret of [other, bolt.id, body.id, 'mx7']) expect(visible).not.toContain(secret)
  const path = `/v1/maintenance-windows/${seen.id}`
  expect((await acme.ask('PATCH', path, { name: 'Mine' })).status).toBe(403)
  expect((await acme.ask('DELETE', path)).status).toBe(403)
  expect((await api.operator('DELETE', path)).status).toBe(409)
  for (const tail of ['', `/${body.id}/end`, `/${body.id}/extend`])
    expect((await acme.ask('POST', `/v1/server-windows${tail}`, {})).status).toBe(403)
  expect((await api.operator('GET', '/v1/maintenance-windows')).body.data).toEqual([])
})

test("a customer's status page and report show it for its own monitors", async () => {
  const monitor_id = await addMonitor(acme, 'a', mx7)
  await addMonitor(bolt, 'b', mx7)
  const { body } = await open({ labels: mx7, name: 'Kernel update' })
  const page = { title: 'Acme', published: true, monitors: [{ monitor_id, name: 'Mail' }] }
  const { pathname } = new URL((await acme.ask('POST', '/v1/status-pages', page)).body.url)
  await expect
    .poll(async () => (await api.as('')('GET', `${pathname}status.json`)).body)
    .toMatchObject({
      monitors: [{ status: 'maintenance' }],
      maintenance: [{ ends_at: body.ends_at, monitors: ['Mail'] }],
    })
  const report = await acme.ask('GET', `/v1/reports/${acme.id}?month=${body.starts_at.slice(0, 7)}`)
  expect(report.body.maintenance).toMatchObject([{ name: 'Kernel update', monitors: 1 }])
})

test('it is not exported or pruned, and does not count against the limits', async () => {
  await addMonitor(acme, 'a', mx7)
  await open({ labels: mx7 })
  const { body: config } = await acme.ask('GET', '/v1/config')
  expect(config.customers[0].maintenance_windows ?? []).toEqual([])
  config.customers[0].maintenance_windows = []
  expect((await acme.ask('POST', '/v1/config/apply?prune=true', config)).body.changes).toEqual([])
  await api.admin`
    insert into maintenance_windows (customer_id, id, name, schedule, server_window_id)
    select customer_id, gen_random_uuid(), name, schedule, server_window_id
    from maintenance_windows, generate_series(1, ${customerLimits.window_changes.max})
    where customer_id = ${acme.id}`
  const weekly = { days: ['sun'], start_time: '02:00', duration_s: 60, time_zone: 'UTC' }
  expect((await acme.ask('POST', '/v1/maintenance-windows', { name: 'Own', weekly })).status).toBe(201)
  await api.admin`delete from maintenance_windows where customer_id = ${acme.id}`
})

test('it follows new and relabeled monitors from then on, and is closed when its time is up', async () => {
  const first = await addMonitor(acme, 'first', mx7)
  const { body } = await open({ labels: mx7 })
  const second = await addMonitor(acme, 'second', mx7)
  await addMonitor(bolt, 'third', mx7)
  await setLabels(first, { server: 'mx8' })
  await review()
  await review()
  expect(await maintained()).toEqual(['second', 'third'])
  const versions = await api.admin`
    select monitor_ids from maintenance_windows where customer_id = ${acme.id} order by version`
  expect(versions.map(({ monitor_ids }) => monitor_ids)).toEqual([[first], [second]])
  await api.admin`update server_windows set ends_at = now() where id = ${body.id}`
  await review()
  expect(await windowsOf(acme)).toEqual([])
  expect((await end(body.id)).body).toMatchObject({ active: false, monitors: 2 })
  expect(
    (await api.operator('POST', `/v1/server-windows/${body.id}/extend`, { duration_s: 60 })).status,
  ).toBe(409)
})

test('requests at once open one window, which a repeat extends but never shortens', async () => {
  await addMonitor(acme, 'a', mx7)
  const answers = await Promise.all([mx7, { Server: 'MX7' }, mx7].map((labels) => open({ labels })))
  expect(answers.map(({ status }) => status).sort()).toEqual([200, 200, 201])
  const { body } = await open({ labels: mx7, duration_s: '2h', name: 'Kernel' })
  expect((await open({ labels: mx7 })).body).toMatchObject({ id: answers[0]?.body.id, ends_at: body.ends_at })
  expect(await windowsOf(acme)).toMatchObject([{ ends_at: body.ends_at, name: 'Kernel' }])
  const shorter = await api.operator('POST', `/v1/server-windows/${body.id}/extend`, { duration_s: 600 })
  expect(await windowsOf(acme)).toMatchObject([{ ends_at: shorter.body.ends_at }])
})

test('a monitor in two windows stays in maintenance until both have ended', async () => {
  await addMonitor(acme, 'both', mx7, 'mx7.example')
  await addMonitor(bolt, 'labeled', mx7)
  const byLabel = await open({ labels: mx7 })
  const byServer = await open({ server: 'MX7.Example.' })
  await end(byLabel.body.id)
  expect(await maintained()).toEqual(['both'])
  await end(byServer.body.id)
  expect(await maintained()).toEqual([])
})

test.each([{}, { labels: {} }, { labels: { server: 'mx77' } }, { labels: mx7, server: 'mx8.example' }])(
  '%j selects nothing, and is refused',
  async (selector) => {
    await addMonitor(acme, 'a', mx7)
    expect((await open(selector)).status).toBe(400)
    expect((await api.operator('GET', '/v1/server-windows?active=true')).body.data).toEqual([])
  },
)

test('a server is recognized by the latest tests, under any of its names', async () => {
  const seenAt = async (name: string, ...details: object[]) => {
    const monitor = await WatchedMonitor.create(api, {
      regions: ['eu'],
      settings: { name, vantages: 1, quorum: 1 },
    })
    for (const [index, detail] of details.entries())
      await monitor.report('eu', [{ outcome: 'ok', agoS: 600 - index * 60, detail }])
    return monitor
  }
  const here = { mx: 'mail.acme.example', address: '2001:db8::7' }
  const away = { mx: 'mx8.example', address: '192.0.2.8' }
  const stays = await seenAt('here', here)
  await seenAt('moved away', here, away)
  await seenAt('relayed', { ...here, relay: 'mail.acme.example' })
  for (const server of ['[2001:DB8:0::7]', 'Mail.Acme.example']) {
    const { body } = await open({ server })
    expect(await maintained(), server).toEqual(['here'])
    await end(body.id)
  }
  await seenAt('local', { mx: 'mail.bolt.example', address: '127.0.0.1' })
  await open({ server: 'localhost' })
  await open({ server: here.address })
  await stays.report('eu', [{ outcome: 'timeout', agoS: 10, tookS: 5, detail: away }])
  await review()
  expect(await maintained()).toEqual(['here', 'local'])
})

test('a preferred MX selects a monitor, and a backup MX does not', async () => {
  const monitor = await WatchedMonitor.create(api, { regions: [] })
  const records = [{ kind: 'mx', values: ['20 backup.example', '5 mx7.example'] }]
  await api.admin`
    update domains set records = ${api.admin.json(records)} where customer_id = ${monitor.customerId}`
  expect((await open({ server: 'backup.example' })).status).toBe(400)
  expect((await open({ server: 'mx7.example' })).body.monitors).toBe(1)
})

test('an open incident escalates no further until the window has ended', async () => {
  const monitor = await WatchedMonitor.create(api, { steps: [{ after_s: 0 }, { after_s: 300 }] })
  await setLabels(monitor.id, mx7)
  const id = await monitor.goDown()
  const alerts = async () => (await api.admin`select from pages where incident_id = ${id}`).length
  const { body } = await open({ labels: mx7 })
  await reviewAlerts(monitor.context)
  await monitor.passTime(600)
  expect(await alerts()).toBe(1)
  await end(body.id)
  // The grace period is over.
  await api.admin`
    update maintenance_windows set valid_until = now() - interval '1 hour' where server_window_id = ${body.id}`
  await reviewAlerts(monitor.context)
  await monitor.passTime(900)
  expect(await alerts()).toBeGreaterThan(1)
})

function run(line: string, key = api.operatorKey) {
  const words = line.split(' ')
  return (words[0] === 'status' ? runStatus : runMaintenance)(words, {
    MAILSCOUT_URL: url,
    MAILSCOUT_KEY: key,
  })
}

test('a deploy script starts and stops maintenance, and a typo fails', async () => {
  await addMonitor(acme, 'a', { rack: '4', server: 'mx7' })
  const steps: [string, number, string][] = [
    ['start --label rack=44 --for 30m', 1, 'none matches rack=44'],
    ['start --label rack=4 --for 30', 64, '--for needs a duration'],
    ['start --label rack= --for 30m', 64, '--label must be NAME=VALUE'],
    ['start --for 30m', 64, '--label or --server'],
    ['start --label rack=4 --label server=mx7 --for 30m', 0, 'rack=4, server=mx7: 1 monitor of 1 customer'],
    ['stop --label rack=4', 1, 'Still open: rack=4, server=mx7'],
    ['stop --label server=MX7,rack=4', 0, 'Ended: '],
    ['stop --label server=mx7,rack=4', 0, 'Already ended'],
  ]
  for (const [line, code, text] of steps)
    expect(await run(`maintenance ${line}`), line).toEqual({ code, text: expect.stringContaining(text) })
})

test('the status fails for an outage outside maintenance, and shows a customer only its part', async () => {
  await api.admin`update probes set retired_at = now(), health = null`
  const id = await addMonitor(acme, 'a', mx7)
  await api.admin`update monitor_states set decision = 'down' where monitor_id = ${id}`
  expect(await run('status', acme.key)).toEqual({
    code: 2,
    text: 'Monitors: 1 down\nOpen incidents: none\nWarnings: none',
  })
  await open({ labels: mx7 })
  expect((await run('status', acme.key)).code).toBe(0)
  const { code, text } = await run('status --json')
  expect(code).toBe(2)
  expect(JSON.parse(text)).toMatchObject({
    ok: false,
    probes: { data: [], complete: true },
    maintenance: { data: [{ labels: mx7 }] },
    readiness: { status: 'failing' },
  })
  expect((await run('status', 'wrong')).code).toBe(1)
})

/** Quick and Classic through the API. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addAssignment, addProbe } from '../../support/samples/records.ts'

let api: TestApi
let acme: Awaited<ReturnType<TestApi['customer']>>
beforeEach(async () => {
  api = await startTestApi()
  acme = await api.customer('Acme')
  await api.admin`update service_levels set period_min_s = 60, monitors_max = null`
})
afterEach(() => api?.stop())

const roundTrip = (address: string, more = {}) => ({
  name: address,
  kind: 'roundtrip',
  target: { address },
  vantages: 1,
  ...more,
})
const create = async (address: string, more = {}): Promise<Json> =>
  (await acme.ask('POST', '/v1/monitors', roundTrip(address, more))).body
const quick = { preset: 'quick' }

async function addRelay(relay: string, relay_per_hour: number): Promise<void> {
  const { id } = await addProbe(api.admin, 'eu')
  const health = { abilities: { return_mail: true, relay }, inbox_detail: 'listening on 25', relay_per_hour }
  await api.admin`update probes set health = ${api.admin.json(health)} where id = ${id}`
}

test.each([
  ['by default', {}, { follow_up: false, period_s: 1200, overdue_s: null, detection_bound_s: 2460 }],
  ['Quick', quick, { follow_up: true, period_s: 300, timeout_s: 600, overdue_s: 30, detection_bound_s: 510 }],
  ['Quick from two locations', { ...quick, vantages: 2 }, { period_s: 600, detection_bound_s: 540 }],
  [
    'Quick from three',
    { ...quick, vantages: 3 },
    { period_s: 900, detection_bound_s: 540, messages_per_day: { received: 288 } },
  ],
  [
    'Quick with its own interval',
    { ...quick, period_s: 120 },
    { follow_up: true, period_s: 120, open_period_s: 120 },
  ],
  ['Quick with a high latency threshold', { ...quick, slow_s: 300 }, { detection_bound_s: 690 }],
  ['Quick with no room in its timeout', { ...quick, timeout_s: 150 }, { detection_bound_s: 660 }],
])('a round trip, %s', async (_, settings, expected) => {
  const monitor = await create('scout@acme.example', settings)
  expect(monitor).toMatchObject(expected)
  const query = new URLSearchParams({ address: 'scout@acme.example', vantages: '1', ...(settings as object) })
  expect((await acme.ask('GET', `/v1/monitors/preview?${query}`)).body).toMatchObject({
    detection_bound_s: monitor.detection_bound_s,
    settings: { period_s: monitor.period_s, follow_up: monitor.follow_up },
  })
})

test('a service check has no follow-up tests, and a preset leaves it alone', async () => {
  const imap = { name: 'IMAP', kind: 'imap', target: { host: 'imap.acme.example' } }
  expect((await acme.ask('POST', '/v1/monitors', { ...imap, ...quick })).body).toMatchObject({
    follow_up: false,
    period_s: 60,
  })
  expect((await acme.ask('POST', '/v1/monitors', { ...imap, follow_up: true })).body.errors).toEqual([
    { field: 'follow_up', message: 'is only for round trips, forwards and mailbox checks' },
  ])
})

test('Quick tests every five minutes over the probes that can send mail', async () => {
  const periodsS = []
  for (const [region, return_mail] of [
    ['eu', true],
    ['sa', false],
    ['us', true],
    ['ap', true],
  ] as const) {
    const { id } = await addProbe(api.admin, region)
    const health = api.admin.json({ abilities: { return_mail, relay: null, port_25: 'open' } })
    await api.admin`update probes set health = ${health}, last_seen_at = now() where id = ${id}`
    periodsS.push((await create(`${region}@acme.example`, { ...quick, vantages: 3 })).period_s)
  }
  expect(periodsS).toEqual([300, 300, 450, 900])
})

test('Quick stays within the service level', async () => {
  await api.admin`update service_levels set period_min_s = 900`
  expect(await create('scout@acme.example', quick)).toMatchObject({ period_s: 900 })
})

test('each new monitor of a mailbox gets an even share of its quota', async () => {
  const periods = []
  for (const tag of ['a', 'b', 'c']) periods.push((await create(`scout+${tag}@gmail.com`, quick)).period_s)
  expect(periods).toEqual([300, 420, 600])
  expect(await create('a@acme.onmicrosoft.com', quick)).toMatchObject({
    period_s: 1200,
    warnings: [{ code: 'slowed' }],
  })
  expect(await create('b@acme.onmicrosoft.com', quick)).toMatchObject({
    period_s: 2400,
    warnings: [{ code: 'slowed' }, { code: 'slows_others' }],
  })
})

test("the monitors of a new mail system share the quota of the relay's account", async () => {
  await addRelay('smtp.gmail.com', 60)
  const monitors = [roundTrip('a@acme.example'), roundTrip('b@acme.example')]
  const preview = '/v1/monitors/preview?preset=quick&vantages=1&address=a@acme.example&together=1'
  expect((await acme.ask('GET', preview)).body.settings.period_s).toBe(420)
  const { body } = await acme.ask('POST', '/v1/mail-systems', {
    name: 'Acme',
    ...quick,
    monitors,
  })
  expect(body.monitors.map(({ period_s }: Json) => period_s)).toEqual([420, 420])
})

test("in bulk, monitors share the relay's cap evenly, and can switch back", async () => {
  await addRelay('smtp.mail.example', 60)
  const monitor_ids: string[] = []
  for (let index = 0; index < 9; index++) monitor_ids.push((await create(`scout${index}@acme.example`)).id)
  const apply = async (preset: string) => {
    const { body } = await acme.ask('POST', '/v1/monitors/preset', { preset, monitor_ids })
    const { data } = (await acme.ask('GET', '/v1/monitors')).body
    return [
      body.changed,
      ...new Set(
        data.map(({ period_s, follow_up, warnings }: Json) => `${period_s} ${follow_up} ${warnings.length}`),
      ),
    ]
  }
  expect(await apply('quick')).toEqual([9, '600 true 1'])
  expect(await apply('quick')).toEqual([0, '600 true 1'])
  expect(await apply('classic')).toEqual([9, '1200 false 0'])
})

test("a bulk switch that includes another customer's monitor is rejected, and changes nothing", async () => {
  const other = await api.customer('Bolt')
  const own = await create('scout@acme.example')
  const foreign = (await other.ask('POST', '/v1/monitors', roundTrip('scout@bolt.example'))).body
  const { status } = await acme.ask('POST', '/v1/monitors/preset', {
    ...quick,
    monitor_ids: [own.id, foreign.id],
  })
  expect(status).toBe(404)
  expect(await api.admin`select from monitors where follow_up`).toHaveLength(0)
})

test('an existing monitor keeps the timings that were set', async () => {
  const patient = await create('a@acme.example', { timeout_s: 1800, open_period_s: 600 })
  const hasty = await create('b@acme.example', { timeout_s: 60, slow_s: 20 })
  const switched = async ({ id }: Json) => (await acme.ask('PATCH', `/v1/monitors/${id}`, quick)).body
  expect(await switched(patient)).toMatchObject({
    period_s: 300,
    open_period_s: 300,
    timeout_s: 1800,
    generation: 2,
  })
  expect(await switched(hasty)).toMatchObject({ timeout_s: 60, slow_s: 20, period_s: 300 })
})

test('a monitor and its preview show the same maximum time to alert', async () => {
  const { id } = await create('scout@acme.example', quick)
  await addAssignment(api.admin, { id, customer_id: acme.id }, (await addProbe(api.admin, 'eu')).id)
  const bounds = async () => [
    (await acme.ask('GET', `/v1/monitors/${id}`)).body.detection_bound_s,
    (await acme.ask('GET', `/v1/monitors/preview?preset=quick&vantages=1&monitor_id=${id}`)).body
      .detection_bound_s,
  ]
  expect(await bounds()).toEqual([510, 510])
})

test('a service level states what a new round trip gets with each preset', async () => {
  const { id } = (await acme.ask('GET', '/v1/service-levels')).body.data[0]
  const { body } = await api.operator('GET', `/v1/service-levels/${id}/presets`)
  for (const preset of ['quick', 'classic']) {
    const made = await create(`${preset}@acme.example`, { preset, vantages: undefined })
    expect(body[preset]).toEqual({
      period_s: made.period_s,
      detection_bound_s: made.detection_bound_s,
      messages_per_day: made.messages_per_day.received,
    })
  }
  expect((await acme.ask('GET', `/v1/service-levels/${id}/presets`)).status).toBe(403)
})

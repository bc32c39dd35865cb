/** Signs of trouble start tests, within every limit, and the customer's alerts wait for them. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { ServerReport } from '../../../common/wire/server-report.ts'
import type { MonitorSettings } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import { takeReport } from '../../../coordinator/flow/reporters/take-server-report.ts'
import { sendDue } from '../../support/alerting/phone-links.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testEarly } from '../../support/coordinator/queues.ts'
import { serverReport } from '../../support/samples/server-reports.ts'
import { type KnownProbe, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let probes: KnownProbe[] | undefined
beforeEach(async () => {
  api = await startTestApi()
  probes = undefined
})
afterEach(() => api?.stop())

const regions = ['ap', 'eu', 'us']
const hosting = { address: '192.0.2.25', mx: 'mx.hosting.example' }
type Options = { beside?: WatchedMonitor; settings?: Partial<MonitorSettings>; at?: typeof hosting }

/** A healthy monitor, whose last test went to that server. */
async function monitorAt({ at = hosting, beside, settings }: Options = {}) {
  const options = {
    settings: { follow_up: true, ...settings },
    ...(beside && { beside }),
    ...(probes && { probes }),
  }
  const monitor = await WatchedMonitor.create(api, options)
  probes = regions.map((region) => monitor.probe(region))
  const pass = monitor.result({ outcome: 'ok', cause: 'open', agoS: 1300, detail: at })
  await monitor.report('eu', [pass])
  return Object.assign(monitor, { passId: pass.id })
}

const stop = (monitor: WatchedMonitor) =>
  monitor.goDown(undefined, { ...hosting, stage: 'connect' }, 'unreachable')

async function runAll({ context }: WatchedMonitor): Promise<void> {
  await testEarly(context)
  await api.admin`update early_tests set due_at = now() where due_at is not null`
  await testEarly(context)
}

const asked = (...monitors: WatchedMonitor[]) =>
  Promise.all(monitors.map(async (monitor) => (await monitor.askedRegions()).length))

/** As if ten minutes had passed. */
async function rest({ context }: WatchedMonitor): Promise<void> {
  await api.admin`update jobs set created_at = created_at - interval '11 minutes'`
  await api.admin`update signs set due_at = now()`
  await testEarly(context)
}

test("a server's outage tests its other monitors, Classic too, a customer at a time, and is no vote", async () => {
  const [first, quick] = [await monitorAt(), await monitorAt()]
  const classic = await monitorAt({ beside: quick, settings: { follow_up: false } })
  const elsewhere = await monitorAt({ at: { address: '192.0.2.99', mx: 'mx.elsewhere.example' } })
  const later = [await monitorAt()]
  for (const _ of [2, 3]) later.push(await monitorAt({ beside: later[0] as WatchedMonitor }))
  await stop(first)
  await testEarly(first.context)
  expect(await asked(quick, classic, elsewhere)).toEqual([3, 3, 0])
  const waiting = await api.admin`select distinct due_at from early_tests where due_at is not null`
  expect(waiting.length).toBeLessThanOrEqual(1)
  await runAll(first)
  expect(await asked(...later, elsewhere)).toEqual([3, 3, 3, 0])
  await quick.evaluate()
  expect([(await quick.state()).decision, await quick.incidents()]).toEqual(['up', []])
})

test('a server gives one sign in ten minutes, and lost mail gives none', async () => {
  const [lost, first, second, other] = [
    await monitorAt(),
    await monitorAt(),
    await monitorAt(),
    await monitorAt(),
  ]
  await lost.goDown(undefined, hosting)
  await runAll(lost)
  expect(await asked(other)).toEqual([0])
  await stop(first)
  await runAll(first)
  await api.admin`delete from jobs`
  await stop(second)
  await runAll(first)
  expect(await asked(other)).toEqual([0])
})

test('maintenance, a pause, a newer pass, a budget and the cap of a relay hold', async () => {
  const first = await monitorAt()
  const [maintained, paused, passed] = [await monitorAt(), await monitorAt(), await monitorAt()]
  const budgeted = await monitorAt()
  const many = [await monitorAt()]
  for (const _ of [2, 3]) many.push(await monitorAt({ beside: many[0] as WatchedMonitor }))
  const schedule = { kind: 'once', starts_ms: Date.now() - 60_000, ends_ms: Date.now() + 3_600_000 }
  await api.admin`
    insert into maintenance_windows (customer_id, id, version, name, schedule)
    values (${maintained.customerId}, gen_random_uuid(), 1, 'Upgrade', ${api.admin.json(schedule)})`
  await api.admin`
    update monitors set kind = 'outgoing', daily_budget = 27, period_s = 14400 where id = ${budgeted.id}`
  await stop(first)
  const relayed = api.admin.json({ abilities: { relay: 'smtp.relay.example' }, relay_per_hour: 12 })
  await api.admin`update probes set health = ${relayed} where id = ${first.probe('us').id}`
  await passed.report('eu', [{ outcome: 'ok', cause: 'open', agoS: -30, tookS: 0, detail: hosting }])
  await api.operator('POST', `/v1/monitors/${paused.id}/pause`, {})
  await runAll(first)
  expect(await asked(maintained, paused, passed)).toEqual([0, 0, 0])
  expect((await asked(budgeted))[0]).toBeLessThan(3)
  expect((await asked(...many)).toSorted()).toEqual([2, 3, 3])
})

async function reporterOf(
  customerId: string | null,
  seen: { passId: string }[],
  { context }: WatchedMonitor,
) {
  const { body } = await api.operator('POST', '/v1/reporters', { name: 'mx', customer_id: customerId })
  const tests = seen.map(({ passId: id }) => ({ id }))
  const post = (changes: Partial<ServerReport> = {}) =>
    takeReport(context, body.id, serverReport({ tests, ...changes }))
  await post()
  return post
}
const deadMilter = { problems: [{ part: 'milter' as const, text: 'Connection refused', age_s: 5 }] }

test("a customer's reporter starts only that customer's tests that it has seen, and the operator's all", async () => {
  const [own, other] = [await monitorAt(), await monitorAt()]
  const unseen = await monitorAt({ beside: own })
  await (await reporterOf(own.customerId, [own, other], own))(deadMilter)
  await runAll(own)
  expect(await asked(own, other, unseen)).toEqual([3, 0, 0])
  await (await reporterOf(null, [own, other], own))(deadMilter)
  await runAll(own)
  expect(await asked(own, other, unseen)).toEqual([3, 3, 0])
})

test('a flapping reporter causes six early tests in a row, and one more four hours later', async () => {
  const monitor = await monitorAt()
  const post = await reporterOf(monitor.customerId, [monitor], monitor)
  for (let flap = 0; flap < 9; flap++) {
    for (const changes of [deadMilter, {}, deadMilter, {}]) await post(changes).then(() => runAll(monitor))
    if (flap === 0) expect(await asked(monitor)).toEqual([3])
    await rest(monitor)
  }
  expect(await asked(monitor)).toEqual([18])
  await api.admin`update early_tests set spent_until = spent_until - interval '4 hours'`
  for (const _ of [1, 2]) {
    for (const changes of [deadMilter, {}]) await post(changes).then(() => runAll(monitor))
    await rest(monitor)
  }
  expect(await asked(monitor)).toEqual([21])
})

test('the first update waits for the early tests, and then names all that failed', async () => {
  const first = await monitorAt({ settings: { name: 'One' } })
  const second = await monitorAt({ beside: first, settings: { name: 'Two' } })
  const third = await monitorAt({ beside: first, settings: { name: 'Three' } })
  const sent: string[] = []
  async function after(seconds: number): Promise<string[]> {
    await api.admin`update early_tests set decided_at = decided_at - ${seconds} * interval '1 second'`
    await first.passTime(seconds)
    sent.push(...(await sendDue(first)).map(({ text }) => text))
    return sent
  }
  await stop(first)
  await runAll(first)
  expect(await after(0)).toHaveLength(1)
  await stop(second)
  expect(await after(130)).toHaveLength(1)
  await stop(third)
  expect(await after(56)).toEqual([expect.stringMatching(/^DOWN One/), expect.stringMatching(/^DOWN 2 more/)])
})

test('a second sign does not postpone the alert about tests that are under way', async () => {
  const other = await monitorAt()
  const first = await monitorAt()
  const second = await monitorAt({ beside: first })
  await (await reporterOf(null, [other, first, second], other))(deadMilter)
  await runAll(other)
  await api.admin`update jobs set created_at = created_at - interval '182 seconds'`
  await api.admin`update early_tests set decided_at = decided_at - interval '182 seconds'`
  await stop(other)
  await runAll(other)
  const [{ left_s } = { left_s: Number.NaN }] = await api.admin<{ left_s: number }[]>`
    select extract(epoch from max(decided_at) - now())::float8 as left_s
    from early_tests where customer_id = ${first.customerId}`
  expect(left_s).toBeLessThan(4)
})

test('no alert waits for a monitor that was paused before its turn', async () => {
  const [first, paused] = [await monitorAt(), await monitorAt()]
  await api.operator('POST', `/v1/monitors/${paused.id}/pause`, {})
  await api.admin`
    insert into early_tests (customer_id, monitor_id, server, sign_at, due_at)
    values (${paused.customerId}, ${paused.id}, '', now(), now())`
  await runAll(first)
  expect(await api.admin`select due_at, decided_at from early_tests`).toEqual([
    { due_at: null, decided_at: null },
  ])
})

test('what a stopped coordinator has left waiting is dropped, instead of starting all at once', async () => {
  const [first, missed] = [await monitorAt(), await monitorAt()]
  await stop(first)
  await api.admin`update signs set due_at = now() - interval '11 minutes'`
  await runAll(first)
  await api.admin`
    insert into early_tests (customer_id, monitor_id, server, sign_at, due_at)
    values (${missed.customerId}, ${missed.id}, '', now(), now() - interval '2 minutes')
    on conflict do nothing`
  await testEarly(first.context)
  expect(await asked(missed)).toEqual([0])
})

test('a pass counts from the sign, also if the sign is handled late', async () => {
  const [first, passed] = [await monitorAt(), await monitorAt()]
  await stop(first)
  await api.admin`update signs set due_at = now() - interval '5 minutes'`
  await passed.report('eu', [{ outcome: 'ok', cause: 'open', agoS: 60, detail: hosting }])
  await runAll(first)
  expect(await asked(passed)).toEqual([0])
})

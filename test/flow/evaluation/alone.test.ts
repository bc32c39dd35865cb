/**
 * Monitors with a single probe: which alert the customer gets when no other location can confirm an outage.
 */

import { afterEach, beforeEach, expect, test } from 'vitest'
import { testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeEach(async () => {
  own = await freshDatabase()
})
afterEach(() => own?.drop())

async function alone(settings: object = {}, probes?: WatchedMonitor): Promise<WatchedMonitor> {
  const monitor = await WatchedMonitor.create(own, {
    regions: ['eu'],
    settings,
    ...(probes && { probes: [probes.probe('eu')] }),
  })
  monitor.context.settings = testSettings({ operatorPhone: '+61400000000', references: [] })
  await own.admin`update probes set connected_at = now() - interval '1 day'`
  return monitor
}

async function tell(
  monitor: WatchedMonitor,
  region: string,
  told: Omit<ResultSpec, 'tookS'> & { tookS?: number },
) {
  await monitor.report(region, [{ tookS: 1, cause: 'open', ...told }], { controls: [] })
  await monitor.evaluate()
}

const stopped = {
  outcome: 'unreachable',
  detail: { stage: 'connect', mx: 'mx.customer.example', reason_code: 'connection_refused' },
} as const
const rejected = { outcome: 'blocked', detail: { server_words: '554 5.7.1 Service unavailable' } } as const

async function failsTwice(
  monitor: WatchedMonitor,
  how: Pick<ResultSpec, 'outcome' | 'detail'>,
): Promise<void> {
  await tell(monitor, 'eu', { outcome: 'ok', agoS: 400 })
  await tell(monitor, 'eu', { ...how, agoS: 200 })
  await tell(monitor, 'eu', { ...how, agoS: 5 })
}

const toCustomer = async (monitor: WatchedMonitor) =>
  (await monitor.pages()).filter(({ recipient }) => recipient !== 'operator').map(({ text }) => text)

test('one probe for a quorum of two: MAYBE DOWN after the second failure', async () => {
  const monitor = await alone({ vantages: 3, quorum: 2 })
  await failsTwice(monitor, stopped)
  expect(await toCustomer(monitor)).toEqual([expect.stringMatching(/^MAYBE DOWN .*connection refused by mx/)])
})

test('also after an incident about missing results, and it counts from the start of the outage', async () => {
  const monitor = await alone({ vantages: 3, quorum: 2 })
  await own.admin`update assignments set assigned_at = now() - interval '1 day'`
  await tell(monitor, 'eu', { outcome: 'slow', agoS: 9000 })
  expect((await monitor.state()).state.reason).toBe('too_few_witnesses')
  await failsTwice(monitor, stopped)
  expect(await toCustomer(monitor)).toEqual([expect.stringMatching(/^MAYBE DOWN /)])
  expect(await monitor.incidents()).toMatchObject([{ since_at: monitor.startMs - 200_000 }])
})

test('a quorum of one without a reference server: a plain DOWN', async () => {
  const monitor = await alone()
  await failsTwice(monitor, stopped)
  expect(await toCustomer(monitor)).toEqual([
    expect.stringMatching(/^DOWN .*connection refused by mx\S+ Last OK [^.]+\. Ack Code/),
  ])
})

test('no plain DOWN while the probe cannot reach any other mail system either', async () => {
  const monitor = await alone()
  const other = await alone({ target: { address: 'scout@other.example' } }, monitor)
  await tell(other, 'eu', { outcome: 'unreachable', detail: { stage: 'connect' }, agoS: 2 })
  await failsTwice(monitor, stopped)
  expect((await monitor.state()).decision).toBe('suspected')
})

test('but a plain DOWN if all its domains vanish at once while its own look-ups work', async () => {
  const watching = (domain: string) => ({ kind: 'smtp', target: { domain, dns_only: true } })
  const first = await alone(watching('one.example'))
  const second = await alone(watching('two.example'), first)
  const vanished = { outcome: 'dns', detail: { network_ok: true } } as const
  for (const monitor of [first, second]) await failsTwice(monitor, vanished)
  for (const monitor of [first, second]) await tell(monitor, 'eu', { ...vanished, agoS: 2 })
  expect([(await first.state()).decision, (await second.state()).decision]).toEqual(['down', 'down'])
})

test("no alert for a lost message while the probe's inbox is broken", async () => {
  const monitor = await alone()
  await own.admin`update probes set health = '{"inbox_ok": false}'`
  await failsTwice(monitor, { outcome: 'timeout' })
  expect(await monitor.state()).toMatchObject({ decision: 'up' })
  expect(await toCustomer(monitor)).toEqual([])
})

test('the only probe is rejected: MAYBE DOWN', async () => {
  const monitor = await alone()
  await failsTwice(monitor, rejected)
  expect(await toCustomer(monitor)).toEqual([
    expect.stringMatching(/^MAYBE DOWN .*server rejects all our probes: ".*Service unavailable"/),
  ])
})

test.each([
  ['ok', 'up', []],
  [
    'blocked',
    'down',
    [expect.stringMatching(/^DOWN .*server rejects all our probes: ".*Service unavailable"/)],
  ],
] as const)(
  'a spare probe is asked, and if its test is %s the monitor is %s',
  async (outcome, decision, sent) => {
    const monitor = await alone()
    await monitor.addProbe('sa')
    await monitor.join('sa')
    await tell(monitor, 'eu', { outcome: 'ok', agoS: 400 })
    await tell(monitor, 'eu', { ...rejected, agoS: 200 })
    expect(await monitor.askedRegions()).toContain('sa')
    await tell(monitor, 'sa', { ...rejected, outcome, agoS: 190, ...(await monitor.job('sa')) })
    await tell(monitor, 'eu', { ...rejected, agoS: 5 })
    expect([(await monitor.state()).decision, await toCustomer(monitor)]).toEqual([decision, sent])
  },
)

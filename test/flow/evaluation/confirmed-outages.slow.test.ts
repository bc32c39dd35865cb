/** Outages that all locations see must be confirmed, whatever else their probes report. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { ResultBatch } from '../../../common/wire/documents.ts'
import type { Reach } from '../../../common/wire/results.ts'
import type { MonitorSettings } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeEach(async () => {
  api = await startTestApi()
})
afterEach(() => api?.stop())

const regions = ['eu', 'us', 'ap']
const imapAt = (name: string): Partial<MonitorSettings> => ({
  kind: 'imap',
  target: { host: `imap.${name}.example`, port: 993, tls: 'implicit' },
})
const refusedAt = (name: string, address: string) =>
  ({
    outcome: 'unreachable',
    detail: { stage: 'connect', port: 993, mx: `imap.${name}.example`, address },
  }) as const
const stopped = refusedAt('acme', '192.0.2.1')

type Tested = Pick<ResultSpec, 'outcome' | 'detail'>
/** A pass, then a failure and its re-test. */
const outage = (how: Tested): ResultSpec[] =>
  [{ outcome: 'ok', agoS: 400 } as const, { ...how, agoS: 250 }, { ...how, agoS: 20 }].map((told) => ({
    tookS: 1,
    cause: 'open',
    ...told,
  }))

const selfCheck = (monitor: WatchedMonitor, agoS: number, reached: Reach[]): Partial<ResultBatch> => ({
  controls: [{ ...monitor.selfCheck(agoS), reached }],
})

async function statusOf(monitor: WatchedMonitor): Promise<string> {
  await monitor.evaluate()
  return (await monitor.state()).decision
}

test.each([
  ['a refused connection', 'down', stopped],
  ['a failed look-up', 'suspected', { outcome: 'dns' }],
] as const)('with a reference server at an IP address, %s leaves a monitor %s', async (_, status, how) => {
  const monitor = await WatchedMonitor.create(api, { settings: imapAt('acme') })
  for (const region of regions) await monitor.report(region, outage(how), selfCheck(monitor, 0, ['ehlo']))
  expect(await statusOf(monitor)).toBe(status)
})

test.each([
  ['awaits its self-check', stopped],
  ['could not be run', { outcome: 'not_run' }],
] as const)('a failure from a healthy probe still counts while a newer test %s', async (_, newer) => {
  const monitor = await WatchedMonitor.create(api, { settings: imapAt('acme') })
  for (const region of regions) {
    const tests = [...outage(stopped), { ...newer, agoS: 5, tookS: 1, cause: 'open' } as const]
    await monitor.report(region, tests, selfCheck(monitor, 10, ['lookup', 'ehlo']))
  }
  expect(await statusOf(monitor)).toBe('down')
})

test('a rejection that has now lasted long enough is confirmed as soon as the self-check passes', async () => {
  const monitor = await WatchedMonitor.create(api, { settings: { ...imapAt('acme'), hard_confirm_s: 200 } })
  for (const region of regions)
    await monitor.report(region, outage({ outcome: 'dns' }), selfCheck(monitor, 200, ['lookup', 'ehlo']))
  await monitor.evaluate()
  expect((await monitor.state()).awaiting_proof).toHaveLength(3)
  for (const region of regions) await monitor.report(region, [], selfCheck(monitor, 0, ['lookup', 'ehlo']))
  expect(await statusOf(monitor)).toBe('down')
})

test.each([
  ['all three locations', 'down', regions],
  ['only one location', 'suspected', ['eu']],
])('two servers that refuse the same port for %s are both %s', async (_, status, failing) => {
  const first = await WatchedMonitor.create(api, { settings: imapAt('acme') })
  const probes = regions.map((region) => first.probe(region))
  const second = await WatchedMonitor.create(api, { probes, settings: imapAt('bolt') })
  for (const region of failing) {
    await first.report(region, outage(stopped))
    await second.report(region, outage(refusedAt('bolt', '192.0.2.2')))
  }
  expect([await statusOf(first), await statusOf(second)]).toEqual([status, status])
  const { body } = await api.operator('GET', `/v1/monitors/${first.id}`)
  expect(body.verdicts.filter(({ reason }: { reason: string }) => reason === 'failed')).toHaveLength(
    status === 'down' ? 3 : 0,
  )
})

test("locations that never reached a port are no evidence of each other's health", async () => {
  const first = await WatchedMonitor.create(api, { settings: imapAt('acme') })
  const probes = regions.map((region) => first.probe(region))
  const second = await WatchedMonitor.create(api, { probes, settings: imapAt('bolt') })
  await api.admin`update monitors set joined = '{}' where id = ${first.id}`
  await first.join('eu')
  for (const region of regions) {
    await first.report(region, outage(stopped).slice(1))
    await second.report(region, outage(refusedAt('bolt', '192.0.2.2')))
  }
  expect(await statusOf(first)).toBe('suspected')
  const { verdicts } = (await api.operator('GET', `/v1/monitors/${first.id}`)).body
  expect(verdicts).toContainEqual(expect.objectContaining({ region: 'eu', reason: 'awaiting_proof' }))
})

test.each([
  ['has ruled out its own network', 'down', { network_ok: true }],
  ['is too old for control look-ups', 'suspected', {}],
])('two servers that fail for a sole probe that %s are both %s', async (_, status, checked) => {
  const first = await WatchedMonitor.create(api, { regions: ['eu'], settings: imapAt('acme') })
  const second = await WatchedMonitor.create(api, {
    regions: ['eu'],
    beside: first,
    settings: imapAt('bolt'),
  })
  // Results that waited for a reconnect would not count.
  await api.admin`update probes set connected_at = now() - interval '1 hour'`
  for (const [monitor, how] of [
    [first, stopped],
    [second, refusedAt('bolt', '192.0.2.2')],
  ] as const) {
    monitor.context.settings = testSettings({ references: [] })
    await monitor.report('eu', outage({ ...how, detail: { ...how.detail, ...checked } }), { controls: [] })
  }
  expect([await statusOf(first), await statusOf(second)]).toEqual([status, status])
})

test('greylisting is waited out, but other deferrals are not', async () => {
  for (const [stage, server_words, status] of [
    ['rcpt', '450 4.2.0 Recipient address rejected: Greylisted', 'suspected'],
    ['rcpt', '451 Temporary local problem', 'suspected'],
    ['rcpt', '452 4.3.1 Insufficient system storage', 'down'],
    ['banner', '421 Try again later', 'suspected'],
    ['banner', '421 4.3.2 Service not available', 'down'],
  ] as const) {
    const target = { address: 'anna@acme.example', port: 25, tls: 'none' } as const
    const monitor = await WatchedMonitor.create(api, { regions: ['eu'], settings: { kind: 'smtp', target } })
    await monitor.report('eu', outage({ outcome: 'deferred', detail: { stage, server_words } }))
    expect(await statusOf(monitor), server_words).toBe(status)
  }
})

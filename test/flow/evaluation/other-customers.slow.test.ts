/** When other customers' monitors count as evidence about a probe's health. */

import { afterEach, beforeEach, expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { createGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import type { MonitorSettings } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import { reviewFleet } from '../../../coordinator/flow/fleet/fleet.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { sendingThrough } from '../../support/coordinator/settings.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { reviewInstallation } from '../../support/warnings/installation.ts'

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
const mailAt = (name: string): Partial<MonitorSettings> => ({ target: { address: `scout@${name}.example` } })

/** Monitors on the same probes as `first`, of one further customer or of one each. */
async function others(
  first: WatchedMonitor,
  settings: Partial<MonitorSettings>[],
  { oneCustomer = true, watched = true } = {},
): Promise<WatchedMonitor[]> {
  const probes = regions.map((region) => first.probe(region))
  const monitors: WatchedMonitor[] = []
  for (const one of settings) {
    const beside = oneCustomer ? monitors[0] : undefined
    monitors.push(
      await WatchedMonitor.create(api, { probes, watched, settings: one, ...(beside && { beside }) }),
    )
  }
  return monitors
}

const tell = (monitor: WatchedMonitor, region: string, told: Omit<ResultSpec, 'tookS'>) =>
  monitor.report(region, [{ tookS: 1, cause: 'open', ...told }])

const stopped = { outcome: 'unreachable', detail: { stage: 'connect', port: 993 } } as const
const rejected = { outcome: 'blocked', detail: { server_words: '554 5.7.1 listed' } } as const

async function decisionAfter(
  monitor: WatchedMonitor,
  how: Pick<ResultSpec, 'outcome' | 'detail'>,
): Promise<string> {
  for (const region of regions) {
    await tell(monitor, region, { outcome: 'ok', agoS: 400 })
    for (const agoS of [250, 20]) await tell(monitor, region, { ...how, agoS })
  }
  await monitor.evaluate()
  return (await monitor.state()).decision
}

const names = (count: number) => Array.from({ length: count }, (_, index) => `careless${index}`)

test("ten monitors that never passed do not make another customer's outage unconfirmed", async () => {
  const monitor = await WatchedMonitor.create(api, { settings: imapAt('acme') })
  for (const other of await others(monitor, names(10).map(imapAt), { watched: false }))
    for (const region of regions) await tell(other, region, { ...stopped, agoS: 5 })
  expect(await decisionAfter(monitor, stopped)).toBe('down')
})

test('a server that has been down since yesterday casts no doubt on the probes, but one that fails now does', async () => {
  const settings = { ...imapAt('acme'), vantages: 1, quorum: 1 }
  const monitor = await WatchedMonitor.create(api, { settings })
  // All three share a network, so none can vouch for another.
  await api.admin`update probes set asn = 64500`
  const [other] = (await others(monitor, [imapAt('other')])) as [WatchedMonitor]
  for (const region of regions) await tell(other, region, { ...stopped, agoS: 5 })
  await api.admin`update monitor_states set judge_at = null`
  expect(await decisionAfter(monitor, stopped)).toBe('suspected')
  const incident = { kind: 'down', since_ms: Date.now() - 86_400_000 }
  await api.admin`update monitor_states set state = state || ${api.admin.json({ incident })}
    where monitor_id = ${other.id}`
  await api.admin`update monitor_states set judge_at = now() where monitor_id = ${monitor.id}`
  await monitor.evaluate()
  expect((await monitor.state()).decision).toBe('down')
})

test('one customer whose servers block two probes does not remove their votes for other customers', async () => {
  const monitor = await WatchedMonitor.create(api, { settings: mailAt('acme') })
  for (const other of await others(monitor, names(4).map(mailAt))) {
    for (const region of ['eu', 'us']) await tell(other, region, { outcome: 'timeout', agoS: 900 })
    await tell(other, 'ap', { outcome: 'ok', agoS: 10 })
  }
  await reviewFleet(monitor.context)
  expect(await decisionAfter(monitor, { outcome: 'refused' })).toBe('down')
})

test.each([
  ['three customers', false, 'up'],
  ['one other customer', true, 'down'],
])(
  'if the systems of %s reject our probes, rejections leave a monitor %s',
  async (_, oneCustomer, decision) => {
    const monitor = await WatchedMonitor.create(api, { settings: mailAt('acme') })
    for (const other of await others(monitor, names(3).map(mailAt), { oneCustomer }))
      for (const region of regions) await tell(other, region, { ...rejected, agoS: 900 })
    await reviewFleet(monitor.context)
    expect(await decisionAfter(monitor, rejected)).toBe(decision)
  },
)

const readinessOf = async (id: string) =>
  (await api.operator('GET', '/v1/readiness')).body.items.find((item: { id: string }) => item.id === id)

test('the operator is warned of a probe that many systems reject, until they accept it again', async () => {
  const monitor = await WatchedMonitor.create(api)
  const rejecting = await others(monitor, names(3).map(mailAt))
  for (const other of rejecting) await tell(other, 'eu', { ...rejected, agoS: 900 })
  await reviewFleet(monitor.context)
  expect(await readinessOf('rejected_probes')).toMatchObject({
    status: 'failing',
    finding: expect.stringMatching(/^eu .*3 domains reject its mail/),
  })
  const sent: string[] = []
  const gateways = createGateways([{ kind: 'console', name: 'console' }], {
    isDemo: true,
    runtime: systemRuntime,
    write: (text) => sent.push(text),
  })
  await dropEarlierAlerts(api.admin)
  for (const _ of ['first', 'again']) await reviewInstallation({ ...monitor.context, setup: testSetup() })
  while (await sendNextNotification(sendingThrough(monitor.context, gateways)));
  expect(sent).toEqual([expect.stringMatching(/PROBE REJECTED eu .*3 domains reject its mail/)])
  for (const other of rejecting) await tell(other, 'eu', { outcome: 'ok', agoS: 10 })
  await reviewFleet(monitor.context)
  expect(await readinessOf('rejected_probes')).toMatchObject({ status: 'ok' })
})

test('a monitor that is still pending after a day shows in readiness', async () => {
  await WatchedMonitor.create(api, { watched: false })
  expect(await readinessOf('pending_monitors')).toMatchObject({ status: 'ok' })
  await api.admin`update monitor_states set decision_since = now() - interval '25 hours'`
  expect(await readinessOf('pending_monitors')).toMatchObject({
    status: 'warning',
    finding: 'Pending for over a day: Mail of Example (Example).',
  })
})

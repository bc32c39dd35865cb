/** What the coordinator makes of deferrals, and of mail that is late behind a relay. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { MonitorSettings } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { newId, type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeEach(async () => {
  api = await startTestApi()
})
afterEach(() => api?.stop())

async function passed(regions = ['eu'], settings: Partial<MonitorSettings> = { follow_up: true }) {
  const monitor = await WatchedMonitor.create(api, { regions, settings })
  for (const region of regions) await tell(monitor, { outcome: 'ok', agoS: 700 }, region)
  return monitor
}

async function tell(monitor: WatchedMonitor, told: ResultSpec, region = 'eu') {
  await monitor.report(region, [{ cause: 'open', ...told }])
  await monitor.evaluate()
}

const statusOf = async (monitor: WatchedMonitor) => {
  const { decision, reason } = (await monitor.state()).state
  return `${decision} ${reason}`
}

const deadFilter = { stage: 'accept', server_words: '451 4.7.1 Cannot validate the message now' }
const deferredFor6Minutes = (agoS: number): ResultSpec => ({
  outcome: 'deferred',
  agoS,
  tookS: 362,
  detail: { ...deadFilter, short_timeout_s: 362 },
})

test('a monitor is not up while its running test is deferred', async () => {
  const monitor = await passed()
  const note = { test_id: newId(), monitor_id: monitor.id, started_at: monitor.startMs - 5000 }
  await monitor.report('eu', [], {
    attempts: [{ ...note, failure: { outcome: 'deferred', detail: deadFilter } }],
  })
  expect(await api.admin`select from monitor_states where judge_at <= now()`).toHaveLength(1)
  await monitor.evaluate()
  expect(await statusOf(monitor)).toBe('suspected tests_deferred')
  await tell(monitor, { outcome: 'ok', agoS: 5 })
  expect(await statusOf(monitor)).toBe('up all_well')
})

test('a deferral that lasts is DOWN, with the response', async () => {
  const monitor = await passed()
  await tell(monitor, deferredFor6Minutes(365))
  expect(await monitor.incidents()).toMatchObject([
    { kind: 'down', cause: { text: expect.stringMatching(/deferred.*Cannot validate/) } },
  ])
})

test('it is a block if another location passes meanwhile, even where a quorum is deferred', async () => {
  const monitor = await passed(['eu', 'us', 'ap'])
  await tell(monitor, { outcome: 'ok', agoS: 360 }, 'ap')
  await tell(monitor, deferredFor6Minutes(400))
  await tell(monitor, deferredFor6Minutes(370), 'us')
  expect(await monitor.incidents()).toEqual([])
  expect(Object.keys((await monitor.state()).state.blocked)).toHaveLength(2)
})

test('but not if that location only got through after the repair', async () => {
  const monitor = await passed(['eu', 'us', 'ap'])
  await tell(monitor, deferredFor6Minutes(400))
  await tell(monitor, { outcome: 'slow', agoS: 370, tookS: 365 }, 'us')
  expect((await monitor.state()).state.blocked).toEqual({})
})

test('a rejection that names nothing of the probe does not say that the probe is blocked', async () => {
  const monitor = await passed()
  const detail = { server_words: '554 5.7.1 Message rejected', reason_code: 'names_no_sender' } as const
  for (const agoS of [200, 5]) await tell(monitor, { outcome: 'blocked', agoS, tookS: 1, detail })
  expect(await monitor.incidents()).toMatchObject([
    { kind: 'unconfirmed', cause: { text: expect.stringMatching(/^(?!.*blocked).*Message rejected/) } },
  ])
})

const unanswered = (agoS: number, tookS: number, more: ResultSpec['detail'] = {}): ResultSpec => ({
  outcome: 'timeout',
  agoS,
  tookS,
  detail: { relay: 'smtp.provider.example', short_timeout_s: tookS, ...more },
})

test.each([
  ['passes', { outcome: 'ok', agoS: 3, tookS: 2 } as const, 'up nothing_fails'],
  ['is lost too', unanswered(62, 60), 'down quorum_fails'],
])('behind a relay, a new message after the greylisting delay %s', async (_, result, status) => {
  const monitor = await passed()
  await tell(monitor, unanswered(395, 180))
  expect([await statusOf(monitor), await monitor.askedRegions()]).toEqual([
    'suspected hard_failure_held',
    ['eu'],
  ])
  await tell(monitor, result)
  expect(await statusOf(monitor)).toBe(status)
})

test.each([
  [{ outcome: 'unreachable' }, 'down'],
  [{ outcome: 'deferred', stage: 'rcpt', server_words: '452 4.3.1 Insufficient system storage' }, 'down'],
  [{ outcome: 'deferred', stage: 'rcpt', server_words: '450 4.7.1 Come back later' }, 'suspected'],
] as const)('if the MX answers %j, the monitor is %s', async (mx_answer, status) => {
  const monitor = await passed()
  await tell(monitor, unanswered(182, 180, { mx_answer }))
  expect((await monitor.state()).decision).toBe(status)
})

test.each([
  ['for three minutes', 'down', [185, 105, 5]],
  ['for under two minutes', 'suspected', [115, 5]],
  ['since before the last message passed', 'suspected', [800, 400, 5]],
])('if a service check has been down %s, the relayed monitor is %s', async (_, status, agosS) => {
  const monitor = await passed()
  const target = { host: 'imap.customer.example', port: 993, tls: 'implicit' } as const
  const check = await WatchedMonitor.create(api, {
    beside: monitor,
    regions: ['eu'],
    settings: { kind: 'imap', target },
  })
  const { body } = await api.operator('POST', '/v1/mail-systems', {
    customer_id: monitor.customerId,
    name: 'Mail',
  })
  await api.admin`update monitors set mail_system_id = ${body.id}`
  for (const agoS of agosS)
    await tell(check, { outcome: 'unreachable', agoS, tookS: 1, detail: { network_ok: true } })
  expect((await check.state()).decision).toBe('down')
  await tell(monitor, unanswered(182, 180))
  expect((await monitor.state()).decision).toBe(status)
})

test.each([
  ['stopped', 'unconfirmed'],
  ['unanswered', 'down'],
] as const)(
  'with the peer check %s, a lost message and its follow-up are %s at once',
  async (peer_check, kind) => {
    const monitor = await WatchedMonitor.create(api, { regions: ['eu'], settings: { follow_up: true } })
    monitor.context.settings = testSettings({ references: [] })
    await api.admin`update probes set connected_at = now() - interval '1 day'`
    const detail = { short_timeout_s: 180, peer_check }
    await monitor.report('eu', [{ outcome: 'timeout', cause: 'open', agoS: 181, tookS: 180, detail }], {
      controls: [],
    })
    await monitor.evaluate()
    expect(await monitor.incidents()).toMatchObject([{ kind }])
  },
)

test("a sole probe's silent port 25 is no outage if relayed mail has since reached that domain", async () => {
  const mail = await passed()
  const target = { host: 'mx.customer.example', port: 25, tls: 'none' } as const
  const check = await WatchedMonitor.create(api, {
    beside: mail,
    regions: ['eu'],
    settings: { kind: 'smtp', target },
  })
  check.context.settings = testSettings({ references: [] })
  const abilities = {
    return_mail: true,
    relay: 'smtp.provider.example',
    relay_problem: null,
    port_25: 'open',
  }
  const silent = { outcome: 'unreachable', cause: 'open', tookS: 10, detail: { network_ok: true } } as const
  await check.report('eu', [{ ...silent, agoS: 300 }], { controls: [] })
  await mail.report('eu', [{ outcome: 'ok', cause: 'open', agoS: 280 }], { controls: [] })
  await check.report(
    'eu',
    [200, 62, 28].map((agoS) => ({ ...silent, agoS })),
    { controls: [] },
  )
  await api.admin`
    update probes set connected_at = now() - interval '1 day', health = health || ${api.admin.json({ abilities })}`
  await check.evaluate()
  expect(await check.incidents()).toMatchObject([{ kind: 'unconfirmed' }])
})

test('a test that cannot run does not end an incident about missing results', async () => {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  await api.admin`update assignments set assigned_at = now() - interval '1 day'`
  await tell(monitor, { outcome: 'slow', agoS: 6000 })
  expect((await monitor.state()).decision).toBe('unconfirmed')
  await tell(monitor, { outcome: 'not_run', agoS: 1, tookS: 0 })
  expect((await monitor.state()).decision).toBe('unconfirmed')
})

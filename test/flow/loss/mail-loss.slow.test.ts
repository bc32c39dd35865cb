/** A server that accepts all mail and loses some of it. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ResultDetail, TestResult } from '../../../common/wire/results.ts'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
  await api.admin`update history set rolled_up_until = date_trunc('hour', now() - interval '1 day')`
})
afterAll(() => api?.stop())

const mx1 = { mx: 'mx1.acme.example', address: '192.0.2.1' }
const mx2 = { mx: 'mx2.acme.example', address: '192.0.2.2' }
const everySecond = '.x.x.x.'
const healthy = '.'.repeat(30)

async function call(method: string, path: string, body?: object): Promise<Json> {
  const answer = await api.operator(method, `/v1/${path}`, body)
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return answer.body
}

/** One host without a reference server. The first message was sent `agoS` ago. */
async function watch(options: Parameters<typeof WatchedMonitor.create>[1] = {}, agoS = 20_000) {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'], ...options })
  monitor.context.settings = testSettings({ references: [] })
  await api.admin`update escalation_policies set warnings = 'all_channels' where id = ${monitor.policyId}`
  await api.admin`update monitors set created_at = now() - interval '1 day' where id = ${monitor.id}`
  await api.admin`
    update monitor_states set watched_since = now() - interval '1 day' where monitor_id = ${monitor.id}`
  await api.admin`update probes set connected_at = now() - interval '1 day'`
  let count = 0
  const settle = async () => {
    await monitor.evaluate()
    await api.admin`update loss_states set due_at = now() where monitor_id = ${monitor.id} and due_at is not null`
    await monitor.reviewWarnings('forced')
  }
  return {
    monitor,
    settle,
    /** One message every 150 s, of which each `x` gets no reply. Returns those. */
    async send(pattern: string, lostAt: ResultDetail = mx1, region = 'eu'): Promise<TestResult[]> {
      const results = [...pattern].map((sign) =>
        monitor.result({
          outcome: sign === 'x' ? 'timeout' : 'ok',
          agoS: agoS - 150 * count++,
          cause: 'follow_up',
          detail: sign === 'x' ? lostAt : mx1,
        }),
      )
      expect(await monitor.report(region, results, { controls: [] })).toEqual([])
      await settle()
      return results.filter(({ outcome }) => outcome === 'timeout')
    },
    warnings: async (): Promise<Json[]> =>
      (await call('GET', `findings?monitor_id=${monitor.id}&state=open`)).data,
    uptime: () => call('GET', `monitors/${monitor.id}/availability`),
  }
}

async function sentBy(ownerId: string): Promise<string[]> {
  const rows = await api.admin`
    select kind, channel from pages where customer_id = ${ownerId} and finding_id is not null
    order by created_at, channel`
  return rows.map(({ kind, channel }) => `${kind} ${channel}`)
}

test.each([
  ['every second message', everySecond, mx1, '3 of 5 test messages'],
  ['half at random', '..xx.x...xxx.x..', mx1, '7 of 12 test messages'],
  ['all at one of two MX', '.x..xx.x.', mx2, 'Only mx2.acme.example lost mail (4 of 4)'],
])('losing %s opens a severe warning, and shows beside uptime', async (_, pattern, server, text) => {
  const { monitor, send, warnings, uptime } = await watch()
  const { length: lost } = await send(pattern, server)
  expect(await monitor.incidents()).toEqual([])
  expect(await warnings()).toMatchObject([
    { kind: 'mail_loss', urgency: 'high', text: expect.stringContaining(text) },
  ])
  expect(await sentBy(monitor.customerId)).toEqual(['warning sms'])
  expect(await uptime()).toMatchObject({
    availability_min: 1,
    lost_messages: lost,
    loss_rate: lost / pattern.length,
    lost_by_mx: [{ mx: server.mx, lost_messages: lost }],
  })
})

test('replies that are still awaited when the return address changes are not lost', async () => {
  const { monitor, send, uptime } = await watch()
  await send('...x')
  await api.admin`
    update probes set return_address_since = ${monitor.startMs - 19_500_000} where id = ${monitor.probe('eu').id}`
  await send('...')
  expect(await uptime()).toMatchObject({ lost_messages: 0 })
})

/** A monitor whose policy is made by API, for a contact with only a phone. */
async function watchByPolicy(settings: object = {}) {
  const watched = await watch()
  const { customerId: customer_id, contactId, id } = watched.monitor
  const steps = [{ after_s: 0, contact_ids: [contactId] }]
  const policy = await call('POST', 'escalation-policies', { customer_id, name: 'New', steps, ...settings })
  await api.admin`update monitors set escalation_policy_id = ${policy.id} where id = ${id}`
  await api.admin`update probes set health = null`
  const isPointedOut = async () =>
    (await call('GET', 'readiness')).items
      .find((item: Json) => item.id === 'severe_warnings')
      ?.concerns.first.some((one: Json) => one.id === policy.id) ?? false
  return { ...watched, policy, isPointedOut }
}

test.each([
  [{}, ['warning sms']],
  [{ warnings: 'free_channels' }, []],
  [{ warnings: 'free_channels', severe_warnings_by_sms: true }, ['warning sms']],
  [{ severe_warnings_by_sms: false }, []],
  [{ warnings: 'none', severe_warnings_by_sms: true }, []],
])('with only a phone and the new policy %j, lost mail is sent as %j', async (settings, sent) => {
  const { monitor, send, isPointedOut } = await watchByPolicy(settings)
  await send(everySecond)
  expect(await sentBy(monitor.customerId)).toEqual(sent)
  expect(await isPointedOut()).toBe(sent.length === 0)
})

test.each([
  ['ntfy', 'warning ntfy'],
  ['email', 'warning sms'],
])('beside %s, which needs an account for e-mail only, it is sent as %s', async (kind, sent) => {
  const { monitor, send } = await watchByPolicy()
  await api.admin`
    insert into contact_methods (customer_id, id, contact_id, kind, address)
    values (${monitor.customerId}, gen_random_uuid(), ${monitor.contactId}, ${kind}, 'ann@acme.example')`
  await send(everySecond)
  expect((await sentBy(monitor.customerId)).at(-1)).toBe(sent)
})

test('a severe warning waits while the daily allowance of SMS is used up', async () => {
  const { monitor, send, settle } = await watchByPolicy()
  const allow = (count: number) => api.admin`
    update service_levels set sms_per_day = ${count}
    where id = (select service_level_id from customers where id = ${monitor.customerId})`
  await allow(0)
  await send(everySecond)
  expect(await sentBy(monitor.customerId)).toEqual([])
  await allow(1)
  await settle()
  expect(await sentBy(monitor.customerId)).toEqual(['warning sms'])
})

test('late replies take back the warning and the rate', async () => {
  const { monitor, send, settle, warnings, uptime } = await watch()
  const lates = (await send(everySecond)).map(({ id, monitor_id, started_at }) => ({
    test_id: id,
    monitor_id,
    returned_at: started_at + 3_600_000,
    rtt_ms: 3_600_000,
    stamp_at: null,
  }))
  await monitor.report('eu', [], { lates })
  await settle()
  expect(await warnings()).toEqual([])
  expect(await uptime()).toMatchObject({ lost_messages: 0, loss_rate: 0 })
})

const mailbox = { kind: 'mailbox' } as const
test.each<[string, number, ResultDetail, Parameters<typeof watch>[0]]>([
  ['behind a relay', 3, { mx: 'relay.example', relay: 'relay.example' }, {}],
  ['in a mailbox', 3, mx1, { settings: mailbox }],
  ['in a mailbox that was watched only briefly', 0, { ...mx1, short_timeout_s: 180 }, { settings: mailbox }],
  ['after a delay notification', 0, { ...mx1, dsn_status: '4.4.1' }, {}],
  ['from a probe that needs a self-check', 0, mx1, { regions: ['eu', 'us'] }],
])('of three messages missing %s, %i are lost', async (_, lost, detail, options) => {
  const { send, warnings, uptime } = await watch(options, 2000)
  await send(everySecond, detail)
  expect(await uptime()).toMatchObject({ lost_messages: lost })
  expect(await warnings()).toHaveLength(lost > 0 ? 1 : 0)
})

test('what a broken inbox missed does not count, even after its repair', async () => {
  const { monitor, send, uptime } = await watch()
  const setInbox = (inbox_ok: boolean) =>
    api.admin`update probes set health = ${api.admin.json({ inbox_ok })} where id = ${monitor.probe('eu').id}`
  await setInbox(false)
  await send(everySecond)
  await setInbox(true)
  await send('x.')
  expect(await uptime()).toMatchObject({ lost_messages: 1 })
})

test('a location that the responder does not know loses nothing', async () => {
  const { monitor, send, uptime } = await watch({ regions: ['eu', 'us'], settings: { quorum: 1 } })
  await monitor.sql`update monitors set joined = '{}' where id = ${monitor.id}`
  for (const sign of everySecond) await send(sign, mx1, sign === 'x' ? 'us' : 'eu')
  expect(await uptime()).toMatchObject({ lost_messages: 0 })
  expect(await sentBy(monitor.customerId)).toEqual([])
})

test('losses from before a pause open no second warning', async () => {
  const { monitor, send, settle, warnings } = await watch()
  await send(everySecond)
  await call('POST', `monitors/${monitor.id}/pause`, {})
  await call('POST', `monitors/${monitor.id}/resume`, {})
  await settle()
  expect(await warnings()).toEqual([])
})

test('each destination hears of a server once, and of its end when the last monitor has recovered', async () => {
  const first = await watch()
  const { customerId: customer_id, contactId } = first.monitor
  const second = await watch({
    beside: first.monitor,
    settings: { target: { address: 'scout@other-name.example' } },
  })
  const methods = [{ kind: 'ntfy', address: 'https://ntfy.example.com/mail' }]
  const bob = await call('POST', 'contacts', { customer_id, name: 'Bob', methods })
  const steps = [{ after_s: 0, contact_ids: [contactId, bob.id] }]
  const policy = await call('POST', 'escalation-policies', {
    customer_id,
    name: 'Both',
    steps,
    warnings: 'all_channels',
  })
  await api.admin`update monitors set escalation_policy_id = ${policy.id} where id = ${second.monitor.id}`
  await first.send(everySecond)
  await second.send(everySecond, { ...mx1, mx: 'mail.other-name.example' })
  await first.send(healthy)
  expect(await first.warnings()).toEqual([])
  await second.settle()
  expect(await sentBy(customer_id)).toEqual(['warning sms', 'warning ntfy'])
  await second.send(healthy)
  await first.settle()
  expect((await sentBy(customer_id)).slice(2)).toEqual(['warning_cleared ntfy', 'warning_cleared sms'])
})

test.each([false, true])(
  'the team hears once per server, whatever the customer; escalating: %s',
  async (escalate_warnings) => {
    const methods = [{ kind: 'ntfy', address: `https://ntfy.example.com/${escalate_warnings}` }]
    const name = `Team ${escalate_warnings}`
    const contact = await call('POST', 'contacts', { customer_id: teamId, name, methods })
    const steps = [{ after_s: 0, contact_ids: [contact.id] }]
    const policy = await call('POST', 'escalation-policies', {
      customer_id: teamId,
      name,
      steps,
      escalate_warnings,
    })
    const before = await sentBy(teamId)
    for (const server of [mx1, mx1, mx2]) {
      const { monitor, send } = await watch()
      await api.admin`
      update monitors set escalation_policy_id = null, team_policy_id = ${policy.id} where id = ${monitor.id}`
      await send(everySecond, server)
    }
    expect((await sentBy(teamId)).slice(before.length)).toEqual(['warning ntfy', 'warning ntfy'])
  },
)

test.each([
  ['Quick', true, {}, 8],
  ['Classic', false, {}, 0],
  [
    'Quick behind a relay with little room',
    true,
    { abilities: { relay: 'relay.example' }, relay_per_hour: 5 },
    2,
  ],
])('extra tests after a loss: %s', async (_, follow_up, health, count) => {
  const { monitor, send, settle } = await watch({ settings: { follow_up } }, 1000)
  await api.admin`
    update probes set health = health || ${api.admin.json(health)} where id = ${monitor.probe('eu').id}`
  await send('.x.')
  expect(await monitor.askedRegions()).toHaveLength(Math.min(1, count))
  for (let minute = 0; minute <= count; minute++) {
    await api.admin`update loss_states set extra_tests = extra_tests || '{"asked_ms": []}'`
    await settle()
  }
  expect(await monitor.askedRegions()).toHaveLength(count)
})

test('a destination that rejected the warning is tried again after an hour, not for every monitor', async () => {
  const first = await watch()
  const { customerId } = first.monitor
  const second = await watch({
    beside: first.monitor,
    settings: { target: { address: 'scout@other-name.example' } },
  })
  await first.send(everySecond)
  await api.admin`update pages set state = 'failed' where customer_id = ${customerId}`
  await second.send(everySecond)
  expect(await sentBy(customerId)).toHaveLength(1)
  await api.admin`update pages set created_at = now() - interval '1 hour' where customer_id = ${customerId}`
  await second.settle()
  expect(await sentBy(customerId)).toHaveLength(2)
})

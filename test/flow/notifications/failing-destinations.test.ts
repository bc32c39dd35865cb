/** A destination that has died is noticed, reported through another, and cleared again. */
import { afterAll, beforeEach, expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import {
  type ChannelKind,
  channelKinds,
  channelNames,
} from '../../../coordinator/core/notifications/channels.ts'
import { queueMonthlyTests } from '../../../coordinator/flow/notifications/monthly-tests.ts'
import { takeReceipt } from '../../../coordinator/flow/notifications/receipts.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { dropEarlierAlerts, passAlertTime } from '../../support/alerting/time.ts'
import { type Json, startTestApi } from '../../support/coordinator/api.ts'
import { evaluateNextReceipt } from '../../support/coordinator/queues.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { clockedDatabase } from '../../support/database/clock.ts'
import { loopbackAllowed, startChatProviders } from '../../support/notifications/chat-providers.ts'
import { startMailAccount } from '../../support/notifications/operator-accounts.ts'
import { type SendContext, sendNextNotification } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const barred = '+61400000001'
const withReceipts = '+61400000002'
async function send({ to }: { to: string }) {
  if (to === barred) throw new MailscoutError('GATEWAY_REFUSED', 'unsubscribed')
  return { givesReceipt: true } as const
}
const settings = testSettings({ network: loopbackAllowed, gateways: [{ name: 'sms', kind: 'http', send }] })
const [api, providers, mail] = await Promise.all([
  // By a real clock, a retry would be due after two seconds, and a slow machine would make more attempts.
  clockedDatabase().then((own) => startTestApi({ settings }, own)),
  startChatProviders(),
  startMailAccount(),
])
afterAll(() => Promise.all([api.stop(), providers.close(), mail.close()]))
const { ntfy, teams, webhook, discord } = providers.methods
const { smtp } = mail
mail.rejection = { stage: 'rcpt', response: '550 No' }
const wednesdayNoon = Date.UTC(2031, 0, 8, 12)

const configure = (change: object) => api.operator('PATCH', '/v1/settings', change)
const reject = (kind: string) => providers.answer(kind, ...Array(50).fill({ status: 400, body: 'no' }))
const reportsBy = (kind: string) =>
  providers.of(kind).flatMap(({ raw }) => /DESTINATION FAILING: ([\w -]+)/.exec(raw)?.[1] ?? [])
const readiness = async () =>
  (await api.operator('GET', '/v1/readiness')).body.items.find(({ id }: Json) => id === 'destinations')

beforeEach(async () => {
  await dropEarlierAlerts(api.admin)
  await api.admin`update incidents set resolved_at = now(), opened_at = now() - interval '1 day'`
  await api.admin`delete from destination_states`
  await api.admin`delete from pages where incident_id is null`
  await api.admin`update contact_methods set options = '{}'`
  await configure({ smtp, operator_destinations: [discord] })
  providers.reset()
})

async function customerWith(methods: object[]) {
  const monitor = await WatchedMonitor.create(api)
  const path = `/v1/contacts/${monitor.contactId}`
  const { body: contact } = await api.operator('PATCH', path, { methods })
  const context: SendContext = { ...monitor.context, settings, secretKeys: testKeys, inHand: new Set() }
  const sendAll = async () => {
    while (await sendNextNotification(context, channelKinds));
  }
  return {
    monitor,
    context,
    sendAll,
    path,
    method: async () => (await api.operator('GET', path)).body.methods[0],
    sendTest: () =>
      api.operator('POST', '/v1/test-messages', { contact_id: contact.id, method_id: contact.methods[0].id }),
    async monthly(nowMs = wednesdayNoon) {
      await queueMonthlyTests(context, nowMs)
      await sendAll()
    },
    async attempts(count: number, seconds = 3600) {
      for (let made = 0; made < count; made++) {
        await sendAll()
        await passAlertTime(api.admin, seconds)
      }
    },
  }
}

test.each([teams, webhook, { kind: 'sms', address: barred }, { kind: 'email', address: 'ann@example.org' }])(
  '$kind that keeps failing is shown, and reported once',
  async (dead) => {
    const { monitor, attempts, method } = await customerWith([dead, ntfy])
    reject(dead.kind)
    await monitor.goDown()
    await attempts(2)
    expect((await readiness()).status).toBe('ok')
    await attempts(2)
    await tidyUp(api.database.system)
    expect((await readiness()).finding).toContain(
      `${channelNames[dead.kind as ChannelKind]} of Alice (keeps failing: `,
    )
    expect((await method()).notice).toContain('keeps failing')
    expect(reportsBy('ntfy')).toEqual([`${channelNames[dead.kind as ChannelKind]} of Alice`])
    // The operator's account may be the cause.
    expect(reportsBy('discord')).toHaveLength(['sms', 'email'].includes(dead.kind) ? 1 : 0)
  },
)

test('a short outage of a provider is not reported, and the next success clears it', async () => {
  const { monitor, attempts, method } = await customerWith([teams, ntfy])
  providers.answer('teams', ...Array(4).fill({ status: 503 }))
  await monitor.goDown()
  await attempts(5, 20)
  expect([reportsBy('ntfy'), (await method()).notice]).toEqual([[], null])
})

test('a corrected account clears its destinations', async () => {
  const { sendTest, sendAll, method } = await customerWith([
    { kind: 'email', address: 'bo@example.org' },
    ntfy,
  ])
  for (const _ of [1, 2, 3]) await sendTest()
  await passAlertTime(api.admin, 300)
  await sendTest()
  await sendAll()
  await configure({ smtp })
  expect((await method()).notice).toContain('keeps failing')
  await configure({ smtp: { ...smtp, port: 2 } })
  expect((await method()).notice).toBeNull()
  await sendAll()
  expect(providers.of('ntfy').at(-1)?.raw).toMatch(
    /\(its settings were changed\) It keeps failing: .*\(bo@example.org\)/,
  )
})

test('dead destinations flood nobody, and affect no other customer at the same address', async () => {
  const dead = [1, 2, 3].map((n) => ({ ...teams, address: teams.address + n }))
  const other = await customerWith(dead)
  const { monthly, sendTest, method } = await customerWith(
    dead.map((one) => ({ ...one, monthly_test: true })),
  )
  reject('teams')
  await monthly()
  expect([reportsBy('discord'), (await other.method()).notice]).toEqual([['Teams of Alice'], null])
  providers.reset()
  await sendTest()
  expect((await method()).notice).toBeNull()
})

test('a monthly test goes only where it was asked for, in local working hours, every 30 days', async () => {
  const { monitor, monthly, method } = await customerWith([{ ...teams, monthly_test: true }, ntfy])
  await api.operator('PATCH', `/v1/customers/${monitor.customerId}`, { time_zone: 'Pacific/Auckland' })
  const counts: number[] = []
  // At night, by day, again, after 29 days, on a Saturday, on the Monday.
  for (const days of [0, 0.5, 0.5, 29.5, 30.5, 32.5]) {
    await monthly(wednesdayNoon + days * dayMs)
    counts.push(providers.received.length)
  }
  expect(counts).toEqual([0, 1, 1, 1, 1, 2])
  expect(providers.of('teams')[0]?.raw).toContain('monthly test')
  expect((await method()).monthly_test).toBe(true)
})

test("a lost monthly test of the operator's is reported at once", async () => {
  await configure({ operator_destinations: [{ ...teams, monthly_test: true }, discord] })
  reject('teams')
  await (await customerWith([ntfy])).monthly()
  expect([reportsBy('discord'), reportsBy('teams')]).toEqual([['Teams of the operator'], []])
  expect((await readiness()).finding).toContain('Teams of the operator (keeps failing: 400 no)')
})

test('an SMS that is accepted but not delivered counts as failed', async () => {
  const phone = { kind: 'sms', address: withReceipts, monthly_test: true }
  const { monthly, context, sendAll } = await customerWith([phone, ntfy])
  await monthly()
  const [sent] = await api.admin`select id from pages where kind = 'test'`
  await takeReceipt(context, sent?.id, 'sms', { delivery: 'failed', said: 'unknown subscriber' })
  await sendAll()
  expect(reportsBy('ntfy')).toEqual(['SMS of Alice'])
})

test('a dead number stays failing while its next receipt is late, until one reports delivery', async () => {
  const { monthly, context, monitor, sendAll } = await customerWith([
    { kind: 'sms', address: withReceipts, monthly_test: true },
    ntfy,
  ])
  await monthly()
  const [sent] = await api.admin`select id from pages where kind = 'test'`
  await takeReceipt(context, sent?.id, 'sms', { delivery: 'failed', said: 'expired' })
  await monitor.goDown()
  await sendAll()
  const [alert] = await api.admin`
    update pages set accepted_at = now() - interval '1 hour', receipt_due_at = now()
    where delivery = 'awaited' and address = ${withReceipts} returning id`
  while (await evaluateNextReceipt(context));
  expect((await readiness()).finding).toContain('SMS of Alice (keeps failing')
  await takeReceipt(context, alert?.id, 'sms', { delivery: 'delivered', said: 'delivered' })
  expect((await readiness()).status).toBe('ok')
})

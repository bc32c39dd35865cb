/** What is known of an SMS gateway, and who is blamed when an SMS fails. The providers are simulated. */
import { readFileSync } from 'node:fs'
import { afterAll, beforeEach, expect, test } from 'vitest'
import { channelKinds } from '../../../coordinator/core/notifications/channels.ts'
import { knownGateways } from '../../../coordinator/flow/notifications/gateway-health.ts'
import { takeReceipt } from '../../../coordinator/flow/notifications/receipts.ts'
import { installationReview } from '../../../coordinator/flow/warnings/installation.ts'
import { adoptEarlierTests } from '../../../coordinator/store/notifications/gateway-states.ts'
import { dropEarlierAlerts, passAlertTime } from '../../support/alerting/time.ts'
import { type Json, startTestApi, testSetup } from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { loopbackAllowed, startChatProviders } from '../../support/notifications/chat-providers.ts'
import { type SendContext, sendNextNotification } from '../../support/notifications/sending.ts'
import { type Provider, providers, serveProvider } from '../../support/notifications/sms-providers.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const settings = testSettings({ network: loopbackAllowed, gateways: null })
const [api, chats, server] = await Promise.all([
  startTestApi({ settings }),
  startChatProviders(),
  serveProvider(),
])
afterAll(() => Promise.all([api.stop(), chats.close(), server.close()]))
const twilio = providers.twilio as Provider

let count = 0
const newPhone = () => `+614000002${String(++count).padStart(2, '0')}`
const gateway = (more: object = {}) => ({ kind: 'twilio', ...twilio.settings, url: server.url, ...more })
const wrongToken = { secret: 'mistyped' }
const configure = (change: object) => api.operator('PATCH', '/v1/settings', change)
const use = (...sms_gateways: object[]) => configure({ sms_gateways })
const tryOut = async (address = newPhone()) =>
  await api.operator('POST', '/v1/sms-tests', { gateway: 'twilio', address })
const confirm = ({ body }: Json, arrived = true) =>
  api.operator('POST', `/v1/sms-tests/${body.id}/answer`, { arrived })
const item = async (id: string) =>
  (await api.operator('GET', '/v1/readiness')).body.items.find((one: Json) => one.id === id)
const statuses = async () =>
  (await api.operator('GET', '/v1/sms-gateways')).body.data.map(({ status }: Json) => status)
const rejectWith = (status: number, body: unknown) => {
  server.reply = () => ({ status, body })
}
const told = (word: string) => chats.of('discord').filter(({ raw }) => raw.includes(word))

beforeEach(async () => {
  await dropEarlierAlerts(api.admin)
  await api.admin`update incidents set resolved_at = now(), opened_at = now() - interval '1 day'`
  await api.admin`update monitors set escalation_policy_id = null`
  await api.admin`delete from findings`
  await api.admin`delete from destination_states`
  // Other settings make it another gateway, of which nothing is known.
  twilio.settings.sender = newPhone()
  await configure({ sms_gateways: [gateway()], operator_destinations: [chats.methods.discord] })
  server.reply = twilio.receive
  chats.reset()
})

async function outage(phones = [newPhone()]) {
  const monitor = await WatchedMonitor.create(api)
  const path = `/v1/contacts/${monitor.contactId}`
  await api.operator('PATCH', path, { methods: phones.map((address) => ({ kind: 'sms', address })) })
  const context: SendContext = { ...monitor.context, settings, secretKeys: testKeys, inHand: new Set() }
  const review = installationReview({ ...context, setup: testSetup() })
  const sendAll = async () => {
    while (await sendNextNotification(context, channelKinds));
  }
  await monitor.goDown()
  const isSent = api.admin`customer_id = ${monitor.customerId} and channel = 'sms' and kind = 'down'`
  return {
    monitor,
    context,
    sendAll,
    isSent,
    method: async () => (await api.operator('GET', path)).body.methods[0],
    answer: () => api.admin`update pages set answered_at = now() where ${isSent}`,
    async attempts(times: number) {
      for (let made = 0; made < times; made++) {
        await sendAll()
        await passAlertTime(api.admin, 600)
      }
    },
    /** Lets the delays of the gateway's fault pass. */
    async reviewFaults() {
      await review()
      await api.admin`
        update findings set since = since - interval '6 min', opened_at = opened_at - interval '6 min',
          gone_at = gone_at - interval '6 min'
        where kind = 'sms_gateway'`
      await review()
      await sendAll()
    },
  }
}

test('a wrong token is named without a customer or a phone of the operator, and can be corrected', async () => {
  const phone = newPhone()
  for (const secret of ['a', 'b', 'c', 'd']) {
    await use(gateway({ secret: `wrong-${secret}` }))
    expect((await tryOut(phone)).body.attempts[0].said).toMatch(/401.*credentials were rejected/)
  }
  expect(await item('sms_gateways')).toMatchObject({
    status: 'failing',
    finding: expect.stringContaining('401'),
  })
  await use(gateway())
  expect([await statuses(), server.rings]).toEqual([['untested'], []])
  await confirm(await tryOut(phone))
  expect((await item('sms_gateways')).status).toBe('ok')
  await use(gateway(wrongToken))
  expect(await statuses()).toEqual(['untested'])
})

test("the number may be national, in the customers' country", async () => {
  expect((await tryOut('0491 570 156')).body.errors).toMatchObject([{ field: 'address' }])
  const { id } = await api.customer('Acme')
  await api.operator('PATCH', `/v1/customers/${id}`, { country: 'AU' })
  expect((await tryOut('0491 570 156')).body.address).toBe('+61491570156')
})

test.each([
  ['a wrong token', 401, { code: 20003, message: 'Authenticate' }],
  ['an outage of the provider', 503, 'Service Unavailable'],
])('%s counts against the gateway, and the operator hears of it once', async (_what, status, body) => {
  await confirm(await tryOut())
  rejectWith(status, body)
  const { attempts, method, reviewFaults } = await outage()
  await attempts(5)
  await reviewFaults()
  await attempts(1)
  await reviewFaults()
  const gateways = await item('sms_gateways')
  expect([gateways.status, gateways.finding]).toEqual(['failing', expect.stringContaining(`${status}`)])
  expect([(await item('destinations')).status, (await method()).notice]).toEqual(['ok', null])
  expect((await item('contacts')).consequence).not.toContain('wrong number')
  expect([told('Gateway twilio').length, told('DESTINATION FAILING')]).toEqual([1, []])

  server.reply = twilio.receive
  await tryOut().then(confirm)
  await reviewFaults()
  expect([await statuses(), told('Gateway twilio').length]).toEqual([['proven'], 2])
})

test.each([
  [{ code: 21211, message: "Invalid 'To' Phone Number" }, 'proven'],
  [{ code: 29999, message: 'No' }, 'doubtful'],
])("one number's rejection with %j leaves the gateway %s", async (body, status) => {
  await confirm(await tryOut())
  rejectWith(400, body)
  const { attempts, method, reviewFaults } = await outage()
  await attempts(5)
  await reviewFaults()
  expect([await statuses(), told('Gateway twilio')]).toEqual([[status], []])
  expect((await item('sms_gateways')).status).not.toBe('failing')
  expect((await method()).notice).toContain('keeps failing')
})

test('rejections without a known reason count against the gateway from the third number', async () => {
  rejectWith(400, 'No')
  await (await outage([newPhone(), newPhone()])).sendAll()
  const { attempts, method } = await outage()
  await attempts(4)
  expect([await statuses(), (await method()).notice]).toEqual([['refusing'], null])
})

test('a gateway that rejects shows although the next one delivers', async () => {
  await use(gateway(wrongToken), gateway({ name: 'spare' }))
  const { sendAll, reviewFaults } = await outage()
  await sendAll()
  await reviewFaults()
  expect(await statuses()).toEqual(['refusing', 'accepting'])
  expect([(await item('sms_gateways')).status, told('Gateway twilio').length]).toEqual(['warning', 1])
})

test("a contact's test can prove the gateway, but not fail it by getting lost", async () => {
  const { monitor } = await outage()
  const toContact = () => api.operator('POST', '/v1/sms-tests', { contact_id: monitor.contactId })
  await confirm(await toContact())
  await confirm(await toContact(), false)
  expect(await statuses()).toEqual(['proven'])
})

test('a receipt about the sender counts against the gateway until an SMS arrives', async () => {
  const phones = [newPhone(), newPhone()]
  const { context, sendAll, isSent } = await outage(phones)
  await sendAll()
  const [first, second] = await api.admin`select id from pages where ${isSent} order by accepted_at`
  const blocked = { delivery: 'failed', said: 'error 30034', cause: 'sender' } as const
  await takeReceipt(context, first?.id, 'twilio', blocked)
  expect((await item('sms_gateways')).finding).toContain('30034')
  expect(await api.admin`select from destination_states where failures > 0`).toHaveLength(0)
  await takeReceipt(context, second?.id, 'twilio', { delivery: 'delivered', said: 'delivered' })
  expect(await statuses()).toEqual(['proven'])

  const { id } = (await tryOut()).body
  await takeReceipt(context, id, 'twilio', blocked)
  expect((await api.operator('GET', `/v1/sms-tests/${id}`)).body.receipt).toBe('error 30034')
  expect((await item('sms_gateways')).steps[0].text).toMatch(/register/)
})

test('an answered alert proves its phone, and the settings of the gateway that sent it', async () => {
  const { sendAll, answer, method } = await outage()
  await sendAll()
  expect((await item('contacts')).status).toBe('warning')
  await answer()
  expect((await item('contacts')).status).toBe('ok')
  expect((await method()).answered_at).toEqual(expect.any(String))
  const { status, finding } = await item('sms_gateways')
  expect([status, finding]).toEqual(['ok', expect.stringMatching(/^An alert or drill through twilio/)])
  await use(gateway(wrongToken))
  await answer()
  expect(await statuses()).toEqual(['untested'])
})

test('an answer proves no gateway if another may have sent it, and no phone of another owner', async () => {
  const phone = newPhone()
  await configure({ operator_destinations: [{ kind: 'sms', address: phone }] })
  const other = await outage([phone])
  await dropEarlierAlerts(api.admin)
  const { sendAll, answer, isSent, method } = await outage([phone])
  await sendAll()
  await answer()
  await api.admin`update pages set doubts = 1 where ${isSent}`
  expect([await statuses(), (await item('operator_phone')).status]).toEqual([['accepting'], 'ok'])
  expect((await other.method()).answered_at).toBeUndefined()
  await api.admin`update pages set recipient = 'operator' where ${isSent}`
  expect((await method()).answered_at).toBeUndefined()
})

test("onboarding's notes say that the gateway is untested or failing, a customer's without details", async () => {
  const request = {
    external_id: 'C-1',
    name: 'Onboarded',
    service_level: 'standard',
    contacts: [{ external_id: 'ann', name: 'Ann', methods: [{ kind: 'sms', address: newPhone() }] }],
  }
  const onboard = async () => (await api.operator('POST', '/v1/customers/onboard', request)).body
  const notes = async () => (await onboard()).notes.join()
  expect(await notes()).toMatch(/twilio has not been tested.*POST \/v1\/sms-tests/)
  await use(gateway(wrongToken))
  await tryOut()
  expect(await notes()).toMatch(/twilio answered 401.*credentials were rejected/)

  const { ask } = await api.customer('Beta')
  await ask('POST', '/v1/contacts', { name: 'Bo', methods: request.contacts[0]?.methods })
  const config = (await ask('GET', '/v1/config')).body
  config.customers[0].contacts[0].name = 'Bob'
  const applied = await ask('POST', '/v1/config/apply', config)
  expect(applied.body.notes).toEqual(['Alerts by SMS cannot be sent at present: ask your provider.'])

  await use(gateway())
  await confirm(await tryOut())
  expect(await notes()).toBe('')
})

test('a test from before the upgrade counts for the settings of that time only', async () => {
  await confirm(await tryOut())
  const file = new URL('../../../coordinator/store/migrations/0124-gateway-states.sql', import.meta.url)
  await api.admin`update sms_tests set gateway_fingerprint = null`
  await api.admin.unsafe(/^update sms_tests.*/ms.exec(readFileSync(file, 'utf8'))?.[0] ?? '')
  const restart = () => adoptEarlierTests(api.database.system, knownGateways(settings.gateways))
  await restart()
  expect(await statuses()).toEqual(['proven'])
  await use(gateway(wrongToken))
  await restart()
  expect(await statuses()).toEqual(['untested'])
})

test.each([
  [400, { code: 30034, message: 'Blocked' }, /30034.*not registered for US 10DLC/],
  [201, { sid: 'SM1', status: 'failed', error_code: 30032 }, /30032.*toll-free sender is not verified/],
])("Twilio's %d about an unregistered sender is explained", async (status, body, words) => {
  rejectWith(status, body)
  expect((await tryOut()).body.attempts[0].said).toMatch(words)
})

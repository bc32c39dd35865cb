/** Announcing a new address, and the list of what still uses the old one. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { directNetwork } from '../../../coordinator/channels/http/network.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import { publicUrl } from '../../support/alerting/phone-links.ts'
import { startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { callBack, callbackUrls } from '../../support/notifications/calling-back.ts'
import { callingProviders } from '../../support/notifications/provider-callbacks.ts'
import { serverReport } from '../../support/samples/server-reports.ts'

const path = '/v1/settings/address-change'
const url = 'https://scout.new.example'
const setup = testSetup({ publicUrl })
let api: TestApi

beforeAll(async () => {
  const twilio = {
    kind: 'twilio',
    account: 'AC1',
    secret: 's3cret',
    sender: 'Mailscout',
    url: 'http://127.0.0.1:9',
  }
  const gateways = createGateways(parseGateways(JSON.stringify([twilio])), {
    runtime,
    network: directNetwork,
    write: () => {},
  })
  api = await startTestApi({ setup, callbackUrls, settings: testSettings({ gateways }) })
})
afterAll(() => api?.stop())
beforeEach(() => api.operator('DELETE', path))

const announce = async (typed = url) => (await api.operator('PUT', path, { url: typed })).body.change
const shown = async () => (await api.operator('GET', path)).body.change

test.each([' Scout.New.example ', `${url}/`, `${url}/#/settings`, 'wss://scout.new.example/probe'])(
  'reads %j',
  async (typed) => expect(await announce(typed)).toMatchObject({ url, old_url: publicUrl }),
)

test('an empty address gets an example', async () =>
  expect((await api.operator('PUT', path, { url: '' })).body.detail).toBe(
    `url must be an https:// address, like ${url}`,
  ))

test.each([
  'http://scout.new.example',
  'ws://scout.new.example/probe',
  'https://ann:secret@new.example',
  'a b',
])('refuses %j', async (typed) => {
  expect((await api.operator('PUT', path, { url: typed })).status).toBe(400)
  expect(await shown()).toBeNull()
})

test('only an administrator of the operator announces, which is audited once', async () => {
  const customer = await api.customer('Acme')
  const readOnly = await api.operator('POST', '/v1/api-keys', { customer_id: null, scope: 'read' })
  const reader = api.as(readOnly.body.key)
  for (const ask of [customer.ask, reader]) expect((await ask('PUT', path, { url })).status).toBe(403)
  expect((await customer.ask('GET', path)).status).toBe(403)
  for (const _ of ['once', 'again']) await announce('https://audited.example')
  const audited =
    await api.admin`select action from audit_log where detail->>'to' = 'https://audited.example'`
  expect([...audited]).toEqual([{ action: 'settings.announce_address' }])
  expect((await reader('GET', path)).body.change.sms_replies).toEqual([{ gateway: 'twilio', url: null }])
})

test('the old address can be switched off once reporters, replies and the public URL have left it', async () => {
  const { token } = (await api.operator('POST', '/v1/reporters', { name: 'mx1' })).body
  const report = (host: string) => api.as(token)('POST', '/v1/server-reports', serverReport(), { host })
  await report('scout.example')
  expect(await announce()).toMatchObject({
    reporters: { left: 1, first: [{ name: 'mx1' }] },
    can_switch_off: false,
  })
  await report('scout.new.example')
  Object.assign(setup, { publicUrl: url })
  expect(await shown()).toMatchObject({ reporters: { total: 1, left: 0 }, can_switch_off: false })
  await api.operator('PUT', `${path}/confirmed`, { confirmed: ['sms_replies'] })
  expect((await shown()).can_switch_off).toBe(true)
  Object.assign(setup, { publicUrl })
  expect((await shown()).can_switch_off).toBe(false)
})

test("a provider's signed reply counts at the new address before the public URL has changed", async () => {
  const [{ url: replyUrl }] = (await announce()).sms_replies
  const reply = callingProviders.twilio.reply(replyUrl, { id: 'SM1', from: '+61491570156', text: 'ok' })
  const send = async () =>
    (await callBack(api, { ...reply, url: reply.url.replace(url, publicUrl) })).statusCode
  expect(await send()).toBe(200)
  await api.operator('DELETE', path)
  expect(await send()).toBe(403)
})

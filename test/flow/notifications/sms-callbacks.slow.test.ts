/** Delivery receipts and replies, with fake providers. */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { alicesPhone, bobsPhone, publicUrl, putBobOnCall } from '../../support/alerting/phone-links.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { evaluateNextReceipt } from '../../support/coordinator/queues.ts'
import { sendingThrough, testSettings } from '../../support/coordinator/settings.ts'
import { callBack, callbackUrls, openIncident } from '../../support/notifications/calling-back.ts'
import {
  callingProviders,
  fromTwilio,
  fromVonageMessages,
  vonageSignatureSecret,
} from '../../support/notifications/provider-callbacks.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import {
  type Provider,
  type ProviderServer,
  providers,
  serveProvider,
} from '../../support/notifications/sms-providers.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

type Kind = keyof typeof callingProviders
const kinds = Object.keys(callingProviders) as Kind[]

let api: TestApi
let server: ProviderServer
/** The active gateways, and what they were asked to send. */
const gateways: Gateway[] = []
const asked: { kind: Kind; receiptUrl: string | undefined }[] = []
const logged: string[] = []

beforeAll(async () => {
  server = await serveProvider()
  const note = (...line: unknown[]) => void logged.push(JSON.stringify(line))
  const logger = Object.assign(Object.create(silentLogger), {
    info: note,
    warn: note,
    debug: note,
    child: () => logger,
  })
  api = await startTestApi({ publicUrl, callbackUrls, logger, settings: testSettings({ gateways }) })
})
afterAll(() => Promise.all([api?.stop(), server?.close()]))
beforeEach(() => {
  asked.length = 0
  server.rings.length = 0
  server.reply = (request) => {
    const kind = kinds.find((one) => request.path.startsWith(`/${one}/`)) as Kind
    asked.push({ kind, receiptUrl: request.fields[callingProviders[kind].urlField] })
    return (providers[kind] as Provider).receive({ ...request, path: request.path.slice(kind.length + 1) })
  }
})

function use(...list: (Kind | ({ kind: Kind } & Record<string, unknown>))[]): void {
  const settings = list.map((item) => {
    const own = typeof item === 'string' ? { kind: item } : item
    const url = `${server.url}/${own.kind}${own.kind === 'kannel' ? '/cgi-bin/sendsms' : ''}`
    const signing = own.kind === 'vonage' && { signature_secret: vonageSignatureSecret }
    return { ...providers[own.kind]?.settings, url, ...signing, ...own }
  })
  gateways.splice(0, 10, ...createGateways(parseGateways(JSON.stringify(settings)), { runtime, write() {} }))
}

async function outage(prepare?: Parameters<typeof openIncident>[1]) {
  const opened = await openIncident(api, prepare)
  const context = { ...sendingThrough(opened.monitor.context, gateways), publicUrl, callbackUrls }
  const send = async () => {
    while ((await sendNextNotification(context)) || (await evaluateNextReceipt(context)));
  }
  return { ...opened, context, send }
}

function report(status: 'on its way' | 'delivered' | 'failed', at = -1) {
  const { kind, receiptUrl = '' } = asked.at(at) as (typeof asked)[number]
  return callBack(api, callingProviders[kind].receipt(receiptUrl, status))
}

async function reply(kind: Kind, sms: { id: string; from: string; text: string }) {
  const { data } = (await api.operator('GET', '/v1/sms-gateways')).body
  return callBack(api, callingProviders[kind].reply(data[0].reply_url, sms))
}

test.for(kinds)('%s reports the delivery, and forwards a reply that acknowledges', async (kind) => {
  use(kind)
  const { send, page, notificationEvents, incident, audit } = await outage()
  await send()
  await report('on its way')
  expect(await page()).toMatchObject({ state: 'accepted', delivery: 'awaited' })
  for (const status of ['delivered', 'delivered', 'failed'] as const) await report(status)
  expect(await page()).toMatchObject({ state: 'accepted', delivery: 'delivered' })
  expect(await notificationEvents()).toEqual(['page_accepted', 'page_delivered'])

  const text = ` ack  ${(await incident()).code.toLowerCase()} a&b=c`
  const { statusCode, body } = await reply(kind, { id: 'm1', from: alicesPhone, text })
  expect([statusCode, body]).toEqual(
    { twilio: [200, '<Response/>'], vonage: [204, ''], '46elks': [204, ''], kannel: [200, ''] }[kind],
  )
  expect((await incident()).acknowledged_by).toBe('Alice')
  expect(await audit()).toEqual(['contact Alice by SMS reply'])
})

test('a reaction that Kannel passes on as UCS-2 is read, and answered through the gateway that got it', async () => {
  use('twilio', 'kannel')
  const { send, incident } = await outage()
  await send()
  const url = (await api.operator('GET', '/v1/sms-gateways')).body.data[1].reply_url
  const react = async (emoji: string) => {
    const bytes = Buffer.from(`${emoji} to “${server.rings[0]?.text}”`, 'utf16le').swap16()
    const text = bytes.toString('hex').replace(/../g, '%$&')
    const request = callingProviders.kannel.reply(url, { id: emoji, from: alicesPhone, text: 'TEXT' })
    await callBack(api, { ...request, url: request.url.replace('TEXT', text) })
    return (await incident()).acknowledged_by
  }
  expect([await react('👎'), await react('👍')]).toEqual([null, 'Alice'])
  await send()
  expect(asked.map(({ kind }) => kind)).toEqual(['twilio', 'kannel', 'kannel'])
})

test('Twilio is asked to repeat a receipt or reply that got an error', async () => {
  use('twilio')
  await (await outage()).send()
  const [{ reply_url }] = (await api.operator('GET', '/v1/sms-gateways')).body.data
  expect([asked[0]?.receiptUrl, reply_url].map((url) => new URL(url).hash)).toEqual(
    Array(2).fill('#rp=all&rc=3'),
  )
})

test('a gateway says that nobody can reply to its sender name', async () => {
  use({ kind: 'twilio', sender: undefined }, { kind: 'vonage', sender: '+61290000000' })
  const { data } = (await api.operator('GET', '/v1/sms-gateways')).body
  expect(data).toMatchObject([{ sender_is_name: true }, { sender_is_name: false }])
})

test("a reply in the format of Vonage's Messages API acknowledges, if its token is signed", async () => {
  use('vonage')
  const { send, incident } = await outage()
  await send()
  const sms = { id: 'uuid-1', from: alicesPhone, text: `ACK ${(await incident()).code}` }
  const url = callbackUrls.reply('vonage')
  expect((await callBack(api, fromVonageMessages(url, sms, 'wrong'))).statusCode).toBe(403)
  await callBack(api, fromVonageMessages(url, sms))
  expect((await incident()).acknowledged_by).toBe('Alice')
})

describe('a failed receipt', () => {
  test('resends through each gateway once, and then stops', async () => {
    use(...kinds)
    const { send, page, notificationEvents } = await outage()
    for (const _ of kinds) {
      await send()
      await report('failed', 0)
      await report('failed')
    }
    await send()
    expect(asked.map(({ kind }) => kind)).toEqual(kinds)
    expect(await notificationEvents()).toEqual(kinds.flatMap(() => ['page_accepted', 'page_undelivered']))
    expect(await page()).toMatchObject({
      state: 'accepted',
      delivery: 'failed',
      last_error: 'kannel: not delivered to the phone',
    })
  })

  test('counts even if it arrives before the response to the send request', async () => {
    use('twilio', '46elks')
    const [twilio] = gateways as [Gateway]
    const sendSlowly: Gateway['send'] = (sms) => twilio.send(sms).finally(() => report('failed'))
    gateways[0] = { ...twilio, send: sendSlowly }
    const { send, page } = await outage()
    await send()
    expect(await page()).toMatchObject({ state: 'accepted', gateway: '46elks', delivery: 'awaited' })
  })

  test('puts that gateway last for the next message to the number', async () => {
    use('twilio', '46elks')
    const { monitor, id, send } = await outage()
    await send()
    await report('failed')
    await send()
    await api.operator('POST', `/v1/incidents/${id}/resolve`, {})
    await send()
    expect(asked.map(({ kind }) => kind)).toEqual(['twilio', '46elks', '46elks'])
    await monitor.passTime(25 * 3600)
    await monitor.goDownAgain()
    await send()
    expect(asked.at(3)?.kind).toBe('twilio')
  })

  test('for a summary goes to the next gateway at once, although one of its monitors was paused', async () => {
    use('twilio', '46elks')
    const { monitor, send } = await outage()
    const other = await WatchedMonitor.create(api, { regions: ['eu', 'us'], beside: monitor })
    await other.goDown()
    await api.admin`update incidents set server = '192.0.2.25' where customer_id = ${monitor.customerId}`
    await api.admin`delete from pages where customer_id = ${monitor.customerId}`
    await monitor.passTime(300)
    await send()
    expect(await other.pages()).toContainEqual(expect.objectContaining({ merged_into: expect.any(String) }))
    expect((await api.operator('POST', `/v1/monitors/${monitor.id}/pause`, {})).status).toBe(200)
    await report('failed')
    await send()
    expect(asked.map(({ kind }) => kind)).toEqual(['twilio', '46elks'])
  })

  test.for(['acknowledge', 'resolve'])('sends nothing more after somebody has pressed %s', async (action) => {
    use('twilio', '46elks')
    const { id, send, page } = await outage()
    await send()
    expect((await api.operator('POST', `/v1/incidents/${id}/${action}`, {})).status).toBe(200)
    await report('failed')
    await send()
    expect(await page()).toMatchObject({ kind: 'down', gateway: 'twilio', delivery: 'failed', attempts: 1 })
  })
})

test('a receipt is missing after five minutes, and still counts later', async () => {
  use('twilio', '46elks')
  const { id, send, page, notificationEvents } = await outage()
  await send()
  await api.admin`
    update pages set accepted_at = accepted_at - interval '5 minutes',
      receipt_due_at = receipt_due_at - interval '301 seconds'
    where incident_id = ${id}`
  await send()
  expect([(await page()).delivery, asked.length]).toEqual(['missing', 1])
  await report('delivered')
  expect(await notificationEvents()).toEqual(['page_accepted', 'page_receipt_missing', 'page_delivered'])
})

test('an SMS goes without a receipt if the provider rejects the URL', async () => {
  use('twilio')
  const accept = server.reply
  server.reply = (request) =>
    request.fields.StatusCallback === undefined
      ? accept(request)
      : { status: 400, body: { code: 21609, message: 'The StatusCallback URL is not a valid URL.' } }
  const { send, page } = await outage()
  await send()
  expect(await page()).toMatchObject({ state: 'accepted', delivery: null, attempts: 1 })
  expect(server.rings).toHaveLength(1)
})

test('links and receipts can be switched off for one gateway, whose text then has more room', async () => {
  use('twilio', { kind: '46elks', links: false, receipts: false })
  const { send, page } = await outage(
    ({ id }) => api.admin`update monitors set name = ${'Example Corporation '.repeat(4)} where id = ${id}`,
  )
  await send()
  await report('failed')
  await send()
  const [linked = '', plain = ''] = server.rings.map(({ text }) => text)
  expect([linked.includes(publicUrl), plain.includes(publicUrl)]).toEqual([true, false])
  expect(plain.length).toBeGreaterThan(linked.indexOf(publicUrl))
  expect(asked[1]?.receiptUrl).toBeUndefined()
  expect(await page()).toMatchObject({ text: plain, delivery: null })
})

test('a reply acknowledges only from a number that was alerted, and each message counts once', async () => {
  use('46elks')
  const { send, incident } = await outage(putBobOnCall)
  const text = `ACK ${(await incident()).code}`
  await reply('46elks', { id: 'early', from: alicesPhone, text })
  await send()
  for (const sms of [
    { id: 'early', from: alicesPhone, text },
    { id: 'of Bob', from: bobsPhone, text },
    { id: 'other code', from: alicesPhone, text: 'ACK 0000' },
    { id: 'odd', from: '+61\0', text },
  ])
    expect((await reply('46elks', sms)).statusCode).toBe(204)
  expect((await incident()).acknowledged_at).toBeNull()
})

test('a reply acknowledges a fault, from a number that got it', async () => {
  use('46elks')
  const id = uuidv7(runtime)
  await api.admin`
    with fault as (
      insert into findings (customer_id, id, kind, key, urgency, facts, since, opened_at, flapping, notified)
      values (${teamId}, ${id}, 'shared_cause', '', 'normal', '{"members": []}', now(), now(), false, true))
    insert into pages (id, finding_id, kind, step, round, recipient, address, text, facts, state, due_at)
    values (${id}, ${id}, 'fault', 0, 0, 'operator', ${alicesPhone}, '', '{"code": "F4LT"}', 'accepted', now())`
  const by = async () => (await api.admin`select acknowledged_by from findings where id = ${id}`)[0]
  await reply('46elks', { id: 'fault, of Bob', from: bobsPhone, text: 'ACK F4LT' })
  expect(await by()).toEqual({ acknowledged_by: null })
  await reply('46elks', { id: 'fault', from: alicesPhone, text: 'ack f4lt' })
  expect(await by()).toEqual({ acknowledged_by: 'operator' })
})

test('a wrong token or signature changes nothing, and no token is logged', async () => {
  use('twilio', 'vonage')
  const { send, page } = await outage()
  await send()
  const url = asked[0]?.receiptUrl?.replace(/#.*/, '') ?? ''
  const failed = { MessageStatus: 'failed' }
  const otherPage = url.replace(/\/r\/./, '/r/f')
  const unsigned = { method: 'GET', url: `${callbackUrls.reply('vonage')}?text=a`, headers: {} } as const
  for (const [request, status] of [
    [fromTwilio(url, failed, 'wrong'), 403],
    [unsigned, 403],
    [fromTwilio(otherPage, failed), 404],
    [fromTwilio(`${url}/key`, { Digits: '1' }), 404],
    [fromTwilio(`${url}/a/b`, failed), 404],
    [fromTwilio(url, { ...failed, Body: 'x'.repeat(40_000) }), 413],
  ] as const)
    expect(await callBack(api, request)).toMatchObject({ statusCode: status, body: '' })
  expect((await page()).delivery).toBe('awaited')
  expect(logged.join()).toContain('signature is wrong')
  for (const secret of [url, callbackUrls.reply('vonage')])
    expect(logged.join()).not.toContain(secret.slice(-16))

  const guess = () => callBack(api, fromTwilio(otherPage, failed))
  expect((await Promise.all(Array.from({ length: 40 }, guess))).at(-1)?.statusCode).toBe(429)
  expect((await report('delivered')).statusCode).toBe(200)
})

test("only an operator's key shows the URL for replies", async () => {
  use('twilio')
  const { key } = (await api.operator('POST', '/v1/api-keys', { scope: 'read', customer_id: null })).body
  expect((await api.as(key)('GET', '/v1/sms-gateways')).body.data).toMatchObject([
    { name: 'twilio', kind: 'twilio', links: true, receipts: true, reply_url: null },
  ])
})

test('a test SMS counts as delivered on a receipt, or when its recipient confirms it via the link', async () => {
  use('twilio')
  const { monitor } = await outage()
  const sendTest = async () => {
    const { id } = (await api.operator('POST', '/v1/sms-tests', { contact_id: monitor.contactId })).body
    return async () => (await api.operator('GET', `/v1/sms-tests/${id}`)).body.arrived
  }
  const first = await sendTest()
  await report('delivered')
  expect(await first()).toBe(true)

  const second = await sendTest()
  const url = /^TEST: .* https:\/\/scout\.example(\/a\/[\w-]+)$/.exec(server.rings[1]?.text ?? '')?.[1] ?? ''
  expect((await api.app.inject({ url })).body).toContain('Confirm that it arrived')
  expect(await second()).toBeNull()
  expect((await api.app.inject({ url, method: 'POST' })).statusCode).toBe(303)
  await report('failed')
  expect(await second()).toBe(true)
})

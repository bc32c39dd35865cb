/** Voice calls, with a fake Twilio that follows its documentation. */

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { twimlOf } from '../../../coordinator/channels/voice/render.ts'
import type { ClaimedNotification } from '../../../coordinator/store/notifications/outbox.ts'
import { publicUrl } from '../../support/alerting/phone-links.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { callBack, callbackUrls, openIncident } from '../../support/notifications/calling-back.ts'
import { fromTwilio } from '../../support/notifications/provider-callbacks.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { type ProviderServer, serveProvider } from '../../support/notifications/sms-providers.ts'

const settings = testSettings()
let api: TestApi
let twilio: ProviderServer
const calls: Record<string, string>[] = []

const refusal = (status: number, code: number, message: string) => ({
  status,
  body: { code, message, status },
})
const startCall: ProviderServer['reply'] = ({ path, headers, fields }) => {
  if (path !== '/2010-04-01/Accounts/AC1/Calls.json') return refusal(404, 20404, 'Not found')
  if (headers.authorization !== `Basic ${btoa('AC1:s3cret')}`) return refusal(401, 20003, 'Authenticate')
  if (!/^\+\d+$/.test(fields.To ?? '')) return refusal(400, 21211, "Invalid 'To' Phone Number")
  calls.push(fields)
  return { status: 201, body: { sid: 'CA1', status: 'queued' } }
}

beforeAll(async () => {
  twilio = await serveProvider()
  api = await startTestApi({ publicUrl, callbackUrls, settings })
  const voice = {
    account: 'AC1',
    secret: 's3cret',
    sender: '+61290000000',
    countries: ['AU'],
    url: twilio.url,
  }
  expect((await api.operator('PATCH', '/v1/settings', { voice })).status).toBe(200)
})
afterAll(() => Promise.all([api?.stop(), twilio?.close()]))
beforeEach(() => {
  calls.length = 0
  twilio.reply = startCall
})

async function outage(number = '+61412345678') {
  const opened = await openIncident(api, async ({ customerId }) => {
    await api.admin`update service_levels set channels = '{sms,voice}'`
    await api.admin`
      update contact_methods set kind = 'voice', address = ${`tel:${number}`}
      where customer_id = ${customerId}`
  })
  const context = { ...opened.monitor.context, settings, publicUrl, callbackUrls, secretKeys: testKeys }
  const send = async () => {
    await opened.monitor.passTime(60)
    await sendNextNotification({ ...context, inHand: new Set<ClaimedNotification>() }, ['voice'])
    return await opened.page()
  }
  return { ...opened, send }
}

const end = (CallStatus: string) =>
  callBack(api, fromTwilio(calls[0]?.StatusCallback ?? '', { CallSid: 'CA1', CallStatus }))
const press = (Digits: string, authToken?: string) =>
  callBack(
    api,
    fromTwilio(
      /action="([^"]+)"/.exec(calls[0]?.Twiml ?? '')?.[1] ?? '',
      { CallSid: 'CA1', Digits },
      authToken,
    ),
  )

test('a call names customer, cause, locations and code, and only a signed 1 acknowledges', async () => {
  const { send, page, incident, audit } = await outage()
  expect(await send()).toMatchObject({ state: 'accepted', provider_id: 'CA1', delivery: 'awaited' })
  expect(calls[0]?.Twiml).toMatch(
    /<Gather .*rate="slow">This is Mailscout\. down: Mail of Example \(customer\.example\)\. Cause: mail accepted, not back\. .+ Failing from: E U, U S\. The code is: ([\w-]+, ){3}[\w-]+\..*Press 1/,
  )
  expect((await press('1', 'wrong')).statusCode).toBe(403)
  expect((await press('5')).body).toMatch(/<Gather [^>]*action="https:.*Press 1/)
  await end('completed')
  expect([(await page()).delivery, (await incident()).acknowledged_at]).toEqual(['delivered', null])

  const answer = await press('1')
  expect([answer.headers['content-type'], answer.body]).toEqual([
    expect.stringContaining('text/xml'),
    expect.stringContaining('Acknowledged.'),
  ])
  expect((await press('1')).body).toContain('no longer needs')
  expect(await audit()).toEqual(['contact Alice by phone call'])
})

test.for([
  ['no-answer', 'unanswered', 'page_unanswered', 1],
  ['failed', 'failed', 'page_undelivered', 2],
] as const)(
  'a call that ends with %s is shown as %s, and repeated only if it has failed',
  async ([status, delivery, event, count]) => {
    const { send, page, notificationEvents } = await outage()
    await send()
    for (const said of ['ringing', status]) await end(said)
    expect(await page()).toMatchObject({ state: 'accepted', delivery })
    expect(await notificationEvents()).toEqual(['page_accepted', event])
    await send()
    expect(calls).toHaveLength(count)
  },
)

test("Twilio's errors are retried, and a call goes without callbacks if it rejects their URL", async () => {
  const { send } = await outage()
  for (const [answer, text] of [
    [refusal(429, 20429, 'Too Many Requests'), '429 20429 Too Many Requests'],
    [refusal(401, 20003, 'Authenticate'), '401 20003 Authenticate'],
    [{ status: 200, body: '<html>' }, 'documented format'],
  ] as const) {
    twilio.reply = () => answer
    expect(await send()).toMatchObject({ state: 'pending', last_error: expect.stringContaining(text) })
  }
  twilio.reply = (asked) =>
    asked.fields.StatusCallback ? refusal(400, 21609, 'Invalid StatusCallback URL') : startCall(asked)
  expect(await send()).toMatchObject({ state: 'accepted', delivery: null })
  expect(calls[0]?.Twiml).not.toMatch(/Gather|Press/)
})

test('a rejection is final, and its text contains no token', async () => {
  const { send } = await outage()
  twilio.reply = ({ fields }) =>
    refusal(400, 21215, `Account not authorized to call (${fields.StatusCallback})`)
  expect(await send()).toMatchObject({
    state: 'failed',
    last_error: expect.stringMatching(/^400 21215 .*\/…#[^/]*$/),
  })
})

test('no call goes to another country, or beyond 100 a day for a customer', async () => {
  expect((await (await outage('+4915112345678')).send()).last_error).toContain('allowed: AU')
  const { id, send } = await outage()
  await api.admin`
    insert into pages (customer_id, about_id, id, kind, step, round, recipient, channel, address, text,
      due_at, state,
      accepted_at)
    select customer_id, about_id, gen_random_uuid(), 'warning', 0, 0, recipient, channel, address, '', now(),
      'accepted',
      now()
    from pages, generate_series(1, 100) where incident_id = ${id}`
  expect(await send()).toMatchObject({ state: 'failed', last_error: expect.stringContaining('100') })
  expect(calls).toEqual([])
})

test('names never become markup, and the longest alert fits with its code spelled', () => {
  const say = (text: string) => {
    const details = ['Customer', 'Status', 'Cause', 'Failing from'].map((label) => [label, text] as const)
    return twimlOf(
      {
        alert: { type: 'test' },
        message: { level: 'alert', title: text, details: [...details, ['Code', 'K7QX']] },
      },
      `${publicUrl}/r/${'x'.repeat(200)}`,
    )
  }
  expect(say('</Say><Dial>1</Dial> & \x07\uffff')).toContain(
    '&lt;/Say&gt;&lt;Dial&gt;1&lt;/Dial&gt; &amp;   .',
  )
  for (const text of ['"'.repeat(500), 'word '.repeat(100)]) {
    expect(say(text).length).toBeLessThanOrEqual(4000)
    expect(say(text)).toContain('Kilo, 7, Quebec, X-ray.')
  }
})

test('a drill calls with the word test first, and a key press acknowledges only the drill', async () => {
  const { monitor, id, send, incident } = await outage()
  await send()
  calls.length = 0
  const drill = (await api.operator('POST', '/v1/drills', { monitor_id: monitor.id })).body
  await send()
  expect(calls[0]?.Twiml).toMatch(/<prosody[^>]*>Test\. This is Mailscout\..*This is only a drill/)
  expect((await press('1')).body).toContain('Acknowledged.')
  expect((await api.operator('GET', `/v1/drills/${drill.id}`)).body).toMatchObject({
    acknowledged_by: 'Alice',
    messages: [{ channel: 'voice', answered_at: expect.any(String) }],
  })
  expect(await incident()).toMatchObject({ id, acknowledged_at: null })
})

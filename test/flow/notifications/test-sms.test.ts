/**
 * Test SMS: who may send them, what the gateway answers, and how often a phone may be tested. Only the
 * gateways are fake.
 */

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { testSmsText } from '../../../coordinator/core/notifications/sms/test-sms.ts'
import { listOperatorTests } from '../../../coordinator/store/notifications/sms-way.ts'
import { listReachedPhones } from '../../../coordinator/store/operations/readiness.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'

const operatorPhone = '+61400000999'
const sent: string[] = []
/** The provider's next error, or null if it accepts. */
let refusal: MailscoutError | null = null
const gateway = (name: string): Gateway => ({
  name,
  kind: 'http',
  async send({ to, text }) {
    if (refusal !== null) throw refusal
    sent.push(`${name} ${to} ${text}`)
    return { providerId: 'x1', said: `${name} answered 202: 0: Accepted for delivery` }
  },
})

let api: TestApi
let acme: Awaited<ReturnType<TestApi['customer']>>
let contact: Json
let numbers = 0
const newPhone = () => `+614000001${String(++numbers).padStart(2, '0')}`

beforeAll(async () => {
  api = await startTestApi({
    settings: testSettings({ gateways: [gateway('kannel'), gateway('provider')], operatorPhone }),
  })
  acme = await api.customer('Acme')
})
beforeEach(async () => {
  sent.length = 0
  refusal = null
  const methods = [{ kind: 'sms', address: newPhone() }]
  contact = (await acme.ask('POST', '/v1/contacts', { name: 'On call', methods })).body
})
afterAll(() => api?.stop())

const phoneOf = ({ methods }: Json): string => methods[0].address
const toContact = (ask = api.operator) => ask('POST', '/v1/sms-tests', { contact_id: contact.id })

test("the operator sees the gateway's response, and confirms whether the SMS has arrived", async () => {
  const { status, body } = await toContact()
  expect(status).toBe(201)
  expect(body).toMatchObject({
    customer_id: acme.id,
    address: phoneOf(contact),
    state: 'accepted',
    arrived: null,
  })
  expect(body.attempts).toEqual([
    { gateway: 'kannel', outcome: 'accepted', said: 'kannel answered 202: 0: Accepted for delivery' },
  ])
  expect(sent).toEqual([`kannel ${phoneOf(contact)} ${testSmsText}`])
  const answered = await api.operator('POST', `/v1/sms-tests/${body.id}/answer`, { arrived: true })
  expect(answered.body).toMatchObject({ arrived: true, answered_at: expect.any(String) })
})

test('the route for all channels sends one too, and both count towards one limit', async () => {
  const toMethod = () =>
    acme.ask('POST', '/v1/test-messages', { contact_id: contact.id, method_id: contact.methods[0].id })
  expect(await toMethod()).toMatchObject({
    status: 201,
    body: { channel: 'sms', address: phoneOf(contact), outcome: 'accepted' },
  })
  expect(sent).toEqual([`kannel ${phoneOf(contact)} ${testSmsText}`])
  const statuses = [await toContact(), await toMethod(), await toMethod()].map(({ status }) => status)
  expect(statuses).toEqual([201, 201, 429])
})

test("the route for all channels shows the gateways' responses only to the operator", async () => {
  refusal = new MailscoutError('GATEWAY_REFUSED', 'kannel answered 403: no credit on account 4711')
  const asked = { contact_id: contact.id, method_id: contact.methods[0].id }
  const { body } = await acme.ask('POST', '/v1/test-messages', asked)
  expect(body.outcome).toBe('unavailable')
  expect(JSON.stringify(body)).not.toMatch(/kannel|4711/)
  expect((await api.operator('POST', '/v1/test-messages', asked)).body.response).toContain('4711')
})

test('a customer sees whether it was accepted, and nothing of the gateways', async () => {
  expect((await toContact(acme.ask)).body).toMatchObject({ state: 'accepted', attempts: [] })
  refusal = new MailscoutError('GATEWAY_REFUSED', 'kannel answered 403: no credit on account 4711')
  const { body } = await toContact(acme.ask)
  expect(body).toMatchObject({ state: 'not_accepted', attempts: [] })
  expect((await api.operator('GET', `/v1/sms-tests/${body.id}`)).body.attempts).toEqual([
    { gateway: 'kannel', outcome: 'refused', said: 'kannel answered 403: no credit on account 4711' },
    { gateway: 'provider', outcome: 'refused', said: 'kannel answered 403: no credit on account 4711' },
  ])
  expect((await acme.ask('POST', `/v1/sms-tests/${body.id}/answer`, { arrived: true })).status).toBe(409)
})

test("without a contact, it goes to the operator's phone through the specified gateway", async () => {
  const { body } = await api.operator('POST', '/v1/sms-tests', { gateway: 'provider' })
  expect(body).toMatchObject({ customer_id: null, address: operatorPhone, state: 'accepted' })
  expect(sent).toEqual([`provider ${operatorPhone} ${testSmsText}`])
  expect((await acme.ask('GET', `/v1/sms-tests/${body.id}`)).status).toBe(404)
  expect(
    (await acme.ask('GET', '/v1/sms-tests')).body.data.map((row: Json) => row.customer_id),
  ).not.toContain(null)
})

test('a phone gets three in 24 hours from all callers, not counting those that no gateway accepted', async () => {
  refusal = new MailscoutError('GATEWAY_UNAVAILABLE', 'no connection')
  await toContact()
  refusal = null
  const beta = await api.customer('Beta')
  const methods = [{ kind: 'sms', address: phoneOf(contact) }]
  const { body: same } = await beta.ask('POST', '/v1/contacts', { name: 'The same phone', methods })
  await toContact()
  await toContact(acme.ask)
  // The two concurrent requests are serialized, and only one is within the limit.
  const racing = await Promise.all([toContact(), beta.ask('POST', '/v1/sms-tests', { contact_id: same.id })])
  expect(racing.map(({ status }) => status).sort()).toEqual([201, 429])
  const refused = racing.find(({ status }) => status === 429)
  expect(refused?.body.detail).toContain(
    'There were 3 test SMS to this address within 24 hours: try again at ',
  )
  expect(sent).toHaveLength(3)
  await api.admin`update sms_tests set created_at = created_at - interval '25 hours'
    where address = ${phoneOf(contact)}`
  expect((await toContact()).status).toBe(201)
})

test("tests that got a server error use up neither the phone's day nor the customer's", async () => {
  const level = { vantages: 1, quorum: 1, period_min_s: 300, mode: 'seed', channels: ['sms'], sms_per_day: 3 }
  await api.operator('POST', '/v1/service-levels', { ...level, name: 'three' })
  const delta = await api.customer('Delta', 'three')
  const methods = [{ kind: 'sms', address: newPhone() }]
  const { body: own } = await delta.ask('POST', '/v1/contacts', { name: 'Dee', methods })
  const send = () => delta.ask('POST', '/v1/sms-tests', { contact_id: own.id })
  refusal = new MailscoutError('GATEWAY_OUTCOME_UNKNOWN', 'kannel answered 500')
  const failed = [await send(), await send(), await send()]
  refusal = null
  expect([(await send()).status, (await send()).status]).toEqual([201, 201])
  await delta.ask('POST', `/v1/sms-tests/${failed[0]?.body.id}/answer`, { arrived: true })
  expect((await send()).status).toBe(429)
})

test('a number that has received a test reads as tested for all who have it, except other customers', async () => {
  const receive = async (request: object) => {
    const { body } = await api.operator('POST', '/v1/sms-tests', request)
    await api.operator('POST', `/v1/sms-tests/${body.id}/answer`, { arrived: true })
    return body.created_at
  }
  const receivedAt = async (ask: typeof acme.ask, { id }: Json) =>
    (await ask('GET', `/v1/contacts/${id}`)).body.methods[0].test_received_at
  expect(await receivedAt(acme.ask, contact)).toBeUndefined()
  const first = await receive({ gateway: 'kannel', address: phoneOf(contact) })
  expect([await receivedAt(api.operator, contact), await receivedAt(acme.ask, contact)]).toEqual([
    first,
    first,
  ])
  expect((await listReachedPhones(api.database.system)).map(({ address }) => address)).toContain(
    phoneOf(contact),
  )

  const other = await api.customer('Epsilon')
  const methods = [{ kind: 'sms', address: operatorPhone }]
  const { body: theirs } = await other.ask('POST', '/v1/contacts', { name: 'Eve', methods })
  const { body: ours } = await acme.ask('POST', '/v1/contacts', { name: 'Eve', methods })
  const second = await receive({ contact_id: theirs.id })
  expect([await receivedAt(api.operator, ours), await receivedAt(acme.ask, ours)]).toEqual([
    second,
    undefined,
  ])
  expect((await api.operator('GET', '/v1/settings')).body.operator_phone_test_received_at).toBe(second)
  expect((await listOperatorTests(api.database.system, operatorPhone))[0]).toMatchObject({ arrived: true })
  const { body: read } = await acme.ask('GET', `/v1/contacts/${contact.id}`)
  expect((await acme.ask('PATCH', `/v1/contacts/${contact.id}`, { methods: read.methods })).status).toBe(200)
})

test('a repeated request sends nothing again', async () => {
  const ask = () =>
    api.operator('POST', '/v1/sms-tests', { contact_id: contact.id }, { 'idempotency-key': phoneOf(contact) })
  const first = await ask()
  const second = await ask()
  expect(second.body).toEqual(first.body)
  expect(sent).toHaveLength(1)
})

test('one that was in flight when the coordinator was killed has an unknown outcome, counts, and is not resent', async () => {
  const { body } = await toContact()
  await api.admin`update sms_tests
    set state = 'sending', attempts = '[]', created_at = now() - interval '4 minutes' where id = ${body.id}`
  expect((await api.operator('GET', `/v1/sms-tests/${body.id}`)).body.state).toBe('unknown')
  expect(
    (await api.operator('POST', `/v1/sms-tests/${body.id}/answer`, { arrived: true })).body.arrived,
  ).toBe(true)
  expect(sent).toHaveLength(1)
})

test('a contact with several phones requires one to be named, in any format', async () => {
  const first = newPhone()
  const second = newPhone()
  const methods = [first, second].map((address) => ({ kind: 'sms', address }))
  const { body: two } = await acme.ask('POST', '/v1/contacts', { name: 'Two phones', methods })
  const unnamed = await acme.ask('POST', '/v1/sms-tests', { contact_id: two.id })
  expect([unnamed.status, unnamed.body.detail]).toEqual([
    400,
    `address must be one of this contact's phones: ${first}, ${second}`,
  ])
  const spaced = `${second.slice(0, 3)} ${second.slice(3, 6)}-${second.slice(6)}`
  expect(
    (await acme.ask('POST', '/v1/sms-tests', { contact_id: two.id, address: spaced })).body.address,
  ).toBe(second)
})

test.each([
  ['another customer tests a foreign contact', async () => (await api.customer('Gamma')).ask, {}, 404],
  ['a customer names a gateway', async () => acme.ask, { gateway: 'kannel' }, 403],
  ['the operator names one that is not set', async () => api.operator, { gateway: 'kanel' }, 400],
])('it is rejected if %s', async (_what, asks, more, status) => {
  const ask = await asks()
  expect((await ask('POST', '/v1/sms-tests', { contact_id: contact.id, ...more })).status).toBe(status)
  expect(sent).toEqual([])
})

test("a customer's tests are limited by its SMS allowance; the operator's are not", async () => {
  await api.operator('POST', '/v1/service-levels', {
    name: 'tiny',
    vantages: 1,
    quorum: 1,
    period_min_s: 300,
    mode: 'seed',
    channels: ['sms'],
    sms_per_day: 1,
  })
  const tiny = await api.customer('Tiny', 'tiny')
  const create = async () =>
    (await tiny.ask('POST', '/v1/contacts', { name: 'A', methods: [{ kind: 'sms', address: newPhone() }] }))
      .body.id
  const first = await create()
  const second = await create()
  expect((await tiny.ask('POST', '/v1/sms-tests', { contact_id: first })).status).toBe(201)
  expect((await tiny.ask('POST', '/v1/sms-tests', { contact_id: second })).body.code).toBe(
    'SERVICE_LEVEL_EXCEEDED',
  )
  expect((await api.operator('POST', '/v1/sms-tests', { contact_id: second })).status).toBe(201)
})

test("each of the operator's phones can be tested, and no other number", async () => {
  const second = newPhone()
  const foreign = newPhone()
  await api.operator('PATCH', '/v1/settings', { operator_destinations: [{ kind: 'sms', address: second }] })
  expect((await api.operator('POST', '/v1/sms-tests', { address: second })).body.address).toBe(second)
  expect((await api.operator('POST', '/v1/sms-tests', { address: foreign })).body.errors).toEqual([
    { field: 'address', message: `must be one of the operator's phones: ${operatorPhone}, ${second}` },
  ])
  expect(sent).toEqual([expect.stringContaining(second)])
})

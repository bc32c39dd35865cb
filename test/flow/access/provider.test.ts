/** Customers see their provider's name and logo, and no advice about the provider's server. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { problemOf } from '../../../coordinator/api/problem.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addPerson, password } from '../../support/coordinator/people.ts'
import { logoOf } from '../../support/samples/logos.ts'

let api: TestApi
let acme: Awaited<ReturnType<TestApi['customer']>>
beforeAll(async () => {
  api = await startTestApi()
  acme = await api.customer('Acme')
})
afterAll(() => api.stop())

const entrance = async (of = api) => (await of.as('')('GET', '/session')).body

test('a customer that can sign in makes it a provider, also without a name or logo', async () => {
  expect(await entrance()).toMatchObject({
    serves_customers: true,
    branding: { name: null, logo_path: null },
  })
})

test('a visitor gets the name and the logo at once, and may keep the logo until it changes', async () => {
  const alone = await startTestApi()
  onTestFinished(() => alone.stop())
  expect((await entrance(alone)).serves_customers).toBe(false)
  expect((await alone.app.inject('/logo')).statusCode).toBe(404)

  const logo = logoOf(40, 10)
  await alone.operator('PATCH', '/v1/branding', { name: 'Northwind IT', logo })
  const { branding, serves_customers } = await entrance(alone)
  expect(serves_customers).toBe(true)
  expect(branding).toEqual({ name: 'Northwind IT', logo_path: expect.stringMatching(/^logo\?v=[\w-]+$/) })
  const { headers, rawPayload } = await alone.app.inject(`/${branding.logo_path}`)
  expect(`data:${headers['content-type']};base64,${rawPayload.toString('base64')}`).toBe(logo)
  expect(headers).toMatchObject({
    'cache-control': expect.stringContaining('immutable'),
    'x-content-type-options': 'nosniff',
  })

  await alone.operator('PATCH', '/v1/branding', { logo: logoOf(10, 40) })
  expect((await entrance(alone)).branding.logo_path).not.toBe(branding.logo_path)
  expect((await alone.app.inject(`/${branding.logo_path}`)).headers['cache-control']).toBe('no-cache')
})

const serverAdvice = /MAILSCOUT_|mailscout sign-in|Settings >|start or upgrade|the log/

async function responderGuide(ask: Ask) {
  const monitor = {
    customer_id: acme.id,
    name: 'Mail',
    kind: 'roundtrip',
    target: { address: 'a@acme.example' },
  }
  return ask('GET', `/v1/monitors/${(await ask('POST', '/v1/monitors', monitor)).body.id}/responder`)
}

function privateWebhook(ask: Ask) {
  const methods = [{ kind: 'webhook', address: 'http://127.0.0.1:1/hook' }]
  return ask('POST', '/v1/contacts', { customer_id: acme.id, name: 'Tickets', methods })
}

test.each<[string, (ask: Ask) => ReturnType<Ask>]>([
  ['a private address', privateWebhook],
  ['a responder guide without probes', responderGuide],
  ['a discovery without probes', (ask) => ask('POST', '/v1/discoveries', { subject: 'acme.example' })],
])('for %s, the operator is told what to do, and a customer to ask', async (_, request) => {
  expect((await request(api.operator)).body.detail).toMatch(serverAdvice)
  const { body } = await request(acme.ask)
  expect(body.detail).toContain('ask your provider')
  expect(JSON.stringify(body)).not.toMatch(serverAdvice)
})

test("a customer's person is not sent for a sign-in link", async () => {
  const { ask, email } = await addPerson(api, acme.ask, { name: 'Ann', scope: 'customer' })
  const { body } = await ask('POST', '/account', { email, password, name: 'Ann' })
  expect(body).toMatchObject({ code: 'FORBIDDEN', detail: expect.stringContaining('your provider') })
})

test('after an internal error, only the operator is sent to the log', () => {
  const readers = [{ customer_id: null }, { customer_id: acme.id }, undefined]
  expect(readers.map((reader) => problemOf(new Error(), 'r7', reader).detail)).toEqual([
    'Internal error. For details, search the log for request r7',
    'Internal error. If it happens again, tell your provider about request r7',
    'Internal error in request r7',
  ])
})

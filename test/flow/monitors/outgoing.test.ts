/** Monitors of outgoing mail in the API, in `apply` and in onboarding. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const auth = { user: 'apikey', password: 'secret' }
const target = { address: 'App@acme.example', host: 'smtp.service.example', auth }
const monitor = { name: 'Invoices', kind: 'outgoing', target }

test('it gets the submission port, belongs to the domain of its sender, and only sends', async () => {
  const { ask } = await api.customer('Acme')
  const { body } = await ask('POST', '/v1/monitors', monitor)
  expect(body).toMatchObject({
    group: 'acme.example',
    routes: [],
    messages_per_day: { received: 0, sent: 216 },
  })
  expect(body.target).toEqual({ ...target, port: 587, tls: 'starttls', auth: { user: 'apikey' } })
  expect((await ask('GET', `/v1/domains?monitor_id=${body.id}`)).body.data).toMatchObject([
    { name: 'acme.example' },
  ])
  expect(await api.admin`select from route_surveys where monitor_id = ${body.id}`).toHaveLength(0)
  const pasted = { ...monitor, target: { ...target, host: 'smtps://smtp.service.example' } }
  expect((await ask('POST', '/v1/monitors', pasted)).body.target).toMatchObject({
    port: 465,
    tls: 'implicit',
  })
})

test.each([
  [{ host: undefined }, 'target.host'],
  [{ address: undefined }, 'target.address'],
  [{ tls: 'none' }, 'target.tls'],
  [{ tls: 'opportunistic' }, 'target.tls'],
])('%j is refused', async (change, field) => {
  const { ask } = await api.customer('Careless')
  const { body } = await ask('POST', '/v1/monitors', { ...monitor, target: { ...target, ...change } })
  expect(body.errors).toMatchObject([{ field }])
})

test('onboarding creates it, and its export applies without a change', async () => {
  const customer = { external_id: 'bolt', name: 'Bolt', service_level: 'standard' }
  const { body } = await api.operator('POST', '/v1/customers/onboard', {
    ...customer,
    monitors: [{ external_id: 'out', ...monitor }],
  })
  const { id } = body.monitors[0]
  const before = (await api.operator('GET', `/v1/monitors/${id}`)).body
  const exported = (await api.operator('GET', `/v1/config?customer=${body.customer.id}`)).body
  expect((await api.operator('POST', '/v1/config/apply', exported)).status).toBe(200)
  expect((await api.operator('GET', `/v1/monitors/${id}`)).body).toMatchObject({
    kind: 'outgoing',
    etag: before.etag,
  })
})

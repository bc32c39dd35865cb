/** Adding the second customer names who will see it, and they can be limited to the first. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addPerson, codeAt, enrol, newBrowser, password, tokenOf } from '../../support/coordinator/people.ts'

let api: TestApi
let acme: string
const wide = { scope: 'read', customer_id: null }
const globex = { name: 'Globex', service_level: 'standard' }
const post = async (path: string, body: object, ask = api.operator): Promise<Json> =>
  (await ask('POST', `/v1/${path}`, body)).body
const limit = (id: string, ask = api.operator) =>
  ask('POST', `/v1/operator-access/${id}/limit`, { customer_id: acme })

beforeAll(async () => {
  api = await startTestApi()
  acme = (await api.customer('Acme')).id
  await addPerson(api, api.operator, { ...wide, name: 'Vera' })
  await post('people', { ...wide, name: 'Ivan', email: 'ivan@acme.example' })
  await post('api-keys', { ...wide, name: 'Wall' })
  await addPerson(api, api.operator, { scope: 'read', customer_id: acme, name: 'Lena' })
})
afterAll(() => api?.stop())
beforeEach(async () => {
  for (const { id } of (await api.operator('GET', '/v1/customers')).body.data)
    if (id !== acme) await api.operator('DELETE', `/v1/customers/${id}`)
})

test('the list has users, invitations and keys, but not the one who asks', async () => {
  expect((await api.operator('GET', '/v1/operator-access')).body).toMatchObject({
    first_customer: { id: acme, name: 'Acme' },
    holders: [
      { name: 'Ivan', kind: 'invitation' },
      { name: 'Vera', kind: 'user' },
      { name: 'Wall', kind: 'api_key' },
    ],
  })
})

test.each<[string, (name: string) => object]>([
  ['customers', (name) => ({ ...globex, name })],
  ['customers/onboard', (name) => ({ ...globex, name, external_id: name })],
  ['config/apply', (name) => ({ customers: [{ ...globex, name }] })],
])('POST /%s names them for the second customer only', async (path, bodyOf) => {
  expect((await post(path, bodyOf('Second'))).notes).toEqual([
    expect.stringMatching(/Ivan \(invitation\), Vera \(user\) and Wall \(API key\).*Acme/),
  ])
  expect((await post(path, bodyOf('Third'))).notes ?? []).toEqual([])
})

test('the preview of an import names them', async () => {
  const { id } = await post('imports', { csv: 'Customer,Domain\nGlobex,globex.example' })
  const outcome = { created: [], existing: [], left_out: [], error: null }
  const details = [{ list: 'customers', label: 'customer Globex', settings: [] }]
  await api.admin`update import_rows set outcome = ${api.admin.json({ ...outcome, details })}`
  const { notes } = (await api.operator('GET', `/v1/imports/${id}`)).body
  expect(notes).toEqual([expect.stringContaining('Vera (user)')])
})

test('a limited key sees only the first customer, at once', async () => {
  const { id, key } = await post('api-keys', wide)
  await post('customers', globex)
  const seen = async () => (await api.as(key)('GET', '/v1/customers')).body.data.map(({ name }: Json) => name)
  expect(await seen()).toEqual(['Globex', 'Acme'])
  expect((await limit(id)).status).toBe(200)
  expect(await seen()).toEqual(['Acme'])
})

test("a limited key's name stays hidden in the audit log of other customers", async () => {
  const { id, key } = await post('api-keys', { scope: 'operator', name: 'Olga' })
  const other = await api.customer('Globex')
  await post(
    'contacts',
    { customer_id: other.id, name: 'Ann', methods: [{ kind: 'sms', address: '+61491570156' }] },
    api.as(key),
  )
  await limit(id)
  const { data } = (await other.ask('GET', '/v1/audit-log')).body
  expect(data[0]).toMatchObject({ action: 'contact.create', actor: 'operator', api_key_id: null })
})

test('a limited administrator keeps password and second factor, but not the links that they made', async () => {
  const { id, email, ask } = await addPerson(api, api.operator, { scope: 'operator' })
  const { secret } = await enrol(ask, Date.now())
  const invited = await post('people', { scope: 'operator', name: 'Me again', email: 'me@a.example' }, ask)
  expect((await limit(id, ask)).status).toBe(409)
  await limit(id)
  expect((await ask('GET', '/v1/me')).status).toBe(401)
  const code = codeAt(secret, Date.now() + 30_000)
  const { body } = await newBrowser(api)('POST', '/session', { email, password, code })
  expect(body.me).toMatchObject({ scope: 'customer', customer_id: acme })
  const accepted = await newBrowser(api)('POST', '/session', { invitation: tokenOf(invited), password })
  expect(accepted.status).toBe(401)
})

test('an open invitation can be limited, unless the address has an account there', async () => {
  const invited = await post('people', { ...wide, name: 'Olga', email: 'olga@acme.example' })
  await limit(invited.id)
  const { body } = await newBrowser(api)('POST', '/session', { invitation: tokenOf(invited), password })
  expect(body.me).toMatchObject({ scope: 'read', customer_id: acme })
  const again = await post('people', { ...wide, name: 'Olga', email: 'olga@acme.example' })
  expect((await limit(again.id)).status).toBe(409)
})

test('the identity provider decides the role of its users', async () => {
  const { id } = await post('api-keys', wide)
  await api.admin`update api_keys set subject = 'someone' where id = ${id}`
  expect((await limit(id)).body.detail).toContain('MAILSCOUT_OIDC_ROLES')
})

/** Signing in by OpenID Connect, against a real provider. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { client, startIdentityProvider } from '../../support/servers/identity-provider.ts'

const publicUrl = 'https://mailscout.example'
const accounts = {
  ann: { name: 'Ann Lee', email: 'ann@msp.example', email_verified: true, groups: ['staff', 'mail-admins'] },
  ben: { groups: ['mail-admins'] },
  cleo: { email: 'Cleo@ACME.example', email_verified: true },
  claimed: { email: 'cleo@acme.example', email_verified: false },
  lookalike: { email: 'cleo@notacme.example', email_verified: true, groups: ['Mail-Admins'] },
  orphan: { email: 'dan@gone.example', email_verified: true },
}
const roles = `group:mail-admins=operator; group:audit = operator-read-only
  @acme.example=customer-admin:acme ltd; dan@gone.example=customer-viewer:Gone`

let api: TestApi
let provider: Awaited<ReturnType<typeof startIdentityProvider>>
let acme: { id: string }

beforeAll(async () => {
  provider = await startIdentityProvider(publicUrl, accounts)
  const { singleSignOn } = readCoordinatorConfig({
    MAILSCOUT_OIDC_ISSUER: `${provider.issuer}/.well-known/openid-configuration`,
    MAILSCOUT_OIDC_CLIENT_ID: client.id,
    MAILSCOUT_OIDC_CLIENT_SECRET: client.secret,
    MAILSCOUT_OIDC_ROLES: roles,
  })
  api = await startTestApi({ singleSignOn })
  acme = await api.customer('Acme Ltd')
  await api.customer('Other')
})
afterAll(async () => {
  provider.stop()
  await api.stop()
})

type Changes = { page?: string; asked?: object; answered?: object; cookie?: string }

const withParams = (url: URL, params: object = {}) => {
  for (const [name, value] of Object.entries(params)) url.searchParams.set(name, value)
  return url
}

async function signIn(login: string, { page = '', asked, answered, cookie: otherCookie }: Changes = {}) {
  const start = await api.app.inject({ url: '/sso', query: { page } })
  const attempt = otherCookie ?? start.cookies.map(({ name, value }) => `${name}=${value}`).join('; ')
  const answer = await provider.answer(withParams(new URL(String(start.headers.location)), asked), login)
  const back = () => api.app.inject({ url: withParams(answer, answered).href, headers: { cookie: attempt } })
  const end = await back()
  const cookie = end.cookies.flatMap(({ name, value }) => (value === '' ? [] : `${name}=${value}`)).join('; ')
  const ask = (method: string, url: string, body?: object) =>
    api.as('')(method, url, body, { cookie, origin: publicUrl })
  const place = String(end.headers.location).replace(`${publicUrl}/`, '')
  return { place, ask, back, me: (await ask('GET', '/session')).body.me }
}

test('a group gives its role, the browser returns to its page, and the audit log names the person', async () => {
  expect((await api.as('')('GET', '/session')).body).toMatchObject({ me: null, single_sign_on: true })
  const ann = await signIn('ann', { page: '#/incidents?open=true' })
  const name = 'Ann Lee (ann@msp.example)'
  expect(ann).toMatchObject({ place: '#/incidents?open=true', me: { name, scope: 'operator' } })
  await ann.ask('POST', '/v1/customers', { name: 'New', service_level: 'standard' })
  expect((await api.operator('GET', '/v1/audit-log?limit=2')).body.data).toMatchObject([
    { actor: name, action: 'customer.create' },
    { actor: name, action: 'api_key.sign_in', detail: { role: 'Operator' } },
  ])
  const again = await signIn('ann', { page: '//elsewhere.example' })
  expect(again).toMatchObject({ place: '#/', me: { key_id: ann.me.key_id } })
  expect((await again.back()).headers.location).toContain('#sso=failed')
})

test("a verified address gives a customer's role, which sees no other customer", async () => {
  const cleo = await signIn('cleo')
  expect(cleo.me).toMatchObject({ scope: 'customer', customer_id: acme.id })
  expect((await cleo.ask('GET', '/v1/customers')).body.data.map(({ id }: Json) => id)).toEqual([acme.id])
  expect((await cleo.ask('GET', '/v1/probes')).status).toBe(403)
})

test.each([
  ['an unverified address', 'claimed', {}, 'no_role'],
  ['a similar address and group', 'lookalike', {}, 'no_role'],
  ['a role at an unknown customer', 'orphan', {}, 'no_customer'],
  ['a wrong state', 'ann', { asked: { state: 'other' } }, 'failed'],
  ['a wrong nonce', 'ann', { asked: { nonce: 'other' } }, 'failed'],
  ['a wrong code challenge', 'ann', { asked: { code_challenge: 'x'.repeat(43) } }, 'failed'],
  ['a wrong issuer', 'ann', { answered: { iss: 'https://other.example' } }, 'failed'],
  ['another browser', 'ann', { cookie: '' }, 'expired'],
])('%s is refused', async (_, login, changes, fault) => {
  expect(await signIn(login, changes)).toMatchObject({ place: `#sso=${fault}`, me: null })
})

test('a new role ends the sessions of the old one, and so does revoking the key', async () => {
  const before = await signIn('ben')
  const contact = { customer_id: acme.id, name: 'Ben', methods: [{ kind: 'sms', address: '+61412345678' }] }
  const contact_id = (await api.operator('POST', '/v1/contacts', contact)).body.id
  await api.operator('PATCH', `/v1/people/${before.me.key_id}`, { contact_id })
  accounts.ben.groups = ['audit']
  const after = await signIn('ben')
  expect(after.me).toMatchObject({ scope: 'read', customer_id: null })
  expect((await before.ask('GET', '/v1/me')).status).toBe(401)
  const [person] = (await api.operator('GET', '/v1/people')).body.data
  expect(person).toMatchObject({ id: after.me.key_id, sign_in: 'single_sign_on', contact_id })
  expect((await api.operator('PATCH', `/v1/people/${person.id}`, { scope: 'operator' })).status).toBe(409)
  expect((await api.operator('POST', `/v1/people/${person.id}/invitation`)).status).toBe(409)
  const key = `/v1/api-keys/${after.me.key_id}`
  expect((await api.operator('GET', key)).body.single_sign_on).toBe(true)
  await api.operator('DELETE', key)
  expect((await after.ask('GET', '/v1/me')).status).toBe(401)
})

test('keys and open sessions work while the provider is down', async () => {
  const ann = await signIn('ann')
  provider.stop()
  expect((await ann.ask('GET', '/v1/me')).status).toBe(200)
  expect((await api.operator('POST', '/session', {})).body.me.scope).toBe('operator')
  const { singleSignOn } = readCoordinatorConfig({
    MAILSCOUT_OIDC_ISSUER: provider.issuer,
    MAILSCOUT_OIDC_CLIENT_ID: client.id,
    MAILSCOUT_OIDC_ROLES: roles,
  })
  const started = await startTestApi({ singleSignOn })
  try {
    expect((await started.app.inject('/sso')).headers.location).toBe(`${publicUrl}/#sso=unreachable`)
    expect((await started.operator('GET', '/v1/me')).status).toBe(200)
  } finally {
    await started.stop()
  }
})

test.each([
  [{ MAILSCOUT_OIDC_ISSUER: 'http://login.example' }, 'must be an https:// address'],
  [{ MAILSCOUT_OIDC_ISSUER: '' }, 'MAILSCOUT_OIDC_ISSUER is missing'],
  [{ MAILSCOUT_OIDC_ROLES: '' }, 'MAILSCOUT_OIDC_ROLES is missing'],
  [{ MAILSCOUT_OIDC_ROLES: 'admins=operator' }, 'expected group:NAME'],
  [{ MAILSCOUT_OIDC_ROLES: 'group:a=customer-admin' }, '=customer-admin:CUSTOMER'],
  [{ MAILSCOUT_OIDC_ROLES: 'group:a=operator, group:b=operator' }, 'semicolons between rules'],
])('the settings %j are refused', (changes, message) => {
  const good = { MAILSCOUT_OIDC_CLIENT_ID: 'a', MAILSCOUT_OIDC_ROLES: 'group:CN=Mail,OU=IT=operator' }
  const settings = { MAILSCOUT_OIDC_ISSUER: 'https://login.example', ...good }
  expect(readCoordinatorConfig(settings).singleSignOn?.rules).toMatchObject([{ value: 'CN=Mail,OU=IT' }])
  expect(() => readCoordinatorConfig({ ...settings, ...changes })).toThrow(message)
})

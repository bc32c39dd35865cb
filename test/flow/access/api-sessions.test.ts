/** Browser sessions, key names, and read-only operator keys. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { ensureOperatorKey } from '../../../coordinator/api/access/auth.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
let aheadMs = 0
const runtime = { ...systemRuntime, monotonicMs: () => systemRuntime.monotonicMs() + aheadMs }
beforeAll(async () => {
  api = await startTestApi({ runtime })
})
afterAll(() => api.stop())

const own = { 'sec-fetch-site': 'same-origin' }
const customer = { name: 'Acme', service_level: 'standard' }
const makeKey = async (body: object) => (await api.operator('POST', '/v1/api-keys', body)).body

async function signIn(key: string, body = {}, origin = 'https://mailscout.example') {
  const set = String((await api.as(key)('POST', '/session', body, { origin })).headers['set-cookie'])
  const cookie = `other=1; ${set.split(';')[0]}`
  const ask: Ask = (method, url, body, headers = own) => api.as('')(method, url, body, { cookie, ...headers })
  return { set, cookie, ask }
}

test('the cookie is hidden from scripts, is not stored, is not an API key, and cannot extend its session', async () => {
  const { set, cookie, ask } = await signIn(api.operatorKey)
  expect(set).toMatch(/=[\w-]{43}; Max-Age=43200; HttpOnly; SameSite=Strict; Secure$/)
  expect((await signIn(api.operatorKey, { keep: true }, 'http://inside')).set).toMatch(/2592000.*Strict$/)
  expect((await ask('GET', '/session')).body.me.name).toBe('Operator')
  expect(JSON.stringify(await api.admin`select * from sessions`)).not.toContain(cookie.slice(-43))
  expect((await api.as(cookie.slice(-43))('GET', '/v1/me')).status).toBe(401)
  expect((await ask('POST', '/session')).status).toBe(401)
})

test.each([
  [own, 201],
  [{ origin: 'https://mailscout.example' }, 201],
  [{ origin: 'http://inside:8080', host: 'inside:8080' }, 201],
  [{ origin: 'http://inside:8081', host: 'inside:8080' }, 403],
  [{ origin: 'http://inside', host: 'inside', 'sec-fetch-site': 'same-site' }, 403],
  [{ origin: 'null' }, 403],
  [{ authorization: 'Basic YTpi' }, 403],
  [{}, 403],
])('a change by cookie with %j: %i', async (headers, status) => {
  const { ask } = await signIn(api.operatorKey)
  expect((await ask('POST', '/v1/customers', customer, headers)).status).toBe(status)
})

test("a key in the header wins over the cookie, and a proxy's token does not", async () => {
  const configured = 'configured-'.repeat(4)
  await ensureOperatorKey({ database: api.database, runtime }, configured)
  const { ask } = await signIn((await api.customer('Proxied')).key)
  const me = (bearer: string) => ask('GET', '/v1/me', undefined, { authorization: `Bearer ${bearer}` })
  expect((await me(configured)).body.scope).toBe('operator')
  expect((await me(api.operatorKey)).body.scope).toBe('operator')
  expect((await me(`${api.operatorKey}x`)).status).toBe(401)
  expect((await me('token-of-a-proxy-'.repeat(3))).body.scope).toBe('customer')
})

test('a session ends by signing out, by time, and when the configured key is replaced', async () => {
  const out = await signIn(api.operatorKey)
  expect((await out.ask('DELETE', '/session', undefined, {})).status).toBe(403)
  expect((await out.ask('GET', '/session')).body).toMatchObject({
    me: { scope: 'operator' },
    phones_ring: true,
  })
  await out.ask('DELETE', '/session')
  expect((await out.ask('GET', '/session')).body.me).toBe(null)

  const old = await signIn(api.operatorKey)
  await api.admin`update sessions set expires_at = expires_at - interval '12 hours'`
  expect((await old.ask('GET', '/v1/me')).status).toBe(401)

  await ensureOperatorKey({ ...api, runtime }, 'a'.repeat(32))
  const configured = await signIn('a'.repeat(32))
  await ensureOperatorKey({ ...api, runtime }, 'b'.repeat(32))
  expect((await configured.ask('GET', '/v1/me')).status).toBe(401)
})

test('revoking a key on another coordinator ends its sessions and streams on this one', async () => {
  const { id, key } = await makeKey({ scope: 'operator' })
  const { ask, cookie } = await signIn(key)
  const base = await api.app.listen({ port: 0, host: '127.0.0.1' })
  const stream = await fetch(`${base}/v1/stream`, { headers: { cookie } })
  await api.admin`update api_keys set revoked_at = now() where id = ${id}`
  aheadMs += 3000
  expect((await ask('GET', '/v1/me')).status).toBe(401)
  expect(await stream.text()).toMatch(/^: mailscout\n/)
})

test('actions are attributed to the name that the key had at the time', async () => {
  const { id, key } = await makeKey({ scope: 'operator', name: ' Ann  Lee ' })
  const { ask } = await signIn(key)
  await ask('PATCH', `/v1/api-keys/${id}`, { name: 'Ann Ray' })
  await ask('POST', '/v1/customers', customer)
  expect((await ask('GET', '/v1/audit-log?limit=2')).body.data).toMatchObject([
    { actor: 'Ann Ray', api_key_id: id },
    { actor: 'Ann Lee', api_key_id: id },
  ])
})

test('scope read without a customer reads everything and changes nothing', async () => {
  const acme = await api.customer('Acme')
  const wanted = { scope: 'read', customer_id: null }
  expect((await acme.ask('POST', '/v1/api-keys', wanted)).status).toBe(403)
  expect((await makeKey({ scope: 'read' })).code).toBe('REQUEST_INVALID')
  const reader = api.as((await makeKey(wanted)).key)
  for (const path of ['probes', 'readiness', 'audit-log', 'api-keys', `customers/${acme.id}`])
    expect((await reader('GET', `/v1/${path}`)).status).toBe(200)
  const paths = Object.entries<object>((await reader('GET', '/openapi.json')).body.paths)
  for (const [path, methods] of paths.filter(([path]) => path.startsWith('/v1')))
    for (const method of Object.keys(methods).filter((method) => method !== 'get'))
      expect((await reader(method, path.replace('{id}', acme.id), {})).status, path).toBe(403)
})

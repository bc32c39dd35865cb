/** Size and depth are checked before anything else looks at a request. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
let ask: Ask
beforeAll(async () => {
  api = await startTestApi()
  ask = (await api.customer('Acme', 'premium')).ask
})
afterAll(() => api.stop())

const json = { 'content-type': 'application/json' }
const window = { name: 'W', starts_at: '2126-11-29T02:00:00Z', ends_at: '2126-11-29T03:00:00Z' }
const nested = `{"name":${'['.repeat(50_000)}${']'.repeat(50_000)}}`

test.each([
  ['POST', '/v1/monitors'],
  ['PATCH', `/v1/contacts/${uuidv7(systemRuntime)}`],
  ['DELETE', `/v1/contacts/${uuidv7(systemRuntime)}`],
  ['POST', '/session'],
])('deeply nested JSON is rejected by %s %s', async (method, url) => {
  const { status, body } = await ask(method, url, nested, json)
  expect([status, body.detail]).toEqual([400, expect.stringContaining('is nested too deeply')])
})

test('deeply nested JSON is rejected by the phone page', async () => {
  expect((await api.as('')('POST', '/a/Zq3vKx7pWn2r', nested, json)).status).toBe(400)
})

test.each([
  ['a long list', { monitor_ids: Array(20_000).fill(0) }, 'monitor_ids', 'has too many entries'],
  ['many short lists', { weekly: Array(100).fill(Array(100).fill(0)) }, 'weekly.', 'has too many entries'],
  [
    'many members',
    Object.fromEntries(Array.from({ length: 10_000 }, (_, index) => [`m${index}`, 0])),
    'body',
    'has too many entries',
  ],
  ['a long text', { name: `${'a'.repeat(20_000)}\0` }, 'name', 'is too long'],
  ['a long member name', { ['n'.repeat(20_000)]: 0 }, 'body', 'has a field whose name is too long'],
])('%s is rejected by its size alone', async (_, members, field, message) => {
  const { status, body } = await ask('POST', '/v1/maintenance-windows', { ...window, ...members })
  expect([status, body.errors]).toEqual([
    400,
    [{ field: expect.stringContaining(field), message: expect.stringContaining(message) }],
  ])
})

test.each([
  [`search=${'a'.repeat(5000)}`, 'search is too long'],
  ['limit&'.repeat(2500), 'limit has too many entries'],
])('a query string has the same limits: %#', async (query, message) => {
  const { status, body } = await ask('GET', `/v1/monitors?${query}`)
  expect([status, body.detail]).toEqual([400, expect.stringContaining(message)])
})

test('the largest requests that the schemas allow pass', async () => {
  const limit = { warn: 1, fail: 2 }
  const member = {
    name: 'M',
    kind: 'imap',
    target: {
      host: 'imap.acme.example',
      port: 993,
      tls: 'implicit',
      verify_tls: true,
      auth: { user: 'u'.repeat(320), password: '\u{1f511}'.repeat(256) },
      folder: 'INBOX',
      messages: limit,
      oldest_s: limit,
      quota_percent: limit,
    },
    period_s: 60,
    timeout_s: 10,
    slow_s: 2,
    open_period_s: 60,
    vantages: 3,
    quorum: 2,
    mode: 'seed',
  }
  const system = await ask('POST', '/v1/mail-systems', { name: 'S', monitors: Array(20).fill(member) })
  expect(system.status).toBe(201)
  const monitor_ids = Array.from({ length: 500 }, () => uuidv7(systemRuntime))
  const { body } = await ask('POST', '/v1/maintenance-windows', { ...window, monitor_ids })
  expect(body.detail).toContain('not a monitor of this customer')
})

test.each([
  ['folder', { folder: 'In\0box' }],
  ['folder', { folder: 'Inbox \ud83d' }],
  ['auth.user', { auth: { user: 'scout\udc00', password: 'secret' } }],
])('text that cannot be stored is rejected in target.%s', async (field, members) => {
  const target = { host: 'imap.acme.example', ...members }
  const { status, body } = await ask('POST', '/v1/monitors', { name: 'M', kind: 'imap', target })
  expect([status, body.errors]).toMatchObject([400, [{ field: `target.${field}` }]])
})

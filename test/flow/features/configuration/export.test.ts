/** What an export covers, and what arrives when it is applied to another installation. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ownCustomerId as customer_id } from '../../../../coordinator/core/operations/built-in.ts'
import { type Json, startTestApi, type TestApi } from '../../../support/coordinator/api.ts'

let old: TestApi
let fresh: TestApi

const get = async (api: TestApi, path: string) => (await api.operator('GET', `/v1/${path}`)).body
const create = async (path: string, body: object) =>
  (await old.operator('POST', `/v1/${path}`, { customer_id, ...body })).body
const apply = async (api: TestApi, config: object, query = '') =>
  (await api.operator('POST', `/v1/config/apply${query}`, config)).body
const alerted = async (api: TestApi) =>
  (await get(api, 'settings')).operator_destinations.map(({ address }: Json) => address)
const email = (name: string) => [{ kind: 'email', address: `${name}@else.example` }]
const withPages = (...status_pages: object[]) => ({ customers: [{ name: 'Own', status_pages }] })
const page = { title: 'Mail', slug: 'mail', monitors: [{ monitor: 'MX', name: 'Incoming' }] }

beforeAll(async () => {
  ;[old, fresh] = await Promise.all([startTestApi(), startTestApi()])
  for (const { admin } of [old, fresh])
    await admin`
      insert into customers (id, name, service_level_id)
      select ${customer_id}, 'Own', id from service_levels where name = 'standard'`
  for (const name of ['zoe', 'adam']) await create('contacts', { name, methods: email(name) })
  const { id } = await create('monitors', { name: 'MX', kind: 'smtp', target: { host: 'mx.own.example' } })
  const monitors = [{ monitor_id: id, name: 'Incoming' }]
  await create('status-pages', { ...page, monitors, published: true, host: 'status.own.example' })
  await create('status-pages', { title: 'Private', monitors })
})
afterAll(() => Promise.all([old.stop(), fresh.stop()]))

/** Keep the list in docs/providers/config-as-code.md in step. Actions store no configuration. */
const leftOut = {
  access: ['api-keys', 'people', 'operator-access', 'sign-in-rules', 'reporters'],
  installation: ['probes', 'server-windows', 'settings', 'branding'],
  history: [
    'incidents',
    'corrections',
    'findings',
    'status-updates',
    'server-reports',
    'aggregate-reports',
    'report-domains',
    'restores',
    'deletions',
  ],
  actions: [
    'reports',
    'backups',
    'config',
    'imports',
    'rollout',
    'domains',
    'discoveries',
    'test-messages',
    'sms-tests',
    'drills',
  ],
}

test('every resource that the API can write is either exported or listed as left out', async () => {
  const { paths } = (await old.operator('GET', '/openapi.json')).body
  const writable = Object.entries<Json>(paths)
    .filter(([path, { post, put, patch }]) => path.startsWith('/v1/') && (post ?? put ?? patch))
    .map(([path]) => path.split('/')[2] ?? '')
  const config = await get(old, 'config')
  const exported = Object.keys({ ...config, ...config.customers[0] })
  const missing = writable.filter((name) => !exported.includes(name.replaceAll('-', '_')))
  expect(new Set(missing)).toEqual(new Set(Object.values(leftOut).flat()))
})

test("a file from 0.3 reports whom it gives the operator's alerts, and prunes no status page", async () => {
  const { operator_contact: _, ...config } = await get(old, 'config')
  delete config.customers[0].status_pages
  expect((await apply(old, config, '?prune=true')).changes).toEqual([])
  expect((await apply(fresh, config, '?dry_run=true')).notes.slice(0, 1)).toEqual([
    expect.stringContaining('go to email adam@else.example instead of no stored destination'),
  ])
})

test('destinations that were set by hand are not replaced by a contact', async () => {
  const config = { ...(await get(old, 'config')), operator_contact: null }
  expect((await apply(fresh, config, '?dry_run=true')).notes[0]).toContain('have no stored destination')
  expect(await apply(old, config)).toMatchObject({ changes: [], notes: [] })
})

test("a new installation gets the same status pages, and the same person gets the operator's alerts", async () => {
  const config = await get(old, 'config')
  const { notes } = await apply(fresh, config)
  expect(await alerted(fresh)).toEqual(['zoe@else.example'])
  expect(notes.slice(0, 2)).toEqual([
    expect.stringContaining('zoe@'),
    expect.stringMatching(/"Private".*new link/),
  ])
  expect(config.customers[0].status_pages).toEqual([
    { ...page, published: true, host: 'status.own.example' },
    { title: 'Private', monitors: page.monitors },
  ])
  expect(await get(fresh, 'config')).toEqual(config)
  expect(await apply(fresh, config, '?prune=true')).toMatchObject({ changes: [], notes: [] })
})

test('a file can name another contact, also of another customer', async () => {
  const customers = [
    { name: 'New', service_level: 'standard', contacts: [{ name: 'Eve', methods: email('eve') }] },
  ]
  const naming = (contact: string) =>
    apply(fresh, { customers, operator_contact: { customer: 'new', contact } })
  expect((await naming('Eva')).errors).toMatchObject([{ field: 'operator_contact.contact' }])
  expect((await naming('eve')).changes.at(-1)).toMatchObject({ action: 'change', type: 'setting' })
  expect(await alerted(fresh)).toEqual(['eve@else.example'])
  expect((await naming('eve')).changes).toEqual([])
  expect((await get(fresh, 'config')).operator_contact).toBeNull()
})

test("a customer's key can set neither the operator's contact nor a host name", async () => {
  const ask = old.as((await create('api-keys', { scope: 'customer' })).key)
  const errorsOf = async (body: object) => (await ask('POST', '/v1/config/apply', body)).body.errors
  const own = (await ask('GET', '/v1/config')).body
  expect(await errorsOf(own)).toBeUndefined()
  expect(await errorsOf({ ...own, operator_contact: { customer: 'Own', contact: 'adam' } })).toHaveLength(1)
  expect(await errorsOf(withPages({ ...page, host: 'other.example' }))).toHaveLength(1)
})

test('all mistakes in status pages are reported, and a pruned page frees its slug', async () => {
  const wrong = withPages(
    { ...page, title: 'Taken' },
    { ...page, title: 'Reserved', slug: null, host: 'mailscout.example' },
    { title: 'Unknown', monitors: [{ monitor: 'Gone', name: 'Gone' }] },
    { ...page, title: 'taken' },
  )
  expect((await apply(old, wrong)).errors.map(({ field }: Json) => field).sort()).toEqual(
    ['0.slug', '1.host', '2.monitors.0.monitor', '3.title'].map((end) => `customers.0.status_pages.${end}`),
  )
  await apply(old, withPages({ ...page, title: 'Renamed' }), '?prune=true')
  await apply(old, withPages({ ...page, title: 'Renamed', published: true }))
  expect((await get(old, 'status-pages')).data).toMatchObject([{ title: 'Renamed', published: true }])
})

test('a page whose monitors are all deleted can still be exported and applied', async () => {
  await apply(old, { customers: [{ name: 'Own', monitors: [] }] }, '?prune=true')
  const config = await get(old, 'config')
  expect((await apply(old, config)).changes).toEqual([])
  expect((await apply(fresh, config, '?prune=true')).errors).toBeUndefined()
})

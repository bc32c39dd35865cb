/** The rules for status pages, their updates and the branding. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Branding } from '../../../../coordinator/contract/settings/branding.ts'
import { updatesKeptMax } from '../../../../coordinator/features/status-pages/store/updates.ts'
import {
  type Answer,
  type Ask,
  type Json,
  startTestApi,
  type TestApi,
} from '../../../support/coordinator/api.ts'

/** Changes reach the public pages asynchronously, by NOTIFY. */
const soon = { interval: 5, timeout: 10_000 }

let api: TestApi
let ask: Ask
let page: Json
let path: string

const errorOf = ({ status, body }: Answer) => `${status} ${body.detail}`

beforeAll(async () => {
  api = await startTestApi()
  ask = (await api.customer('Acme')).ask
  const target = { address: 'scout@acme.example' }
  const { body: monitor } = await ask('POST', '/v1/monitors', { name: 'mx1', kind: 'roundtrip', target })
  const monitors = [{ monitor_id: monitor.id, name: 'Mail' }]
  page = (await ask('POST', '/v1/status-pages', { title: 'Acme', slug: 'Acme', monitors })).body
  path = `/v1/status-pages/${page.id}`
})
afterAll(() => api.stop())

test('each monitor needs a public name, and is listed once', async () => {
  const [shown] = page.monitors
  const set = async (...monitors: object[]) => errorOf(await ask('PATCH', path, { monitors }))
  expect(await set({ monitor_id: shown.monitor_id })).toMatch(/^400 monitors.0.name is missing/)
  expect(await set(shown, { ...shown, name: 'Again' })).toBe(
    '400 monitors.1.monitor_id is already on the page',
  )
})

test('a slug is unique, a public page has no link to renew, and a customer has at most ten pages', async () => {
  const create = (more = {}) =>
    ask('POST', '/v1/status-pages', { title: 'x', monitors: page.monitors, ...more })
  expect(errorOf(await create({ slug: 'acme' }))).toBe('409 slug is taken by another status page')
  expect((await ask('POST', `${path}/renew-link`)).status).toBe(409)
  const made = await Promise.all(Array.from({ length: 11 }, () => create()))
  expect(made.filter(({ status }) => status === 201)).toHaveLength(9)
})

test.each([
  'mailscout.example',
  'localhost',
  'a.localhost',
  '127.0.0.1',
  '[::1]',
  'a.example:8080',
  'a.example/x',
])('%s cannot be the host of a page', async (host) =>
  expect(errorOf(await api.operator('PATCH', path, { host }))).toMatch(/^400 host /),
)

test('only the operator sets or removes a host', async () => {
  const host = 'status.acme.example'
  expect((await ask('PATCH', path, { host })).status).toBe(403)
  expect((await api.operator('PATCH', path, { host: 'https://Status.Acme.example/' })).body.host).toBe(host)
  expect((await ask('PATCH', path, { host, title: 'Acme mail' })).status).toBe(200)
  expect((await ask('PATCH', path, { host: null })).status).toBe(403)
  expect((await ask('DELETE', path)).status).toBe(403)
})

test('an update needs a subject and plain text, can be corrected, and displaces the oldest', async () => {
  const post = (more: object) =>
    ask('POST', '/v1/status-updates', { status_page_id: page.id, state: 'info', text: 'x', ...more })
  expect(errorOf(await post({}))).toMatch(/^400 title is required/)
  for (const text of [' \n', 'a\u0007', 'x'.repeat(1001)])
    expect(errorOf(await post({ title: 'x', text }))).toMatch(/^400 text /)
  const { body: first } = await post({ title: 'x' })
  expect((await ask('PATCH', `/v1/status-updates/${first.id}`, { text: 'y' })).body).toEqual({
    ...first,
    text: 'y',
    etag: expect.any(String),
  })
  await api.admin`
    insert into status_updates (customer_id, id, status_page_id, title, state, text)
    select customer_id, ('00000000-0000-7000-8000-' || lpad(n::text, 12, '0'))::uuid,
      status_page_id, title, state, text
    from status_updates, generate_series(1, ${updatesKeptMax}) n`
  expect((await post({ title: 'x' })).status).toBe(201)
  expect(await api.admin`select from status_updates`).toHaveLength(updatesKeptMax)
  expect((await ask('GET', `/v1/status-updates/${first.id}`)).status).toBe(200)
  const actions = (await ask('GET', '/v1/audit-log')).body.data.map(({ action }: Json) => action)
  expect(actions).toEqual(
    expect.arrayContaining(['status_page.create', 'status_page.change', 'status_update.change']),
  )
})

test('the logo may be as large as its limit, is served with the page, and stays out of the audit log', async () => {
  const small = Buffer.from((Branding.properties.logo as Json).examples[0].split(',')[1], 'base64')
  const logoOf = (bytes: number) =>
    `data:image/png;base64,${Buffer.concat([small], bytes).toString('base64')}`
  const set = (body: object) => api.operator('PATCH', '/v1/branding', body)
  const logo = logoOf(128 * 1024)
  expect(errorOf(await set({ logo: logoOf(128 * 1024 + 1) }))).toBe(
    '400 logo has 129 KiB: use an image of at most 128 KiB',
  )
  await ask('PATCH', path, { published: true })
  await set({ logo })
  await set({ name: 'Northwind IT' })
  expect((await ask('GET', '/v1/branding')).body).toMatchObject({ name: 'Northwind IT', logo })
  const visit = (file: string) => api.as('')('GET', `/status/acme/${file}`)
  await expect.poll(async () => (await visit('')).body, soon).toContain('Northwind IT')
  expect((await visit('logo')).headers).toMatchObject({
    'content-type': 'image/png',
    'content-length': '131072',
  })
  expect(JSON.stringify((await api.operator('GET', '/v1/audit-log')).body)).not.toContain('base64')
  expect((await set({ logo: null })).body).toMatchObject({ name: 'Northwind IT', logo: null })
})

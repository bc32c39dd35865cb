/** ETag and If-Match on every editable resource. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
/** By path in the OpenAPI document: the resource as it was created, and a change of it. */
const samples = new Map<string, { url: string; created?: Json; change: object }>()
const renamed = { name: 'Renamed' }

async function create(collection: string, body: object, change: object = renamed) {
  const answer = await api.operator('POST', `/v1/${collection}`, body)
  expect(answer.status, answer.body.detail).toBe(201)
  const { id } = answer.body
  samples.set(`/v1/${collection}/{id}`, { url: `/v1/${collection}/${id}`, created: answer, change })
  return id
}

const sms = (address: string) => ({ kind: 'sms', address })
const hook = { kind: 'webhook', address: 'https://hooks.acme.example/mail' }

beforeAll(async () => {
  api = await startTestApi()
  const labels = { zone: 'b', server: 'mx7', a: 'c' }
  const customer_id = await create('customers', { name: 'Acme', service_level: 'standard', labels })
  const own = { customer_id, name: 'First' }
  const methods = [hook, sms('+61412345678')]
  const contact = await create(
    'contacts',
    { ...own, methods },
    { methods: [sms('+61412000002'), ...methods] },
  )
  const contact_ids = [contact]
  await create('escalation-policies', { ...own, steps: [{ after_s: 0, contact_ids }] })
  const rota = { time_zone: 'UTC', rotation: 'weekly', start_date: '2026-01-05', handover_time: '09:00' }
  await create('schedules', { ...own, ...rota, contact_ids })
  await create('mail-systems', own)
  const login = (password: string) => ({ host: 'imap.acme.example', auth: { user: 'scout', password } })
  const imap = { ...own, labels, kind: 'imap', target: login('first password') }
  const monitor_id = await create('monitors', imap, { target: login('second password') })
  const weekly = { days: ['sun'], start_time: '02:00', duration_s: 3600, time_zone: 'UTC' }
  await create('maintenance-windows', { ...own, weekly })
  const page = { customer_id, title: 'Status', monitors: [{ monitor_id, name: 'Mail' }] }
  const status_page_id = await create('status-pages', page, { title: 'Renamed' })
  await create('status-updates', { status_page_id, title: 'News', state: 'info', text: 'a' }, { text: 'b' })
  await create('api-keys', { ...own, scope: 'read' })
  await create('people', { ...own, scope: 'read', email: 'ann@acme.example' })
  await create('probes', { name: 'First', region: 'eu' })
  const level = { vantages: 1, quorum: 1, period_min_s: 300, mode: 'seed', channels: ['sms'], sms_per_day: 5 }
  await create('service-levels', { ...level, name: 'small' })
  for (const [name, change] of Object.entries({
    settings: { operator_destinations: [hook] },
    branding: renamed,
    'sign-in-rules': { require_second_factor: true },
  }))
    samples.set(`/v1/${name}`, { url: `/v1/${name}`, change })
})
afterAll(() => api.stop())

const etagAt = async (url: string) => (await api.operator('GET', url)).headers.etag as string
const patch = (url: string, body: object, etag: string) =>
  api.operator('PATCH', url, body, { 'if-match': etag })

test('every resource that can be changed has one ETag in all responses, and refuses a stale one', async () => {
  const { paths } = (await api.operator('GET', '/openapi.json')).body
  const editable = Object.keys(paths).filter((path) => path.startsWith('/v1') && paths[path].patch)
  expect([...samples.keys()].toSorted()).toEqual(editable.toSorted())
  for (const [path, { url, created, change }] of samples) {
    const first = await etagAt(url)
    expect(first, path).toMatch(/^"\w+"$/)
    if (created !== undefined) {
      const { data } = (await api.operator('GET', path.replace('/{id}', ''))).body
      const listed = data.find(({ id }: Json) => id === created.body.id)
      expect([created.headers.etag, listed.etag], path).toEqual([first, first])
    }
    const changed = await patch(url, change, first)
    expect(changed.status, path).toBe(200)
    expect(changed.headers.etag, path).not.toBe(first)
    expect(await etagAt(url), path).toBe(changed.headers.etag)
    expect((await patch(url, change, first)).body, path).toMatchObject({
      status: 412,
      code: 'PRECONDITION_FAILED',
    })
    if (paths[path].delete)
      expect((await api.operator('DELETE', url, undefined, { 'if-match': first })).status, path).toBe(412)
  }
})

test('a program that sends back what it has read keeps working', async () => {
  for (const url of ['/v1/settings', '/v1/branding', '/v1/sign-in-rules']) {
    const { body } = await api.operator('GET', url)
    expect((await api.operator('PATCH', url, { ...body, etag: '"stale"' })).body, url).toEqual(body)
  }
})

test('of concurrent changes with one ETag, exactly one is saved', async () => {
  for (const path of ['/v1/contacts/{id}', '/v1/monitors/{id}', '/v1/customers/{id}', '/v1/branding']) {
    const url = samples.get(path)?.url ?? ''
    const etag = await etagAt(url)
    const answers = await Promise.all(['a', 'b', 'c', 'd'].map((name) => patch(url, { name }, etag)))
    expect(answers.map(({ status }) => status).toSorted(), path).toEqual([200, 412, 412, 412])
  }
})

test('an outage, a pause and a suspension change no ETag, and a proxy may alter its form', async () => {
  const monitor = await WatchedMonitor.create(api)
  const url = `/v1/monitors/${monitor.id}`
  const customer = `/v1/customers/${(await api.operator('GET', url)).body.customer_id}`
  const before = [await etagAt(url), await etagAt(customer)]
  await monitor.goDown()
  await api.operator('POST', `${url}/pause`)
  await api.operator('POST', `${customer}/suspend`)
  expect([await etagAt(url), await etagAt(customer)]).toEqual(before)
  const hash = JSON.parse(before[0] ?? '')
  for (const form of [`W/"${hash}"`, `"${hash}-gzip"`, hash, `"other", "${hash}"`, '*'])
    expect((await patch(url, {}, form)).status, form).toBe(200)
  expect((await patch(url, {}, '')).status).toBe(412)
})

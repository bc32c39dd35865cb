/** What visitors of a status page get, and the load that they cause. */

import { once } from 'node:events'
import { get } from 'node:http'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { hourMs, isoTime } from '../../../../common/durations.ts'
import { silentLogger } from '../../../../common/log.ts'
import { systemRuntime } from '../../../../common/runtime.ts'
import { refreshMs, trustedMs } from '../../../../coordinator/features/status-pages/api/copies.ts'
import type { HubContext } from '../../../../coordinator/hub/context.ts'
import { startHub } from '../../../../coordinator/hub/server.ts'
import type { Database } from '../../../../coordinator/store/db/database.ts'
import { type Json, startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { testSettings } from '../../../support/coordinator/settings.ts'
import { unpackResults } from '../../../support/samples/records.ts'
import { addOutage, addStatusStory, addWatched } from '../../../support/samples/status-story.ts'

/** Changes reach the public pages asynchronously, by NOTIFY. */
const soon = { interval: 5, timeout: 10_000 }

let api: TestApi
/** A second coordinator on the same database. Visitors come here, and changes are made at the first. */
let other: TestApi

let story: Awaited<ReturnType<typeof addStatusStory>>
let skippedMs = 0
let reads = 0
let isDatabaseDown = false

const post = async (path: string, body: object) => (await api.operator('POST', path, body)).body
const change = (body: object, page = story.page) => api.operator('PATCH', `/v1/status-pages/${page.id}`, body)
const visit = (url: string, headers = {}) => other.as('')('GET', url, undefined, headers)
const pathOf = ({ url }: { url: string }) => new URL(url).pathname
const answers = (url: string, status: number, headers = {}) =>
  expect.poll(async () => (await visit(url, headers)).status, soon).toBe(status)
const files = ['', 'status.json', 'feed.atom', 'badge.svg']

/** Reads the page after the cached copy has expired. */
async function readAfresh(path = '/status/acme/'): Promise<Json> {
  skippedMs += trustedMs
  return (await visit(`${path}status.json`)).body
}

async function publishOne(slug: string) {
  const { id } = await api.customer(slug)
  const {
    probe,
    monitors: [monitor],
  } = await addWatched(api.admin, post, id, [5])
  if (monitor === undefined) throw new Error('no monitor')
  const monitors = [{ monitor_id: monitor.id, name: 'Mail' }]
  const page = await post('/v1/status-pages', {
    customer_id: id,
    title: slug,
    slug,
    monitors,
    published: true,
  })
  await answers(pathOf(page), 200)
  return { page, monitor, probe }
}

beforeAll(async () => {
  api = await startTestApi()
  const database: Database = {
    ...api.database,
    asCustomer(id, work) {
      reads += 1
      return isDatabaseDown ? Promise.reject(new Error('unreachable')) : api.database.asCustomer(id, work)
    },
  }
  const runtime = { ...systemRuntime, monotonicMs: () => systemRuntime.monotonicMs() + skippedMs }
  other = await startTestApi({ database, runtime })
  const customerId = (await api.customer('secret customer')).id
  story = await addStatusStory(api.admin, post, customerId, { slug: 'acme' })
})
afterAll(async () => {
  await other.stop()
  await api.stop()
})

test('a page is off until it is published', async () => {
  expect(story.page).toMatchObject({ published: false, url: 'https://mailscout.example/status/acme/' })
  for (const file of files) expect((await visit(`/status/acme/${file}`)).status).toBe(404)
  await change({ published: true })
  await answers('/status/acme/', 200)
  expect((await visit('/status/Acme/')).status).toBe(200)
  expect(await visit('/status/acme')).toMatchObject({ status: 302, headers: { location: 'acme/' } })
  expect((await visit('/status/acme/other')).status).toBe(404)
})

test('no format shows a host, address, server reply, private name or id', async () => {
  for (const file of files) {
    const { status, body, headers } = await visit(`/status/acme/${file}`)
    expect(status).toBe(200)
    const text = JSON.stringify([body, headers])
    for (const mark of ['secret', 'x.example', '250 ok', ...story.ids]) expect(text, file).not.toContain(mark)
  }
})

test('it shows the uptime of the dashboard, overlapping outages as one, and maintenance', async () => {
  const shown = await readAfresh()
  expect(shown).toMatchObject({ status: 'operational', time_zone: 'Europe/Berlin' })
  const [incoming, , , recent] = shown.monitors
  const sum = (field: string) => incoming.days.reduce((all: number, day: Json) => all + day[field], 0)
  expect(incoming.days).toHaveLength(90)
  expect(sum('down_s')).toBeCloseTo((48 + 10) * 60)
  const to = Date.parse(shown.updated_at)
  const period = `from=${isoTime(to - Math.round(sum('observed_s') * 1000))}&to=${isoTime(to)}`
  const { body } = await api.operator('GET', `/v1/monitors/${story.monitors[0]?.id}/availability?${period}`)
  expect(incoming.uptime).toBe(body.availability_min)
  expect(recent.days[0]).toMatchObject({ uptime: null, observed_s: 0, down_s: 0 })
  const both = ['Incoming mail', 'Mailboxes (IMAP)']
  expect(shown.incidents).toHaveLength(4)
  expect(shown.incidents[0]).toMatchObject({
    monitors: both,
    updates: [{ state: 'resolved' }, { state: 'identified' }, { state: 'investigating' }],
  })
  expect(shown.maintenance).toMatchObject([{ monitors: both }])
})

test('stale data reads unknown', async () => {
  const { page, monitor, probe } = await publishOne('stale')
  const status = async () => (await readAfresh(pathOf(page))).status
  const { admin } = api
  await unpackResults(admin)
  const cases = [
    (ago: string) => admin`update probes set last_seen_at = now() - ${ago}::interval where id = ${probe.id}`,
    (ago: string) =>
      admin`update full_results set finished_at = now() - ${ago}::interval where probe_id = ${probe.id}`,
    (ago: string) =>
      admin`update monitor_states set judge_at = now() - ${ago}::interval where monitor_id = ${monitor.id}`,
  ]
  for (const backdate of cases) {
    await backdate('1 hour')
    expect(await status()).toBe('unknown')
    await backdate('0')
    expect(await status()).toBe('operational')
  }
  await addOutage(admin, monitor, probe.id, Date.now() - hourMs, null)
  expect(await readAfresh(pathOf(page))).toMatchObject({ status: 'outage', incidents: [{ ended_at: null }] })
  await post(`/v1/monitors/${monitor.id}/pause`, {})
  expect(await status()).toBe('unknown')
  // The pause has closed the incident, which says nothing about the service.
  expect((await readAfresh(pathOf(page))).incidents).toMatchObject([{ closed: true }])
  expect((await visit(pathOf(page))).body).toContain('closed with no recovery seen')
  expect((await visit(`${pathOf(page)}feed.atom`)).body).toContain('(Closed)')
})

test('without the database, an old copy keeps its history and reads unknown in every format', async () => {
  const before = await readAfresh()
  isDatabaseDown = true
  expect(await readAfresh()).toMatchObject({ status: 'unknown', incidents: before.incidents })
  const readsBefore = reads
  for (const file of files) {
    const { body, headers } = await visit(`/status/acme/${file}`)
    expect(JSON.stringify(body)).not.toMatch(/Operational|are operational|"operational"/)
    expect(headers['cache-control']).toBe('no-cache')
  }
  expect(reads).toBe(readsBefore)
  isDatabaseDown = false
  skippedMs += refreshMs
  expect((await visit('/status/acme/status.json')).body.status).toBe('operational')
})

test('many visitors cause one read, and unknown addresses none', async () => {
  skippedMs += trustedMs
  const readsBefore = reads
  await Promise.all(
    Array.from({ length: 30 }, (_, n) => [
      visit(`/status/acme/${files[n % 4]}`),
      visit(`/status/nobody-${n}/`, { host: `host-${n}.example` }),
    ]).flat(),
  )
  expect(reads - readsBefore).toBe(1)
})

test('it is compressed on request, reloads itself, and can be revalidated', async () => {
  const { body, headers } = await visit('/status/acme/')
  expect(headers.refresh).toBe('60')
  const packed = await other.app.inject({ url: '/status/acme/', headers: { 'accept-encoding': 'br, gzip' } })
  expect(gunzipSync(packed.rawPayload).toString()).toBe(body)
  expect((await visit('/status/acme/', { 'accept-encoding': 'gzip;q=0' })).body).toBe(body)
  expect((await visit('/status/acme/', { 'if-none-match': headers.etag })).status).toBe(304)
})

test('user input is escaped, and appears and disappears at once', async () => {
  const { page } = await publishOne('text')
  const text = '<b>&"\uffff'
  await change({ title: text, monitors: [{ ...page.monitors[0], name: text }] }, page)
  const notice = { status_page_id: page.id, title: text, state: 'info', text: `${text}\nsecond line` }
  const { id } = await post('/v1/status-updates', notice)
  const incidents = async () => (await visit('/status/text/status.json')).body.incidents
  await expect.poll(incidents, soon).toMatchObject([{ title: text, updates: [{ text: notice.text }] }])
  for (const file of ['', 'feed.atom', 'badge.svg']) {
    const { body } = await visit(`/status/text/${file}`)
    expect(body).toContain(`&lt;b&gt;&amp;&quot;${file === '' ? '\uffff' : '\ufffd'}`)
    expect(body).not.toContain('<b>&')
  }
  await api.operator('DELETE', `/v1/status-updates/${id}`)
  await expect.poll(incidents, soon).toEqual([])
})

test('a link replaces the slug, can be renewed, and is kept from search engines', async () => {
  const { page } = await publishOne('linked')
  const first = (await change({ slug: null }, page)).body
  await answers(pathOf(first), 200)
  expect((await visit('/status/linked/')).status).toBe(404)
  const second = await post(`/v1/status-pages/${page.id}/renew-link`, {})
  await answers(pathOf(second), 200)
  expect((await visit(pathOf(first))).status).toBe(404)
  expect((await visit(pathOf(second))).headers['x-robots-tag']).toContain('noindex')
  expect(JSON.stringify((await api.operator('GET', '/v1/audit-log')).body)).not.toContain(
    pathOf(second).slice(8, -1),
  )
})

test('its own host serves nothing else, even while the page is not published', async () => {
  const { page } = await publishOne('hosted')
  const headers = { host: 'Status.Acme.example.:443', authorization: `Bearer ${api.operatorKey}` }
  expect((await change({ host: 'status.acme.example' }, page)).body.url).toBe('https://status.acme.example/')
  await answers('/status.json', 200, headers)
  const elsewhere = [
    '/v1/me',
    '/docs',
    '/openapi.json',
    '/forms.json',
    '/metrics',
    '/readyz',
    '/session',
    '/a/x',
  ]
  for (const url of [...elsewhere, '/status/acme/', '/index.html'])
    expect(await visit(url, headers), url).toMatchObject({
      status: 404,
      body: expect.stringContaining('No status page'),
    })
  expect((await other.as('')('POST', '/session', {}, headers)).status).toBe(404)
  const hub = await startHub(
    {
      ...api,
      runtime: systemRuntime,
      logger: silentLogger,
      settings: testSettings(),
    } as unknown as HubContext,
    other.app.server,
    other.app.isForStatusHost,
  )
  const address = (await other.app.listen({ host: '127.0.0.1', port: 0 })).replace('http', 'ws')
  await expect(once(new WebSocket(`${address}/probe`, { headers }), 'open')).rejects.toThrow('404')
  await hub.close()
  const overSocket = async (path: string, host: string) => {
    const [response] = await once(
      get(address.replace('ws', 'http') + path, { headers: { host } }),
      'response',
    )
    return response.resume().statusCode
  }
  expect(await overSocket('/', headers.host)).toBe(200)
  expect(await overSocket('/healthz', headers.host)).toBe(404)
  expect(await overSocket('/healthz', 'mailscout.example')).toBe(200)
  const linked = (await change({ slug: null }, page)).body
  await answers(pathOf(linked), 200, headers)
  expect((await visit('/', headers)).status).toBe(404)
  await change({ published: false }, page)
  await answers(pathOf(linked), 404, headers)
  expect((await visit('/v1/me', headers)).status).toBe(404)
})

test('a deleted monitor is removed from its page, and deleting a customer deletes the page', async () => {
  const { page, monitor } = await publishOne('gone')
  await api.operator('DELETE', `/v1/monitors/${monitor.id}`)
  expect(await readAfresh(pathOf(page))).toMatchObject({ status: 'unknown', monitors: [] })
  expect((await api.operator('GET', `/v1/status-pages/${page.id}`)).body.monitors).toEqual([])
  await api.operator('DELETE', `/v1/customers/${page.customer_id}`)
  await answers(pathOf(page), 404)
  expect((await change({ slug: 'gone' })).status).toBe(200)
})

/** An operator corrects a known month, and every figure follows. */
import { parse } from 'csv-parse/sync'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { isoTime } from '../../../common/durations.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addPerson } from '../../support/coordinator/people.ts'
import { addKnownMonth, at, expected, month, monthEndMs, outages } from '../../support/samples/known-month.ts'
import { addIncident, addProbe } from '../../support/samples/records.ts'

let api: TestApi
let acme: Awaited<ReturnType<typeof addKnownMonth>>
/** The first lasts 40 minutes of the month, and the last two hours. The second begins in maintenance. */
let incidents: string[]
const reason = 'Our own firewall blocked the probes'
const iso = (minute: number) => isoTime(at(minute))
/** On the 20th at noon, far from any maintenance. */
const lossAt = 19 * 1440 + 720

beforeAll(async () => {
  api = await startTestApi()
  acme = await addKnownMonth(api)
  const { admin } = api
  incidents = (await admin`select id from incidents order by since_at`).map(({ id }) => id)
  await admin`update history set losses_since = '2020-01-01'`
  for (const minute of [0, 20, 59, 600])
    await admin`
      insert into missing_messages values (${acme.id}, gen_random_uuid(), ${acme.monitor.id},
        ${at(lossAt + minute)}, 'mx.acme.example', 'lost')`
})
afterEach(() => api.admin`delete from corrections`)
afterAll(() => api.stop())

const correct = (body: object, ask = api.operator) =>
  ask('POST', '/v1/corrections', { counts_as: 'none', reason, ...body })
const lostHour = () => ({ monitor_id: acme.monitor.id, from: iso(lossAt), to: iso(lossAt + 60) })
const report = async (query = '') =>
  (await acme.ask('GET', `/v1/reports/${acme.id}?month=${month}${query}`)).body

const incidentRows = async (): Promise<Json[]> =>
  parse(await report('&format=csv&table=incidents'), { bom: true, columns: true })

/** The report, the billing table and the monitor's own figures must agree. */
async function figures() {
  const { outages, down_s, lost_messages, uptime } = await report()
  const period = `from=${iso(0)}&to=${isoTime(monthEndMs)}`
  const own = (await acme.ask('GET', `/v1/monitors/${acme.monitor.id}/availability?${period}`)).body
  expect(own).toMatchObject({ outages, down_max_s: down_s, lost_messages, availability_min: uptime })
  const billed = (await api.operator('GET', `/v1/reports?month=${month}&ids=${acme.id}`)).body.data
  expect(billed).toMatchObject([{ outages, uptime }])
  expect((await incidentRows()).reduce((sum, row) => sum + Number(row.down_s), 0)).toBe(down_s)
  return { outages, more_down_s: down_s - expected.down_s, lost_messages }
}
const asTested = { outages: 3, more_down_s: 0, lost_messages: 4 }

describe('an incident', () => {
  test('that was no outage counts as uptime, until the correction is undone', async () => {
    const before = (await acme.ask('GET', `/v1/incidents/${incidents[2]}`)).body
    const { status, body } = await correct({ incident_id: incidents[2] })
    expect(status).toBe(201)
    expect(await figures()).toEqual({ ...asTested, outages: 2, more_down_s: -7200 })
    expect((await report()).observed_s).toBe(expected.observed_s)
    const after = { ...before, correction: { ...body, created_by: 'operator' } }
    expect((await acme.ask('GET', `/v1/incidents/${incidents[2]}`)).body).toEqual(after)
    expect((await acme.ask('GET', '/v1/incidents')).body.data).toContainEqual(after)
    expect((await api.operator('DELETE', `/v1/corrections/${body.id}`)).status).toBe(204)
    expect(await figures()).toEqual(asTested)
    expect((await api.operator('DELETE', `/v1/corrections/${body.id}`)).status).toBe(404)
  })

  test('that stayed unconfirmed becomes an outage, except in maintenance', async () => {
    const unconfirmed = (kind: string) => api.admin`update incidents set kind = ${kind}`
    await unconfirmed('unconfirmed')
    for (const incident_id of incidents) await correct({ incident_id, counts_as: 'outage' })
    expect(await figures()).toEqual(asTested)
    await unconfirmed('down')
  })

  test('has one correction, also if several arrive at once', async () => {
    const answers = await Promise.all([1, 2, 3].map(() => correct({ incident_id: incidents[0] })))
    expect(answers.map(({ status }) => status)).toEqual([201, 201, 201])
    await correct({ incident_id: incidents[0], counts_as: 'outage', reason: 'It was real' })
    expect((await acme.ask('GET', '/v1/corrections')).body.data).toMatchObject([{ reason: 'It was real' }])
    expect(await figures()).toEqual(asTested)
  })

  test('that is open cannot be corrected', async () => {
    const { ask } = await api.customer('Other')
    const settings = { name: 'IMAP', kind: 'imap', target: { host: 'imap.other.example' } }
    const monitor = (await ask('POST', '/v1/monitors', settings)).body
    const { id } = await addIncident(api.admin, monitor, (await addProbe(api.admin, 'us')).id, 'OPEN')
    await api.admin`update incidents set resolved_at = null where id = ${id}`
    expect(await correct({ incident_id: id })).toMatchObject({ status: 409 })
  })
})

describe('a period of lost mail', () => {
  const offered = async () =>
    (
      await acme.ask(
        'GET',
        `/v1/monitors/${acme.monitor.id}/failure-periods?from=${iso(0)}&to=${isoTime(monthEndMs)}`,
      )
    ).body.data

  test('is either nothing or downtime, and then no lost mail', async () => {
    const later = { from: iso(lossAt + 600), to: iso(lossAt + 601), lost_messages: 1, brief_failures: 0 }
    expect(await offered()).toEqual([
      later,
      { from: iso(lossAt), to: iso(lossAt + 60), lost_messages: 3, brief_failures: 0 },
    ])
    await correct(lostHour())
    expect(await figures()).toEqual({ ...asTested, lost_messages: 1 })
    const { body } = await correct({ ...lostHour(), counts_as: 'outage' })
    expect(await figures()).toEqual({ outages: 4, more_down_s: 3600, lost_messages: 1 })
    expect(await offered()).toEqual([later])
    await api.operator('DELETE', `/v1/corrections/${body.id}`)
    expect(await figures()).toEqual(asTested)
  })

  test('that contains an outage makes one outage with it', async () => {
    const [from = 0, to = 0] = outages[2] ?? []
    const [test] = await api.admin`
      insert into missing_messages values (${acme.id}, gen_random_uuid(), ${acme.monitor.id},
        ${at(from - 10)}, null, 'lost') returning test_id`
    await correct({ ...lostHour(), from: iso(from - 10), to: iso(to + 10), counts_as: 'outage' })
    expect(await figures()).toEqual({ ...asTested, more_down_s: 1200 })
    await api.admin`delete from missing_messages where test_id = ${test?.test_id}`
  })

  test('cannot overlap another', async () => {
    await correct(lostHour())
    expect((await correct({ ...lostHour(), to: iso(lossAt + 700) })).status).toBe(409)
    expect((await correct({ ...lostHour(), from: iso(lossAt + 60), to: iso(lossAt + 700) })).status).toBe(201)
  })

  test.each([
    ['reason', { reason: '  ' }],
    ['reason', { reason: 'x'.repeat(501) }],
    ['reason', { reason: 'a\u0000b' }],
    ['counts_as', { counts_as: 'maybe' }],
    ['to', { to: undefined }],
    ['to', { to: '2999-01-01T00:00:00Z' }],
    ['to', { to: iso(lossAt) }],
    ['to', { from: iso(-40 * 1440) }],
    ['from', { from: iso(lossAt + 1), to: iso(lossAt + 20) }],
    ['incident_id', { monitor_id: undefined }],
    ['monitor_id', { incident_id: '0192f0c1-0000-7000-8000-000000000000' }],
  ])('is refused for its %s: %j', async (field, change) =>
    expect(await correct({ ...lostHour(), ...change })).toMatchObject({
      status: 400,
      body: { errors: [{ field }] },
    }),
  )
})

test('the report lists each correction of its period, and its reason cannot run as code', async () => {
  const ann = await addPerson(api, api.operator, { name: 'Ann Lee', scope: 'operator' })
  await correct({ incident_id: incidents[2], reason: '=1+1 <b>' }, ann.ask)
  await correct({ ...lostHour(), counts_as: 'outage' }, ann.ask)
  const { corrections, corrections_total } = await report()
  expect(corrections_total).toBe(2)
  expect(corrections).toMatchObject([
    { incident_id: null, counts_as: 'outage', reason, started_at: iso(lossAt), ended_at: iso(lossAt + 60) },
    { incident_id: incidents[2], counts_as: 'none' },
  ])
  expect((await incidentRows()).filter((row) => row.corrected_to)).toMatchObject([
    { down_s: '3600', corrected_to: 'outage', correction_reason: reason },
    { down_s: '0', corrected_to: 'none', correction_reason: "'=1+1 <b>", id: incidents[2] },
  ])
  const page = (await api.operator('GET', `/v1/reports/${acme.id}?month=${month}&format=html`)).body
  expect(page).toMatch(/2 corrections.*<h2>Corrections.*=1\+1 &/s)
  expect(page).not.toMatch(/<b>|Ann Lee/)
  const firstWeek = `/v1/reports/${acme.id}?first_day=${month}-01&last_day=${month}-07`
  expect((await acme.ask('GET', firstWeek)).body.corrections).toEqual([])
})

test('only an operator corrects, and only its staff see who did', async () => {
  const ann = await addPerson(api, api.operator, { name: 'Ann Lee', scope: 'operator' })
  const viewer = await addPerson(api, api.operator, { scope: 'read', customer_id: null })
  const { id } = (await correct({ incident_id: incidents[0] }, ann.ask)).body
  for (const ask of [acme.ask, viewer.ask]) {
    expect((await correct({ incident_id: incidents[1] }, ask)).status).toBe(403)
    expect((await ask('DELETE', `/v1/corrections/${id}`)).status).toBe(403)
  }
  const listed = async (ask: TestApi['operator']) =>
    (await ask('GET', `/v1/corrections?customer_id=${acme.id}`)).body.data
  expect(await listed(viewer.ask)).toMatchObject([{ reason, created_by: 'Ann Lee' }])
  expect(await listed(acme.ask)).toMatchObject([{ reason, created_by: 'operator' }])
  expect((await (await api.customer('Curious')).ask('GET', '/v1/corrections')).body.data).toEqual([])
  await ann.ask('DELETE', `/v1/corrections/${id}`)
  const object = `incident ${incidents[0]}`
  expect((await api.operator('GET', `/v1/audit-log?customer_id=${acme.id}&limit=2`)).body.data).toMatchObject(
    [
      { action: 'incident.undo_correction', actor: 'Ann Lee', object },
      { action: 'incident.correct', actor: 'Ann Lee', object, detail: { counts_as: 'none', reason } },
    ],
  )
})

test('a cached status page follows at once, and shows no reason', async () => {
  const monitor_id = acme.monitor.id
  const page = { title: 'Acme', published: true, slug: 'acme', monitors: [{ monitor_id, name: 'Mail' }] }
  await acme.ask('POST', '/v1/status-pages', page)
  const sentMs = Date.now() - 3_600_000
  await api.admin`
    insert into missing_messages values (${acme.id}, gen_random_uuid(), ${monitor_id}, ${sentMs}, null, 'lost')`
  const from = isoTime(sentMs)
  const shown = async () => JSON.stringify((await api.as('')('GET', '/status/acme/status.json')).body)
  await expect.poll(shown).toContain('"incidents"')
  const { id } = (await correct({ monitor_id, from, to: isoTime(sentMs + 60_000), counts_as: 'outage' })).body
  // Sooner than the copy would be refreshed anyway.
  const soon = { timeout: 10_000 }
  await expect.poll(shown, soon).toContain(from)
  expect(await shown()).not.toContain(reason)
  await api.operator('DELETE', `/v1/corrections/${id}`)
  await expect.poll(shown, soon).not.toContain(from)
})

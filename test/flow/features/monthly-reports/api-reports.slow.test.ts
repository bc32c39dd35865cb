import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs, hourMs, isoTime } from '../../../../common/durations.ts'
import { teamId } from '../../../../coordinator/core/access/team.ts'
import { startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { copyMonitor } from '../../../support/samples/copy-monitor.ts'
import { addCoverage } from '../../../support/samples/coverage.ts'
import { rollUp } from '../../../support/samples/known-month.ts'
import { addIncident, addProbe, addResult, addWarning } from '../../../support/samples/records.ts'

let api: TestApi
let probe: { id: string; region: string }
beforeAll(async () => {
  api = await startTestApi()
  probe = await addProbe(api.admin, 'eu')
})
afterAll(() => api.stop())

const dateOf = (daysAgo: number) => isoTime(Date.now() - daysAgo * dayMs).slice(0, 10)
const lately = `first_day=${dateOf(3)}`
const tableOf = (csv: string) => parse<Record<string, string>>(csv, { bom: true, columns: true })

/** A customer whose one monitor has been up for ten days. */
async function watched(name: string, monitorName = 'Mail') {
  const customer = await api.customer(name)
  const settings = { name: monitorName, kind: 'roundtrip', target: { address: 'scout@acme.example' } }
  const monitor = (await customer.ask('POST', '/v1/monitors', settings)).body
  const sinceMs = Date.now() - 10 * dayMs
  await api.admin`update monitors set created_at = ${sinceMs} where id = ${monitor.id}`
  await api.admin`update monitor_states set watched_since = ${sinceMs} where monitor_id = ${monitor.id}`
  const report = (query = lately) => customer.ask('GET', `/v1/reports/${customer.id}?${query}`)
  return { ...customer, monitor, report }
}

test('a percentile never exceeds the slowest test, in a report or in the history', async () => {
  const { monitor, report, ask } = await watched('Quick')
  await api.admin`update history set rolled_up_until = date_trunc('day', now()) - interval '4 days'`
  await addResult(api.admin, monitor, probe, { outcome: 'ok', startedMs: Date.now() - 2 * dayMs, rttMs: 295 })
  const isCapped = async () => {
    expect((await report()).body.delivery).toMatchObject({ tests: 1, p50_ms: 295, p95_ms: 295 })
    const history = (await ask('GET', `/v1/monitors/${monitor.id}/history?daily=true`)).body
    expect(history).toMatchObject({ p99_ms: 295, regions: [{ p99_ms: 295 }] })
  }
  await isCapped()
  await rollUp(api)
  await api.admin`truncate full_results, compact_results`
  await isCapped()
})

test('an open outage misses the target, and open warnings are listed', async () => {
  const { id, monitor, report } = await watched('Failing')
  await addCoverage(api.admin, monitor.id, Date.now() - 10 * dayMs, Date.now() + hourMs)
  expect((await report()).body).toMatchObject({ uptime: 1, target_met: null, complete: false })
  const { body: levels } = await api.operator('GET', '/v1/service-levels')
  const standard = levels.data.find(({ name }: { name: string }) => name === 'standard')
  const level = `/v1/service-levels/${standard.id}`
  expect((await api.operator('PATCH', level, { uptime_target_percent: '99,9 %' })).body).toMatchObject({
    uptime_target_percent: 99.9,
  })
  expect((await api.operator('PATCH', level, { uptime_target_percent: 99.999 })).body.detail).toContain(
    'at most two decimals',
  )
  expect((await report()).body).toMatchObject({ target_met: true })
  await addIncident(api.admin, monitor, probe.id, 'OPEN')
  await addWarning(api.admin, monitor)
  expect((await report()).body).toMatchObject({
    customer_id: id,
    uptime_target_percent: 99.9,
    target_met: false,
    incidents: [{ ended_at: null, confirmed: true }],
    findings: [{ monitor_name: 'Mail' }],
  })
  expect((await report(`${lately}&format=html`)).body).toMatch(/Target of 99\.9\s% missed.*ongoing/s)
  await api.admin`update incidents set resolved_at = now(), closed = true where monitor_id = ${monitor.id}`
  expect((await report()).body.incidents).toMatchObject([{ closed: true }])
  expect((await report(`${lately}&format=html`)).body).toMatch(/then closed.*no recovery was seen/s)
})

test.each(['=1+1', '+1', '-1', '@A1', 'a;=1', '<b>"Müller", Söhne</b>'])(
  'the name %s stays text',
  async (name) => {
    const { monitor, report } = await watched(name, name)
    await addIncident(api.admin, monitor, probe.id, monitor.id.slice(-6))
    const cell = /^[=+@-]/.test(name) ? `'${name}` : name
    const csv = await report(`${lately}&format=CSV`)
    expect(csv.headers['content-disposition']).toMatch(/^attachment; filename="monitors-[\d_-]+\.csv"$/)
    expect(tableOf(csv.body)).toMatchObject([{ customer_name: cell, name: cell, deleted: 'false' }])
    expect(csv.body).not.toContain(',a;=1')
    expect(tableOf((await report(`${lately}&format=csv&table=incidents`)).body)).toMatchObject([
      { monitor_name: cell },
    ])
    const all = await api.operator('GET', `/v1/reports?${lately}&format=csv`)
    expect(tableOf(all.body)[0]).toMatchObject({ customer_name: cell, monitors: '1' })
    expect((await report(`${lately}&format=html`)).body).not.toContain('<b>')
  },
)

test('the table of customers counts what was sent in the period, and only the operator sees it', async () => {
  const { id, monitor, ask } = await watched('Billed')
  const incident = await addIncident(api.admin, monitor, probe.id, 'BILL')
  const copy = (changes: object) => api.admin`
    insert into pages select copy.* from pages p, jsonb_populate_record(p, ${api.admin.json({
      id: crypto.randomUUID(),
      recipient: crypto.randomUUID(),
      accepted_at: isoTime(Date.now() - dayMs),
      ...changes,
    })}) copy where p.id = ${incident.pageId}`
  await api.admin`update pages set accepted_at = now() where id = ${incident.operatorNotificationId}`
  await api.admin`update pages set accepted_at = null where id = ${incident.pageId}`
  for (const changes of [
    {},
    {},
    { accepted_at: isoTime(Date.now() - 5 * dayMs) },
    { merged_into: incident.pageId },
    { channel: 'voice' },
    { channel: 'email' },
    { customer_id: teamId, incident_id: incident.id },
  ])
    await copy(changes)
  const second = { name: 'Gone', kind: 'imap', target: { host: 'imap.acme.example' } }
  await ask('DELETE', `/v1/monitors/${(await ask('POST', '/v1/monitors', second)).body.id}`)
  const { body } = await api.operator('GET', `/v1/reports?${lately}&limit=1`)
  expect(body.data).toMatchObject([
    { customer_id: id, monitors: 2, monitors_at_end: 1, sms: 2, calls: 1, team_sms: 1, test_sms: 0 },
  ])
  expect((await api.operator('GET', `/v1/reports?cursor=${body.next_cursor}`)).status).toBe(200)
  expect((await ask('GET', '/v1/reports')).status).toBe(403)
  expect((await api.operator('GET', '/v1/reports/team')).status).toBe(404)
})

test('the CSV of all customers goes beyond one page, with one header', async () => {
  await api.admin`
    insert into customers (id, name, service_level_id, time_zone)
    select gen_random_uuid(), 'Many ' || n, (select id from service_levels limit 1),
      (array['UTC', 'Asia/Kolkata'])[n % 2 + 1]
    from generate_series(1, 250) n`
  const rows = tableOf((await api.operator('GET', '/v1/reports?format=csv')).body)
  expect(rows.filter((row) => row.customer_name?.startsWith('Many'))).toHaveLength(250)
  expect(rows.filter((row) => row.customer_id === 'customer_id')).toEqual([])
})

test('an invalid period is rejected with the name of the parameter', async () => {
  const { report, monitor } = await watched('Large')
  for (const [query, detail] of Object.entries({
    'month=November': 'month must be a year and a month, like 2026-11',
    'month=2999-01': 'month must not be in the future',
    'first_day=2025-02-30': 'first_day must be a date, like 2026-11-01',
    'last_day=2025-02-03': 'first_day is required with last_day',
    'month=2025-02&first_day=2025-02-03': 'month cannot be combined',
    'first_day=2025-02-03&last_day=2025-02-02': 'must not be after last_day',
    'first_day=2024-01-01&last_day=2025-01-01': 'at most 366 days',
  }))
    expect((await report(query)).body.detail, query).toContain(detail)
  expect((await report('month=2025/2')).body).toMatchObject({ last_day: '2025-02-28', uptime: null })

  await copyMonitor(api.admin, monitor.id, 1366)
  // With its last day, because today is a day later for some customers in the evening.
  const year = `first_day=${dateOf(365)}&last_day=${dateOf(0)}`
  expect((await report(year)).body.detail).toContain('can cover 1366 monitors')
  const rows = tableOf((await api.operator('GET', `/v1/reports?${year}&format=csv`)).body)
  expect(rows.find((row) => row.customer_name === 'Large')).toMatchObject({ monitors: '1367', outages: '' })
})

test("a customer's reports are limited, and the operator's are not", async () => {
  const { id, ask } = await api.customer('Eager')
  const statuses = new Set<number>()
  for (let n = 0; n < 40; n++) statuses.add((await ask('GET', `/v1/reports/${id}`)).status)
  expect([...statuses]).toEqual([200, 429])
  expect((await api.operator('GET', `/v1/reports/${id}`)).status).toBe(200)
})

test('the time zone and recipients are validated', async () => {
  const path = `/v1/customers/${(await api.customer('Zoned')).id}`
  const change = async (body: object) => (await api.operator('PATCH', path, body)).body
  expect(
    await change({ time_zone: ' America/New York', report_recipients: ['IT <it@Acme.example>'] }),
  ).toMatchObject({
    time_zone: 'America/New_York',
    report_recipients: ['it@acme.example'],
  })
  expect((await change({ time_zone: '+02:00' })).detail).toContain('must be an IANA time zone')
  expect((await change({ report_recipients: ['it@[192.0.2.1]'] })).detail).toContain('report_recipients.0')
})

/** What reports, CSV files, the API and status pages say about failures, on a whole coordinator. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { beginRecord } from '../../support/clocked/record.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

test('an outage that stays unconfirmed lowers uptime everywhere', async () => {
  const { story, server, read } = await beginRecord(host, ['eu', 'us'])
  for (const probe of story.probes.slice(1)) probe.isOnline = false
  await story.pass(10, 5)
  server.isUp = false
  await story.pass(14, 2)
  server.isUp = true
  await story.pass(6, 2)
  const { report, billing, status, uptime, html } = await read()
  expect(report).toMatchObject({ outages: 1, merged_outages: 1, target_met: false })
  expect(report.incidents).toMatchObject([{ confirmed: false, down_s: report.down_s, is_upper_bound: true }])
  expect(report.down_s).toSatisfy((downS: number) => downS >= 14 * 60 && downS <= 20 * 60)
  expect(billing).toMatchObject({ merged_outages: '1', merged_down_s: String(report.down_s) })
  expect(uptime).toMatchObject({ availability_min: report.uptime, unconfirmed_failing_s: report.down_s })
  expect(status.incidents).toMatchObject([{ kind: 'outage', title: 'Possible outage: Mail' }])
  expect(html).toContain('Of the downtime')
})

test('an incident that is closed during the outage and its successor are one outage', async () => {
  const { story, server, read, close } = await beginRecord(host, ['eu', 'us'])
  server.isUp = false
  await story.pass(16, 2)
  await close()
  await story.pass(6)
  server.isUp = true
  const messages = await story.pass(3)
  const { report, status } = await read()
  expect((await story.ask('GET', 'incidents')).data).toHaveLength(2)
  expect(report).toMatchObject({ outages: 1, incidents: [{ closed: false, down_s: report.down_s }] })
  expect(report.down_s).toBeGreaterThanOrEqual(22 * 60)
  expect(status.incidents).toHaveLength(1)
  expect(messages).toEqual([expect.stringContaining(`at most ${report.down_s / 60} min`)])
})

test('failures that end before an incident opens lower uptime, but are no outage', async () => {
  const { story, server, read } = await beginRecord(host, ['eu'], { period_s: 60 })
  server.isUp = false
  await story.pass(1)
  server.isUp = true
  await story.pass(3)
  const { report, status, incidentsCsv } = await read()
  expect(report).toMatchObject({ outages: 0, incidents: [], brief_failures: 1, brief_s: 120, down_s: 120 })
  expect(incidentsCsv).toMatchObject([{ id: '', down_s: '120', domain: 'mail.example' }])
  expect(status.incidents).toEqual([])
})

variant('a location that fails while others pass lowers no uptime', async () => {
  const { story, server, read } = await beginRecord(host, ['eu', 'us', 'ap'])
  server.allows = ['eu', 'us']
  await story.pass(12)
  // Nor does it once it is alone.
  for (const probe of story.probes) probe.isOnline = probe.region === 'ap'
  await story.pass(30, 5)
  for (const probe of story.probes) probe.isOnline = true
  server.allows = undefined
  await story.pass(6, 2)
  expect((await read()).report).toMatchObject({ uptime: 1, brief_failures: 0 })
})

test.each([
  ['after an outage', false],
  ['during an outage that ends meanwhile', true],
])('a probe that breaks %s adds no downtime', async (_, isDuring) => {
  const { story, server, read } = await beginRecord(host, ['eu'])
  server.isUp = false
  await story.pass(10, 2)
  server.isUp = !isDuring
  await story.pass(4, 2)
  for (const probe of story.probes) probe.trouble = 'fails'
  server.isUp = true
  await story.pass(60, 5)
  for (const probe of story.probes) probe.trouble = null
  await story.pass(10, 5)
  const { report, billing, status } = await read()
  const leftOutS = report.unconfirmed_s + report.unobserved_s
  expect(report.down_s).toBeLessThanOrEqual((isDuring ? 25 : 17) * 60)
  expect(leftOutS).toBeGreaterThanOrEqual(50 * 60)
  expect(Number(billing.unconfirmed_s) + Number(billing.unobserved_s)).toBe(leftOutS)
  expect(status.monitors[0].unchecked_s).toBeGreaterThanOrEqual(leftOutS)
})

test('a single lost message is lost mail, and no downtime', async () => {
  const roundTrip = { kind: 'roundtrip', target: { address: 'scout@mail.example' }, timeout_s: 120 }
  const { story, server, read } = await beginRecord(host, ['eu'], { ...roundTrip, mode: 'seed' })
  server.isUp = false
  await story.pass(5, 5)
  server.isUp = true
  await story.pass(6, 2)
  expect((await read()).report).toMatchObject({ uptime: 1, monitors: [{ failed: 1 }] })
})

test('failures that one location reports late lower uptime, though they have no quorum', async () => {
  const { story, server, read } = await beginRecord(host, ['eu', 'us'])
  for (const probe of story.probes.slice(1)) probe.isOnline = false
  story.isRunning = false
  server.isUp = false
  await story.pass(20, 2)
  server.isUp = true
  await story.pass(10, 2)
  story.isRunning = true
  await story.pass(10, 5)
  expect((await read()).report.down_s).toSatisfy((downS: number) => downS >= 20 * 60 && downS <= 27 * 60)
})

test('the time after a pause is not up if its first test fails', async () => {
  const { story, server, id, read } = await beginRecord(host, ['eu'])
  await story.ask('POST', `monitors/${id}/pause`, {})
  await story.pass(30, 30)
  server.isUp = false
  await story.ask('POST', `monitors/${id}/resume`, {})
  const before = (await read()).report
  await story.pass(12, 2)
  server.isUp = true
  const messages = await story.pass(4, 2)
  const { report, html } = await read()
  expect(report.observed_s - report.down_s - before.observed_s).toBeLessThanOrEqual(4 * 60)
  expect([messages.at(-1), html]).toEqual(Array(2).fill(expect.stringContaining(' min or longer')))
})

variant(
  'an unconfirmed outage that a pause has closed keeps its end when the monitor is resumed',
  async () => {
    const { story, server, id, read } = await beginRecord(host, ['eu', 'us'])
    for (const probe of story.probes.slice(1)) probe.isOnline = false
    await story.pass(10, 5)
    server.isUp = false
    await story.pass(14, 2)
    await story.ask('POST', `monitors/${id}/pause`, {})
    await story.pass(60, 30)
    const before = await read()
    server.isUp = true
    await story.ask('POST', `monitors/${id}/resume`, {})
    await story.pass(4, 2)
    const { report, status } = await read()
    expect(before.report.incidents).toMatchObject([{ closed: true }])
    expect([report.incidents, status.incidents]).toEqual([before.report.incidents, before.status.incidents])
  },
)

test('a report names the domains of its time, and the billing table the external id', async () => {
  const { story, server, id, read } = await beginRecord(host, ['eu'])
  server.isUp = false
  await story.pass(10, 2)
  server.isUp = true
  await story.pass(4, 2)
  await story.ask('PATCH', `monitors/${id}`, { target: { host: 'new.example' } })
  await story.pass(5, 5)
  const { monitorsCsv, incidentsCsv, billing, html } = await read()
  expect([monitorsCsv, incidentsCsv]).toMatchObject([
    [{ domain: 'new.example' }],
    [{ domain: 'mail.example' }],
  ])
  expect(html).toMatch(/new\.example \(earlier mail\.example\).*Mail \(mail\.example\)/s)
  expect(Object.entries(billing).slice(19, 21)).toEqual([
    ['merged_down_s', expect.any(String)],
    ['external_id', 'Acme'],
  ])
})

test.each([
  ['begins', 0],
  ['was already confirmed', 6],
])('a long outage that %s while no coordinator runs counts in full', async (_, beforeMinutes) => {
  const { story, server, read } = await beginRecord(host, ['eu', 'us'], { period_s: 60 })
  await story.pass(2)
  server.isUp = false
  await story.pass(beforeMinutes)
  story.isRunning = false
  await story.pass(150)
  server.isUp = true
  await story.pass(90)
  story.isRunning = true
  await story.pass(6, 2)
  const { report } = await read()
  expect(report.outages + report.brief_failures).toBe(1)
  expect(report.down_s / 60 - beforeMinutes).toSatisfy((minutes: number) => minutes >= 150 && minutes <= 153)
})

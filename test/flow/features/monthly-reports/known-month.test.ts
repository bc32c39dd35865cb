/** A month with every kind of event gives the same figures everywhere, however its history is stored. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs, isoTime } from '../../../../common/durations.ts'
import { readStatus } from '../../../../coordinator/features/status-pages/api/read-status.ts'
import { readAddresses } from '../../../../coordinator/features/status-pages/store/pages.ts'
import { startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import {
  addKnownMonth,
  at,
  durations,
  expected,
  month,
  monthEndMs,
  outages,
  rollUp,
} from '../../../support/samples/known-month.ts'

let api: TestApi
let acme: Awaited<ReturnType<typeof addKnownMonth>>
beforeAll(async () => {
  api = await startTestApi()
  acme = await addKnownMonth(api)
  const monitors = [{ monitor_id: acme.monitor.id, name: 'Mail' }]
  await acme.ask('POST', '/v1/status-pages', { title: 'Acme', slug: 'acme', published: true, monitors })
})
afterAll(() => api.stop())

const report = async () => (await acme.ask('GET', `/v1/reports/${acme.id}?month=${month}`)).body
const from = isoTime(at(0))
const to = isoTime(monthEndMs)
const uptime = expect.closeTo(expected.uptime, 12)

async function agreesEverywhere(): Promise<void> {
  const { down_s, uptime: _, ...times } = expected
  expect(
    (await acme.ask('GET', `/v1/monitors/${acme.monitor.id}/availability?from=${from}&to=${to}`)).body,
  ).toMatchObject({ ...times, availability_min: uptime, down_max_s: down_s, outages: 3 })

  const figures = { ...expected, uptime, outages: 3 }
  expect(await report()).toMatchObject({ from, to, complete: true, ...figures, monitors: [figures] })
  expect((await api.operator('GET', `/v1/reports?month=${month}`)).body.data).toMatchObject([{ uptime }])

  const days = await daysOnStatusPage()
  const sum = (of: 'observed_s' | 'down_s') => days.reduce((total, day) => total + day[of], 0)
  expect([days.length, sum('observed_s'), sum('down_s')]).toEqual([31, expected.observed_s, down_s])
  // The last outage is on the day that has 25 hours, half an hour of which is maintenance.
  expect(days.findLast((day) => day.down_s > 0)?.uptime).toBeCloseTo(1 - 2 / 24.5, 12)
}

/** As of the day after the month: for most of the year, October is not among a page's 90 days. */
async function daysOnStatusPage() {
  const [address] = await readAddresses(api.admin, null)
  const installation = { publicUrl: 'https://mailscout.example', branding: { name: null, logo: null } }
  const status = await api.database.asCustomer(
    acme.id,
    async (sql) => address && readStatus(sql, address, installation, monthEndMs + dayMs),
  )
  return status?.monitors[0]?.days.filter(({ date }) => date.startsWith(month)) ?? []
}

test('the model contains the intended events', () => {
  expect(expected).toMatchObject({ down_s: 200 * 60, paused_s: 12 * 3600, unobserved_s: 338 * 60 })
})

test('from results', agreesEverywhere)

test('the delivery times are those of its tests, and each test is on one day', async () => {
  const passed = durations.filter((ms) => ms !== null).sort((a, b) => a - b)
  const { delivery } = await report()
  expect(delivery).toMatchObject({ tests: durations.length, failed: durations.length - passed.length })
  for (const percent of [50, 95]) {
    const exactMs = passed[Math.ceil((passed.length * percent) / 100) - 1] ?? 0
    expect(Math.abs(delivery[`p${percent}_ms`] / exactMs - 1)).toBeLessThan(0.045)
  }
  expect(delivery.days).toHaveLength(31)
  // The day on which the clocks change has 25 hours.
  expect(Math.max(...delivery.days.map(({ tests }: { tests: number }) => tests))).toBe(75)
})

test('from roll-ups, after the results have expired', async () => {
  await rollUp(api)
  await api.admin`truncate full_results, compact_results`
  await agreesEverywhere()
})

test('after the hourly roll-ups have expired too', async () => {
  await api.admin`delete from rollups where period = 'hour'`
  await agreesEverywhere()
})

test('incidents have their longest duration, the part that counts, and the time to acknowledge', async () => {
  const { incidents, maintenance } = await report()
  const facts = [
    { duration_s: 80 * 60, down_s: 40 * 60, acknowledged_after_s: null },
    { duration_s: 140 * 60, down_s: 40 * 60, acknowledged_after_s: null },
    { duration_s: 120 * 60, down_s: 120 * 60, acknowledged_after_s: 240 },
  ]
  expect(incidents).toMatchObject(
    outages.map(([start, end], n) => ({
      started_at: isoTime(at(start)),
      ended_at: isoTime(at(end)),
      ...facts[n],
      cause: 'no connection to mx.acme.example',
    })),
  )
  expect(maintenance.slice(0, 2)).toMatchObject([{ name: 'Weekly updates' }, { name: 'Postfix upgrade' }])
})

test('deleting the monitor, and then the customer, changes no figure', async () => {
  await acme.ask('DELETE', `/v1/monitors/${acme.monitor.id}`)
  const figures = { ...expected, uptime, monitors: [{ deleted: true }] }
  expect(await report()).toMatchObject(figures)
  await api.operator('DELETE', `/v1/customers/${acme.id}`)
  expect((await api.operator('GET', `/v1/reports/${acme.id}?month=${month}`)).body).toMatchObject(figures)
  expect((await api.operator('GET', `/v1/reports?month=${month}`)).body.data).toMatchObject([
    { customer_name: 'Acme', deleted: true, monitors: 1, uptime },
  ])
})

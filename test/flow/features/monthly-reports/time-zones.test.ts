/** A customer's days end in its own time zone. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { addMonths, dateAt, monthAt } from '../../../../coordinator/core/time/days.ts'
import { uptimeQuery } from '../../../../coordinator/web/customers/uptime-query.ts'
import { startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { addKnownMonth, at } from '../../../support/samples/known-month.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const table = async (query: Record<string, string>) =>
  (await api.operator('GET', `/v1/reports?${new URLSearchParams(query)}`)).body.data

test('in the UTC evening, Customers has the uptime of a customer in Sydney with an outage today', async () => {
  const { id, monitor } = await addKnownMonth(api)
  await api.operator('PATCH', `/v1/customers/${id}`, { time_zone: 'Australia/Sydney' })
  // It is 22:00 UTC at minute 0, and the monitor is an hour old.
  await api.admin`update monitors set created_at = ${at(-60)} where id = ${monitor.id}`
  const { data: customers } = (await api.operator('GET', `/v1/customer-summaries?customer_id=${id}`)).body
  const [row] = await table(uptimeQuery(customers, at(60)))
  expect(row).toMatchObject({ outages: 1, uptime: expect.any(Number) })
})

// At any time, at least one of the two has another date than UTC.
test("today, and the last complete month, are each customer's own", async () => {
  for (const time_zone of ['Pacific/Kiritimati', 'Pacific/Pago_Pago']) {
    const { id: ids } = await api.customer(time_zone)
    await api.operator('PATCH', `/v1/customers/${ids}`, { time_zone })
    const beforeMs = Date.now()
    const [sinceToday] = await table({ ids, first_day: dateAt(time_zone, beforeMs) })
    const [sinceLongAgo] = await table({ ids, first_day: dateAt('UTC', beforeMs - 9 * 86_400_000) })
    const [lastMonth] = await table({ ids })
    const times = [beforeMs, Date.now()]
    for (const { last_day } of [sinceToday, sinceLongAgo])
      expect(times.map((ms) => dateAt(time_zone, ms))).toContain(last_day)
    expect(times.map((ms) => `${addMonths(monthAt(time_zone, ms), -1)}-01`)).toContain(lastMonth.first_day)
  }
})

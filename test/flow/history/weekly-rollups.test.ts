import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs, hourMs, isoTime } from '../../../common/durations.ts'
import { startOfWeek } from '../../../coordinator/core/history/history.ts'
import { rollUpDay } from '../../../coordinator/store/history/rollups.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { rollUpNext } from '../../support/coordinator/queues.ts'
import { addResult } from '../../support/samples/records.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

test('weeks give the same history and uptime as their days, also after a late result or with one missing', async () => {
  const monitor = await WatchedMonitor.create(api)
  const { admin } = api
  const originMs = startOfWeek(Date.now()) - 28 * dayMs
  const at = (day: number) => originMs + day * dayMs
  await admin`update monitors set created_at = ${originMs}`
  await admin`update monitor_states set watched_since = ${originMs}`
  const tested = async (...days: number[]) => {
    for (const day of days)
      await addResult(admin, { id: monitor.id, customer_id: monitor.customerId }, monitor.probe('eu'), {
        outcome: 'ok',
        startedMs: at(day) + hourMs,
        rttMs: 100 * (day + 1),
      })
    while (await rollUpNext(monitor.context)) {}
  }
  const get = async (what: string) =>
    (
      await api.operator(
        'GET',
        `/v1/monitors/${monitor.id}/${what}from=${isoTime(at(2))}&to=${isoTime(at(17))}`,
      )
    ).body
  const read = () => Promise.all([get('history?weekly=true&'), get('availability?')])
  const weeks = async () => (await admin`select from rollups where period = 'week'`).length

  await tested(0, 6, 7, 15, 18)
  await tested(3)
  expect(await weeks()).toBe(3)
  const fromWeeks = await read()
  expect(fromWeeks).toMatchObject([
    { steps: [{ tests: 3 }, { tests: 1 }, { tests: 2 }] },
    { observed_s: 4 * 3960 },
  ])

  await admin`delete from rollups where period = 'week' and start_at = ${at(7)}`
  expect(await read()).toEqual(fromWeeks)
  await admin`delete from rollups where period = 'week'`
  expect(await read()).toEqual(fromWeeks)

  await rollUpDay(admin, [monitor.customerId], at(5))
  expect(await weeks()).toBe(0)
  await rollUpDay(admin, [monitor.customerId], at(6))
  await admin`delete from rollups where period <> 'week' and start_at < ${at(7)}`
  expect(await read()).toEqual(fromWeeks)
})

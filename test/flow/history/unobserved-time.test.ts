/** Time in which no probe tested a monitor is neither up nor down, however its history is stored. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { dayMs, hourMs, isoTime, minuteMs } from '../../../common/durations.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { rollUpNext } from '../../support/coordinator/queues.ts'
import { addResult } from '../../support/samples/records.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

/** Minute 0 of the scenario: ten minutes before the start of yesterday. */
const originMs = (Math.floor(Date.now() / dayMs) - 1) * dayMs - 10 * minuteMs
const at = (minute: number) => originMs + minute * minuteMs
/** A test covers its interval of a minute, and 10 s of slack. */
const coveredUntil = (minute: number) => isoTime(at(minute) + 70_000)

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())
beforeEach(async () => {
  monitor = await WatchedMonitor.create(api, { settings: { period_s: 60 } })
  await api.admin`update history set rolled_up_until = ${at(-50)}, coverage_since = '2020-01-01'`
  await api.admin`update monitors set created_at = ${originMs - 30 * dayMs}`
  await api.admin`update monitor_states set watched_since = ${originMs - 30 * dayMs}`
})

/**
 * Adds a test in each of these minutes. Their ids are from today, so they are rolled up as delayed results.
 */
async function tested(fromMinute: number, toMinute: number, outcome: Outcome = 'ok', region = 'eu') {
  for (let minute = fromMinute; minute <= toMinute; minute++)
    await addResult(api.admin, { id: monitor.id, customer_id: monitor.customerId }, monitor.probe(region), {
      outcome,
      startedMs: at(minute),
    })
}

async function rollUp(): Promise<void> {
  await api.admin`update history set rolled_up_until = date_trunc('hour', now()) - interval '1 hour'`
  while (await rollUpNext(monitor.context)) {}
}

const get = async (what: string, fromMs = at(0), toMs = at(20), more = '') =>
  (
    await api.operator(
      'GET',
      `/v1/monitors/${monitor.id}/${what}?from=${isoTime(fromMs)}&to=${isoTime(toMs)}${more}`,
    )
  ).body

async function switchedOffForSixMinutes(): Promise<void> {
  await tested(0, 7)
  await tested(14, 20)
}
const sixMinutes = { from: coveredUntil(7), to: isoTime(at(14)) }

test('six minutes without any test are unobserved, even when only roll-ups are left', async () => {
  await switchedOffForSixMinutes()
  const isUnobserved = async () => {
    expect(await get('availability')).toMatchObject({ observed_s: 850, unobserved_s: 350, outages: 0 })
    expect(await get('history')).toMatchObject({
      gaps: [{ ...sixMinutes, reason: 'no_tests' }],
      untested: [sixMinutes],
    })
    const { gaps } = await get('history', at(0), at(20), '&daily=true')
    expect(gaps).toContainEqual({ ...sixMinutes, reason: 'no_tests' })
  }
  await isUnobserved()
  await rollUp()
  await api.admin`truncate full_results, compact_results`
  await isUnobserved()
  await api.admin`delete from rollups where period = 'hour' and start_at < ${at(10)}`
  await isUnobserved()
})

test('time that one probe covered and reported later becomes observed', async () => {
  await switchedOffForSixMinutes()
  await rollUp()
  await tested(8, 13, 'ok', 'us')
  await rollUp()
  expect(await get('availability')).toMatchObject({ observed_s: 1200, unobserved_s: 0 })
  expect(await get('history')).toMatchObject({ gaps: [], untested: [] })
})

test('tests that were not run do not count as observed time', async () => {
  await switchedOffForSixMinutes()
  await tested(8, 13, 'not_run')
  expect(await get('availability')).toMatchObject({ unobserved_s: 350 })
})

test.each([10, 3600])('a later change of the interval to %i s changes nothing', async (period_s) => {
  await switchedOffForSixMinutes()
  await api.admin`update monitors set period_s = ${period_s} where id = ${monitor.id}`
  expect(await get('availability')).toMatchObject({ unobserved_s: 350 })
  await rollUp()
  expect(await get('availability')).toMatchObject({ unobserved_s: 350 })
})

test('the wait for the first test at a longer interval is observed', async () => {
  await switchedOffForSixMinutes()
  await api.admin`update monitors set period_s = 600 where id = ${monitor.id}`
  await api.admin`update period_changes set at = ${at(8)} where monitor_id = ${monitor.id}`
  expect(await get('availability')).toMatchObject({ unobserved_s: 0 })
})

test('a pause stays a pause, and the wait for the first test after it is observed', async () => {
  await switchedOffForSixMinutes()
  await api.admin`insert into pauses values (${monitor.customerId}, ${monitor.id}, ${at(8)}, ${at(13)})`
  expect(await get('availability')).toMatchObject({ observed_s: 900, paused_s: 300, unobserved_s: 0 })
  expect((await get('history')).gaps).toMatchObject([{ reason: 'paused' }])
})

test('in roll-ups from before the upgrade, only days without any result are unobserved', async () => {
  await tested(-3 * 1440, -3 * 1440)
  await switchedOffForSixMinutes()
  await rollUp()
  await api.admin`delete from rollups where period = 'week'`
  await api.admin`update rollups set covered = null`
  expect(await get('availability')).toMatchObject({ unobserved_s: 0 })
  expect(await get('availability', at(-3 * 1440))).toMatchObject({ unobserved_s: 2 * 86_400 - 70 })
})

test('the time since the last test is unobserved once a result is overdue', async () => {
  const minutesAgo = (minutes: number) => (Date.now() - originMs) / minuteMs - minutes
  const lastHour = () => get('availability', Date.now() - hourMs, Date.now())
  await api.admin`update monitor_states set watched_since = now() - interval '20 minutes'`
  const first = Math.floor(minutesAgo(20))
  const second = Math.floor(minutesAgo(5))
  await tested(first, first)
  expect((await lastHour()).unobserved_s).toBeGreaterThan(18 * 60)
  // A test that began after these has ten minutes for its message to return.
  await tested(first + 1, second)
  expect(await lastHour()).toMatchObject({ unobserved_s: 0 })
})

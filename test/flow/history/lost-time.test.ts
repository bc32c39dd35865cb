/** Time whose results a restore has lost is unobserved, and lengthens no outage. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { hourMs, isoTime, minuteMs } from '../../../common/durations.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { shortenLostTime } from '../../../coordinator/store/history/lost-time.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addIncident, addResult } from '../../support/samples/records.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const originMs = Math.floor(Date.now() / hourMs) * hourMs - 3 * hourMs
const at = (minute: number) => originMs + minute * minuteMs

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())
beforeEach(async () => {
  monitor = await WatchedMonitor.create(api, { settings: { period_s: 1200 } })
  await api.admin`delete from restores`
  await api.admin`update history set rolled_up_until = ${at(-60)}, coverage_since = '2020-01-01'`
  await api.admin`update monitors set created_at = ${at(-600)}`
  await api.admin`update monitor_states set watched_since = ${at(-600)}`
})

const recorded = () => ({ id: monitor.id, customer_id: monitor.customerId })
const get = async (path: string) => (await api.operator('GET', `/v1${path}`)).body
const ofHour = (what: string) =>
  get(`/monitors/${monitor.id}/${what}?from=${isoTime(at(0))}&to=${isoTime(at(60))}`)

async function tested(minutes: number[], outcome: Outcome = 'ok') {
  for (const minute of minutes)
    await addResult(api.admin, recorded(), monitor.probe('eu'), { outcome, startedMs: at(minute) })
}

const restored = (backup: number, start: number, wasRunning = true) => api.admin`
  insert into restores (id, backup_at, restored_at, was_running, lost_until)
  values (${newId()}, ${at(backup)}, ${at(start)}, ${wasRunning}, ${at(start)})`

/** The minutes of the last pass, the first and the last failure, and the next pass. */
async function outage(good: number, first: number, last: number, pass: number) {
  await tested([good, pass, pass + 20])
  await tested([first, last], 'timeout')
  const { id } = await addIncident(api.admin, recorded(), monitor.probe('eu').id, newId().slice(-4))
  await api.admin`
    update incidents set last_good_at = ${at(good)}, since_at = ${at(first)}, opened_at = ${at(first)},
      last_fail_at = ${at(last)}, first_pass_at = ${at(pass)}, resolved_at = ${at(pass)}
    where id = ${id}`
  return async () => ({
    ...(await get(`/incidents/${id}`)).outage,
    account: JSON.stringify(await get(`/incidents/${id}/account`)),
  })
}

test('an outage of 4 minutes after a restore does not begin with the last pass in the backup', async () => {
  const read = await outage(0, 9.5, 13, 13.5)
  await restored(1, 9)
  await tested([53])
  expect(await read()).toMatchObject({ duration_s: 240, earliest_start_at: null, is_upper_bound: false })
  expect((await read()).account).toMatch(/or earlier.*were lost when a backup was restored/)
  expect(await ofHour('availability')).toMatchObject({ unobserved_s: 480, down_max_s: 240 })
  expect((await ofHour('history')).gaps).toContainEqual({
    from: isoTime(at(1)),
    to: isoTime(at(9)),
    reason: 'no_tests',
  })
})

test('an outage that ended in the lost time is counted up to the backup', async () => {
  const read = await outage(0, 1, 3, 40)
  await restored(4, 39)
  expect(await read()).toMatchObject({
    duration_s: 240,
    is_upper_bound: false,
    latest_end_at: isoTime(at(40)),
  })
  expect((await read()).account).not.toContain('at most')
  expect(await ofHour('availability')).toMatchObject({ down_max_s: 240, unobserved_s: 36 * 60 })
})

test('failures before and after the lost time do not make it downtime', async () => {
  const read = await outage(0, 1, 39, 40)
  await restored(2, 38)
  expect(await read()).toMatchObject({ duration_s: 240, is_upper_bound: false })
  expect((await read()).account).toContain('at least 2 min')
  expect(await ofHour('availability')).toMatchObject({ down_max_s: 240, unobserved_s: 36 * 60 })
})

test('an outage that is bounded by passes after the restore keeps its range', async () => {
  const read = await outage(10, 12, 13, 14)
  await restored(1, 9)
  expect(await read()).toMatchObject({ duration_s: 240, is_upper_bound: true })
  expect((await read()).account).not.toContain('backup')
})

test('after a planned move, the results that probes kept leave no time unobserved', async () => {
  const read = await outage(0, 20, 30, 40)
  await restored(1, 50, false)
  await shortenLostTime(api.database.system, monitor.probe('eu').id, [at(-5), at(20), at(30)])
  expect(await read()).toMatchObject({ earliest_start_at: isoTime(at(0)), is_upper_bound: true })
  expect(await ofHour('availability')).toMatchObject({ unobserved_s: 0 })
})

test('results are lost if the coordinator ran again after it was stopped for the backup', async () => {
  await tested([0, 45])
  await restored(1, 50, false)
  await shortenLostTime(api.database.system, monitor.probe('eu').id, [at(45)])
  expect(await ofHour('availability')).toMatchObject({ unobserved_s: 44 * 60 })
})

/** What the API says about tests that are still running, and about the failed attempts of recent ones. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { isoTime } from '../../../common/durations.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const listed = async ({ id }: WatchedMonitor, ask = api.operator): Promise<Json> =>
  (await ask('GET', `/v1/monitors?ids=${id}&include=summary`)).body.data[0]

function begun(monitor: WatchedMonitor, agoS: number) {
  const note = { test_id: newId(), monitor_id: monitor.id, started_at: monitor.startMs - agoS * 1000 }
  return {
    id: note.test_id,
    started_at: isoTime(note.started_at),
    overdue: { ...note, at: monitor.startMs },
    refused: { ...note, failure: { outcome: 'unreachable' as const, detail: {} } },
  }
}

test('a test is listed once while it is refused or overdue, until its result or its timeout', async () => {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  const [old, both, late] = [begun(monitor, 700), begun(monitor, 300), begun(monitor, 200)]
  await monitor.report('eu', [], {
    attempts: [old.refused, both.refused],
    overdues: [old.overdue, both.overdue, late.overdue],
  })
  const probe_id = monitor.probe('eu').id
  expect((await listed(monitor)).running_tests).toEqual([
    { id: both.id, probe_id, started_at: both.started_at, failure: 'unreachable' },
    { id: late.id, probe_id, started_at: late.started_at, failure: null },
  ])
  expect(await listed(monitor, (await api.customer('Other')).ask)).toBeUndefined()
  await monitor.report('eu', [{ id: both.id, outcome: 'slow', agoS: 300, tookS: 290 }])
  expect((await listed(monitor)).running_tests).toMatchObject([{ id: late.id }])
})

test('nothing is known to be running at a probe that is offline', async () => {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  await monitor.report('eu', [], { attempts: [begun(monitor, 100).refused] })
  await api.admin`update probes set retired_at = now() where id = ${monitor.probe('eu').id}`
  expect((await listed(monitor)).running_tests).toEqual([])
})

test('a recent test has its last failed attempt, if the probe reported one', async () => {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  const last_failed_attempt = { outcome: 'deferred' as const, started_at: monitor.startMs - 200_000 }
  await monitor.report('eu', [
    { outcome: 'slow', agoS: 900, tookS: 300 },
    { outcome: 'slow', agoS: 400, tookS: 340, detail: { last_failed_attempt } },
    { outcome: 'ok', agoS: 10 },
  ])
  expect((await listed(monitor)).summary.recent_tests).toMatchObject([
    { last_failed_attempt: null },
    { last_failed_attempt: { outcome: 'deferred', started_at: isoTime(last_failed_attempt.started_at) } },
    { last_failed_attempt: null },
  ])
})

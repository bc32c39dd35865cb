/** The history of a monitor, the filters of incidents, the preview of settings, and tests under way. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs, hourMs, isoTime } from '../../../common/durations.ts'
import { saveJobProgress } from '../../../coordinator/store/monitors/job-progress.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { rollUpNext } from '../../support/coordinator/queues.ts'
import { addResult, unpackResults } from '../../support/samples/records.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const get = async (path: string) => (await api.operator('GET', `/v1/${path}`)).body

test('the history is the same from results, from roll-ups, and from both', async () => {
  const { id, customerId, context } = await WatchedMonitor.create(api)
  const probes = await api.admin<{ id: string; region: string }[]>`select id, region from probes`
  const fromMs = (Math.floor(Date.now() / dayMs) - 3) * dayMs
  await api.admin`update history set rolled_up_until = ${fromMs}`
  await api.admin`update monitors set created_at = ${fromMs}`
  await api.admin`update monitor_states set watched_since = ${fromMs}`
  for (const probe of probes)
    for (const hour of [0, 23, 24, 29, 30])
      await addResult(api.admin, { id, customer_id: customerId }, probe, {
        outcome: hour === 29 ? 'timeout' : 'ok',
        startedMs: fromMs + hour * hourMs,
        rttMs: hour === 0 ? 4095 : 1023,
      })
  await unpackResults(api.admin)
  await api.admin`
    update full_results
    set id = overlay(id::text placing left(first_id_at(started_at)::text, 13) from 1)::uuid`
  const path = `monitors/${id}/history?from=${isoTime(fromMs - 2 * dayMs)}&to=${isoTime(fromMs + 3 * dayMs)}`
  const both = async () => [await get(path), await get(`${path}&daily=true`)]
  const [hourly, daily] = await both()
  expect(hourly).toMatchObject({ step_s: 3600, tests: 15, failed: 3, p50_ms: 1023, p95_ms: 4095 })
  expect(daily).toMatchObject({
    steps: [{ tests: 6 }, { tests: 9, failed: 3 }],
    regions: ['ap', 'eu', 'us'].map((region) => ({ region, tests: 5 })),
    gaps: [
      { reason: 'not_created' },
      ...[23, 29, 72].map((hour) => ({ reason: 'no_tests', to: isoTime(fromMs + hour * hourMs) })),
    ],
  })
  for (let hour = 0; hour < 30; hour++) await rollUpNext(context)
  expect(await both()).toEqual([hourly, daily])
  await api.admin`delete from full_results where started_at < ${fromMs + 30 * hourMs}`
  expect(await both()).toEqual([hourly, daily])
})

test('incidents are found by kind, time, acknowledgement, name and code', async () => {
  const { code } = await get(`incidents/${await (await WatchedMonitor.create(api)).goDown()}`)
  const yesterday = isoTime(Date.now() - dayMs)
  for (const query of [
    'kind=down',
    'acknowledged=false',
    `from=${yesterday}`,
    'search=MAIL of',
    `search=${code.toLowerCase()}`,
  ])
    expect((await get(`incidents?${query}`)).data, query).toHaveLength(1)
  for (const query of ['kind=unconfirmed', 'acknowledged=true', `to=${yesterday}`, 'search=other'])
    expect((await get(`incidents?${query}`)).data, query).toEqual([])
})

test('a preview matches the result of the actual change', async () => {
  const { id, customerId, policyId } = await WatchedMonitor.create(api, { steps: [{ after_s: 90 }] })
  const path = `monitors/preview?customer_id=${customerId}&kind=roundtrip&escalation_policy_id=${policyId}`
  const change = async (body: object) => (await api.operator('PATCH', `/v1/monitors/${id}`, body)).body
  expect((await get(`${path}&period_s=1800&vantages=3&mode=seed`)).detection_bound_s).toBe(
    (await change({ period_s: 1800 })).detection_bound_s,
  )
  expect(await get(`${path}&slow_s=900`)).toMatchObject({
    detection_bound_s: null,
    errors: (await change({ slow_s: 900 })).errors,
  })
})

test("only the testing probe can report a test's progress, and only until there is a result", async () => {
  const monitor = await WatchedMonitor.create(api)
  await api.operator('POST', `/v1/monitors/${monitor.id}/test`)
  const job = await monitor.job('eu')
  await saveJobProgress(api.admin, monitor.probe('eu').id, job.job_id, { so_far: 'sent', detail: {} })
  await saveJobProgress(api.admin, monitor.probe('us').id, job.job_id, { so_far: 'dns', detail: {} })
  expect((await get(`monitors/${monitor.id}/progress`)).tests).toMatchObject([
    { region: 'eu', so_far: 'sent' },
  ])
  await monitor.report('eu', [{ outcome: 'ok', agoS: 0, tookS: 0, ...job }])
  expect((await get(`monitors/${monitor.id}/progress`)).tests).toEqual([])
})

test('a service without an address is found by name and host', async () => {
  const { ask } = await api.customer('Acme')
  await ask('POST', '/v1/monitors', { name: 'Boxes', kind: 'imap', target: { host: 'imap.acme.example' } })
  expect((await get('monitors?search=boxes imap.acme')).data).toHaveLength(1)
})

test('a customer is found by a part of its name', async () => {
  await api.customer('Ärzte 100 %')
  expect((await get(`customers?search=${encodeURIComponent(' äRZTE ')}`)).data).toHaveLength(1)
  expect((await get('customers?search=%00')).status).toBe(400)
})

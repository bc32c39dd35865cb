/** Pausing monitors and customers, and deleting a customer. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { hourMs, isoTime } from '../../../common/durations.ts'
import { deleteCustomer, lockCustomer } from '../../../coordinator/store/access/customers.ts'
import { readJobsToSend } from '../../../coordinator/store/fleet/probe-link.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { assignNext, continueCustomerAction, resumeNext } from '../../support/coordinator/queues.ts'
import { sessionsWaitingForLocks } from '../../support/database/locks.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { addCoverage } from '../../support/samples/coverage.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { variant } from '../../support/variant.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
beforeEach(async () => {
  await api.admin`update probes set retired_at = now()`
  monitor = await WatchedMonitor.create(api)
})
afterAll(() => api.stop())

const get = async (path: string) => (await api.operator('GET', `/v1/${path}`)).body
const shown = (more = '') => get(`monitors/${monitor.id}${more}`)
const jobs = () => readJobsToSend(api.admin, monitor.probe('us').id)

async function act(verb: string, body = {}, what = `monitors/${monitor.id}`) {
  const answer = await api.operator('POST', `/v1/${what}/${verb}`, body)
  while (await assignNext(monitor.context));
  await monitor.evaluate()
  return answer.body
}

test('a pause closes the incident like a manual resolution, stops the tests, and removes the maximum time to alert', async () => {
  await monitor.goDown()
  await api.admin`update pages set state = 'accepted'`
  await act('pause')
  expect((await monitor.pages()).at(-1)?.text).toMatch(/^CLOSED .*: monitoring was paused\./)
  expect(await shown()).toMatchObject({
    decision: 'up',
    pause: { until: null },
    incident_id: null,
    verdicts: [],
    detection_bound_now_s: null,
    detection_bound_lacks: ['running'],
  })
  expect([await jobs(), (await monitor.state()).judge_at]).toEqual([[], null])
  expect((await act('test')).detail).toContain('paused')
  expect(await get('metrics')).toMatch(/monitor_paused\{.*\} 1/)
})

test('failures during a pause never alert anybody, but failures after it do', async () => {
  await act('pause')
  for (const region of ['eu', 'us', 'ap'])
    expect(
      await monitor.report(region, [
        { outcome: 'timeout', agoS: 1230 },
        { outcome: 'timeout', agoS: 600, cause: 'retest', attempt: 2 },
      ]),
    ).toEqual([])
  await monitor.evaluate()
  await act('resume')
  expect([await monitor.incidents(), (await monitor.state()).decision]).toEqual([[], 'up'])
  expect(await jobs()).toMatchObject([{ cause: 'test_now' }])
  await monitor.goDownAgain()
  expect(await monitor.pages()).toMatchObject([{ kind: 'down' }])
})

test('a pause ends on time, once, and changing its end keeps its start', async () => {
  expect((await act('pause', { until: '2020-01-01T00:00Z' })).detail).toBe('until must be in the future')
  const { since } = (await act('pause')).pause
  const until = isoTime(Date.now() + hourMs)
  expect((await act('pause', { until })).pause).toMatchObject({ since, until })
  expect(await resumeNext(monitor.context)).toBe(false)
  await api.admin`update monitors set resume_at = now() where id = ${monitor.id}`
  await Promise.all([resumeNext(monitor.context), resumeNext(monitor.context)])
  expect((await shown()).pause).toBeNull()
  await act('resume')
  expect(await api.admin`select from pauses where monitor_id = ${monitor.id}`).toHaveLength(1)
})

test('paused time counts as neither up nor down', async () => {
  await act('pause')
  await api.admin`update monitor_states set watched_since = now() - interval '3 hours'`
  await addCoverage(api.admin, monitor.id, Date.now() - 3 * hourMs, Date.now() - hourMs)
  await api.admin`
    update monitors set pause = pause || jsonb_build_object('since_ms', ${Date.now() - hourMs}::int8)
    where id = ${monitor.id}`
  const expected = { paused_s: expect.closeTo(3600, -2), observed_s: expect.closeTo(7200, -2) }
  expect(await shown('/availability')).toMatchObject(expected)
  await act('resume')
  expect(await shown('/availability')).toMatchObject(expected)
})

test('a paused monitor is counted and found as paused, even in maintenance or with a new target', async () => {
  const customer_id = monitor.customerId
  await act('pause')
  await api.operator('POST', '/v1/maintenance-windows', {
    customer_id,
    name: 'Move',
    starts_at: isoTime(Date.now()),
    ends_at: isoTime(Date.now() + hourMs),
  })
  for (const change of [{}, { target: { address: 'scout@elsewhere.example' } }]) {
    await api.operator('PATCH', `/v1/monitors/${monitor.id}`, change)
    expect((await get(`monitors/counts?customer_id=${customer_id}`)).standings).toMatchObject([
      { standing: 'paused', monitors: 1 },
    ])
    expect(
      (await get(`monitors?customer_id=${customer_id}&order=worst_first&standing=paused`)).data,
    ).toHaveLength(1)
  }
  expect(await act('resume')).toMatchObject({ decision: 'pending', decision_reason: 'no_return_yet' })
})

test('a monitor with its own pause keeps it when its customer is paused and resumed', async () => {
  await WatchedMonitor.create(api, { beside: monitor })
  const customer = `customers/${monitor.customerId}`
  await act('pause')
  expect(await act('pause', {}, customer)).toEqual({ monitors: 1 })
  expect(await get(customer)).toMatchObject({ monitors: 2, monitors_paused: 1 })
  expect(await act('resume', {}, customer)).toEqual({ monitors: 1 })
  expect((await shown()).pause).not.toBeNull()
})

test('deleting a customer deletes its configuration, and keeps its incidents', async () => {
  const customer_id = monitor.customerId
  const incidentId = await monitor.goDown()
  const own = api.as(
    (await api.operator('POST', '/v1/api-keys', { customer_id, scope: 'customer' })).body.key,
  )
  expect((await own('DELETE', `/v1/customers/${customer_id}`)).status).toBe(403)
  expect((await api.operator('DELETE', `/v1/customers/${customer_id}`)).status).toBe(204)
  expect((await own('GET', '/v1/me')).status).toBe(401)
  for (const list of ['monitors', 'contacts', 'escalation-policies'])
    expect((await get(`${list}?customer_id=${customer_id}`)).data).toEqual([])
  expect((await get(`customers/${customer_id}`)).status).toBe(404)
  expect((await get(`incidents/${incidentId}`)).resolved_at).toEqual(expect.any(String))
})

describe('a customer with more monitors than one request handles', () => {
  const count = 520
  const customer = () => `customers/${monitor.customerId}`
  const finish = async () => {
    while (await continueCustomerAction(monitor.context));
  }
  // The copies come first in the order of ids, so the monitor itself is left for the worker.
  beforeEach(async () => {
    await copyMonitor(api.admin, monitor.id, count - 1)
  })

  variant('is paused, and a resume replaces a pause that is not finished', async () => {
    const ask = async (verb: string) => (await api.operator('POST', `/v1/${customer()}/${verb}`, {})).body
    expect(await ask('pause')).toEqual({ monitors: count })
    expect(await get(customer())).toMatchObject({ monitors_paused: 500 })
    expect(await ask('resume')).toEqual({ monitors: 500 })
    await finish()
    expect(await get(customer())).toMatchObject({ monitors_paused: 0 })
    await ask('pause')
    const added = await WatchedMonitor.create(api, { beside: monitor })
    await finish()
    expect(await get(customer())).toMatchObject({ monitors: count + 1, monitors_paused: count })
    expect((await get(`monitors/${added.id}`)).pause).toBeNull()
  })

  test('disappears at once when deleted, and its monitors and open incidents follow', async () => {
    const incidentId = await monitor.goDown()
    expect((await api.operator('DELETE', `/v1/${customer()}`)).status).toBe(204)
    expect((await get(customer())).status).toBe(404)
    await finish()
    for (const list of ['monitors', 'contacts', 'escalation-policies'])
      expect((await get(`${list}?customer_id=${monitor.customerId}`)).data).toEqual([])
    expect((await get(`incidents/${incidentId}`)).resolved_at).toEqual(expect.any(String))
  })
})

test('no key is created for a customer that is being deleted', async () => {
  const { id } = await api.customer('Leaving')
  const { making } = await api.database.system.begin(async (sql) => {
    await lockCustomer(sql, id)
    const making = api.operator('POST', '/v1/api-keys', { customer_id: id, scope: 'read' })
    await expect.poll(() => sessionsWaitingForLocks(api.admin)).toBe(1)
    await deleteCustomer(sql, id)
    return { making }
  })
  expect((await making).body.detail).toBe('customer_id is not the id of a customer')
})

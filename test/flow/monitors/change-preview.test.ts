/** What a change would do to the time to alert, before it is saved. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
let acme: Awaited<ReturnType<TestApi['customer']>>
beforeAll(async () => {
  api = await startTestApi()
  acme = await api.customer('Acme')
  await api.admin`update service_levels set period_min_s = 10, monitors_max = null`
})
afterAll(() => api?.stop())

const asOperator = (method: 'GET' | 'POST' | 'PATCH', path: string, body?: object) =>
  api.as(api.operatorKey)(method, `/v1/${path}`, body)
const add = async (path: string, body: object): Promise<Json> => (await asOperator('POST', path, body)).body
let serial = 0

async function addPolicy(after_s: number, customer_id = acme.id): Promise<string> {
  const name = `Ann ${++serial}`
  const methods = [{ kind: 'ntfy', address: `https://ntfy.example/topic-${serial}` }]
  const contact = await add('contacts', { customer_id, name, methods })
  const steps = [{ after_s, contact_ids: [contact.id] }]
  return (await add('escalation-policies', { customer_id, name, steps })).id
}

const addMonitor = (more: object = {}): Promise<Json> =>
  add('monitors', {
    customer_id: acme.id,
    name: `Mail ${++serial}`,
    kind: 'roundtrip',
    target: { address: `scout${serial}@acme.example` },
    ...more,
  })

const preview = async (monitors: Json[], change: object): Promise<Json[]> =>
  (await add('monitors/preview', { monitor_ids: monitors.map(({ id }) => id), ...change })).data

test('the preview of a monitor’s own settings counts the delay of the team’s policy', async () => {
  const monitor = await addMonitor({ team_policy_id: await addPolicy(600, teamId) })
  const { body } = await acme.ask('GET', `/v1/monitors/preview?monitor_id=${monitor.id}`)
  expect(body.detection_bound_s).toBe(monitor.detection_bound_s)
})

const byHand = { period_s: 10, timeout_s: 8, slow_s: 5, retest_wait_s: 2, hard_confirm_s: 10 }

test.each([
  ['Quick for timings that were set by hand', byHand, { preset: 'quick' }],
  ['Classic', { preset: 'quick' }, { preset: 'classic' }],
  ['a longer timeout', {}, { timeout_s: 1200 }],
  ['one location', {}, { vantages: 1, quorum: 1 }],
])('%s: the preview has the figures of the monitor before and after', async (_, settings, change) => {
  const before = await addMonitor(settings)
  const [shown] = await preview([before], change)
  expect((await asOperator('GET', `monitors/${before.id}`)).body.etag).toBe(before.etag)
  const { body: after } = await asOperator('PATCH', `monitors/${before.id}`, change)
  const figures = ({ detection_bound_s, messages_per_day }: Json) => ({ detection_bound_s, messages_per_day })
  expect(shown).toMatchObject({ id: before.id, before: figures(before), after: figures(after) })
  expect(after.detection_bound_s).toBeGreaterThan(before.detection_bound_s)
})

test('with `reset_timings`, a preset gives the same monitor whatever its timings were', async () => {
  const [usual, tuned] = [await addMonitor(), await addMonitor(byHand)]
  const change = { preset: 'classic', reset_timings: true }
  const [shown] = await preview([tuned], change)
  await add('monitors/preset', { ...change, monitor_ids: [tuned.id] })
  const { period_s, open_period_s, timeout_s, slow_s, retest_wait_s, hard_confirm_s, detection_bound_s } =
    usual
  const expected = {
    period_s,
    open_period_s,
    timeout_s,
    slow_s,
    retest_wait_s,
    hard_confirm_s,
    detection_bound_s,
  }
  expect((await asOperator('GET', `monitors/${tuned.id}`)).body).toMatchObject(expected)
  expect(shown.after.detection_bound_s).toBe(detection_bound_s)
})

test('it says whether anybody is left to alert', async () => {
  const escalation_policy_id = await addPolicy(0)
  const alone = await addMonitor({ escalation_policy_id })
  const withTeam = await addMonitor({ escalation_policy_id, team_policy_id: await addPolicy(300, teamId) })
  expect(await preview([alone, withTeam], { escalation_policy_id: null })).toMatchObject([
    { before: { alerts_anybody: true }, after: { alerts_anybody: false } },
    { after: { alerts_anybody: true, detection_bound_s: withTeam.detection_bound_s + 300 } },
  ])
  const [late] = await preview([alone], { escalation_policy_id: await addPolicy(900) })
  expect(late.after.detection_bound_s).toBe(alone.detection_bound_s + 900)
})

test('settings that would be refused have no time, and another customer’s monitor is not found', async () => {
  const monitor = await addMonitor()
  expect((await preview([monitor], { timeout_s: 5, slow_s: 60 }))[0].after.detection_bound_s).toBeNull()
  const other = await api.customer('Other')
  expect((await other.ask('POST', '/v1/monitors/preview', { monitor_ids: [monitor.id] })).status).toBe(404)
})

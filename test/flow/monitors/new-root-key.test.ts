/** After the root key is replaced, a round trip is pending until a reply arrives under the new key. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import { awaitResponders } from '../../../coordinator/flow/monitors/restart.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
beforeEach(async () => {
  // Exclude the probes and monitors of earlier tests.
  await api.admin`update probes set retired_at = now()`
  await api.admin`update monitors set deleted_at = now(), assign_at = null`
  await api.admin`delete from findings`
  monitor = await WatchedMonitor.create(api)
})
afterAll(() => api?.stop())

const rootKey = createKeyPair().x
const regions = ['eu', 'us', 'ap']
const back: ResultSpec = { outcome: 'ok', agoS: 0, tookS: 0 }
const lost: ResultSpec = { outcome: 'timeout', agoS: 60, tookS: 59 }
const pending = { decision: 'pending', decision_reason: 'root_key_replaced', incident_id: null }

const get = async (path: string): Promise<Json> => (await api.operator('GET', `/v1/${path}`)).body
const shown = ({ id } = monitor) => get(`monitors/${id}`)
const warnings = async ({ id } = monitor): Promise<Json[]> => (await get(`findings?monitor_id=${id}`)).data
const act = (verb: string) => api.operator('POST', `/v1/monitors/${monitor.id}/${verb}`, {})

async function settle(): Promise<void> {
  while (await assignNext(monitor.context));
  await monitor.evaluate()
  await monitor.reviewWarnings()
}

async function replace(): Promise<void> {
  await inTransaction(monitor.context, (tx) => awaitResponders(tx, rootKey))
  await settle()
}

/** Reports a result for the last job of each of these probes. Their jobs are for the new key. */
async function answer(told: Record<string, ResultSpec>, of = monitor): Promise<void> {
  for (const [region, result] of Object.entries(told))
    await of.report(region, [{ ...result, ...(await of.job(region)) }])
  await settle()
}

test('lost messages alert nobody, a warning names the command, and the first reply ends both', async () => {
  await replace()
  await answer({ eu: lost, us: lost, ap: lost })
  expect(await shown()).toMatchObject(pending)
  expect(await monitor.incidents()).toEqual([])
  expect(await warnings()).toMatchObject([
    {
      kind: 'responder_outdated',
      closed_at: null,
      text: expect.stringContaining(`--root-keys ${rootKey} --replace-root-keys`),
    },
  ])
  const readiness = async () => (await get('readiness')).items.find(({ id }: Json) => id === 'root_key')
  expect(await readiness()).toMatchObject({ status: 'warning', concerns: { first: [{ id: monitor.id }] } })

  await act('test')
  await answer({ eu: back })
  expect(await shown()).toMatchObject({ decision: 'up' })
  expect(await warnings()).toMatchObject([{ close_reason: 'cleared' }])
  expect(await readiness()).toBeUndefined()
})

test('what a probe tested under the old key is stored, but neither passes nor fails', async () => {
  await replace()
  for (const region of regions)
    expect(await monitor.report(region, [{ outcome: 'ok', agoS: 1230 }])).toEqual([])
  await settle()
  expect(await shown()).toMatchObject(pending)

  await answer({ eu: back })
  for (const region of regions)
    await monitor.report(region, [
      { outcome: 'timeout', agoS: -10, tookS: 1, cause: 'open' },
      { outcome: 'timeout', agoS: -50, tookS: 1, cause: 'retest', attempt: 2 },
    ])
  await settle()
  expect(await monitor.state()).toMatchObject({ decision: 'up', state: { suspicion: null } })
  expect((await get(`monitors/${monitor.id}/results`)).data).toHaveLength(10)
})

test('messages that the responder ignored before its update may time out after the first reply', async () => {
  await api.admin`update monitors set mode = 'fast' where id = ${monitor.id}`
  // One return domain for all, so that the first reply vouches for every location.
  await api.admin`update probes set return_address = region || '@probe.example' where retired_at is null`
  await replace()
  await answer({ eu: { outcome: 'ok', agoS: 90, tookS: 80 } })
  await answer({ us: lost, ap: lost })
  expect(await monitor.state()).toMatchObject({ state: { watched: true, suspicion: null } })
  expect(await monitor.incidents()).toEqual([])
})

test('an open incident is closed, and those who were alerted are told why', async () => {
  const incidentId = await monitor.goDown()
  await api.admin`update pages set state = 'accepted' where incident_id = ${incidentId}`
  await replace()
  await answer({ eu: lost, us: lost, ap: lost })
  expect(await shown()).toMatchObject(pending)
  expect(await monitor.pages()).toMatchObject([
    { kind: 'down' },
    { kind: 'resolved', text: expect.stringMatching(/^CLOSED .*: the root key was replaced\./) },
  ])
})

test('the time until the first reply is excluded from availability', async () => {
  await api.admin`update monitor_states set watched_since = now() - interval '1 hour'`
  await replace()
  const spans = () => api.admin`select end_at from pending_spans where monitor_id = ${monitor.id}`
  expect(await spans()).toMatchObject([{ end_at: null }])
  await answer({ eu: back })
  expect(await spans()).toMatchObject([{ end_at: expect.any(Number) }])
})

test('a paused round trip stays paused, and gets its warning when it is resumed', async () => {
  await act('pause')
  await replace()
  expect([(await shown()).decision_reason, await warnings()]).toEqual(['paused', []])
  await act('resume')
  await settle()
  expect(await shown()).toMatchObject(pending)
  expect(await warnings()).toMatchObject([{ kind: 'responder_outdated' }])
})

test('a destination gets one warning for all round trips, and a service check is left alone', async () => {
  await api.admin`update escalation_policies set warnings = 'all_channels'`
  const second = await WatchedMonitor.create(api, { beside: monitor })
  const target = { host: 'imap.customer.example', port: 993, tls: 'implicit' } as const
  const service = await WatchedMonitor.create(api, { beside: monitor, settings: { kind: 'imap', target } })
  await replace()
  expect(await shown(service)).toMatchObject({ decision: 'up', generation: 1 })
  expect(await warnings(second)).toHaveLength(1)
  expect(await api.admin`select kind from pages where customer_id = ${monitor.customerId}`).toEqual([
    { kind: 'warning' },
  ])
})

/** Draining a probe: where its monitors go, what the operator is shown, and what is not reported. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { isoTime } from '../../../common/durations.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import type { Readiness } from '../../../coordinator/core/operations/readiness/readiness.ts'
import { reviewAssignments } from '../../../coordinator/flow/fleet/assign.ts'
import { createMetrics } from '../../../coordinator/process/metrics.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())
beforeEach(async () => {
  await api.admin`update probes set retired_at = now(), name = id`
  await api.admin`update monitors set deleted_at = now(), assign_at = null, short_among = null`
  monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'], settings: { vantages: 2, quorum: 2 } })
  await forgetHealth()
  // The sample's assignments share one phase, unlike real ones.
  await api.admin`update monitors set assign_at = now() where id = ${monitor.id}`
  await placed()
})

/** The sample probes' health reports are incomplete, so the API cannot show them. */
const forgetHealth = () => api.admin`update probes set health = null`
const pathOf = (region: string) => `/v1/probes/${monitor.probe(region).id}/drain`
const preview = async (region: string, query = '') => (await api.operator('GET', pathOf(region) + query)).body
const drain = async (region: string) =>
  (await api.operator('POST', pathOf(region), { duration_s: '1h' })).body
const setSilence = (region: string, seconds: number) => api.admin`
  update probes set last_seen_at = now() - ${seconds} * interval '1 second' where id = ${monitor.probe(region).id}`
const expireDrains = () => api.admin`update probes set drained_until = now() where drained_until is not null`

/** Lets the assignments settle, and returns the return domains' first labels of the monitor's probes. */
async function placed({ id } = monitor): Promise<string[]> {
  await reviewAssignments(api.context)
  while (await assignNext(api.context));
  const rows = await api.admin`
    select split_part(split_part(return_address, '@', 2), '.', 1) as place
    from assignments a join probes p on p.id = a.probe_id
    where monitor_id = ${id} and last_slot is null order by 1`
  return rows.map(({ place }) => place)
}

test('the preview changes nothing, and the drain moves the monitor as predicted', async () => {
  await monitor.addProbe('ap')
  await monitor.join('ap')
  const effect = { moving: 1, staying: 0, losing_quorum: { count: 0, data: [], next_cursor: null } }
  expect(await preview('eu')).toMatchObject({ ...effect, probe: { drained_until: null } })
  expect(await placed()).toEqual(['eu', 'us'])
  expect(await drain('eu')).toMatchObject({ ...effect, probe: { drained_until: expect.any(String) } })
  expect(await placed()).toEqual(['ap', 'us'])
  expect(await preview('eu')).toMatchObject({ moving: 0, staying: 0 })
  for (const _ of ['once', 'again'])
    expect((await api.operator('DELETE', pathOf('eu'))).body.drained_until).toBeNull()
  const { body: log } = await api.operator('GET', '/v1/audit-log?limit=2')
  expect(log.data).toMatchObject([{ action: 'probe.end_drain' }, { action: 'probe.drain' }])
})

test('monitors with nowhere to go stay, and are listed page by page', async () => {
  const second = await WatchedMonitor.create(api, {
    beside: monitor,
    regions: ['eu', 'us'],
    settings: { vantages: 2, quorum: 2 },
  })
  await WatchedMonitor.create(api, {
    beside: monitor,
    regions: ['eu', 'us'],
    settings: { vantages: 2, quorum: 1 },
  })
  expect(await drain('eu')).toMatchObject({ moving: 0, staying: 3, losing_quorum: { count: 2 } })
  expect(await placed()).toEqual(['eu', 'us'])
  const first = (await preview('eu', '?limit=1')).losing_quorum
  const last = (await preview('eu', `?limit=1&cursor=${first.next_cursor}`)).losing_quorum
  expect(last).toMatchObject({ count: 2, data: [{ quorum: 2, locations: 1 }], next_cursor: null })
  expect([first.data[0].id, last.data[0].id].sort()).toEqual([monitor.id, second.id].sort())
})

test('a second drain counts the monitors that are still on their way to its probe', async () => {
  await monitor.addProbe('ap')
  await monitor.join('ap')
  await forgetHealth()
  await drain('eu')
  expect((await drain('ap')).losing_quorum.data).toMatchObject([{ id: monitor.id, locations: 1 }])
  expect(await placed()).toEqual(['eu', 'us'])
  await api.operator('DELETE', pathOf('ap'))
  expect(await placed()).toEqual(['ap', 'us'])
})

test('a probe in the same region stands in only while the drained one is offline', async () => {
  const { id } = await monitor.addProbe('us2')
  await api.admin`update probes set region = 'us' where id = ${id}`
  expect(await drain('eu')).toMatchObject({ staying: 1, losing_quorum: { count: 1 } })
  expect(await placed()).toEqual(['eu', 'us'])
  await setSilence('eu', 70)
  expect(await placed()).toEqual(['us', 'us2'])
  await setSilence('eu', 0)
  expect(await placed()).toContain('eu')
})

test('a monitor that is added while every probe is drained is tested anyway', async () => {
  await drain('eu')
  await drain('us')
  const added = await WatchedMonitor.create(api, { regions: [], settings: { vantages: 2, quorum: 2 } })
  await api.admin`update monitors set assign_at = now() where id = ${added.id}`
  expect(await placed(added)).toEqual(['eu', 'us'])
})

test('an outage alerts during a drain, and stays open when its monitor moves', async () => {
  await drain('eu')
  await placed()
  const id = await monitor.goDown()
  expect(await api.admin`select from pages where incident_id = ${id} and kind = 'down'`).toHaveLength(1)
  await monitor.addProbe('ap')
  await monitor.join('ap')
  expect(await placed()).toEqual(['ap', 'us'])
  await api.admin`update monitor_states set judge_at = now() where monitor_id = ${monitor.id}`
  await monitor.evaluate()
  expect((await api.operator('GET', `/v1/incidents/${id}`)).body).toMatchObject({
    kind: 'down',
    resolved_at: null,
  })
})

test('readiness and the metrics expect the absence until the drain ends', async () => {
  const { registry } = createMetrics(
    { database: api.database, runtime: systemRuntime },
    async () => ({ items: [] }) as unknown as Readiness,
  )
  const { name } = (await drain('eu')).probe
  const seen = async () => {
    const { items }: Readiness = (await api.operator('GET', '/v1/readiness')).body
    const lines = (await registry.metrics()).split('\n').filter((line) => line.includes(`probe="${name}"`))
    return [
      ...items
        .filter(({ id }) => ['independent_probes', 'offline_probes'].includes(id))
        .map(({ status }) => status),
      ...lines.map((line) => line.replace(`probe="${name}"`, '')),
    ]
  }
  await setSilence('eu', 70)
  const absent = ['mailscout_probe_info{,region="eu",version="1.0.0"} 1', 'mailscout_probe_connected{} 0']
  expect(await seen()).toEqual(['ok', 'ok', ...absent, 'mailscout_probe_drained{} 1'])
  await expireDrains()
  expect(await seen()).toEqual(['failing', 'warning', ...absent, 'mailscout_probe_drained{} 0'])
})

test('a drain needs one end within a week, an operator and a probe in service', async () => {
  const inDays = (days: number) => isoTime(systemRuntime.wallMs() + days * 86_400_000)
  for (const body of [
    {},
    { duration_s: '8d' },
    { ends_at: inDays(-1) },
    { ends_at: inDays(8) },
    { ends_at: inDays(1), duration_s: 60 },
  ])
    expect((await api.operator('POST', pathOf('eu'), body)).status, JSON.stringify(body)).toBe(400)
  const ends_at = inDays(1)
  expect((await api.operator('POST', pathOf('eu'), { ends_at })).body.probe.drained_until).toBe(ends_at)
  const acme = await api.customer('Acme')
  for (const method of ['GET', 'POST', 'DELETE'])
    expect((await acme.ask(method, pathOf('eu'))).status).toBe(403)
  const retired = await api.operator('DELETE', `/v1/probes/${monitor.probe('eu').id}`)
  expect(retired.body.drained_until).toBeNull()
  expect(await drain('eu')).toMatchObject({ code: 'CONFLICT' })
})

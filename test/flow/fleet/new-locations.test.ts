/** An installation with one location gains more: what counts meanwhile, and how they join. */

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { reviewAssignments } from '../../../coordinator/flow/fleet/assign.ts'
import { loadFailures } from '../../../coordinator/store/fleet/probe-failures.ts'
import { saveReturnAddress } from '../../../coordinator/store/fleet/probe-mail.ts'
import { readRollout } from '../../../coordinator/store/fleet/rollout.ts'
import { type Json, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { assignNext, deriveNext } from '../../support/coordinator/queues.ts'
import { healthy } from '../../support/probe/probe-parts.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'

let api: TestApi
let dns: Awaited<ReturnType<typeof dnsServer>>
let monitor: WatchedMonitor

beforeAll(async () => {
  dns = await dnsServer({})
  api = await startTestApi({ setup: testSetup({ dnsServers: [dns.address] }) })
})
afterAll(() => api.stop().finally(dns.close))
beforeEach(async () => {
  await api.admin`update probes set retired_at = now() - interval '1 day'`
  await api.admin`update monitors set deleted_at = now(), assign_at = null`
  monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  await api.admin`update service_levels set vantages = 3, period_min_s = 60`
  await monitor.report('eu', [{ outcome: 'ok', agoS: 1500, cause: 'open' }])
})

const lost = (agoS: number) => ({ outcome: 'timeout', agoS, cause: 'open' }) as const
const shown = async () => (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body
const steps = async () => (await api.operator('GET', '/v1/rollout')).body.data
/** Lets placement and the settings follow. */
async function settle() {
  await reviewAssignments(monitor.context)
  while ((await assignNext(monitor.context)) || (await deriveNext(monitor.context))) {}
}

test('lost messages of locations that have not joined never count, also after they have', async () => {
  for (const region of ['us', 'ap']) await monitor.addProbe(region)
  await api.operator('PATCH', `/v1/monitors/${monitor.id}`, { vantages: 3, quorum: 2, mode: 'fast' })
  await settle()
  await api.operator('POST', `/v1/monitors/${monitor.id}/test`, {})
  for (const region of ['us', 'ap'])
    await monitor.report(region, [{ ...lost(1400), ...(await monitor.job(region)) }])
  await monitor.evaluate()
  expect(await shown()).toMatchObject({
    decision: 'up',
    verdicts: [{ reason: 'responder_not_updated' }, { verdict: 'pass' }, { reason: 'responder_not_updated' }],
  })
  expect(await loadFailures(monitor.sql, 3600_000)).toEqual([])

  await api.operator('POST', `/v1/monitors/${monitor.id}/test`, {})
  await monitor.report('us', [{ outcome: 'ok', agoS: 700, ...(await monitor.job('us')) }])
  await monitor.evaluate()
  await monitor.reviewWarnings()
  expect(await api.admin`select from missing_messages where status <> 'excluded'`).toHaveLength(0)
})

test('the review after a change of the fleet waits while evaluation is behind', async () => {
  await settle()
  await monitor.addProbe('us')
  const isQueuedAt = async (lagS: number) => {
    await api.admin`update monitors set assign_at = null, short_among = null`
    await api.admin`update monitor_states set judge_at = now() - ${lagS} * interval '1 second'`
    await reviewAssignments(monitor.context)
    return (await api.admin`select from monitors where id = ${monitor.id} and assign_at <= now()`).length > 0
  }
  expect(await isQueuedAt(60)).toBe(false)
  expect(await isQueuedAt(-3600)).toBe(true)
})

test('an incident stays open when its only location gets another return address', async () => {
  await monitor.report('eu', [lost(1300), lost(650)])
  await monitor.evaluate()
  const open = [{ kind: 'down', resolved_at: null }]
  expect(await monitor.incidents()).toMatchObject(open)
  await saveReturnAddress(monitor.sql, monitor.probe('eu').id, 'rt@new.example', 0)
  await monitor.report('eu', [{ outcome: 'not_run', agoS: 10, cause: 'open' }])
  await monitor.evaluate()
  expect(await monitor.incidents()).toMatchObject(open)
})

test('the mail of a probe cannot be set before it has reported on it, and a customer sees none', async () => {
  const path = `/v1/probes/${monitor.probe('eu').id}/mail`
  expect((await api.operator('GET', path)).body.source).toBe('unknown')
  expect((await api.operator('PUT', path, { method: 'none' })).body.detail).toContain('has not connected yet')
  expect((await (await api.customer('Other')).ask('GET', path)).status).toBe(403)
})

/** Adds two probes to a monitor without set locations, which asks both for a trial. */
async function addTwo(change: object = {}) {
  await api.operator('PATCH', `/v1/monitors/${monitor.id}`, { set_fields: [], ...change })
  for (const region of ['us', 'ap']) await monitor.addProbe(region)
  await settle()
}

async function answer(region: string, result: Parameters<WatchedMonitor['result']>[0]) {
  await monitor.report(region, [{ ...result, ...(await monitor.job(region)) }])
  await settle()
}

test('with accept_echo, the addresses that the forward lacks are named', async () => {
  await addTwo({ accept_echo: true })
  for (const region of ['us', 'ap']) await answer(region, lost(100))
  expect((await shown()).warnings).toMatchObject([
    { text: expect.stringContaining('back to rt@ap.probe.example, rt@us.probe.example. Add') },
  ])
  expect(await steps()).toMatchObject([{ missing_domains: [], waiting_for: [{}, {}] }])
})

test('each location that passes joins, and the list says what the others lack', async () => {
  await addTwo()
  const missing_domains = ['ap.probe.example', 'us.probe.example']
  expect(await steps()).toMatchObject([{ address: 'scout@customer.example', missing_domains }])

  await answer('ap', lost(100))
  await answer('us', { outcome: 'ok', agoS: 20 })
  expect(await steps()).toMatchObject([
    { missing_domains: ['ap.probe.example'], waiting_for: [{ last_outcome: 'timeout' }] },
  ])
  expect(await shown()).toMatchObject({ vantages: 2, quorum: 2 })
  const chosen = { monitor_ids: [monitor.id] }
  expect((await api.operator('POST', '/v1/rollout/tests', chosen)).body).toEqual(chosen)
  await answer('ap', { outcome: 'ok', agoS: 10 })
  const { quorum, verdicts } = await shown()
  expect([quorum, verdicts.map(({ region }: Json) => region)]).toEqual([2, ['ap', 'eu', 'us']])
  expect([await steps(), await monitor.incidents()]).toEqual([[], []])
})

test('a responder is expected to reply below a domain that was named before its first reply', async () => {
  const name = (...return_domains: string[]) => api.operator('PATCH', '/v1/settings', { return_domains })
  await addTwo()
  await api.admin`update monitor_states set watched_since = null`
  expect((await name(' *.US.Probe.example. ')).body.return_domains).toEqual(['us.probe.example'])
  expect((await name('example')).body.errors).toMatchObject([{ field: 'return_domains' }])
  await api.admin`update monitor_states set watched_since = now()`
  const named = (await name('us.probe.example', 'ap.probe.example')).body.return_domains
  const rows = await readRollout(monitor.sql, { limit: 1 }, named)
  expect(rows).toMatchObject([{ missing_domains: ['ap.probe.example'] }])
  await name()
})

test('a probe in the same region is only a spare', async () => {
  await api.operator('PATCH', `/v1/monitors/${monitor.id}`, { set_fields: [] })
  const { id } = await monitor.addProbe('us')
  await api.admin`update probes set region = 'eu' where id = ${id}`
  await settle()
  await answer('us', { outcome: 'ok', agoS: 20 })
  expect([await steps(), (await shown()).vantages]).toEqual([[], 1])
})

test("a probe's DKIM record is shown separately from the required ones, in strings that fit into DNS", async () => {
  const { id } = monitor.probe('eu')
  const shown = async (query = '') => (await api.operator('GET', `/v1/probes/${id}/dns${query}`)).body.dkim
  expect(await shown()).toBeNull()
  const dkim = { name: 'mailscout-1._domainkey.eu.probe.example', value: 'k'.repeat(300), signing: false }
  const health = { ...healthy, sending: { addresses: [], dkim } }
  await api.admin`update probes set health = ${api.admin.json(health)} where id = ${id}`
  expect(await shown()).toMatchObject({ ...dkim, value: `"${'k'.repeat(255)}" "${'k'.repeat(45)}"` })
  expect(await shown('?domain=other.example')).toBeNull()
})

test("a probe's DNS records are checked at the configured name server", async () => {
  const path = `/v1/probes/${monitor.probe('eu').id}/dns`
  const statuses = async (query = '') =>
    (await api.operator('GET', path + query)).body.records.map(({ status }: Json) => status).join(' ')
  expect(await statuses()).toBe('missing missing missing unknown')
  const host = 'eu.probe.example'
  dns.zone[host] = { A: ['127.0.0.21'], MX: [host], TXT: ['v=spf1 a -all'] }
  dns.zone['21.0.0.127.in-addr.arpa'] = { PTR: [host] }
  expect(await statuses()).toBe('ok ok ok ok')
  expect(await statuses('?domain=EU.probe.example.&address=127.0.0.22')).toBe('wrong wrong wrong missing')
  expect((await api.operator('GET', `${path}?address=1.2.3`)).status).toBe(400)
  const { ask } = await api.customer('Acme')
  expect([(await ask('GET', path)).status, (await ask('GET', '/v1/rollout')).status]).toEqual([403, 403])
})

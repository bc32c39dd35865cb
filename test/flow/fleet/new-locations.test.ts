/** An installation with one location gains more: what counts meanwhile, and the steps to a quorum of two. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { readUnanswered } from '../../../coordinator/store/evaluation/unanswered.ts'
import { loadFailures } from '../../../coordinator/store/fleet/probe-failures.ts'
import { saveEnrolment } from '../../../coordinator/store/fleet/probe-link.ts'
import { saveReturnAddress } from '../../../coordinator/store/fleet/probe-mail.ts'
import { forgetProbeKey } from '../../../coordinator/store/fleet/probes.ts'
import { placeholderAddress } from '../../../probe/link/identify.ts'
import { type Json, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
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
const take = async (step: string) =>
  (await api.operator('POST', `/v1/rollout/${step}`, { monitor_ids: [monitor.id] })).body.monitor_ids
const assign = async () => {
  while (await assignNext(monitor.context)) {}
}

test('lost messages of two new locations count only once the working one fails too', async () => {
  for (const region of ['us', 'ap']) await monitor.addProbe(region)
  await api.operator('PATCH', `/v1/monitors/${monitor.id}`, { vantages: 3, quorum: 2, mode: 'fast' })
  await assign()
  await take('tests')
  for (const region of ['us', 'ap'])
    await monitor.report(region, [{ ...lost(1400), ...(await monitor.job(region)) }])
  await monitor.evaluate()
  expect(await shown()).toMatchObject({
    decision: 'up',
    verdicts: [{ reason: 'responder_not_updated' }, { verdict: 'pass' }, { reason: 'responder_not_updated' }],
  })
  expect(await loadFailures(monitor.sql, 3600_000)).toEqual([])

  await monitor.report('eu', [lost(700)])
  await monitor.evaluate()
  await monitor.report('us', [{ ...lost(650), ...(await monitor.job('us')) }])
  await monitor.evaluate()
  expect(await monitor.incidents()).toMatchObject([{ kind: 'down', since_at: monitor.startMs - 700_000 }])
})

test('timeouts at an ignored domain do not start to count when the probes move to a known one', async () => {
  for (const region of ['us', 'ap']) await monitor.addProbe(region)
  await api.operator('PATCH', `/v1/monitors/${monitor.id}`, { vantages: 3, quorum: 2, mode: 'fast' })
  await assign()
  await take('tests')
  for (const region of ['us', 'ap']) {
    await monitor.report(region, [{ ...lost(700), ...(await monitor.job(region)) }])
    await saveReturnAddress(monitor.sql, monitor.probe(region).id, `rt@${region}.eu.probe.example`, 0)
  }
  await monitor.evaluate()
  expect([(await shown()).decision, await monitor.incidents()]).toEqual(['up', []])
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

test('with accept_echo, addresses that the forward lacks are named and cannot outvote the one that it has', async () => {
  for (const region of ['us', 'ap']) {
    const { id } = await monitor.addProbe(region)
    await api.admin`update probes set return_address = ${`rt@${region}.eu.probe.example`} where id = ${id}`
  }
  const change = { vantages: 3, quorum: 2, mode: 'fast', accept_echo: true }
  await api.operator('PATCH', `/v1/monitors/${monitor.id}`, change)
  await assign()
  await take('tests')
  for (const region of ['us', 'ap'])
    await monitor.report(region, [{ ...lost(1400), ...(await monitor.job(region)) }])
  await monitor.evaluate()
  const { decision, verdicts, warnings } = await shown()
  expect([decision, verdicts[1].return_address]).toEqual(['up', 'rt@eu.probe.example'])
  expect(warnings).toMatchObject([
    { text: expect.stringContaining('back to rt@ap.eu.probe.example, rt@us.eu.probe.example. Add') },
  ])
  expect(await steps()).toMatchObject([{ missing_domains: [], waiting_for: [{}, {}] }])
})

describe('the responder is known to reply to', () => {
  const isKnown = async (region: string, named: string[] = []) => {
    const key = { monitor_id: monitor.id, probe_id: monitor.probe(region).id }
    return (await readUnanswered(monitor.sql, [key], named)).length === 0
  }

  test.each([
    ['eu.probe.example', true],
    ['Second.EU.probe.example', true],
    ['neu.probe.example', false],
  ])('a replacement at %s: %s', async (domain, expected) => {
    const { id } = await monitor.addProbe('next')
    await api.admin`update probes set return_address = ${`rt@${domain}`} where id = ${id}`
    await api.admin`update probes set retired_at = now() - interval '1 day' where id <> ${id}`
    expect(await isKnown('next')).toBe(expected)
  })

  test('a substitute that enrolled before the monitor existed', async () => {
    const { id } = await monitor.addProbe('us')
    await api.admin`update probes set enrolled_at = now() - interval '1 day' where id = ${id}`
    expect(await isKnown('us')).toBe(true)
  })

  /** A new host enrolls with a placeholder, and then takes the address of its central settings. */
  async function replaceHost(region: string) {
    const { id } = monitor.probe(region)
    await forgetProbeKey(monitor.sql, id)
    const returnAddress = placeholderAddress(id)
    await saveEnrolment(monitor.sql, { id, x: id, kid: id, returnAddress, version: '1.0.0' })
    await saveReturnAddress(monitor.sql, id, `rt@${region}.probe.example`, 0)
  }

  test.each([false, true])('a replaced host, also twice, with accept_echo %s', async (echo) => {
    await api.admin`update monitors set accept_echo = ${echo}, created_at = now() - interval '1 day'`
    await api.admin`update probes set enrolled_at = now() - interval '1 hour'`
    await monitor.addProbe('us')
    for (const region of ['eu', 'us', 'eu']) await replaceHost(region)
    expect([await isKnown('eu'), await isKnown('us')]).toEqual([true, false])
  })

  test('a replaced host that predates the monitor, until it has used another address', async () => {
    const { id } = await monitor.addProbe('us')
    await api.admin`update probes set enrolled_at = now() - interval '1 day' where id = ${id}`
    await replaceHost('us')
    expect(await isKnown('us')).toBe(true)
    for (const to of ['rt@new.example', 'rt@us.probe.example'])
      await saveReturnAddress(monitor.sql, id, to, 0)
    expect(await isKnown('us')).toBe(false)
  })

  test("a replaced host, until only other locations get replies, as with the old host's MX", async () => {
    await monitor.addProbe('us')
    await take('tests')
    await replaceHost('eu')
    await api.admin`update probes set return_address_since = ${monitor.startMs - 1000_000},
      kept_address_since = ${monitor.startMs - 2000_000} where id = ${monitor.probe('eu').id}`
    await monitor.report('eu', [lost(700)])
    expect(await isKnown('eu')).toBe(true)
    await monitor.report('us', [{ outcome: 'ok', agoS: 50, ...(await monitor.job('us')) }])
    expect(await isKnown('eu')).toBe(false)
  })

  test('a domain that was named before its first reply, but not one that was named later', async () => {
    const name = (...return_domains: string[]) => api.operator('PATCH', '/v1/settings', { return_domains })
    for (const region of ['us', 'ap']) await monitor.addProbe(region)
    await api.admin`update monitor_states set watched_since = null`
    expect((await name(' *.US.Probe.example. ')).body.return_domains).toEqual(['us.probe.example'])
    expect((await name('example')).body.errors).toMatchObject([{ field: 'return_domains' }])
    await api.admin`update monitor_states set watched_since = now()`
    const named = (await name('us.probe.example', 'ap.probe.example')).body.return_domains
    expect([await isKnown('us', named), await isKnown('ap', named)]).toEqual([true, false])
    await name()
  })

  test('a domain that was configured in advance, until only other locations get replies', async () => {
    await monitor.addProbe('us')
    await take('tests')
    await monitor.report('us', [{ ...lost(700), ...(await monitor.job('us')) }])
    expect(await isKnown('us', ['probe.example'])).toBe(true)
    await monitor.report('eu', [{ outcome: 'ok', agoS: 50, cause: 'open' }])
    expect(await isKnown('us', ['probe.example'])).toBe(false)
  })
})

test('the steps lead from updating the responder, via a test from each location, to a quorum with the same history', async () => {
  expect(await steps()).toEqual([])
  for (const region of ['us', 'ap']) await monitor.addProbe(region)
  const missing_domains = ['ap.probe.example', 'us.probe.example']
  expect(await steps()).toMatchObject([
    { address: 'scout@customer.example', missing_domains, vantages: null },
  ])
  expect(await take('quorum')).toEqual([])

  expect(await take('tests')).toEqual([monitor.id])
  await monitor.report('us', [{ outcome: 'ok', agoS: 20, ...(await monitor.job('us')) }])
  await monitor.report('ap', [{ ...lost(600), ...(await monitor.job('ap')) }])
  await monitor.evaluate()
  expect(await steps()).toMatchObject([
    { missing_domains: ['ap.probe.example'], waiting_for: [{ last_outcome: 'timeout' }], vantages: null },
  ])

  await take('tests')
  await monitor.report('ap', [{ outcome: 'ok', agoS: 10, ...(await monitor.job('ap')) }])
  expect(await steps()).toMatchObject([{ missing_domains: [], waiting_for: [], vantages: 3 }])
  expect(await take('quorum')).toEqual([monitor.id])
  await assign()
  await monitor.evaluate()
  const { decision, quorum, verdicts } = await shown()
  expect([decision, quorum, verdicts.map(({ region }: Json) => region)]).toEqual([
    'up',
    2,
    ['ap', 'eu', 'us'],
  ])
  expect((await api.operator('GET', `/v1/monitors/${monitor.id}/results`)).body.data).toHaveLength(4)
  expect([await steps(), await monitor.incidents()]).toEqual([[], []])
})

test.each([
  ['in the same region', "region = 'eu'", 1],
  ['without a return address', `health = '{"abilities": {"return_mail": false, "relay": null}}'`, 0],
])('a probe %s does not enable a quorum', async (_, change, responders) => {
  const { id } = await monitor.addProbe('us')
  await api.admin`update probes set ${api.admin.unsafe(change)} where id = ${id}`
  expect(await steps()).toHaveLength(responders)
  if ((await take('tests')).length > 0)
    await monitor.report('us', [{ outcome: 'ok', agoS: 20, ...(await monitor.job('us')) }])
  expect([await steps(), await take('quorum')]).toEqual([[], []])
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

/** What the Locations page shows: each probe's health, location and tests. */
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { builtInProbeId } from '../../../coordinator/core/operations/built-in.ts'
import { lockCounting } from '../../../coordinator/store/fleet/probe-figures.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { rollUpNext } from '../../support/coordinator/queues.ts'
import { addTests, countTests, healthOf, throughRelay } from '../../support/samples/probe-day.ts'
import { addAssignment, addProbe } from '../../support/samples/records.ts'

let api: TestApi
let customer_id: string
type Probe = { id: string; region: string }
let eu: Probe
let us: Probe
let ap: Probe

beforeAll(async () => {
  api = await startTestApi({ version: '0.7.0' })
  customer_id = (await api.customer('Acme')).id
  await api.admin`select add_result_week(now() - interval '1 week')`
})
afterAll(() => api.stop())
beforeEach(async () => {
  await api.admin`update probes set retired_at = now(), name = id`
  await api.admin`delete from probe_hours`
  eu = await addProbe(api.admin, 'eu')
  us = await addProbe(api.admin, 'us')
  ap = await addProbe(api.admin, 'ap')
  await api.admin`update probes set enrolled_at = now() - interval '2 days'`
})

const get = async (path: string) => (await api.operator('GET', `/v1/${path}`)).body
const summaryOf = ({ id }: { id: string }) => get(`probes/${id}/summary`)
const change = ({ id }: Probe, columns: Json) =>
  api.admin`update probes set ${api.admin(columns)} where id = ${id}`

async function addMonitor(name: string) {
  const settings = { customer_id, name, kind: 'imap', target: { host: `${name}.example` }, period_s: 1200 }
  const { body } = await api.operator('POST', '/v1/monitors', settings)
  for (const { id } of [eu, us, ap]) await addAssignment(api.admin, body, id)
  return body
}

const longAgo = Date.UTC(2020, 0)
const farAhead = Date.UTC(2999, 0)

test.each<[string, object, string, string[]]>([
  ['has not reported', {}, 'healthy', []],
  ['is of version 0.1', { health: healthOf() }, 'healthy', []],
  [
    'needs no port 25',
    { health: throughRelay('r.example'), impairments: ['port_25_blocked'] },
    'healthy',
    [],
  ],
  ['needs its port 25', { impairments: ['port_25_blocked'] }, 'faulty', ['port_25']],
  ['has a full disk', { impairments: ['disk_full'] }, 'faulty', ['disk']],
  ['cannot read its mailbox', { health: healthOf({ inbox_ok: false }) }, 'faulty', ['inbox']],
  [
    'has a failing relay',
    { health: throughRelay('r.example', '535'), impairments: ['relay_failing'] },
    'faulty',
    ['relay'],
  ],
  ['fails widely', { contradicted: 9, monitors_held: 10 }, 'faulty', ['fails_widely']],
  [
    'is behind',
    { health: healthOf({ spool_depth: 212 }), clock_offset_ms: 4000 },
    'degraded',
    ['spool', 'clock'],
  ],
  ['is silent', { last_seen_at: longAgo }, 'offline', ['link']],
  [
    'is locked out by its clock',
    { last_seen_at: longAgo, impairments: ['clock_wrong'] },
    'offline',
    ['clock'],
  ],
  ['has an old root key', { last_seen_at: longAgo, needs_new_token: true }, 'offline', ['enrollment']],
  ['is being serviced', { last_seen_at: longAgo, drained_until: farAhead }, 'drained', ['link']],
  ['was drained once', { drained_until: longAgo }, 'healthy', []],
  ['has a revoked key', { enrolled_at: null, impairments: ['disk_full'] }, 'pending', ['enrollment']],
  ['is retired', { retired_at: longAgo, impairments: ['disk_full'] }, 'retired', []],
])('the health of a probe that %s', async (_, columns, status, checks) => {
  await change(eu, { provider: null, ...columns })
  expect(await summaryOf(eu)).toMatchObject({ status, reasons: checks.map((check) => ({ check })) })
})

test('a probe with many monitors may have more unsent results', async () => {
  await change(eu, { health: healthOf({ spool_depth: 212 }) })
  await countTests(api.database)
  await api.admin`update probe_figures set monitors = 30000`
  expect((await summaryOf(eu)).status).toBe('healthy')
})

test('Locations, the checks and readiness word a problem alike, and list it once', async () => {
  const refusal = { code: 'key_unknown', address: '192.0.2.7', at_ms: farAhead }
  const cases: [Json, string, string][] = [
    [{ rejected_by: 7, monitors_held: 10, contradicted: 7 }, 'rejected_probes', '7 domains reject its mail'],
    [{ contradicted: 7, monitors_held: 10 }, 'impaired_probes', 'It fails for many domains'],
    // Nothing has stored this impairment yet.
    [{ health: healthOf({ storage_problem: 'full' }) }, 'impaired_probes', 'Its disk is full'],
    [
      { last_seen_at: longAgo, link_refusal: refusal },
      'offline_probes',
      'from 192.0.2.7, and is refused: its key',
    ],
    [{ last_seen_at: longAgo, clock_offset_ms: -125_000 }, 'clocks', 'Its clock is 2 min 5 s ahead'],
  ]
  const healthy = { rejected_by: 0, contradicted: 0, health: healthOf({}), link_refusal: null }
  for (const [columns, id, words] of cases) {
    await change(eu, { ...healthy, ...columns })
    const { reasons } = await summaryOf(eu)
    expect(reasons).toEqual([expect.objectContaining({ text: expect.stringContaining(words) })])
    const [{ text, remedy, consequence }] = reasons
    const { checks } = (await api.operator('GET', `/v1/probes/${eu.id}/checks`)).body
    expect(checks.filter(({ status }: Json) => status === 'fault')).toMatchObject([{ text, remedy }])
    const { items } = (await api.operator('GET', '/v1/readiness')).body
    const naming = items.filter(({ finding }: Json) => finding.includes(text))
    expect(naming).toMatchObject([
      { id, consequence, steps: expect.arrayContaining([expect.objectContaining({ text: remedy })]) },
    ])
  }
  expect((await summaryOf(us)).status).toBe('healthy')
})

test.each<[Json, boolean]>([
  [{ version: '0.1.0' }, true],
  [{ version: '0.6.0', last_seen_at: longAgo }, true],
  [{ version: '0.7.0-rc.1' }, true],
  [{ version: '0.7.0' }, false],
  [{ version: '0.10.0' }, false],
  [{ version: 'dev' }, false],
  [{ version: '0.6.0', retired_at: longAgo }, false],
  [{ version: '0.6.0', id: builtInProbeId }, false],
])('a probe with %j is outdated: %s', async (columns, outdated) => {
  await change(eu, columns)
  expect(await summaryOf({ ...eu, ...columns })).toMatchObject({ outdated })
})

test('probes are one location through what they share, also across pages', async () => {
  await change(eu, { asn: 64500 })
  await change(us, { asn: 64500, health: throughRelay('r.example') })
  await change(ap, { health: throughRelay('r.example') })
  expect((await get('probe-summaries?limit=1')).data).toMatchObject([
    { sending: 'relay', location: { name: 'ap + eu + us', probes: 3 } },
  ])
  expect((await summaryOf(us)).location.shared).toEqual([
    { trait: 'asn', value: '64500', probe_ids: [eu.id] },
    { trait: 'relay', value: 'r.example', probe_ids: [ap.id] },
  ])
  await change(us, { retired_at: longAgo })
  const { body: waiting } = await api.operator('POST', '/v1/probes', { name: 'new', region: 'eu' })
  expect((await summaryOf(eu)).location).toEqual({ name: 'eu', probes: 1, shared: [] })
  expect(await summaryOf(waiting)).toMatchObject({ status: 'pending', location: null, sending: null })
})

test("a server's outage is not held against a probe, and no tests are no rate", async () => {
  expect(await summaryOf(eu)).toMatchObject({ monitors: null, last_day: null, hours: [] })
  const dead = await addMonitor('dead')
  const walled = await addMonitor('walled')
  for (const probe of [eu, us]) {
    await addTests(api.admin, probe, [dead], 'refused', [probe === eu ? 200 : 180])
    await addTests(api.admin, probe, [dead], 'ok', [170, 25 * 60])
  }
  await addTests(api.admin, eu, [walled], 'blocked', [300])
  await addTests(api.admin, us, [walled], 'slow', [290])
  await addTests(api.admin, ap, [walled], 'not_run', [5])
  await countTests(api.database)
  const { monitors, last_day, hours } = await summaryOf(eu)
  expect([monitors, hours.length]).toEqual([2, 24])
  expect(last_day).toMatchObject({ passed: 1, failed: 2, failed_here: 1, pass_rate: 1 / 3, complete: true })
  expect(last_day.p50_ms).toBeCloseTo(900, -2)
  expect((await summaryOf(us)).last_day).toMatchObject({ passed: 2, failed: 1, failed_here: 0 })
  expect((await summaryOf(ap)).last_day).toMatchObject({ not_run: 1, pass_rate: null, p50_ms: null })
})

test.for(['added', 'assigned'])('a probe is not blamed for outages before another was %s', async (how) => {
  const monitor = await addMonitor('alone')
  const [{ minute }] = await api.admin<Json>`select extract(minute from now())::int as minute`
  const at = (...minutes: number[]) => minutes.map((past) => 180 + minute - past)
  await addTests(api.admin, eu, [monitor], 'refused', how === 'added' ? at(5, 10, 40) : at(5, 10))
  await addTests(api.admin, eu, [monitor], 'ok', at(15, 42))
  if (how === 'added') await change(us, { enrolled_at: Date.now() - (136 + minute) * 60_000 })
  await addTests(api.admin, us, [monitor], 'ok', at(46, 56))
  await addTests(api.admin, eu, [monitor], 'blocked', at(52))
  await countTests(api.database)
  expect((await summaryOf(eu)).last_day).toMatchObject({ failed_here: 1 })
})

test('a late result reopens its hour, and counts once', async () => {
  const monitor = await addMonitor('late')
  const passed = async () => {
    await countTests(api.database)
    return (await summaryOf(eu)).last_day.passed
  }
  expect(await passed()).toBe(0)
  await addTests(api.admin, eu, [monitor], 'ok', [1, 600])
  expect(await passed()).toBe(1)
  while (await rollUpNext(api));
  expect([await passed(), await passed()]).toEqual([2, 2])
})

test('an hour whose count always fails stops neither the other hours nor the figures', async () => {
  await addTests(api.admin, eu, [await addMonitor('odd')], 'ok', [600])
  await api.admin`
    alter table probe_hours add constraint broken
    check (counted_at is null or start_at <> date_trunc('hour', counted_at) - interval '2 hours')`
  onTestFinished(async () => {
    await api.admin`alter table probe_hours drop constraint broken`
  })
  await countTests(api.database)
  expect((await summaryOf(eu)).last_day).toMatchObject({ passed: 1, complete: false })
})

test('a coordinator does not wait for the count of another', async () => {
  await api.admin.begin(async (sql) => {
    await lockCounting(sql)
    await countTests(api.database)
  })
  expect((await summaryOf(eu)).counted_at).toBeNull()
})

test('the monitors that fail only there are paged, and leave when they pass', async () => {
  const monitors = []
  for (const name of ['one', 'two', 'wider', 'starting', 'mended']) monitors.push(await addMonitor(name))
  const [one, two, wider, starting, mended] = monitors
  await addTests(api.admin, eu, [one, two, wider, mended], 'refused', [20, 3])
  await addTests(api.admin, us, monitors, 'ok', [10])
  await addTests(api.admin, ap, [wider], 'refused', [15])
  await addTests(api.admin, eu, [starting], 'refused', [3])
  await addTests(api.admin, eu, [mended], 'ok', [2])
  await countTests(api.database)
  expect((await summaryOf(eu)).failing_monitors).toBe(2)
  expect((await summaryOf(us)).failing_monitors).toBe(0)
  const path = `probes/${eu.id}/failing-monitors?limit=1`
  const first = await get(path)
  expect(first.data).toMatchObject([{ name: 'two', customer_name: 'Acme', outcome: 'refused' }])
  const last = { data: [{ name: 'one' }], next_cursor: null }
  expect(await get(`${path}&cursor=${first.next_cursor}`)).toMatchObject(last)
  await api.operator('DELETE', `/v1/monitors/${two.id}`)
  expect(await get(path)).toMatchObject(last)
})

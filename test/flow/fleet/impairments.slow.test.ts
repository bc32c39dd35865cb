/** A probe that is lost or cannot test: where its monitors go, and what the operator is told. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import type { PeerMx } from '../../../common/wire/peers.ts'
import type { Abilities, Health } from '../../../common/wire/results.ts'
import { reviewAssignments } from '../../../coordinator/flow/fleet/assign.ts'
import { takeHealth } from '../../../coordinator/flow/fleet/health.ts'
import { readReadiness } from '../../../coordinator/flow/operations/readiness.ts'
import { noteClock } from '../../../coordinator/store/fleet/probe-link.ts'
import { testSetup } from '../../support/coordinator/api.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { testKeys } from '../../support/coordinator/settings.ts'
import { type ClockedDatabase, clockedDatabase } from '../../support/database/clock.ts'
import { healthy } from '../../support/probe/probe-parts.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { reviewInstallation } from '../../support/warnings/installation.ts'

let own: ClockedDatabase
let monitor: WatchedMonitor
let nowMs: number
/** By region. A probe without an entry is offline. */
let reports: Record<string, Partial<Health>>

const abilities: Abilities = { return_mail: true, relay: null, relay_problem: null, port_25: 'open' }
const fullDisk = { storage_problem: 'full' } as const

beforeAll(async () => {
  own = await clockedDatabase()
})
afterAll(() => own?.drop())
beforeEach(async () => {
  nowMs = Date.now()
  await own.setClock(nowMs)
  await own.admin.unsafe(`
    delete from pages; delete from findings; update probes set retired_at = now(), name = id;
    update monitors set deleted_at = now(), assign_at = null, short_among = null`)
  monitor = await WatchedMonitor.create(own, {
    regions: ['eu', 'us'],
    settings: { timeout_s: 30, slow_s: 10 },
  })
  await own.admin`update monitors set assign_at = now() where id = ${monitor.id}`
  reports = {}
  for (const region of ['eu', 'us']) {
    await settle(region)
    await monitor.report(region, [{ outcome: 'ok', agoS: 1230 }])
  }
  await after(10)
})

async function settle(region: string): Promise<void> {
  await own.admin`
    update probes set name = region, connected_at = now() - interval '1 day'
    where id = ${monitor.probe(region).id}`
  reports[region] = {}
}

async function addSpare(): Promise<void> {
  await monitor.addProbe('ap')
  await settle('ap')
}

/** Returns the SMS of that time. */
async function after(seconds: number, stepS = seconds > 100 ? 60 : 10): Promise<string[]> {
  const fromMs = nowMs
  while (nowMs < fromMs + seconds * 1000) {
    nowMs += stepS * 1000
    await own.setClock(nowMs)
    await own.admin`update coordinators set seen_at = now()`
    for (const [region, report] of Object.entries(reports))
      await takeHealth(own.admin, monitor.probe(region).id, {
        ...healthy,
        version: '1.0.0',
        abilities,
        ...report,
      })
    await reviewAssignments(monitor.context)
    while (await assignNext(monitor.context));
    await reviewInstallation({ ...monitor.context, setup: testSetup() })
  }
  const rows = await own.admin`select text from pages where created_at > ${fromMs} order by created_at, text`
  return rows.map(({ text }) => text.replace(/\. Ack Code \w{4}$/, ''))
}

async function placed(): Promise<string[]> {
  const rows = await own.admin`
    select region from assignments a join probes p on p.id = a.probe_id
    where monitor_id = ${monitor.id} and last_slot is null order by 1`
  return rows.map(({ region }) => region)
}

async function readiness(id: string) {
  const context = { ...monitor.context, rootKey: '', secretKeys: testKeys, setup: testSetup() }
  return (await readReadiness(context)).items.find((item) => item.id === id)
}

const sees = (peers: Record<string, PeerMx>): Partial<Health> => ({
  traffic: { mail_ago_s: null, port_25_ago_s: Object.values(peers).includes('answered') ? 0 : 900 },
  peer_checks: {
    port_25: Object.values(peers).includes('answered') ? 'passed' : 'stopped',
    inbox: null,
    peers: Object.entries(peers).map(([region, mx]) => ({
      probe_id: monitor.probe(region).id,
      mx,
      for_s: 60,
    })),
  },
})

test('a lost probe that costs a quorum is one fault, after a minute', async () => {
  await WatchedMonitor.create(own, { beside: monitor, regions: ['eu', 'us'] })
  await WatchedMonitor.create(own, { beside: monitor, regions: ['eu', 'us'], settings: { quorum: 1 } })
  delete reports.eu
  expect(await after(70)).toEqual(['MAILSCOUT FAULT Probe eu: It is offline. 2 monitors lost their quorum'])
  expect(await after(420)).toEqual([])
})

test('a lost probe that another replaces is a fault only after five minutes', async () => {
  await addSpare()
  delete reports.eu
  expect(await after(300)).toEqual([])
  expect(await after(120)).toEqual(['MAILSCOUT FAULT Probe eu: It is offline'])
})

test('probes that have yet to reconnect after a coordinator restart are no fault', async () => {
  nowMs += 600_000
  await own.admin`update coordinators set started_at = ${nowMs}`
  reports = {}
  expect(await after(30)).toEqual([])
  reports = { eu: {}, us: {} }
  expect(await after(420)).toEqual([])
})

test('a probe with a full disk is replaced at once', async () => {
  await addSpare()
  reports.eu = fullDisk
  await after(10)
  expect(await placed()).toEqual(['ap', 'us'])
  expect(await readiness('impaired_probes')).toMatchObject({
    status: 'warning',
    finding: 'eu: Its disk is full.',
  })
})

test('a full disk and the crash that follows are one fault', async () => {
  reports.eu = fullDisk
  expect(await after(10)).toEqual([
    'MAILSCOUT FAULT Probe eu: Its disk is full. 1 monitor lost its quorum. Free some space in its DATA_DIR',
  ])
  delete reports.eu
  expect(await after(420)).toEqual([])
  reports.eu = {}
  expect(await after(120)).toEqual(['MAILSCOUT FAULT OVER Probe eu'])
})

test('the SMS keeps the reason and the number beside the longest name', async () => {
  const { id } = monitor.probe('eu')
  await own.admin`update probes set name = ${'Frankfurt '.repeat(12)} where id = ${id}`
  delete reports.eu
  await noteClock(own.admin, id, -300_000)
  expect(await after(10)).toEqual([
    expect.stringMatching(/Probe Fra.*rt: Its clock is 5 min ahead\. 1 monitor lost its quorum/),
  ])
})

test('a return domain that is not in DNS is a fault of that inbox', async () => {
  reports = { eu: sees({ us: 'answered' }), us: sees({ eu: 'not_found' }) }
  expect(await after(420)).toEqual([
    'MAILSCOUT FAULT Inbox of eu: Its return domain has no MX or A record. 1 monitor lost its quorum. ' +
      'Publish the DNS records on its page',
  ])
  expect(await readiness('inboxes')).toMatchObject({ status: 'failing' })
})

async function blockPort(more: Partial<Health> = {}): Promise<void> {
  await addSpare()
  reports = {
    eu: { ...sees({ us: 'silent', ap: 'silent' }), ...more },
    us: sees({ eu: 'answered', ap: 'answered' }),
    ap: sees({ eu: 'answered', us: 'answered' }),
  }
}

test('a probe with a blocked port is replaced once the replacement has passed', async () => {
  await blockPort()
  await after(60)
  expect([await placed(), await monitor.askedRegions()]).toEqual([['eu', 'us'], ['ap']])
  await monitor.report('ap', [{ outcome: 'ok', agoS: -65, ...(await monitor.job('ap')) }])
  await after(10)
  expect(await placed()).toEqual(['ap', 'us'])
})

test('a blocked port is not blamed on the forward mailbox, even after the repair', async () => {
  const stale = { forward_mailbox_problem: 'A control message was not delivered: timed out' }
  await blockPort(stale)
  expect(await after(420)).toEqual([
    'MAILSCOUT FAULT Port 25 of eu: Its outgoing port 25 is blocked. Have it opened, or use a relay',
  ])
  reports.eu = { ...sees({ us: 'answered' }), ...stale }
  expect(await after(480)).toEqual(['MAILSCOUT FAULT OVER Port 25 of eu'])
})

test('a blocked port is no fault of a probe that does not need it', async () => {
  await blockPort({ abilities: { ...abilities, relay: 'relay.example' } })
  expect(await after(420)).toEqual([])
  expect(await placed()).toEqual(['eu', 'us'])
  expect(await readiness('outgoing_mail')).toMatchObject({ status: 'ok' })
})

test('readiness names the probes that a quorum depends on, until there is a spare that can test', async () => {
  const advice = { status: 'ok', suggestion: true, finding: expect.stringContaining('eu (1 monitor) or us') }
  expect(await readiness('spare_locations')).toMatchObject(advice)
  await addSpare()
  reports.ap = { abilities: { ...abilities, return_mail: false } }
  await after(10)
  expect(await readiness('spare_locations')).toMatchObject(advice)
  reports.ap = {}
  await after(10)
  expect(await readiness('spare_locations')).toMatchObject({ status: 'ok', suggestion: false })
})

test.each([
  [{}, 'Results of eu: It is connected, but has no usable results. 1 monitor lost its quorum'],
  [
    { abilities: { ...abilities, relay: 'relay.example', relay_problem: '535 wrong password' } },
    'Relay of eu: It cannot send, so 1 monitor lost its quorum: "535 wrong password"',
  ],
])('a probe without results that reports %j is one fault', async (report, text) => {
  const laterS = 3 * 3600
  await after(laterS, laterS)
  reports.eu = report
  expect(await monitor.report('us', [{ outcome: 'ok', cause: 'open', attempt: 2, agoS: -laterS }])).toEqual(
    [],
  )
  await own.admin`update monitor_states set judge_at = now() where monitor_id = ${monitor.id}`
  await monitor.evaluate()
  expect(await after(10)).toEqual([`MAILSCOUT FAULT ${text}`])
  expect(await after(420)).toEqual([])
})

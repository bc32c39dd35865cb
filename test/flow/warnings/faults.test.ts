/** The operator hears once of each lasting fault of the installation, and of its end. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { diskFilling } from '../../../coordinator/core/warnings/kinds/installation/disk.ts'
import { referenceSilent } from '../../../coordinator/core/warnings/kinds/installation/reference.ts'
import type { SetupFacts } from '../../../coordinator/flow/monitors/installation.ts'
import { testSetup } from '../../support/coordinator/api.ts'
import { reportBackups } from '../../support/coordinator/backups.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { type ClockedDatabase, clockedDatabase } from '../../support/database/clock.ts'
import { bareFacts, readyFacts } from '../../support/samples/readiness-samples.ts'
import { addProbe } from '../../support/samples/records.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { reviewInstallation } from '../../support/warnings/installation.ts'

let own: ClockedDatabase
let nowMs = Date.UTC(2026, 10, 23)
let offline: string[]
let setup: SetupFacts
let operatorPhone: string | null

beforeAll(async () => {
  own = await clockedDatabase()
  for (const region of ['eu', 'us', 'ap']) await addProbe(own.admin, region, `${region}-1`)
})
afterAll(() => own?.drop())
beforeEach(async () => {
  await own.admin.unsafe(
    'delete from findings; update probes set health = null, retired_at = null, drained_until = null',
  )
  offline = []
  setup = testSetup()
  operatorPhone = '+61491570000'
})

/** Two coordinators look every minute, and only the first has `setup`. Returns the new messages. */
async function after(minutes: number): Promise<string[]> {
  const context = { ...new WatchedMonitor(own).context, settings: testSettings({ operatorPhone }) }
  const fromMs = nowMs
  for (let minute = 0; minute < minutes; minute++) {
    nowMs += minuteMs
    await own.setClock(nowMs)
    await own.admin`update probes set last_seen_at = coalesce(case when region = any(${offline}::text[])
      then least(last_seen_at, now() - interval '1 min') end, now())`
    await reviewInstallation({ ...context, setup })
    await reviewInstallation({ ...context, setup: testSetup() })
  }
  const rows = await own.admin`select text from pages where created_at > ${fromMs} order by created_at, text`
  return rows.map(({ text }) => text)
}

test('each lost probe is reported after five minutes, once, and so is its return', async () => {
  offline = ['eu']
  expect(await after(5)).toEqual([])
  offline = ['eu', 'us']
  expect(await after(1)).toEqual(['MAILSCOUT FAULT Probe eu-1: It is offline'])
  expect(await after(10)).toEqual(['MAILSCOUT FAULT Probe us-1: It is offline'])
  offline = ['us']
  expect(await after(3)).toEqual(['MAILSCOUT FAULT OVER Probe eu-1'])
  await own.admin`update probes set retired_at = now() where region = 'us'`
  offline = ['eu']
  expect(await after(6)).toEqual([
    'MAILSCOUT FAULT OVER Probe us-1',
    'MAILSCOUT FAULT Probe eu-1: It is offline',
  ])
})

test('a drained probe is reported only if it is still offline after the drain', async () => {
  await own.admin`update probes set drained_until = ${nowMs + 10 * minuteMs} where region = 'eu'`
  offline = ['eu']
  expect(await after(14)).toEqual([])
  expect(await after(1)).toEqual(['MAILSCOUT FAULT Probe eu-1: It is offline'])
  await own.admin`update probes set drained_until = ${nowMs + 10 * minuteMs} where region = 'eu'`
  expect(await after(3)).toEqual([])
  offline = []
  expect(await after(2)).toEqual(['MAILSCOUT FAULT OVER Probe eu-1'])
})

test('a shorter fault sends nothing, even around an hour without a coordinator', async () => {
  offline = ['eu']
  await after(4)
  nowMs += 60 * minuteMs
  expect(await after(4)).toEqual([])
  offline = []
  expect(await after(3)).toEqual([])
})

test('a failing backup is over only when one succeeds, not after a restart', async () => {
  const maker = '01936a00-0001-7000-8000-000000000001'
  await own.admin`insert into coordinators (id, started_at, seen_at) values (${maker}, now(), '9999-01-01')`
  await own.admin`update backup_state set maker_id = ${maker}`
  await reportBackups(own.admin, { problem: 'the disk is full', was_tried: true })
  expect(await after(6)).toEqual(['MAILSCOUT FAULT Daily backup: It failed: "the disk is full"'])
  await reportBackups(own.admin, { problem: null, was_tried: false })
  expect(await after(6)).toEqual([])
  await reportBackups(own.admin, { problem: null, was_tried: true })
  expect(await after(2)).toEqual(['MAILSCOUT FAULT OVER Daily backup'])
})

test('a broken inbox is not over because its probe goes offline', async () => {
  await own.admin`update probes set health = '{"inbox_ok": false, "inbox_detail": "login failed"}' where region = 'eu'`
  expect(await after(6)).toEqual(['MAILSCOUT FAULT Inbox of eu-1: It cannot receive mail: "login failed"'])
  offline = ['eu']
  expect(await after(6)).toEqual(['MAILSCOUT FAULT Probe eu-1: It is offline'])
})

test('a destination that is added later gets the fault, and an undelivered report is repeated', async () => {
  operatorPhone = null
  offline = ['eu']
  expect(await after(7)).toEqual([])
  operatorPhone = '+61491570000'
  expect(await after(1)).toHaveLength(1)
  await own.admin`update pages set state = 'failed'`
  nowMs += 58 * minuteMs
  expect(await after(1)).toEqual([])
  expect(await after(1)).toHaveLength(1)
})

test.each([
  [100, [{ facts: { text: expect.stringContaining('100 MB free') } }], false],
  [220, [], false],
  [300, [], true],
])('a disk with %i MB free is a fault, keeps one open, or ends it', (freeMb, found, isOver) => {
  const disk = {
    folder: '/data',
    free_bytes: freeMb * 1e6,
    weeks: [],
    rollup_bytes: 0,
    began_ms: null,
    retention_days: 90,
  }
  expect(diskFilling.observe({ ...bareFacts, disk })).toMatchObject(found)
  expect(diskFilling.isOver({ key: '', name: '', text: '' }, { ...bareFacts, disk })).toBe(isOver)
})

test('a silent reference server is a fault, unless the relays explain it', () => {
  const faultsWith = (relay_problem: string | null) => {
    const probes = readyFacts.probes.map((probe) => ({
      ...probe,
      abilities: { relay: 'smtp.relay.example', relay_problem, port_25: 'blocked' },
      impairments: relay_problem === null ? [] : ['relay_failing' as const],
      selfChecks: probe.selfChecks.map((selfCheck) => ({ ...selfCheck, returned: false })),
    }))
    return referenceSilent.observe({ ...readyFacts, probes })
  }
  expect(referenceSilent.observe(readyFacts)).toEqual([])
  expect(faultsWith(null)).toHaveLength(1)
  expect(faultsWith('login failed')).toEqual([])
})

test('of several coordinators at once, one sends a fault', async () => {
  offline = ['eu']
  await after(5)
  await own.admin`update findings set since = since - interval '1 min'`
  const context = { ...new WatchedMonitor(own).context, settings: testSettings({ operatorPhone }), setup }
  await Promise.all([1, 2, 3].map(() => reviewInstallation(context)))
  expect(await own.admin`select from pages where finding_id in (select id from findings)`).toHaveLength(1)
})

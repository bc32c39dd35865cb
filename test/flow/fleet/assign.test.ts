/**
 * Which probes test a monitor as probes are added or go offline and the monitor changes. Overlaps are
 * allowed, gaps are not.
 */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { slotStartMs } from '../../../common/timetable.ts'
import type { Abilities } from '../../../common/wire/results.ts'
import { oldestVersion } from '../../../common/wire/versions.ts'
import { reviewAssignments } from '../../../coordinator/flow/fleet/assign.ts'
import { takeHealth } from '../../../coordinator/flow/fleet/health.ts'
import { deleteMonitors } from '../../../coordinator/store/monitors/monitors.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { recordingLogger } from '../../support/probe/probe-parts.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

type Held = {
  id: string
  region: string
  generation: number
  phase_ms: number
  epoch_ms: number
  first_slot: number
  last_slot: number | null
  period_s: number
}

let own: TestDatabase
let monitor: WatchedMonitor
beforeAll(async () => {
  own = await freshDatabase()
})
beforeEach(async () => {
  // Exclude the probes and monitors of earlier tests.
  await own.admin`update probes set retired_at = now()`
  await own.admin`update monitors set deleted_at = now(), assign_at = null`
})
afterAll(() => own?.drop())

const held = async (): Promise<Held[]> => [
  ...(await own.admin<Held[]>`
    select a.id, p.region, generation, phase_ms, epoch_ms, first_slot, last_slot,
      (plan->>'period_s')::int as period_s
    from assignments a join probes p on p.id = a.probe_id where monitor_id = ${monitor.id}
    order by phase_ms, a.id`),
]
const status = async () => (await held()).filter((assignment) => assignment.last_slot === null)

async function assign(context = monitor.context): Promise<number> {
  await reviewAssignments(context)
  let count = 0
  while (await assignNext(context)) count += 1
  return count
}

const silentFor = (region: string, seconds: number) =>
  own.admin`update probes set last_seen_at = now() - ${`${seconds} seconds`}::interval
    where id = ${monitor.probe(region).id}`

/** A monitor that is not assigned to any probe. */
const unassigned = async (regions: string[], vantages: number) => {
  monitor = await WatchedMonitor.create(own, {
    regions: [],
    settings: { vantages, quorum: Math.min(2, vantages) },
  })
  for (const region of regions) await monitor.addProbe(region)
  await own.admin`update monitors set assign_at = now() where id = ${monitor.id}`
}

describe('a new monitor', () => {
  test('is assigned to probes in distinct regions, evenly spread, each of which tests at once', async () => {
    await unassigned(['eu', 'us', 'ap'], 3)
    await assign()
    const assignments = await status()
    expect(assignments.map(({ phase_ms }) => phase_ms)).toEqual([0, 1_200_000, 2_400_000])
    expect(new Set(assignments.map(({ region }) => region)).size).toBe(3)
    expect(await monitor.askedRegions()).toHaveLength(3)
    expect(await assign()).toBe(0)
  })

  test('with too few probes is assigned to one that joins later, and is not retried in the meantime', async () => {
    await unassigned(['eu', 'us'], 3)
    await assign()
    expect(await status()).toHaveLength(2)
    expect(await assign()).toBe(0)
    await monitor.addProbe('ap')
    expect(await assign()).toBe(1)
    expect((await status()).map(({ phase_ms }) => phase_ms)).toEqual([0, 1_200_000, 2_400_000])
    expect(await held()).toHaveLength(3)
  })
})

describe("a probe's abilities", () => {
  const report = (region: string, abilities: Partial<Abilities>) =>
    takeHealth(own.admin, monitor.probe(region).id, {
      version: oldestVersion,
      inbox_ok: true,
      inbox_detail: '',
      spool_depth: 0,
      tests_running: 0,
      clock_offset_ms: null,
      clock_error_ms: null,
      abilities: { return_mail: true, relay: null, relay_problem: null, port_25: 'unknown', ...abilities },
    })
  const regions = async () => {
    await assign()
    return (await status()).map(({ region }) => region).sort()
  }
  beforeEach(async () => {
    await unassigned(['eu', 'us', 'ap'], 3)
    await own.admin`update monitors set target = '{"address": "scout@acme.example"}' where id = ${monitor.id}`
  })

  test('a probe loses its round trips while it has no return address or no port 25, and then gets them back', async () => {
    expect(await regions()).toEqual(['ap', 'eu', 'us'])
    await report('eu', { return_mail: false })
    await report('us', { port_25: 'blocked' })
    expect(await regions()).toEqual(['ap'])
    await report('us', { port_25: 'blocked', relay: 'relay.example' })
    expect(await regions()).toEqual(['ap', 'us'])
  })

  test('no monitor is left untested because port 25 seems blocked everywhere', async () => {
    for (const region of ['eu', 'us']) await report(region, { port_25: 'blocked' })
    await report('ap', { return_mail: false })
    expect(await regions()).toEqual(['eu', 'us'])
  })

  test('probes that share a relay count as one location', async () => {
    await own.admin`update monitors set vantages = 2 where id = ${monitor.id}`
    const [first = '', second = ''] = await regions()
    for (const region of [first, second]) await report(region, { relay: 'relay.example' })
    expect((await regions()).filter((region) => region === first || region === second)).toHaveLength(1)
  })
})

describe('an offline probe', () => {
  test("is replaced after 60 s without changing the others, and its assignment ends only after its successor's begins", async () => {
    await unassigned(['eu', 'us'], 2)
    await assign()
    const before = await status()
    await monitor.addProbe('ap')
    await silentFor('us', 50)
    await assign()
    expect(await status()).toEqual(before)
    await silentFor('us', 61)
    const { logger, lines } = recordingLogger()
    expect(await assign({ ...monitor.context, logger })).toBe(1)
    expect(lines.find(({ msg }) => msg === 'assigned')).toMatchObject({
      given_to: [monitor.probe('ap').id],
      taken_from: [monitor.probe('us').id],
    })

    const after = await held()
    const eu = before.find(({ region }) => region === 'eu')
    expect(after).toContainEqual(eu)
    const [successor] = after.filter(({ region }) => region === 'ap')
    const [predecessor] = after.filter(({ region }) => region === 'us')
    if (successor === undefined || predecessor === undefined) throw new Error('nobody was replaced')
    expect(successor.phase_ms).toBe(predecessor.phase_ms)
    expect(slotStartMs(successor, successor.first_slot)).toBeLessThanOrEqual(
      slotStartMs(predecessor, predecessor.last_slot ?? 0),
    )
  })

  test('keeps its assignment if there is no replacement, because it may still be testing', async () => {
    await unassigned(['eu', 'us'], 2)
    await assign()
    await silentFor('us', 3600)
    expect(await assign()).toBe(0)
    expect(await status()).toHaveLength(2)
  })
})

describe('a changed monitor', () => {
  test('gets a new generation, whose first tests come before the last ones of the old generation', async () => {
    await unassigned(['eu', 'us'], 2)
    await assign()
    await own.admin`update monitors set generation = 2, period_s = 600, assign_at = now()
      where id = ${monitor.id}`
    await assign()
    const all = await held()
    const nowMs = Date.now()
    for (const old of all.filter(({ generation }) => generation === 1)) {
      const successors = all.filter((next) => next.generation === 2 && next.region === old.region)
      expect(successors).toMatchObject([{ last_slot: null, period_s: 600 }])
      expect(slotStartMs(old, old.last_slot ?? 0)).toBeGreaterThanOrEqual(nowMs)
      for (const next of successors) expect(slotStartMs(next, next.first_slot)).toBeLessThan(nowMs + 600_000)
    }
  })

  test('with a longer interval keeps the old schedule until the first test of the new one', async () => {
    await unassigned(['eu', 'us'], 2)
    await assign()
    await own.admin`update monitors set generation = 2, period_s = 86400, assign_at = now()
      where id = ${monitor.id}`
    await assign()
    const all = await held()
    for (const next of all.filter(({ generation }) => generation === 2)) {
      const [old] = all.filter(({ generation, region }) => generation === 1 && region === next.region)
      if (old === undefined) throw new Error(`${next.region} had no assignment before`)
      expect(slotStartMs(old, old.last_slot ?? 0)).toBeGreaterThanOrEqual(slotStartMs(next, next.first_slot))
    }
  })

  test('with a new target stops testing the old one, and tests the new one at once', async () => {
    await unassigned(['eu', 'us'], 2)
    await assign()
    expect(await monitor.askedRegions()).toHaveLength(2)
    await own.admin`update monitors set generation = 2, target_generation = 2, assign_at = now()
      where id = ${monitor.id}`
    await assign()
    const all = await held()
    const nowMs = Date.now()
    for (const old of all.filter(({ generation }) => generation === 1)) {
      expect(slotStartMs(old, old.last_slot ?? 0)).toBeLessThanOrEqual(nowMs)
      const [next] = all.filter(({ generation, region }) => generation === 2 && region === old.region)
      expect(next?.first_slot).toBe((old.last_slot ?? 0) + 1)
    }
    expect(await monitor.askedRegions()).toHaveLength(4)
    await own.admin`update monitors set generation = 3, assign_at = now() where id = ${monitor.id}`
    await assign()
    expect(await monitor.askedRegions()).toHaveLength(4)
  })

  test('that is deleted stops at once on all probes', async () => {
    await unassigned(['eu', 'us'], 2)
    await assign()
    await deleteMonitors(monitor.sql, [{ customer_id: monitor.customerId, id: monitor.id }])
    await assign()
    expect(await status()).toEqual([])
    const nowMs = Date.now()
    for (const ended of await held())
      expect(slotStartMs(ended, ended.last_slot ?? 0)).toBeLessThanOrEqual(nowMs)
  })
})

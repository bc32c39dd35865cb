import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { shareFailureDomain } from '../../../coordinator/core/evaluation/failure-domain.ts'
import {
  type Candidate,
  chooseLocations,
  fillPositions,
  type Holder,
  phaseMs,
} from '../../../coordinator/core/fleet/placement.ts'

const candidate = (id: string, region: string, healthy = true) => ({
  probe_id: id,
  healthy,
  domain: { region, asn: null, return_domain: `${id}.example` },
})

const regions = ['eu', 'us', 'ap', 'sa', 'af']
const probes = fc
  .uniqueArray(
    fc.record({
      n: fc.integer({ min: 0, max: 30 }),
      region: fc.constantFrom(...regions),
      healthy: fc.boolean(),
    }),
    {
      selector: ({ n }) => n,
      maxLength: 12,
    },
  )
  .map((drawn) => drawn.map(({ n, region, healthy }) => candidate(`probe-${n}`, region, healthy)))
const monitorId = fc.uuid()
const distinctRegions = (chosen: readonly Candidate[]) =>
  new Set(chosen.map(({ domain }) => domain.region)).size
const byId = (all: readonly Candidate[], holders: readonly Holder[]) =>
  holders.flatMap(({ probe_id }) => all.filter((candidate) => candidate.probe_id === probe_id))

describe('choosing locations', () => {
  test('uses every distinct region before a second probe from the same one', async () => {
    await fc.assert(
      fc.property(monitorId, probes, fc.integer({ min: 1, max: 5 }), (id, all, count) => {
        const chosen = chooseLocations(id, all, count)
        expect(chosen).toHaveLength(Math.min(count, all.length))
        expect(distinctRegions(chosen)).toBe(Math.min(count, distinctRegions(all)))
      }),
    )
  })

  test('does not depend on the order of the candidates', async () => {
    await fc.assert(
      fc.property(monitorId, probes, fc.integer({ min: 1, max: 5 }), (id, all, count) => {
        expect(chooseLocations(id, all.toReversed(), count)).toEqual(chooseLocations(id, all, count))
      }),
    )
  })

  test('spreads monitors over the probes of a region', () => {
    const all = ['a', 'b', 'c', 'd'].map((id) => candidate(id, 'eu'))
    const chosen = Array.from({ length: 400 }, (_, n) => chooseLocations(`monitor-${n}`, all, 1)[0]?.probe_id)
    for (const { probe_id } of all) expect(chosen.filter((id) => id === probe_id).length).toBeGreaterThan(60)
  })

  test('phases are spread evenly over the interval', () => {
    expect([0, 1, 2].map((index) => phaseMs(1200, index, 3))).toEqual([0, 400_000, 800_000])
  })
})

describe('filling positions', () => {
  const fill = (id: string, count: number, holders: Holder[], all: ReturnType<typeof candidate>[]) =>
    fillPositions(id, count, holders, all)

  test('is idempotent, so no probe is moved needlessly', async () => {
    await fc.assert(
      fc.property(monitorId, probes, fc.integer({ min: 1, max: 5 }), (id, all, count) => {
        const first = fill(id, count, [], all)
        const second = fill(id, count, first, all)
        expect(fill(id, count, second, all)).toEqual(second)
        expect(second).toEqual(first)
      }),
    )
  })

  test('uses each position and each probe at most once, and no more than exist', async () => {
    await fc.assert(
      fc.property(monitorId, probes, probes, fc.integer({ min: 1, max: 5 }), (id, before, after, count) => {
        const filled = fill(id, count, fill(id, count, [], before), after)
        expect(new Set(filled.map(({ position }) => position)).size).toBe(filled.length)
        expect(new Set(filled.map(({ probe_id }) => probe_id)).size).toBe(filled.length)
        expect(filled.length).toBeLessThanOrEqual(count)
        const healthy = after.filter((candidate) => candidate.healthy)
        expect(filled.length).toBeGreaterThanOrEqual(Math.min(count, healthy.length))
      }),
    )
  })

  test('healthy probes in distinct regions keep their positions whatever else changes', async () => {
    await fc.assert(
      fc.property(
        monitorId,
        probes,
        probes,
        fc.integer({ min: 1, max: 5 }),
        (id, before, newcomers, count) => {
          const healthy = before.map((probe) => ({ ...probe, healthy: true }))
          const held = fill(id, count, [], healthy)
          const holding = byId(healthy, held)
          const distinct = held.filter(
            (_, i) =>
              !holding.some(
                (other, j) =>
                  j !== i &&
                  other !== undefined &&
                  shareFailureDomain(other.domain, holding[i]?.domain ?? other.domain),
              ),
          )
          const others = newcomers.filter(
            ({ probe_id }) => !healthy.some((probe) => probe.probe_id === probe_id),
          )
          const after = fill(id, count, held, [...others, ...healthy])
          for (const holder of distinct) expect(after).toContainEqual(holder)
        },
      ),
    )
  })

  test('an offline probe is replaced by a healthy one, and keeps its position if there is none', () => {
    const held = [
      { probe_id: 'a', position: 0 },
      { probe_id: 'b', position: 1 },
    ]
    const a = candidate('a', 'eu')
    const lost = candidate('b', 'us', false)
    expect(fill('m', 2, held, [a, lost])).toEqual(held)
    expect(fill('m', 2, held, [a, lost, candidate('c', 'ap')])).toEqual([
      { probe_id: 'a', position: 0 },
      { probe_id: 'c', position: 1 },
    ])
  })

  test('a probe from a new region replaces one that shares its region with another', () => {
    const held = [
      { probe_id: 'a', position: 0 },
      { probe_id: 'b', position: 1 },
    ]
    const all = [candidate('a', 'eu'), candidate('b', 'eu'), candidate('c', 'us')]
    expect(fill('m', 2, held, all)).toEqual([
      { probe_id: 'a', position: 0 },
      { probe_id: 'c', position: 1 },
    ])
  })
})

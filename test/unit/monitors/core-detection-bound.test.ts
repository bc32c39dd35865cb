/**
 * The maximum time to alert in minutes, without the 30 s budget, and how it changes while locations are
 * offline.
 */

import { describe, expect, test } from 'vitest'
import type { ConfirmationMode } from '../../../coordinator/core/evaluation/evidence.ts'
import type { FailureDomain } from '../../../coordinator/core/evaluation/failure-domain.ts'
import { phaseMs } from '../../../coordinator/core/fleet/placement.ts'
import {
  activeLocations,
  boundS,
  type CurrentLocation,
  detectionBoundS,
  detectionBudgetS,
  type Timing,
} from '../../../coordinator/core/monitors/time-to-alert/detection-bound.ts'
import { boundMs, independentCount } from '../../sim/oracle.ts'
import { promptWorld } from '../../sim/sweep.ts'
import { sampleTimes } from '../../support/samples/sample-settings.ts'

const worst = (vantages: number, quorum: number, mode: ConfirmationMode) =>
  detectionBoundS({ ...sampleTimes, vantages, quorum, mode }) - detectionBudgetS

describe('the maximum time to alert', () => {
  test.each([
    // n, seed, fast, hedged
    [1, 40.5, 40.5, 40.5],
    [2, 30.5, 30.0, 22.0],
    [3, 27.2, 23.3, 18.7],
    [4, 25.5, 20.0, 17.0],
    [8, 23.0, 15.0, 14.5],
  ])('with %i locations is %d min (seed), %d (fast), %d (hedged)', (locations, seed, fast, hedged) => {
    const minutes = (mode: ConfirmationMode) =>
      Math.round((worst(locations, Math.min(2, locations), mode) / 60) * 10) / 10
    expect([minutes('seed'), minutes('fast'), minutes('hedged')]).toEqual([seed, fast, hedged])
  })

  test('with one location is under 41 min to the SMS', () => {
    expect(detectionBoundS({ ...sampleTimes, vantages: 1, quorum: 1, mode: 'seed' })).toBeLessThanOrEqual(
      41 * 60,
    )
  })

  test('with a short timeout, the alert delay after a rejection dominates', () => {
    const short = {
      ...sampleTimes,
      period_s: 300,
      timeout_s: 60,
      slow_s: 20,
      vantages: 3,
      quorum: 2,
      mode: 'hedged' as const,
    }
    expect(detectionBoundS(short) - detectionBudgetS).toBe(100 + 180)
    expect(detectionBoundS({ ...short, hard_confirm_s: 0 }) - detectionBudgetS).toBe(100 + 60 + 20)
  })

  test('a larger quorum waits for later scheduled tests, but never longer than a requested test takes', () => {
    expect(worst(3, 3, 'fast')).toBe(400 + 600 + 600)
    expect(worst(4, 3, 'fast')).toBe(300 + 600 + 600)
    expect(worst(8, 3, 'fast')).toBe(150 + 600 + 300)
    expect(worst(8, 3, 'hedged')).toBe(150 + 600 + 120)
    expect(worst(8, 3, 'seed')).toBe(worst(8, 2, 'seed'))
  })
})

const modes: ConfirmationMode[] = ['seed', 'fast', 'hedged']
const ownDomain = (index: number): FailureDomain => ({
  region: `region-${index}`,
  asn: 64501 + index,
  return_domain: `${index}.probe.example`,
})
/** A healthy location at its planned phase. */
const locationOf = (
  timing: Timing,
  index: number,
  changes: Partial<CurrentLocation> = {},
): CurrentLocation => ({
  start_ms: phaseMs(timing.period_s, index, timing.vantages),
  domain: ownDomain(index),
  lost: false,
  verdict: 'pass',
  ...changes,
})
const allOf = (timing: Timing, changes: (index: number) => Partial<CurrentLocation> = () => ({})) =>
  Array.from({ length: timing.vantages }, (_, index) => locationOf(timing, index, changes(index)))

describe('the maximum time to alert while some locations are offline', () => {
  const three = (mode: ConfirmationMode): Timing => ({ ...sampleTimes, vantages: 3, quorum: 2, mode })

  test.each([
    ['seed', 1660, 2060],
    ['fast', 1430, 2030],
    ['hedged', 1150, 1550],
  ] as const)('one of three is offline, %s: %i s becomes %i s', (mode, contract, now) => {
    const timing = three(mode)
    const status = allOf(timing, (index) => ({ lost: index === 1 }))
    expect(detectionBoundS(timing)).toBe(contract)
    expect(boundS(timing, activeLocations(allOf(timing)))).toBe(contract)
    expect(boundS(timing, activeLocations(status))).toBe(now)
  })

  test.each(['abstain', 'no_data'] as const)(
    'a location whose latest result is %s counts as offline',
    (verdict) => {
      const status = allOf(three('seed'), (index) => (index === 2 ? { verdict } : {}))
      expect(boundS(three('seed'), activeLocations(status))).toBe(2060)
    },
  )

  test.each(['slow', 'fail'] as const)(
    'a location whose latest result is %s counts as healthy',
    (verdict) => {
      const status = allOf(three('seed'), (index) => (index === 2 ? { verdict } : {}))
      expect(boundS(three('seed'), activeLocations(status))).toBe(1660)
    },
  )

  test('is undefined while the healthy locations are too few or not independent', () => {
    const timing = three('seed')
    expect(boundS(timing, [])).toBeNull()
    expect(boundS(timing, activeLocations(allOf(timing, (index) => ({ lost: index > 0 }))))).toBeNull()
    expect(boundS(timing, activeLocations(allOf(timing, () => ({ domain: ownDomain(0) }))))).toBeNull()
  })

  test('fewer probes than locations leave a gap where the others would be', () => {
    expect(boundS(three('seed'), activeLocations(allOf(three('seed')).slice(0, 2)))).toBe(2060)
  })

  test('a probe whose clock is behind starts late, and widens the gap by that much', () => {
    const status = allOf(three('seed'), (index) => (index === 1 ? { start_ms: 460_000 } : {}))
    expect(boundS(three('seed'), activeLocations(status))).toBe(1720)
  })

  test('is never shorter than the nominal time', () => {
    for (const subset of subsetsOf(8, 8))
      for (const mode of modes)
        for (const quorum of [2, 3]) {
          const timing = { ...sampleTimes, vantages: 8, quorum, mode }
          const now = boundS(timing, activeLocations(subset.map((index) => locationOf(timing, index))))
          if (now !== null) expect(now).toBeGreaterThanOrEqual(detectionBoundS(timing))
        }
  })
})

/** All sets of 1 to `max` numbers below `count`. */
function subsetsOf(count: number, max: number): number[][] {
  const all = Array.from({ length: 2 ** count }, (_, bits) =>
    Array.from({ length: count }, (_, index) => index).filter((index) => (bits >> index) & 1),
  )
  return all.filter(({ length }) => length >= 1 && length <= max)
}

describe("the simulator's independent oracle allows the same time", () => {
  const courses = modes.flatMap((mode) => [1, 2, 3].map((quorum) => ({ mode, quorum })))
  const timings = [
    { why: 'the sampleTimes', timing: sampleTimes },
    { why: 'a short timeout', timing: { ...sampleTimes, period_s: 300, timeout_s: 60, slow_s: 20 } },
  ]
  const places = [
    { where: 'each its own place', domainOf: ownDomain },
    {
      where: 'two in each region',
      domainOf: (index: number) => ({ ...ownDomain(index), region: `region-${index >> 1}` }),
    },
  ]
  const cases = courses.flatMap((course) =>
    timings.flatMap((of) => places.map((at) => ({ ...course, ...of, ...at }))),
  )

  test.each(cases)(
    '$mode, quorum $quorum, $why, $where: up to 4 of 8 locations',
    ({ mode, quorum, timing, domainOf }) => {
      const rules = { ...timing, vantages: 8, quorum, mode, open_period_s: 300 }
      const setting = promptWorld(rules)
      const probes = setting.probes.map((probe, index) => ({ ...probe, domain: domainOf(index) }))
      const subsets = subsetsOf(8, 4)
      expect(subsets).toHaveLength(162)
      for (const subset of subsets) {
        const status = allOf(rules, (index) => ({ domain: domainOf(index), lost: !subset.includes(index) }))
        const healthy = subset.map((index) => ({
          probeId: `probe-${index}`,
          startsMs: (index * rules.period_s * 1000) / 8,
        }))
        const allowed =
          independentCount(subset.map(domainOf)) < quorum
            ? null
            : boundMs({ ...setting, probes }, healthy) / 1000
        expect(boundS(rules, activeLocations(status)), `vantages ${subset}`).toBe(allowed)
      }
    },
  )
})

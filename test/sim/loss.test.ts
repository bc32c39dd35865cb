/** Partial loss, and the faults that resemble it, for a Quick monitor. */

import { describe, expect, test } from 'vitest'
import { dayMs, hourMs, minuteMs } from '../../common/durations.ts'
import { byLevel } from '../support/thorough.ts'
import { quickWorld, reportTimesMs, warningsPerDecade } from './loss-goals.ts'
import type { Trouble } from './setting.ts'

describe.each(byLevel({ gate: [3], all: [1, 3] }))('from %i locations', (locations) => {
  test('50 % loss is reported within an hour, in 95 % of runs', () => {
    expect(reportTimesMs(locations, 0.5, hourMs, 400).length).toBeGreaterThanOrEqual(380)
  })

  test('10 % loss is reported within a day, in 95 % of runs', () => {
    expect(reportTimesMs(locations, 0.1, dayMs, 60).length).toBeGreaterThanOrEqual(57)
  })

  test('0.1 % loss gives at most one warning in ten years', () => {
    expect(warningsPerDecade(locations, 0.001, 500)).toBeLessThanOrEqual(1)
  })

  type At = (fromMinute: number, minutes: number) => Pick<Trouble, 'fromMs' | 'toMs'>
  const often = (make: (minute: number) => Trouble) =>
    Array.from({ length: 12 }, (_, turn) => make(17 * turn))
  test.each<[string, (at: At) => Trouble[]]>([
    ['all mail 4 minutes late', (at) => [{ kind: 'slow', byMs: 4 * minuteMs, ...at(0, 240) }]],
    [
      'some mail 15 minutes late',
      (at) => often((minute) => ({ kind: 'slow', byMs: 15 * minuteMs, ...at(minute, 4) })),
    ],
    ['one interruption', (at) => [{ kind: 'mail', fault: 'swallowed', regions: null, ...at(0, 3) }]],
    ['one interruption that spares some mail', (at) => [{ kind: 'brownout', share: 0.6, ...at(0, 5) }]],
    [
      'three outages',
      (at) =>
        [0, 60, 120].map((minute) => ({
          kind: 'mail',
          fault: 'swallowed',
          regions: null,
          ...at(minute, 25),
        })),
    ],
    [
      'a probe that keeps crashing',
      (at) => often((minute) => ({ kind: 'crash', probe: 'probe-0', reboot: false, ...at(minute, 3) })),
    ],
    [
      'an inbox that keeps failing',
      (at) => often((minute) => ({ kind: 'inbox', probe: 'probe-0', loses: false, ...at(minute, 8) })),
    ],
  ])('%s is not loss', (_, troubles) => {
    for (let seed = 0; seed < byLevel({ gate: 2, all: 15 }); seed++) {
      const world = quickWorld(locations, seed)
      const { nowMs } = world.events
      const at: At = (from, minutes) => ({
        fromMs: nowMs + from * minuteMs,
        toMs: nowMs + (from + minutes) * minuteMs,
      })
      world.play(troubles(at), nowMs + dayMs)
      world.events.run(world.events.nowMs + hourMs, () => false)
      expect(world.coordinator.losses.warnings, `seed ${seed}`).toEqual([])
    }
  })
})

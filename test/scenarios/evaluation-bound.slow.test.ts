/**
 * Measures the maximum time to alert. The worst case is an outage that begins just after a scheduled test,
 * and there the formula is accurate to the second.
 */

import { describe, expect, test } from 'vitest'
import type { ConfirmationMode, MonitorRules } from '../../coordinator/core/evaluation/evidence.ts'
import {
  detectionBoundS,
  detectionBudgetS,
} from '../../coordinator/core/monitors/time-to-alert/detection-bound.ts'
import { defaultRules, type Setting } from '../support/evaluation/setting.ts'
import { Story } from '../support/evaluation/story.ts'
import { byLevel } from '../support/thorough.ts'

const modes: ConfirmationMode[] = ['seed', 'fast', 'hedged']
const courses = byLevel({ gate: [1, 2, 3], all: [1, 2, 3, 4, 8] }).flatMap((vantages) =>
  [2, 3]
    .filter((quorum) => vantages === 1 || quorum <= vantages)
    .flatMap((quorum) => modes.map((mode) => ({ vantages, quorum: Math.min(quorum, vantages), mode }))),
)

/** Seconds from the start of the outage to the incident. */
function detected(course: (typeof courses)[number], startS: number): number {
  const rules: Setting['rules'] = { quorum: course.quorum, mode: course.mode }
  const regions = Array.from({ length: course.vantages }, (_, n) => `region-${n}`)
  const story = new Story({ regions, rules, mail: (_, at) => (at >= startS ? 'lost' : 'ok') }).until(
    startS + 3600,
  )
  expect(story.opened.map(({ kind }) => kind)).toEqual(['down'])
  return (story.opened[0]?.at ?? Number.NaN) - startS
}

describe('the maximum time to alert', () => {
  test.each(courses)('$vantages locations, quorum $quorum, $mode: is met, and is tight', (course) => {
    const { period_s } = defaultRules
    const boundS = detectionBoundS({ ...defaultRules, ...course }) - detectionBudgetS
    // One second after a scheduled test, the next one is a whole gap away.
    const worst = detected(course, period_s + 1)
    expect(Math.abs(worst - (boundS - 1))).toBeLessThanOrEqual(2)
    for (let startS = period_s; startS < 2 * period_s; startS += byLevel({ gate: 397, all: 97 }))
      expect(detected(course, startS)).toBeLessThanOrEqual(boundS + 2)
  })
})

describe('an outage that begins while a single location is already failing', () => {
  const regions = ['eu', 'us', 'ap', 'sa', 'me', 'oc', 'in', 'ca']
  const timing = { period_s: 300, quorum: 2 }
  const alone = (outageAt: number, rules: Partial<MonitorRules>) =>
    new Story({
      regions,
      rules: { ...timing, ...rules },
      mail: (region, at) => (at >= outageAt || (region === 'me' && at >= 19 * 60) ? 'lost' : 'ok'),
    })

  // Passes from before the outage must not count against it, whenever the confirmation round for the single
  // location began.
  test.each(['seed', 'fast', 'hedged'] as const)('is detected within the maximum time in mode %s', (mode) => {
    for (let outageAt = 120 * 60; outageAt < 130 * 60; outageAt += byLevel({ gate: 104, all: 13 })) {
      const story = alone(outageAt, { mode }).until(160 * 60)
      const { rules } = story
      expect(story.opened.map(({ kind }) => kind)).toEqual(['down'])
      expect((story.opened[0]?.at ?? 0) - outageAt).toBeLessThanOrEqual(detectionBoundS({ ...rules }))
    }
  })
})

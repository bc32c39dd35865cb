/**
 * Service checks with nothing set, against a restart or an outage at any moment of the interval.
 */

import { describe, expect, test } from 'vitest'
import { deriveSettings } from '../../coordinator/core/monitors/settings/derive.ts'
import type { Fate } from '../support/evaluation/setting.ts'
import { Story } from '../support/evaluation/story.ts'
import { byLevel } from '../support/thorough.ts'

const level = { vantages: 5, quorum: 2, mode: 'hedged', period_min_s: 5 } as const
const stepS = byLevel({ gate: 12, all: 3 })
const startsS = Array.from({ length: 60 / stepS }, (_, index) => 120 + stepS * index).concat(121, 179)

describe.each([[['eu']], [['eu', 'us', 'ap']]])('from %j', (regions) => {
  const rules = deriveSettings({}, { kind: 'imap', daily_budget: null, level, locations: regions.length })
  const incidents = (fate: Fate, fromS: number, forS: number) =>
    new Story({ regions, rules, mail: (_, at) => (at >= fromS && at < fromS + forS ? fate : 'ok') }).until(
      fromS + 300,
    ).opened

  test.each(['busy', 'unreachable', 'nameless'] as const)('a minute of being %s alerts nobody', (fate) => {
    expect(startsS.filter((fromS) => incidents(fate, fromS, 63).length > 0)).toEqual([])
  })

  test.each(['busy', 'unreachable', 'refused'] as const)(
    '%s, and found by Test now, is down, never unconfirmed',
    (fate) => {
      for (const fromS of startsS) {
        const story = new Story({ regions, rules, mail: (_, at) => (at >= fromS ? fate : 'ok') })
        for (const afterS of [0, 40]) {
          story.until(fromS + afterS)
          for (const region of regions) story.testNow(region)
        }
        expect(story.until(fromS + 400).opened, `from ${fromS} s`).toMatchObject([{ kind: 'down' }])
      }
    },
  )

  test.each(['busy', 'unreachable'] as const)('staying %s is down within 155 s', (fate) => {
    for (const fromS of startsS) {
      const [incident] = incidents(fate, fromS, 1000)
      expect(incident?.kind).toBe('down')
      expect(incident?.at).toBeLessThanOrEqual(fromS + 155)
    }
  })
})

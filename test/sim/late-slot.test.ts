/**
 * A scheduled test may start up to 30 s late if its probe was offline when it was due. The maximum time to
 * alert allows for 5 s of that. A later detection is measured from the probe's return, or against the maximum
 * time for the locations that were online. A late start is still better than none.
 */
import { describe, expect, test } from 'vitest'
import {
  boundS,
  detectionBoundS,
  detectionBudgetS,
} from '../../coordinator/core/monitors/time-to-alert/detection-bound.ts'
import { defaultRules as rules } from '../support/evaluation/setting.ts'
import { evaluateHistory } from './oracle.ts'
import { Random } from './random.ts'
import type { Trouble } from './setting.ts'
import { promptWorld } from './sweep.ts'
import { firstSlotMs, World } from './world.ts'

/**
 * The outage begins just after the first location's test has started. The second location's is due 400 s
 * later.
 */
const afterSlotS = 4
const untilSlotS = 400 - afterSlotS

/** The second location is offline when its test is due, and back `lateS` seconds later. */
function story(mode: 'seed' | 'fast' | 'hedged', lateS: number) {
  const setting = promptWorld({ ...rules, mode })
  const world = new World(setting, new Random(1n))
  const fromMs = setting.startMs + firstSlotMs + (rules.period_s + afterSlotS) * 1000
  const returnMs = fromMs + (untilSlotS + lateS) * 1000
  const toMs = fromMs + 7_200_000
  const troubles: Trouble[] = [
    { kind: 'mail', fault: 'swallowed', regions: null, fromMs, toMs },
    { kind: 'crash', probe: 'probe-1', reboot: false, fromMs: returnMs - 35_000, toMs: returnMs },
  ]
  world.fold(fromMs - 1000)
  world.play(troubles, toMs)
  const account = evaluateHistory({
    setting,
    troubles,
    pages: world.pages,
    watches: world.watches,
    failedMails: new Set(),
  })
  const alertedMs = world.pages.find(({ kind }) => kind === 'down')?.atMs ?? Number.NaN
  return { account, sinceOutageS: (alertedMs - fromMs) / 1000, sinceReturnS: (alertedMs - returnMs) / 1000 }
}

describe.each(['seed', 'fast', 'hedged'] as const)(
  'a scheduled test that starts late, in mode %s',
  (mode) => {
    const contractS = detectionBoundS({ ...rules, mode })
    const othersS = boundS({ ...rules, mode }, [
      { start_ms: 0, group: 0 },
      { start_ms: 800_000, group: 2 },
    ])

    test.each([8, 28])(
      "by %i s: meets the maximum time from the probe's return, and the others' from the outage",
      (lateS) => {
        const { account, sinceOutageS, sinceReturnS } = story(mode, lateS)
        expect(account.violations).toEqual([])
        expect(sinceReturnS).toBeLessThanOrEqual(contractS - detectionBudgetS)
        expect(sinceOutageS).toBeLessThanOrEqual((othersS ?? 0) - detectionBudgetS)
      },
    )

    test('detects the outage sooner than a missed test, which waits for the next location', () => {
      expect(story(mode, 28).sinceOutageS).toBeLessThan(story(mode, 34).sinceOutageS)
      expect(story(mode, 34).account.violations).toEqual([])
    })
  },
)

// In mode fast, the third location's test is on time and confirms the failure.
test.each(['seed', 'hedged'] as const)(
  'a start 28 s late exceeds the budget for start, evaluation and gateway, in mode %s',
  (mode) => {
    expect(story(mode, 28).sinceOutageS).toBeGreaterThan(
      detectionBoundS({ ...rules, mode }) - detectionBudgetS + 20,
    )
  },
)

/**
 * A slot may start up to 30 s late if its probe was away when it was due. The bound's budget covers 5 s of
 * that. What is found later counts from the probe's return, or against the bound of the vantages that were
 * there. Still, a late start is better than none.
 */
import { describe, expect, test } from 'vitest'
import {
  boundS,
  detectionBoundS,
  detectionBudgetS,
} from '../../coordinator/core/time-to-alert/detection-bound.ts'
import { defaultRules as rules } from '../support/evaluation-setting.ts'
import { evaluateHistory } from './oracle.ts'
import { Random } from './random.ts'
import type { Trouble } from './setting.ts'
import { promptWorld } from './sweep.ts'
import { firstSlotMs, World } from './world.ts'

/**
 * The outage begins when the slot of the first vantage has started. The slot of the second is due 400 s
 * later.
 */
const afterSlotS = 4
const untilSlotS = 400 - afterSlotS

/** The second vantage is away when its slot is due, and back `lateS` seconds later. */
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

describe.each(['seed', 'fast', 'hedged'] as const)('a slot that starts late, in mode %s', (mode) => {
  const contractS = detectionBoundS({ ...rules, mode })
  const othersS = boundS({ ...rules, mode }, [
    { start_ms: 0, witness: 0 },
    { start_ms: 800_000, witness: 2 },
  ])

  test.each([8, 28])(
    'by %i s: the bound holds from the return of its vantage, and that of the others from the outage',
    (lateS) => {
      const { account, sinceOutageS, sinceReturnS } = story(mode, lateS)
      expect(account.violations).toEqual([])
      expect(sinceReturnS).toBeLessThanOrEqual(contractS - detectionBudgetS)
      expect(sinceOutageS).toBeLessThanOrEqual((othersS ?? 0) - detectionBudgetS)
    },
  )

  test('is found the sooner for it: a slot that was missed waits for the next vantage', () => {
    expect(story(mode, 28).sinceOutageS).toBeLessThan(story(mode, 34).sinceOutageS)
    expect(story(mode, 34).account.violations).toEqual([])
  })
})

// In mode fast the slot of the third vantage, which is on time, confirms the failure.
test.each(['seed', 'hedged'] as const)(
  '28 s late are too much for the budget beside start, decision and gateway, in mode %s',
  (mode) => {
    expect(story(mode, 28).sinceOutageS).toBeGreaterThan(
      detectionBoundS({ ...rules, mode }) - detectionBudgetS + 20,
    )
  },
)

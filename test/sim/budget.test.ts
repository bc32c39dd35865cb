/** A daily budget holds through days of trouble, and so does the stated time to alert. */
import { describe, expect, test } from 'vitest'
import { dayMs, hourMs } from '../../common/durations.ts'
import { withinBudget } from '../../coordinator/core/monitors/quotas/budget.ts'
import { detectionBoundS } from '../../coordinator/core/monitors/time-to-alert/detection-bound.ts'
import { defaultRules } from '../support/evaluation/setting.ts'
import { firstInGate } from '../support/thorough.ts'
import { Random } from './random.ts'
import type { MailFault, Trouble } from './setting.ts'
import { promptWorld } from './sweep.ts'
import { firstSlotMs, World } from './world.ts'

const budgets = [
  [3, 1, 'seed'],
  [13, 3, 'seed'],
  [50, 2, 'fast'],
  [50, 1, 'seed'],
  [50, 3, 'seed'],
  [150, 3, 'hedged'],
] as const

describe.each(firstInGate(3, budgets))(
  'a budget of %i for %i locations in mode %s',
  (daily_budget, vantages, mode) => {
    const rules = withinBudget({
      ...defaultRules,
      daily_budget,
      vantages,
      quorum: Math.min(2, vantages),
      mode,
      follow_up: false,
    })
    const setting = promptWorld(rules)
    const periodMs = rules.period_s * 1000
    // Just after a test, which is the worst moment.
    const fromMs = setting.startMs + firstSlotMs + periodMs + 60_000
    const toMs = fromMs + 3 * dayMs
    const outage = (fault: MailFault, more = {}): Trouble => ({
      kind: 'mail',
      fault,
      regions: null,
      fromMs,
      toMs,
      ...more,
    })

    /** Also checks the messages of every 24 hours. */
    function play(troubles: Trouble[]) {
      const world = new World(setting, new Random(1n))
      world.fold(fromMs - 1000)
      expect(world.play(troubles, toMs + 10 * dayMs)).toBe(true)
      const starts = world.tests.all.map(({ startedMs }) => startedMs)
      const inDayFrom = (atMs: number) => starts.filter((ms) => ms >= atMs && ms < atMs + dayMs - 5000).length
      expect(Math.max(...starts.map(inDayFrom))).toBeLessThanOrEqual(daily_budget)
      return world.pages
    }

    test.each(['swallowed', 'bounced', 'refused'] as const)('mail is %s for three days', (fault) => {
      const pages = play([outage(fault)])
      expect(pages).toMatchObject([{ kind: 'down' }])
      expect(pages[0]?.atMs).toBeLessThanOrEqual(fromMs + detectionBoundS(rules) * 1000)
      expect(pages[0]?.resolvedMs).toBeLessThanOrEqual(toMs + periodMs + hourMs)
    })

    test('half of the mail is lost, and a probe keeps restarting', () => {
      const restarts = Array.from({ length: 20 }, (_, index): Trouble => {
        const atMs = fromMs + index * 3.1 * hourMs
        return { kind: 'crash', probe: 'probe-0', reboot: true, fromMs: atMs, toMs: atMs + 20_000 }
      })
      play([{ kind: 'brownout', share: 0.5, fromMs, toMs }, ...restarts])
    })

    if (vantages > 1)
      test('one failing location uses up the requests and alerts nobody, and an outage is still on time', () => {
        const regions = [setting.probes[0]?.domain.region]
        const pages = play([
          outage('swallowed', { regions }),
          outage('swallowed', { fromMs: toMs, toMs: toMs + 2 * dayMs }),
        ])
        expect(pages).toMatchObject([{ kind: 'down' }])
        expect(pages[0]?.atMs).toBeGreaterThan(toMs)
        expect(pages[0]?.atMs).toBeLessThanOrEqual(toMs + detectionBoundS(rules) * 1000)
      })
  },
)

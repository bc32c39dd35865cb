import { expect, test } from 'vitest'
import { succession } from '../../../coordinator/core/fleet/succession.ts'
import { budgetMin, budgetPeriodS, requestsLeft } from '../../../coordinator/core/monitors/quotas/budget.ts'
import { testPlan } from '../../support/probe/plans.ts'

test.each([1, 2, 3, 50])(
  'every budget for %i locations leaves a first test, a confirmation and the recovery',
  (vantages) => {
    for (let daily_budget = budgetMin(vantages); daily_budget < 1000; daily_budget++) {
      const budget = { daily_budget, vantages, period_s: budgetPeriodS(daily_budget, vantages) }
      expect(requestsLeft(budget, 'test_now', 0)).toBeGreaterThan(0)
      expect(requestsLeft(budget, 'open', 2 * (vantages - 1))).toBeGreaterThanOrEqual(vantages)
    }
  },
)

test('a new budget ends the old schedule at once, which would otherwise run for a whole new interval', () => {
  const held = {
    id: 'a',
    probe_id: 'eu',
    generation: 1,
    first_slot: 0,
    phase_ms: 0,
    epoch_ms: 0,
    period_s: 300,
  }
  const monitor = {
    customer_id: 'c',
    generation: 2,
    target_generation: 1,
    epoch_ms: 0,
    vantages: 1,
    quorum: 1,
    is_watched: true,
    wanted: 1,
    is_troubled: false,
    trials: {},
    idle: false,
    plan: testPlan({ period_s: 86_400 }),
    now_ms: 1000,
  }
  expect(succession(monitor, [held], []).ended).toMatchObject([{ last_slot: 289 }])
  expect(succession({ ...monitor, daily_budget: 3 }, [held], []).ended).toMatchObject([{ last_slot: 0 }])
})

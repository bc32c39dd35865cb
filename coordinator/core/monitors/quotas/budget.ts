/**
 * A monitor's daily budget of messages, over all locations. It has two parts:
 *
 * - What probes send on their own is bounded by the stored timing. So it holds on every probe,
 *   across restarts and without a coordinator, and whatever reads the interval stays true.
 * - The rest is for tests that the coordinator requests, and is counted (store/monitors/budgets.ts).
 */
import { type Kind, senderOf } from '../../../../common/monitor-types/kinds.ts'
import type { JobCause } from '../../../../common/wire/assignment.ts'
import { dayS } from './volume.ts'

export type Budget = { daily_budget: number; vantages: number; period_s: number }
type Paced = Omit<Budget, 'daily_budget'> & {
  daily_budget: number | null
  open_period_s: number
  follow_up: boolean
}

export const takesBudget = (kind: Kind): boolean => senderOf(kind) === 'customer'

/** Each location's scheduled test, and its re-test or test for recovery (probe/schedule/retest.ts). */
const perInterval = (vantages: number): number => 2 * vantages
/** The other locations are asked at the first failure, and again when a bounce has lasted long enough. */
const forConfirmation = (vantages: number): number => 2 * (vantages - 1)
const forRecovery = (vantages: number): number => vantages
const reserved = (vantages: number): number => forConfirmation(vantages) + forRecovery(vantages)

/** Enough for the longest interval, which is a day. */
export const budgetMin = (vantages: number): number => perInterval(vantages) + reserved(vantages)

/** As many of the wanted locations as the budget pays for. */
export function affordableLocations(budget: number | null, wanted: number): number {
  let vantages = wanted
  while (budget !== null && vantages > 1 && budgetMin(vantages) > budget) vantages--
  return vantages
}

/** For first tests, "Test now" and placement tests. */
const spareShare = 0.1

/** The shortest interval that the budget allows. */
export function budgetPeriodS(budget: number, vantages: number): number {
  const spare = Math.max(vantages + 1, budget * spareShare)
  const intervals = Math.max(1, Math.floor((budget - reserved(vantages) - spare) / perInterval(vantages)))
  const exactS = Math.ceil(dayS / intervals)
  return exactS <= 60 ? exactS : Math.ceil(exactS / 60) * 60
}

/** Slows the settings down as far as their budget requires. */
export function withinBudget<T extends Paced>(settings: T): T {
  const { daily_budget, vantages } = settings
  if (daily_budget === null) return settings
  const period_s = Math.max(settings.period_s, budgetPeriodS(daily_budget, vantages))
  return { ...settings, period_s, open_period_s: period_s, follow_up: false }
}

/** How many more tests may be requested for this cause. `used`: those of the last 24 hours. */
export function requestsLeft(
  { daily_budget, vantages, period_s }: Budget,
  cause: JobCause,
  used: number,
): number {
  const left = daily_budget - perInterval(vantages) * Math.ceil(dayS / period_s) - used
  // A requested test that fails needs a requested re-test, even with one location.
  const forIncident = Math.max(1, forConfirmation(vantages)) + forRecovery(vantages)
  const kept: Record<JobCause, number> = {
    open: 0,
    confirm: forRecovery(vantages),
    test_now: forIncident,
    routes: forIncident,
  }
  // With the smallest budgets, a monitor could otherwise never get a first test or move to another probe.
  const atLeast = used === 0 && left > 0 ? 1 : 0
  return Math.max(atLeast, left - kept[cause])
}

/** Requests may be used up, so only their scheduled tests are sure to bring the other locations' votes. */
export const mayConfirmBySchedule = (rules: { daily_budget?: number | null; vantages: number }): boolean =>
  Boolean(rules.daily_budget) && rules.vantages > 1

/** The defaults of a monitor's settings that depend on its type, its service level or each other. */
import { monitorTypes } from '../../../common/monitor-types/kinds.ts'
import { affordableLocations, budgetPeriodS, withinBudget } from '../../core/monitors/quotas/budget.ts'
import { type MonitorSettings, monitorDefaults } from './monitor-settings.ts'

export const openPeriodDefaultS = 300

type Level = Pick<MonitorSettings, 'vantages' | 'quorum' | 'mode'> & { period_min_s: number }

export type Timing = Omit<MonitorSettings, 'name' | 'target'>

export function completeTiming(request: Partial<Timing> & Pick<Timing, 'kind'>, level: Level): Timing {
  const usual = monitorTypes[request.kind].defaults
  const period_s = request.period_s ?? Math.max(usual.period_s, level.period_min_s)
  // A level with a quorum of 1 starts monitors with one location, and leaves room for more.
  const isSingle = level.quorum === 1 && (request.quorum ?? 1) === 1
  const vantages =
    request.vantages ?? (isSingle ? 1 : affordableLocations(request.daily_budget ?? null, level.vantages))
  return withinBudget({
    ...monitorDefaults,
    ...usual,
    open_period_s: Math.min(openPeriodDefaultS, period_s),
    quorum: vantages === 1 ? 1 : Math.min(Math.max(2, level.quorum), vantages),
    mode: vantages === 1 ? 'seed' : level.mode,
    ...request,
    period_s,
    vantages,
  })
}

/**
 * Keeps edited settings within their budget. Intervals set by the old one return to their defaults, unless
 * the request has `given` them.
 */
export function timingAfterEdit<T extends Timing>(
  before: Timing,
  edited: T,
  level: Level,
  given: Partial<Timing> = {},
): T {
  if (before.daily_budget === null) return withinBudget(edited)
  const wasImposed = before.period_s === budgetPeriodS(before.daily_budget, before.vantages)
  const usualS = completeTiming({ kind: edited.kind }, level).period_s
  const period_s =
    given.period_s ??
    (wasImposed && edited.period_s === before.period_s ? Math.min(usualS, before.period_s) : edited.period_s)
  const open_period_s =
    given.open_period_s === undefined && edited.open_period_s === before.open_period_s
      ? Math.min(openPeriodDefaultS, period_s)
      : edited.open_period_s
  return withinBudget({ ...edited, period_s, open_period_s })
}

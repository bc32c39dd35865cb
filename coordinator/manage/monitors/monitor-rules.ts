/** The rules for what a user asks of a monitor: contradictions, and the limits of the service level. */

import { type Kind, sendsMail } from '../../../common/monitor-types/kinds.ts'
import { completeTarget } from '../../contract/monitors/complete-target.ts'
import { type MonitorSettings, monitorDefaults } from '../../contract/monitors/monitor-settings.ts'
import { budgetMin, takesBudget } from '../../core/monitors/quotas/budget.ts'
import { deriveSettings, modesGranted, openPeriodMinS } from '../../core/monitors/settings/derive.ts'
import {
  type Derived,
  setFields,
  type Wish,
  type WishChange,
  wishOf,
  withoutWish,
} from '../../core/monitors/settings/wish.ts'
import { limitError } from '../../core/text/field-errors.ts'
import type { ServiceLevel } from '../../store/access/service-levels.ts'
import type { FieldError } from '../errors.ts'
import { targetErrors } from './target-rules.ts'

/** A monitor before its settings are derived. */
export type Described = Omit<MonitorSettings, keyof Derived> & { wish: Wish }
export type MonitorRequest = Partial<Omit<Described, 'wish'>> &
  Pick<Described, 'name' | 'kind' | 'target'> &
  WishChange

/** A service check has only one speed. */
export function forKind(kind: Kind, wish: Wish): Wish {
  const { preset: _, ...values } = wish
  return sendsMail(kind) ? wish : values
}

export const describeMonitor = (request: MonitorRequest): Described => ({
  ...monitorDefaults,
  ...withoutWish(request),
  target: completeTarget(request.kind, request.target),
  wish: forKind(request.kind, wishOf(request)),
})

export const contradictions = (monitor: Described, level: ServiceLevel, before?: Wish): FieldError[] => [
  ...timingErrors(monitor, level, before),
  ...targetErrors(monitor),
]

/** Derived values give way, so most contradictions are between two values that are set. */
export function timingErrors(
  { kind, daily_budget, wish }: Pick<Described, 'kind' | 'daily_budget' | 'wish'>,
  level: ServiceLevel,
  before: Wish = {},
): FieldError[] {
  const errors: FieldError[] = []
  const error = (field: string, message: string) => errors.push({ field, message })
  const usual = deriveSettings(wish, { kind, daily_budget, level, locations: 0 })
  const { timeout_s, slow_s } = usual
  const { period_s, open_period_s, vantages, quorum, mode } = wish
  if (slow_s >= timeout_s)
    errors.push(limitError('slow_s', { code: 'not_below_timeout', params: { limit_s: timeout_s } }))
  const intervalS = Math.max(period_s ?? 0, usual.period_s)
  const isAsked = period_s !== undefined || open_period_s !== before.open_period_s
  if (isAsked && open_period_s && open_period_s > intervalS)
    errors.push(limitError('open_period_s', { code: 'above_interval', params: { limit_s: intervalS } }))
  // A quorum that was set before the level was lowered is held to the limit.
  const quorumMax = vantages ?? Math.max(level.vantages, before.quorum === quorum ? (quorum ?? 0) : 0)
  if (quorum && quorum > quorumMax)
    error('quorum', `must be at most vantages (${quorumMax}), the number of locations`)
  if (quorum === 1 && (vantages ?? 1) > 1)
    error('quorum', 'must be at least 2 when there are several locations')
  if (vantages === 1 && (mode ?? 'seed') !== 'seed')
    error('mode', 'must be seed (Retry first) with a single location: only a re-test can confirm a failure')
  if (wish.follow_up && !sendsMail(kind))
    error('follow_up', 'is only for round trips, forwards and mailbox checks')
  const locations = vantages ?? usual.vantages
  if (daily_budget !== null && !takesBudget(kind)) error('daily_budget', 'is only for outgoing mail')
  else if (daily_budget !== null && daily_budget < budgetMin(locations))
    error(
      'daily_budget',
      `must be at least ${budgetMin(locations)} for ${locations} locations: raise it, or use fewer`,
    )
  return errors
}

/**
 * Only new values are refused. One that was set `before` a level was lowered is held to the limit instead.
 */
export function beyondLevel(wish: Wish, level: ServiceLevel, before: Wish = {}): FieldError[] {
  const errors: FieldError[] = []
  const error = (field: string, message: string) =>
    errors.push({ field, message: `${message} in the service level ${level.name}` })
  const atLeast = (field: 'period_s' | 'open_period_s', limit_s: number) => {
    const params = { limit_s, service_level: level.name }
    if ((wish[field] ?? limit_s) < limit_s)
      errors.push(limitError(field, { code: 'below_service_level', params }))
  }
  atLeast('period_s', level.period_min_s)
  atLeast('open_period_s', openPeriodMinS(level))
  if ((wish.vantages ?? 1) > level.vantages) error('vantages', `must be at most ${level.vantages}`)
  const granted = modesGranted(level)
  if (wish.mode && !granted.includes(wish.mode)) error('mode', `must be ${granted.join(' or ')}`)
  const given: string[] = setFields(wish).filter((name) => wish[name] !== before[name])
  return errors.filter(({ field }) => given.includes(field))
}

/** The rules for a monitor's settings: defaults, contradictions, and the limits of the service level. */

import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import { completeTarget } from '../../contract/monitors/complete-target.ts'
import { type MonitorSettings, planSettings } from '../../contract/monitors/monitor-settings.ts'
import { completeTiming, openPeriodDefaultS, type Timing } from '../../contract/monitors/monitor-timing.ts'
import type { ConfirmationMode } from '../../core/evaluation/evidence.ts'
import { budgetMin, takesBudget } from '../../core/monitors/quotas/budget.ts'
import { limitError } from '../../core/text/field-errors.ts'
import type { ServiceLevel } from '../../store/access/service-levels.ts'
import type { FieldError } from '../errors.ts'
import { targetErrors } from './target-rules.ts'

export type MonitorRequest = Partial<MonitorSettings> & Pick<MonitorSettings, 'name' | 'kind' | 'target'>

/**
 * The shortest interval during an incident: the service level's minimum, or the default if that is shorter.
 * More frequent tests would flood a mail system that is already in trouble.
 */
export const openPeriodMinS = (level: Pick<ServiceLevel, 'period_min_s'>): number =>
  Math.min(level.period_min_s, openPeriodDefaultS)

/** From the lightest load on probes and mail systems to the heaviest. A level grants the lighter ones too. */
const modes: readonly ConfirmationMode[] = ['seed', 'fast', 'hedged']

export const modesGranted = (level: Pick<ServiceLevel, 'mode'>): ConfirmationMode[] =>
  modes.slice(0, modes.indexOf(level.mode) + 1)

export const completeMonitor = (request: MonitorRequest, level: ServiceLevel): MonitorSettings => ({
  ...completeTiming(request, level),
  name: request.name,
  target: completeTarget(request.kind, request.target),
})

export const contradictions = (monitor: MonitorSettings): FieldError[] => [
  ...timingErrors(monitor),
  ...targetErrors(monitor),
]

export function timingErrors(monitor: Timing): FieldError[] {
  const errors: FieldError[] = []
  const error = (field: string, message: string) => errors.push({ field, message })
  if (monitor.slow_s >= monitor.timeout_s)
    errors.push(limitError('slow_s', { code: 'not_below_timeout', params: { limit_s: monitor.timeout_s } }))
  if (monitor.open_period_s > monitor.period_s)
    errors.push(
      limitError('open_period_s', { code: 'above_interval', params: { limit_s: monitor.period_s } }),
    )
  if (monitor.quorum > monitor.vantages)
    error('quorum', `must be at most vantages (${monitor.vantages}), the number of locations`)
  if (monitor.vantages >= 2 && monitor.quorum < 2)
    error('quorum', 'must be at least 2 when there are several locations')
  if (monitor.vantages === 1 && monitor.mode !== 'seed')
    error('mode', 'must be seed (Retry first) with a single location: only a re-test can confirm a failure')
  if (monitor.follow_up && !sendsMail(monitor.kind))
    error('follow_up', 'is only for round trips, forwards and mailbox checks')
  const { daily_budget, vantages } = monitor
  if (daily_budget !== null && !takesBudget(monitor.kind)) error('daily_budget', 'is only for outgoing mail')
  else if (daily_budget !== null && daily_budget < budgetMin(vantages))
    error(
      'daily_budget',
      `must be at least ${budgetMin(vantages)} for ${vantages} locations: raise it, or use fewer`,
    )
  return errors
}

export function beyondLevel(monitor: Timing, level: ServiceLevel): FieldError[] {
  const errors: FieldError[] = []
  const error = (field: string, message: string) =>
    errors.push({ field, message: `${message} in the service level ${level.name}` })
  const atLeast = (field: 'period_s' | 'open_period_s', limit_s: number) => {
    const params = { limit_s, service_level: level.name }
    if (monitor[field] < limit_s) errors.push(limitError(field, { code: 'below_service_level', params }))
  }
  atLeast('period_s', level.period_min_s)
  atLeast('open_period_s', openPeriodMinS(level))
  if (monitor.vantages > level.vantages) error('vantages', `must be at most ${level.vantages}`)
  const granted = modesGranted(level)
  if (!granted.includes(monitor.mode)) error('mode', `must be ${granted.join(' or ')}`)
  return errors
}

/** Whether it needs new assignments, because the test plan or its slots in the timetable differ. */
export const needsReassignment = (before: MonitorSettings, after: MonitorSettings): boolean =>
  [...planSettings, 'vantages' as const, 'follow_up' as const].some(
    (name) => canonical(before[name]) !== canonical(after[name]),
  )

/** Sorts keys at every depth, because jsonb does not preserve their order. */
const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, inner) =>
    typeof inner === 'object' && inner !== null ? Object.fromEntries(Object.entries(inner).sort()) : inner,
  )

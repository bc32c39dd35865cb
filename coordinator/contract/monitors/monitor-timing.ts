/** The defaults of a monitor's settings that depend on its type, its service level or each other. */
import { monitorTypes } from '../../../common/monitor-types/kinds.ts'
import { type MonitorSettings, monitorDefaults } from './monitor-settings.ts'

export const openPeriodDefaultS = 300

type Level = Pick<MonitorSettings, 'vantages' | 'quorum' | 'mode'> & { period_min_s: number }

export type Timing = Omit<MonitorSettings, 'name' | 'target'>

export function completeTiming(request: Partial<Timing> & Pick<Timing, 'kind'>, level: Level): Timing {
  const usual = monitorTypes[request.kind].defaults
  const period_s = request.period_s ?? Math.max(usual.period_s, level.period_min_s)
  // A level with a quorum of 1 starts monitors with one location, and leaves room for more.
  const isSingle = level.quorum === 1 && (request.quorum ?? 1) === 1
  const vantages = request.vantages ?? (isSingle ? 1 : level.vantages)
  return {
    ...monitorDefaults,
    ...usual,
    open_period_s: Math.min(openPeriodDefaultS, period_s),
    quorum: vantages === 1 ? 1 : Math.min(Math.max(2, level.quorum), vantages),
    mode: vantages === 1 ? 'seed' : level.mode,
    ...request,
    period_s,
    vantages,
  }
}

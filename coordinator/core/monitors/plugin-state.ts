/** A monitor's status in the four states of Nagios plugins, which Checkmk and our Zabbix template share. */
import { secondMs } from '../../../common/durations.ts'

/** The position of each is its number. */
export const pluginStates = ['OK', 'WARNING', 'CRITICAL', 'UNKNOWN'] as const
export type PluginState = (typeof pluginStates)[number]

export type PluginFacts = {
  decision: string
  is_paused: boolean
  in_maintenance: boolean
  has_warning: boolean
  period_s: number
  timeout_s: number
  /** When the newest test of any location ended. Null if there is none. */
  last_test_ms: number | null
  evaluation_delay_s: number
}

export type PluginReason = 'paused' | 'pending' | 'stale' | 'maintenance' | 'status' | 'warning'

/** A probe reports a passed test a little later, and a restart takes a moment. */
const staleMarginS = 60
const evaluationDelaySMax = 300

/** No test has ended for two intervals and a timeout, or their results are not being evaluated. */
const isStale = (facts: PluginFacts, nowMs: number): boolean =>
  facts.last_test_ms === null ||
  nowMs - facts.last_test_ms > (2 * facts.period_s + facts.timeout_s + staleMarginS) * secondMs ||
  facts.evaluation_delay_s > evaluationDelaySMax

const stateOfStatus: Record<string, PluginState> = {
  up: 'OK',
  slow: 'WARNING',
  suspected: 'WARNING',
  partial: 'WARNING',
  down: 'CRITICAL',
}

/** Maintenance is OK, so that a window that is opened here also keeps the other system quiet. */
export function pluginStateOf(
  facts: PluginFacts,
  nowMs: number,
): { state: PluginState; reason: PluginReason } {
  if (facts.is_paused) return { state: 'UNKNOWN', reason: 'paused' }
  if (facts.in_maintenance) return { state: 'OK', reason: 'maintenance' }
  if (facts.decision === 'pending') return { state: 'UNKNOWN', reason: 'pending' }
  if (isStale(facts, nowMs)) return { state: 'UNKNOWN', reason: 'stale' }
  const state = stateOfStatus[facts.decision] ?? 'UNKNOWN'
  return state === 'OK' && facts.has_warning
    ? { state: 'WARNING', reason: 'warning' }
    : { state, reason: 'status' }
}

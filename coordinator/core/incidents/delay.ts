/** Whether an outage in which replies were missing was a delay, as far as is known when it ends. */
import { formatDuration } from '../../../common/durations.ts'
import type { TestEvidence } from './failure-table.ts'

/**
 * `ongoing`: mail arrives, but as late as that which caused the alert. `over`: the missing mail has come.
 * `possible`: it has not, but a relay may still retry it.
 */
export type Delay = { state: 'ongoing' | 'over'; took_ms: number } | { state: 'possible' }

/** `failed`: the tests that opened the incident. `passed`: those that end it. */
export function delayOf(failed: readonly TestEvidence[], passed: readonly TestEvidence[]): Delay | null {
  const overdue = failed.filter(({ outcome }) => outcome === 'timeout')
  // No pass is slower than the full timeout, so only a short one can be outlasted.
  const timeoutMs = Math.min(...overdue.flatMap(({ detail }) => detail.short_timeout_s ?? [])) * 1000
  const passedMs = passed.flatMap(({ rtt_ms }) => rtt_ms ?? [])
  const stillLateMs = passedMs.filter((ms) => ms >= timeoutMs)
  if (stillLateMs.length > 0 && stillLateMs.length === passedMs.length)
    return { state: 'ongoing', took_ms: Math.max(...stillLateMs) }
  const lateMs = [...overdue.flatMap(({ late }) => late?.rtt_ms ?? []), ...stillLateMs]
  if (lateMs.length > 0) return { state: 'over', took_ms: Math.max(...lateMs) }
  return overdue.some(({ detail }) => detail.relay !== undefined) ? { state: 'possible' } : null
}

export function delayText(delay: Delay): string {
  if (delay.state === 'possible') return 'Earlier mail may still come late'
  const took = formatDuration(delay.took_ms)
  return delay.state === 'ongoing' ? `Mail arrives, but takes ${took}` : `Mail came late, after ${took}`
}

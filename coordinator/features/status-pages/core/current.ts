/** The current public status of a monitor. Without recent results it is `unknown`. */
import type { MonitorStatus } from '../../../core/evaluation/evidence.ts'
import { delayedAfterMs } from '../../../core/evaluation/past-outage.ts'
import { staleAfterMs } from '../../../core/evaluation/verdict.ts'

/** Worst first. */
export const statuses = ['outage', 'degraded', 'unknown', 'maintenance', 'operational'] as const
export type Status = (typeof statuses)[number]

export type Evaluated = {
  decision: MonitorStatus
  paused: boolean
  period_s: number
  timeout_s: number
  /** When its next evaluation is due. */
  evaluate_ms: number | null
  /** The end of its newest test, among the probes that still report. */
  tested_ms: number | null
}

const byDecision: Record<MonitorStatus, Status> = {
  up: 'operational',
  slow: 'degraded',
  partial: 'degraded',
  down: 'outage',
  // One failed test is not announced as an outage, but it rules out "operational".
  suspected: 'unknown',
  unconfirmed: 'unknown',
  pending: 'unknown',
}

export function statusOf(monitor: Evaluated, inMaintenance: boolean, nowMs: number): Status {
  const { decision, paused, evaluate_ms, tested_ms } = monitor
  if (paused) return 'unknown'
  if (inMaintenance) return 'maintenance'
  const isSilent = tested_ms === null || nowMs - tested_ms > staleAfterMs(monitor)
  const isLagging = evaluate_ms !== null && nowMs - evaluate_ms > delayedAfterMs
  if (isSilent || isLagging) return 'unknown'
  return byDecision[decision]
}

export const worstOf = (monitors: readonly { status: Status }[]): Status =>
  statuses.find((status) => monitors.some((monitor) => monitor.status === status)) ?? 'unknown'

/** For a cached page that could not be refreshed: its history is still valid, but not its status. */
export const asUnknown = <Page extends { monitors: { status: Status }[] }>(page: Page): Page => ({
  ...page,
  status: 'unknown',
  monitors: page.monitors.map((monitor) => ({ ...monitor, status: 'unknown' })),
})

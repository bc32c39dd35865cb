/**
 * Decides when a coordinator notifies the operator that it cannot send alerts, and that it has recovered.
 * Times are from one monotonic clock.
 */

export type DatabaseProblem = 'unavailable' | 'read_only' | 'disk_full' | 'wrong_session'

/** Alerts still go out, but nobody would hear if they stopped. */
export const guardProblems = ['safety_net_stopped', 'faults_stopped'] as const
export type GuardProblem = (typeof guardProblems)[number]

/** `since_ms`: when it began, which may be before it was noticed. */
export type Problem = { since_ms: number } & (
  | { kind: DatabaseProblem | GuardProblem | 'not_started' | 'database_stopped' | 'blocked' }
  | { kind: 'stalled'; worker: string }
)

export type SelfOutage = {
  since_ms: number
  /** A gateway has accepted the alert. */
  alerted: boolean
  /** Null while the problem lasts. */
  healthy_since_ms: number | null
}

/** `outage` is the new state. Once `send` has been sent, `afterSending` gives the next. */
export type SelfDecision = { outage: SelfOutage | null; send: 'alert' | 'recovery' | null }

const alertAfterMs = 60_000
/** A database that works for a moment now and then has not recovered. */
const recoveredAfterMs = 10_000
/** Longer than the statement timeout, and than the timeouts of two gateways. */
const stalledAfterMs = 30_000

export function decideSelfAlert(
  before: SelfOutage | null,
  problem: Problem | null,
  nowMs: number,
): SelfDecision {
  if (problem !== null) {
    const since_ms = before?.since_ms ?? problem.since_ms
    const alerted = before?.alerted ?? false
    // The process ends with its embedded database, so it cannot wait.
    const isDue = nowMs - since_ms >= alertAfterMs || problem.kind === 'database_stopped'
    return { outage: { since_ms, alerted, healthy_since_ms: null }, send: isDue && !alerted ? 'alert' : null }
  }
  if (before === null) return { outage: null, send: null }
  const outage = { ...before, healthy_since_ms: before.healthy_since_ms ?? nowMs }
  if (nowMs - outage.healthy_since_ms < recoveredAfterMs) return { outage, send: null }
  return outage.alerted ? { outage, send: 'recovery' } : { outage: null, send: null }
}

export const afterSending = (outage: SelfOutage, sent: 'alert' | 'recovery'): SelfOutage | null =>
  sent === 'alert' ? { ...outage, alerted: true } : null

/** `progress`: when each worker last finished a piece of work, or found that none was due. */
export function stalledWorker(progress: Readonly<Record<string, number>>, nowMs: number): Problem | null {
  const [slowest] = Object.entries(progress).toSorted(([, a], [, b]) => a - b)
  if (slowest === undefined || nowMs - slowest[1] < stalledAfterMs) return null
  return { kind: 'stalled', worker: slowest[0], since_ms: slowest[1] }
}

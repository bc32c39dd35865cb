/**
 * When many monitors cannot be evaluated at once, they have a common cause, such as a coordinator cut off
 * from its probes or broken reference servers. The operator gets separate alerts for the first few, then one
 * for all, and a recovery notification when only a few are left. Each monitor still has its own incident log.
 * A person who has got the faults that explain a monitor (core/warnings/cover.ts) is not told of it again.
 */
import { unevaluatedMonitorsMin } from '../alerting/many-at-once.ts'

/** Its notifications belong to the incident that began it, and show that incident's code. */
export type MonitoringOutage = {
  customer_id: string
  incident_id: string
  code: string
  since_ms: number
  /** When the operator was last alerted. `round` counts the alerts before that. */
  told_ms: number
  round: number
}

/** Whether an unevaluated monitor gets its own alert to the operator, a combined one, or none. */
export type NotifyMode = 'alone' | 'together' | 'not'

/** After this long, newly affected monitors cause another alert, so that a long outage does not hide them. */
const notifyAgainMs = 60 * 60_000

/**
 * Called when the alert for an unconfirmed incident is due. `unevaluated`: the number of such open incidents,
 * including this one but not those held by maintenance.
 */
export function reportUnevaluated(
  outage: MonitoringOutage | null,
  unevaluated: number,
  incident: { customer_id: string; id: string; code: string },
  nowMs: number,
): { outage: MonitoringOutage | null; mode: NotifyMode } {
  if (unevaluated < unevaluatedMonitorsMin) return { outage, mode: 'alone' }
  if (outage === null) {
    const { customer_id, id: incident_id, code } = incident
    return {
      outage: { customer_id, incident_id, code, since_ms: nowMs, told_ms: nowMs, round: 0 },
      mode: 'together',
    }
  }
  if (nowMs < outage.told_ms + notifyAgainMs) return { outage, mode: 'not' }
  return { outage: { ...outage, told_ms: nowMs, round: outage.round + 1 }, mode: 'together' }
}

/** An incident that no fault covers at a destination. `is_told`: it needs no UNCONFIRMED there. */
export type Uncovered = { customer_id: string; id: string; is_told: boolean }

/**
 * What one of the operator's destinations is sent. `alone`: the new incidents whose mode is `alone`.
 * `uncovered`: up to five of all incidents, or none if the destination has had the latest BLIND.
 */
export function owedToDestination(known: { alone: Uncovered[]; uncovered: Uncovered[]; is_outage: boolean }) {
  const { alone, uncovered, is_outage } = known
  if (is_outage && uncovered.length >= unevaluatedMonitorsMin) return { singles: alone, is_blind: true }
  const others = uncovered.filter(({ id, is_told }) => !is_told && !alone.some((one) => one.id === id))
  return { singles: [...alone, ...others], is_blind: false }
}

/**
 * Called when a monitor can be evaluated again, or is no longer tested. The recovery notification mentions
 * the few that are left.
 */
export const isMonitoringOutageOver = (unevaluated: number): boolean => unevaluated < unevaluatedMonitorsMin

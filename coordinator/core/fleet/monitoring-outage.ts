/**
 * When many monitors cannot be judged at once, they have one cause: a coordinator that is cut off from its
 * probes, or references that are out of order. The operator is told of the first few one by one, then once of
 * all together, and once more when only a few are left. Each is in its incident's log.
 */

/** Its pages and its all-clear belong to the incident that began it, and show that incident's code. */
export type MonitoringOutage = {
  customer_id: string
  incident_id: string
  code: string
  since_ms: number
  /** When the operator was last told of it, and how often before that. */
  told_ms: number
  round: number
}

/**
 * How the operator hears of a monitor that cannot be judged: by its own page, by one for all, or not at all.
 */
export type NotifyMode = 'alone' | 'together' | 'not'

/** Up to this many monitors that cannot be judged are reported one by one. */
const fewMax = 4
/**
 * After this long, monitors that have joined since are reported once more: a long spell must not hide them.
 */
const notifyAgainMs = 60 * 60_000

/**
 * Called when the page of an unconfirmed incident is due. `unevaluated`: how many such incidents are open,
 * this one included, without those held by maintenance.
 */
export function reportUnevaluated(
  spell: MonitoringOutage | null,
  unevaluated: number,
  incident: { customer_id: string; id: string; code: string },
  nowMs: number,
): { spell: MonitoringOutage | null; telling: NotifyMode } {
  if (unevaluated <= fewMax) return { spell, telling: 'alone' }
  if (spell === null) {
    const { customer_id, id: incident_id, code } = incident
    return {
      spell: { customer_id, incident_id, code, since_ms: nowMs, told_ms: nowMs, round: 0 },
      telling: 'together',
    }
  }
  if (nowMs < spell.told_ms + notifyAgainMs) return { spell, telling: 'not' }
  return { spell: { ...spell, told_ms: nowMs, round: spell.round + 1 }, telling: 'together' }
}

/**
 * Called when a monitor can be judged again, or is no longer watched. The all-clear names the few that are
 * left.
 */
export const isMonitoringOutageOver = (unevaluated: number): boolean => unevaluated <= fewMax

/**
 * When many unrelated mail systems seem to fail at once, the problem is probably ours. The operator is
 * alerted, and customer alerts are held for three minutes. They are then sent, whatever the operator has
 * done.
 */

/** `since_ms`: when the mass outage began. `seen_ms`: when it was last seen. Both are null without one. */
export type MassOutageHold = { since_ms: number | null; seen_ms: number | null }
/** `failing`: how many mail domains have an open outage that was first reported within the window. */
export type OutageCounts = { failing: number; watched: number }

/** Failing domains on one server count as one system, in both `failing` and `watched`. */
export function outageCountsOf(
  failing: { domains: number; servers: number },
  watchedDomains: number,
): OutageCounts {
  const systems = Math.min(failing.domains, failing.servers)
  return { failing: systems, watched: Math.max(0, watchedDomains - (failing.domains - systems)) }
}

/** Outages that opened within this window count as simultaneous. */
export const massOutageWindowMs = 5 * 60_000
/** Alerts are held until this long after the mass outage began. */
export const holdMs = 3 * 60_000
/** A new hold can begin only after this long without a mass outage. */
const apartMs = 30 * 60_000
const failingMin = 5
const failingShare = 0.1

/**
 * Called when an outage opens, with counts that include it. Its alert waits until `holdUntilMs`. If `begins`
 * is true, the operator must be alerted.
 */
export function reviewMassOutageHold(
  hold: MassOutageHold,
  { failing, watched }: OutageCounts,
  nowMs: number,
): { hold: MassOutageHold; holdUntilMs: number | null; begins: boolean } {
  const isMass = failing >= failingMin && failing >= watched * failingShare
  const isOver = hold.since_ms === null || hold.seen_ms === null || nowMs > hold.seen_ms + apartMs
  if (isOver && !isMass) return { hold: { since_ms: null, seen_ms: null }, holdUntilMs: null, begins: false }
  const sinceMs = isOver ? nowMs : (hold.since_ms ?? nowMs)
  const untilMs = sinceMs + holdMs
  return {
    hold: { since_ms: sinceMs, seen_ms: isMass ? nowMs : hold.seen_ms },
    holdUntilMs: nowMs < untilMs ? untilMs : null,
    begins: isOver,
  }
}

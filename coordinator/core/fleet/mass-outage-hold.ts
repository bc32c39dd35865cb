/**
 * When many unrelated mail systems seem to fail at once, the fault is probably ours. The pages to customers
 * then wait for three minutes, and the operator is told. After that they go out, whatever the operator did:
 * the guard ends by itself.
 */

/** `since_ms`: when the mass failure began; `seen_ms`: when it was last seen. Both null: there is none. */
export type MassOutageHold = { since_ms: number | null; seen_ms: number | null }
/** `failing`: how many mail domains have an open outage that was first reported within the window. */
export type Fleet = { failing: number; watched: number }

/** The failing domains of one server are one system, among the failing and among the watched. */
export function fleetOf(failing: { domains: number; servers: number }, watchedDomains: number): Fleet {
  const systems = Math.min(failing.domains, failing.servers)
  return { failing: systems, watched: Math.max(0, watchedDomains - (failing.domains - systems)) }
}

/** Outages that opened within this window count as simultaneous. */
export const fleetWindowMs = 5 * 60_000
/** No page waits longer than this after the mass failure began. */
export const holdMs = 3 * 60_000
/** A new mass failure, with a hold of its own, can begin only after this long without one. */
const apartMs = 30 * 60_000
const failingMin = 5
const failingShare = 0.1

/**
 * Called when an outage opens, which `fleet` includes. `holdUntilMs`: its page waits until then. `begins`:
 * the operator must be told.
 */
export function reviewMassOutageHold(
  hold: MassOutageHold,
  { failing, watched }: Fleet,
  nowMs: number,
): { guard: MassOutageHold; holdUntilMs: number | null; begins: boolean } {
  const isMass = failing >= failingMin && failing >= watched * failingShare
  const isOver = hold.since_ms === null || hold.seen_ms === null || nowMs > hold.seen_ms + apartMs
  if (isOver && !isMass) return { guard: { since_ms: null, seen_ms: null }, holdUntilMs: null, begins: false }
  const sinceMs = isOver ? nowMs : (hold.since_ms ?? nowMs)
  const untilMs = sinceMs + holdMs
  return {
    guard: { since_ms: sinceMs, seen_ms: isMass ? nowMs : hold.seen_ms },
    holdUntilMs: nowMs < untilMs ? untilMs : null,
    begins: isOver,
  }
}

/**
 * When many unrelated mail systems seem to fail at once, the problem is probably ours. The operator is
 * alerted, and customer alerts are held for three minutes. They are then sent, whatever the operator has
 * done. If it is a mass outage only because of one customer's servers, only that customer's alerts are held.
 */
import { failingServersMin } from './many-at-once.ts'

export type MassOutageHold = {
  /** When the mass outage began, and when it was last seen. Both are null without one. */
  since_ms: number | null
  seen_ms: number | null
  /** The only customer whose alerts are held. Absent: everybody's. */
  customer_id?: string | undefined
}
/** `failing`: how many mail domains have an open outage that was first reported within the window. */
export type OutageCounts = { failing: number; watched: number }

/** The customer with the most failing systems, and how many fail if all of those count as one. */
export type LargestCustomer = { customer_id: string; failing_as_one: number }

/** Failing domains on one server count as one system, in both `failing` and `watched`. */
export function outageCountsOf(
  failing: { domains: number; servers: number },
  watchedDomains: number,
): OutageCounts {
  const systems = Math.min(failing.domains, failing.servers)
  // The total may be older than the outages.
  return { failing: systems, watched: Math.max(systems, watchedDomains - (failing.domains - systems)) }
}

/** Outages that opened within this window count as simultaneous. */
export const massOutageWindowMs = 5 * 60_000
/** Alerts are held until this long after the mass outage began. */
export const massOutageHoldMs = 3 * 60_000
/** A new hold can begin only after this long without a mass outage. */
const apartMs = 30 * 60_000
const failingShare = 0.1

const isMassOutage = ({ failing, watched }: OutageCounts): boolean =>
  failing >= failingServersMin && failing >= watched * failingShare

/**
 * Called when an outage opens, with counts that include it. Its alert waits until `holdUntilMs`. If `begins`
 * is true, the operator must be alerted.
 */
export function reviewMassOutageHold(
  hold: MassOutageHold,
  counts: OutageCounts,
  nowMs: number,
  largest?: LargestCustomer,
): { hold: MassOutageHold; holdUntilMs: number | null; begins: boolean } {
  const isMass = isMassOutage(counts)
  const isOfOne = largest !== undefined && !isMassOutage({ ...counts, failing: largest.failing_as_one })
  const customer_id = isOfOne ? largest.customer_id : undefined
  const spreads = isMass && hold.customer_id !== undefined && hold.customer_id !== customer_id
  const isOver =
    hold.since_ms === null ||
    hold.seen_ms === null ||
    nowMs > hold.seen_ms + apartMs ||
    // One customer's bad half hour must not use up the hold of all others.
    (spreads && nowMs >= hold.since_ms + massOutageHoldMs)
  if (isOver && !isMass) return { hold: { since_ms: null, seen_ms: null }, holdUntilMs: null, begins: false }
  const sinceMs = isOver ? nowMs : (hold.since_ms ?? nowMs)
  const untilMs = sinceMs + massOutageHoldMs
  return {
    hold: {
      since_ms: sinceMs,
      seen_ms: isMass ? nowMs : hold.seen_ms,
      customer_id: isOver || (spreads && !isOfOne) ? customer_id : hold.customer_id,
    },
    holdUntilMs: nowMs < untilMs ? untilMs : null,
    begins: isOver,
  }
}

export const holdsCustomer = (hold: Pick<MassOutageHold, 'customer_id'>, customerId: string): boolean =>
  (hold.customer_id ?? customerId) === customerId

/** In a mass outage, counting for each of thousands of incidents would only delay their alerts. */
const recountMsMax = 10_000
/** From this many outages on, the count is repeated less often, even if they are all at one server. */
export const manyOutages = 500
const recountMsPerOutage = 0.2

/** When a count of this many outages is repeated at the earliest. Null: for the very next outage. */
export const recountTimeMs = (outages: number, nowMs: number): number | null =>
  outages < manyOutages ? null : nowMs + Math.min(Math.round(outages * recountMsPerOutage), recountMsMax)

/**
 * Another customer's outage is always counted, because it may widen the hold. A `recount_ms` that is too far
 * ahead is from before the clock was set back.
 */
export const isCountCurrent = (
  { recount_ms, ...hold }: MassOutageHold & { recount_ms: number | null },
  nowMs: number,
  customerIds: readonly string[] = [],
): boolean =>
  (nowMs < (hold.seen_ms ?? 0) + recountMsMax && customerIds.every((id) => holdsCustomer(hold, id))) ||
  (recount_ms !== null && nowMs < recount_ms && recount_ms <= nowMs + recountMsMax)

/** The instants of a round trip, on the monotonic clock. */
import type { Course, RoundTrip } from './round-trip-state.ts'

export const deadlineOf = ({ startedAt, course }: RoundTrip): number =>
  startedAt.monotonicMs + course.timeoutMs
export const slowMarkOf = ({ startedAt, course }: RoundTrip): number =>
  startedAt.monotonicMs +
  Math.min(course.slowMs, course.timeoutMs, (course.followUp?.overdueS ?? Number.POSITIVE_INFINITY) * 1000)

/** 60 s before the deadline; where the time is short, midway between slow mark and deadline. */
export function controlMarkOf(state: RoundTrip): number {
  const leftMs = deadlineOf(state) - slowMarkOf(state)
  return deadlineOf(state) - Math.min(60_000, Math.floor(leftMs / 2))
}

/**
 * The server put the mail off until less time was left than a slow mail needs. Then its absence at the
 * deadline says nothing, and the server's earlier words say more. A control trip is short and has no slow
 * mark, so this never applies to it.
 */
export const wasTakenTooLate = ({ course, startedAt, sent, failure }: RoundTrip): boolean =>
  course.kind !== 'control' &&
  failure !== null &&
  sent !== null &&
  sent.at.monotonicMs + course.slowMs > startedAt.monotonicMs + course.timeoutMs

/**
 * The time for one attempt. It ends a little before the deadline, so that it can report where it was stuck,
 * and takes at most half of the timeout, so that a server that hangs leaves time for another. A check has no
 * other attempt.
 */
export function budgetMs(course: Course, leftMs: number): number {
  const timeoutMs = course.followUp === undefined ? course.timeoutMs : course.followUp.timeoutS * 1000
  return Math.min(course.kind === 'check' ? timeoutMs : timeoutMs / 2, withMarginMs(course, leftMs))
}

/** The time until a little before the deadline. */
export const withMarginMs = ({ timeoutMs }: Course, leftMs: number): number =>
  Math.max(1, leftMs - Math.min(500, timeoutMs / 50))

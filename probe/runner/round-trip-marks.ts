/** The key times of a round trip, on the monotonic clock. */
import type { RoundTrip, RoundTripRules } from './round-trip-state.ts'

export const deadlineOf = ({ startedAt, course }: RoundTrip): number =>
  startedAt.monotonicMs + course.timeoutMs
export const slowMarkOf = ({ startedAt, course }: RoundTrip): number =>
  startedAt.monotonicMs +
  Math.min(course.slowMs, course.timeoutMs, (course.followUp?.overdueS ?? Number.POSITIVE_INFINITY) * 1000)

/**
 * When the last self-check starts: 60 s before the deadline or, if time is short, midway between the slow
 * mark and the deadline.
 */
export function selfCheckMarkOf(state: RoundTrip): number {
  const leftMs = deadlineOf(state) - slowMarkOf(state)
  return deadlineOf(state) - Math.min(60_000, Math.floor(leftMs / 2))
}

/** How long the MX has to answer. The second answer must be in before the short timeout. */
export const mxBudgetsMs = { first: 45_000, again: 20_000 }

/** When an MX that has failed is asked again. More than two minutes later, a restart is over. */
export function askMxAgainMarkOf({ course, startedAt, mxAnswer, told }: RoundTrip): number {
  if (course.followUp === undefined || course.repeats || told.mxAgain || typeof mxAnswer !== 'object')
    return Number.POSITIVE_INFINITY
  return startedAt.monotonicMs + course.followUp.timeoutS * 1000 - mxBudgetsMs.again - 5000
}

/**
 * Whether the server deferred the message until less than the latency threshold remained. A timeout then
 * proves nothing, and the earlier deferral is more informative. Never true for a self-check, which is short
 * and has no latency threshold.
 */
export const wasAcceptedTooLate = ({ course, startedAt, sent, failure }: RoundTrip): boolean =>
  course.kind !== 'control' &&
  failure !== null &&
  sent !== null &&
  sent.at.monotonicMs + course.slowMs > startedAt.monotonicMs + course.timeoutMs

/**
 * The time allowed for one attempt. It ends shortly before the deadline, so that it can report where it was
 * stuck. It is at most half the timeout, so that a hanging server leaves time for a retry, except for service
 * checks, which have only one attempt.
 */
export function budgetMs(course: RoundTripRules, leftMs: number): number {
  const timeoutMs = course.followUp === undefined ? course.timeoutMs : course.followUp.timeoutS * 1000
  return Math.min(course.kind === 'check' ? timeoutMs : timeoutMs / 2, withMarginMs(course, leftMs))
}

/** The time until a little before the deadline. */
export const withMarginMs = ({ timeoutMs }: RoundTripRules, leftMs: number): number =>
  Math.max(1, leftMs - Math.min(500, timeoutMs / 50))

/**
 * Decides when a test sends its follow-up, and when it ends early. A follow-up is a second message, sent as a
 * separate test when the first is overdue. If it also gets no reply, the first test ends at the short timeout
 * and needs no re-test. So does a test whose deferral outlasts greylisting. Any other has its full timeout.
 */
import type { FollowUpTimes } from '../../common/follow-up.ts'
import { deferralLastsMs, fitsGreylisting, isUnexplained } from '../../common/greylisting.ts'
import type { Failure, RoundTrip } from '../runner/round-trip-state.ts'

function isDeferral(fits: typeof isUnexplained, { outcome, stages, detail }: Failure): boolean {
  const isAfterLogin = stages.some(({ name }) => name === 'auth')
  return outcome === 'deferred' && fits(detail.server_words ?? '', detail.stage ?? 'rcpt', isAfterLogin)
}

export const isUnexplainedDeferral = (failure: Failure): boolean => isDeferral(isUnexplained, failure)

const mayBeGreylisting = (failure: Failure): boolean =>
  failure.outcome === 'blocked' || isDeferral(fitsGreylisting, failure)

/** When to make the attempt that tells a dead filter from greylisting, or Infinity if there is none. */
export const lastingMarkOf = ({ course, deferredMs }: RoundTrip): number =>
  course.followUp === undefined || deferredMs === undefined
    ? Number.POSITIVE_INFINITY
    : deferredMs + deferralLastsMs

/** A follow-up time on the monotonic clock. After greylisting, these count from the message's acceptance. */
function markOf({ course, startedAt, failure, sent, resumed }: RoundTrip, name: keyof FollowUpTimes): number {
  // A probe that has restarted may have missed a reply.
  if (course.followUp === undefined || resumed !== undefined) return Number.POSITIVE_INFINITY
  const from = failure !== null && mayBeGreylisting(failure) ? sent?.at : startedAt
  return (from?.monotonicMs ?? Number.POSITIVE_INFINITY) + course.followUp[name] * 1000
}

/** When to send the follow-up, or Infinity if there is none or it was already sent. */
export const followUpMarkOf = (state: RoundTrip): number =>
  state.followUp === undefined ? markOf(state, 'sendS') : Number.POSITIVE_INFINITY

/** When the test times out early, or Infinity. */
export function shortDeadlineOf(state: RoundTrip): number {
  const { followUp, course, phase, failure, attemptMs = 0 } = state
  if (phase === 'waiting' && failure && isUnexplainedDeferral(failure) && attemptMs >= lastingMarkOf(state))
    return attemptMs
  if (followUp === undefined || followUp.ended || course.followUp === undefined)
    return Number.POSITIVE_INFINITY
  return Math.max(markOf(state, 'timeoutS'), followUp.startedMs + course.followUp.waitS * 1000)
}

/**
 * A follow-up is a second message, sent as a separate test when the first is overdue. If it also gets no
 * reply, the first test ends at the short timeout and needs no re-test. Otherwise the first test has its full
 * timeout.
 */
import type { FollowUpTimes } from '../../common/follow-up.ts'
import { fitsGreylisting } from '../../common/greylisting.ts'
import type { Failure, RoundTrip } from '../runner/round-trip-state.ts'

function mayBeGreylisting({ outcome, stages, detail }: Failure): boolean {
  if (outcome !== 'deferred') return outcome === 'blocked'
  const isAfterLogin = stages.some(({ name }) => name === 'auth')
  return fitsGreylisting(detail.server_words ?? '', detail.stage ?? 'rcpt', isAfterLogin)
}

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

/** When the first test times out early. Infinity unless its follow-up is sent and still unanswered. */
export function shortDeadlineOf(state: RoundTrip): number {
  const { followUp, course } = state
  if (followUp === undefined || followUp.ended || course.followUp === undefined)
    return Number.POSITIVE_INFINITY
  return Math.max(markOf(state, 'timeoutS'), followUp.startedMs + course.followUp.waitS * 1000)
}

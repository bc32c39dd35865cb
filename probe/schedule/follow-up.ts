/**
 * A second message behind one that is overdue. It is a test of its own. If it goes unanswered too, the first
 * one ends at the short timeout, and needs no re-test. In every other case the first has its full timeout.
 */
import type { FollowUpTimes } from '../../common/follow-up.ts'
import type { Failure, RoundTrip } from '../runner/round-trip-state.ts'

/** RFC 3463: the server's own storage, configuration or network. postscreen uses 4.3.2 to greylist. */
const serverError = /^452\b|\b4\.(3\.[015]|4\.\d|2\.2)\b/

/** Greylisting has no code of its own, so any temporary rejection may be that unless it says otherwise. */
function mayBeGreylisting({ outcome, detail: { server_words = '' } }: Failure): boolean {
  if (outcome !== 'deferred') return outcome === 'blocked'
  return !serverError.test(server_words) || /gr[ae]y.?list/i.test(server_words)
}

/** A time of the follow-up on the monotonic clock. After greylisting they count from the acceptance. */
function markOf({ course, startedAt, failure, sent, resumed }: RoundTrip, name: keyof FollowUpTimes): number {
  // A probe that has restarted may have missed a reply.
  if (course.followUp === undefined || resumed !== undefined) return Number.POSITIVE_INFINITY
  const from = failure !== null && mayBeGreylisting(failure) ? sent?.at : startedAt
  return (from?.monotonicMs ?? Number.POSITIVE_INFINITY) + course.followUp[name] * 1000
}

/** When the follow-up is to be sent; infinite if never, or not again. */
export const followUpMarkOf = (state: RoundTrip): number =>
  state.followUp === undefined ? markOf(state, 'sendS') : Number.POSITIVE_INFINITY

/** When the first message is given up; infinite unless its follow-up is out and unanswered. */
export function shortDeadlineOf(state: RoundTrip): number {
  const { followUp, course } = state
  if (followUp === undefined || followUp.ended || course.followUp === undefined)
    return Number.POSITIVE_INFINITY
  return Math.max(markOf(state, 'timeoutS'), followUp.startedMs + course.followUp.waitS * 1000)
}

/**
 * More would only fill the server's queue and the relay's quota. After these, each further message is itself
 * the follow-up of unanswered ones, so it ends at the short timeout without another.
 */
const inARowMax = 3

/** How many follow-ups each monitor has had since its last pass. */
export class FollowUpAllowance {
  readonly #sent = new Map<string, number>()

  take(monitorId: string): boolean {
    const sent = this.#sent.get(monitorId) ?? 0
    if (sent < inARowMax) this.#sent.set(monitorId, sent + 1)
    return sent < inARowMax
  }

  passed(monitorId: string): void {
    this.#sent.delete(monitorId)
  }
}

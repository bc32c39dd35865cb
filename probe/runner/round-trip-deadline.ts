/**
 * Decides what still counts at the deadline of a round trip (round-trip.ts), and how the test ends then.
 * Pure.
 */

import type { ResultDetail } from '../../common/wire/results.ts'
import { searchFirst, uncountedDetail, withLateFind } from './last-search.ts'
import { endReturned, endRoundTrip } from './round-trip-end.ts'
import { deadlineOf, wasAcceptedTooLate } from './round-trip-marks.ts'
import type {
  Failure,
  Instant,
  RoundTrip,
  RoundTripRules,
  TestEvent,
  Transition,
} from './round-trip-state.ts'

/**
 * A reply that arrived in time counts even if this process reads it just after the deadline. So do a bounce
 * and an unreadable mailbox, which are more informative than a timeout.
 */
export function arrivedInTime(state: RoundTrip, event: TestEvent): boolean {
  if (event.kind === 'returned' || event.kind === 'echo') return event.back.at.monotonicMs < deadlineOf(state)
  if (event.kind === 'checked') return event.sent.at.monotonicMs < deadlineOf(state)
  if (event.kind === 'bounce') return event.detail.dsn_recipient === undefined
  return event.kind === 'unread' && !wasAcceptedTooLate(state)
}

/** Keeps what an event at or after the deadline still adds to the result. */
export function withLateEvent(state: RoundTrip, event: TestEvent): RoundTrip {
  if (event.kind === 'sent' && event.attempt === state.attempts)
    return { ...state, phase: 'out', sent: event.sent }
  if (event.kind === 'failed' && event.attempt === state.attempts)
    return { ...state, failure: failureToReport(state, event.failure) }
  return withLateFind(state, event)
}

export const failureToReport = (state: RoundTrip, failure: Failure): Failure =>
  failure.cutOff ? (state.failure ?? failure) : failure

export function endAtDeadline(state: RoundTrip, now: Instant): Transition {
  if (state.back !== null) return endReturned(state, state.back, now)
  const searching = searchFirst(state, now)
  if (searching !== undefined) return searching
  if (state.echo !== null && !state.course.bothWays) {
    const reason = "The test message came back without the responder's timestamp."
    return endRoundTrip(
      state,
      { outcome: 'echo', hard: false, detail: { ...state.echo.detail, reason } },
      now,
    )
  }
  if (state.phase === 'out' && state.resumed !== undefined) {
    // A server that sent the reply during the restart could not connect, and will retry after this test ends.
    const reason = 'The probe restarted during this test and may have missed the reply.'
    return endRoundTrip(
      state,
      { outcome: 'not_run', hard: false, detail: { reason, ...state.sent?.detail, ...state.notice } },
      now,
    )
  }
  if (state.phase === 'out' && !wasAcceptedTooLate(state)) {
    const reason = `The test message was accepted, but ${whatIsMissed(state.course)} in time.`
    // With both directions, the incoming message may have arrived, and then the bounce explains nothing.
    const bounce = state.found === undefined ? state.otherBounce : undefined
    const detail = {
      reason,
      ...state.sent?.detail,
      ...(bounce?.detail ?? state.notice ?? uncountedDetail(state)),
    }
    return endRoundTrip(state, { outcome: bounce?.blocked ? 'blocked' : 'timeout', hard: false, detail }, now)
  }
  const attempt = state.course.kind === 'check' ? 'session' : 'first delivery attempt'
  const stillSending: ResultDetail = {
    reason: `The ${attempt} was still in progress when the test timed out.`,
    reason_code: 'timed_out',
  }
  const { outcome, detail } = state.failure ?? { outcome: 'unreachable', detail: stillSending }
  const silent = state.failure?.silent
  return endRoundTrip(
    state,
    { outcome, hard: false, detail: { ...detail, ...state.notice }, ...(silent && { silent }) },
    now,
  )
}

function whatIsMissed({ inMailbox, forwarded, outgoing }: RoundTripRules): string {
  if (inMailbox) return 'not found in the mailbox'
  if (outgoing) return 'did not reach the probe'
  return forwarded ? 'not forwarded' : 'no reply arrived'
}

/**
 * Decides whether a relayed test's failure is the customer's. That requires a self-check to have passed
 * through the same relay and inbox, with none lost in the meantime. Otherwise the test counts as not run.
 * Pure.
 */
import { selfCheckIntervalMsMin } from '../../common/limits.ts'
import { isPossibleFailure } from '../../common/outcomes.ts'
import { isQuotaBounce } from '../relay/quota-bounces.ts'
import { selfCheckMsMax } from '../schedule/self-checks.ts'
import { selfCheckMarkOf } from './round-trip-marks.ts'
import type { Ending, RoundTrip, TestEvent } from './round-trip-state.ts'

/** How long a failure is held: long enough for a self-check to start and time out. */
export const holdEndOf = (held: Ending): number =>
  held.finishedAt.monotonicMs + selfCheckIntervalMsMin + selfCheckMsMax + 1000

/** A timeout needs a self-check from late in the test, because the inbox may have failed during the wait. */
export function selfCheckSinceMs(state: RoundTrip, { outcome, detail }: Ending): number {
  if (outcome !== 'timeout') return state.startedAt.monotonicMs
  return (
    (detail.short_timeout_s === undefined ? undefined : state.followUp?.startedMs) ?? selfCheckMarkOf(state)
  )
}

export function withSelfCheck(
  state: RoundTrip,
  { startedMs, returned }: Extract<TestEvent, { kind: 'control_ended' }>,
): RoundTrip {
  if (startedMs < state.startedAt.monotonicMs) return state
  const { lost = false, newestReturnedMs = null } = state.controls ?? {}
  const controls = returned
    ? { lost, newestReturnedMs: Math.max(startedMs, newestReturnedMs ?? 0) }
    : { lost: true, newestReturnedMs }
  return { ...state, controls }
}

/** Returns the ending to report, or undefined while it still depends on a self-check. */
export function confirmedEnding(state: RoundTrip, ending: Ending): Ending | undefined {
  if (!state.course.relayed) return ending
  const { outcome, detail } = ending
  const { relay } = state.sent?.detail ?? detail
  if (isQuotaBounce(detail) && detail.reason_code !== 'forward_not_sent')
    return notRun(ending, relay, 'has reached a sending limit')
  // A `port` means that the customer's mailbox or submission server failed, which the probe contacts
  // directly.
  const needsSelfCheck = isPossibleFailure(outcome) && detail.port === undefined
  const { lost = false, newestReturnedMs = null } = state.controls ?? {}
  if (needsSelfCheck && lost) return unconfirmed(state, ending)
  if (needsSelfCheck && (newestReturnedMs === null || newestReturnedMs < selfCheckSinceMs(state, ending)))
    return undefined
  if (relay === undefined || detail.direction === 'outgoing') return ending
  const answer = outcome === 'timeout' ? state.mxAnswer : undefined
  const ofMx = answer === 'accepts' ? { mx_accepts: true } : answer && { mx_answer: answer }
  return { ...ending, detail: { ...detail, relay, ...ofMx } }
}

export const unconfirmed = (state: RoundTrip, ending: Ending): Ending =>
  notRun(
    ending,
    (state.sent ?? ending).detail.relay,
    'or its inbox may be at fault: no control message arrived',
  )

const notRun = (ending: Ending, relay: string | undefined, why: string): Ending => ({
  ...ending,
  outcome: 'not_run',
  hard: false,
  detail: {
    ...ending.detail,
    ...(relay === undefined ? {} : { relay }),
    stage: 'relay_delivery',
    reason: `The test message did not get through, but the probe's relay ${why}.`,
  },
})

/**
 * Whether the failure of a relayed test is the customer's. It is only if a control message has passed the
 * same relay and the same inbox, and none was lost meanwhile. Otherwise the test counts as not run. Pure.
 */
import { controlTurnMs } from '../../common/limits.ts'
import { isFailure } from '../../common/wire/results.ts'
import { isQuotaBounce } from '../relay/quota-bounces.ts'
import { controlMsMax } from '../schedule/self-checks.ts'
import { controlMarkOf } from './round-trip-marks.ts'
import type { Ending, RoundTrip, TestEvent } from './round-trip-state.ts'

/** By then a control message has had its turn and its timeout. */
export const holdEndOf = (held: Ending): number =>
  held.finishedAt.monotonicMs + controlTurnMs + controlMsMax + 1000

/** A missing message needs a late control: the inbox may have failed while the test was waiting. */
export function controlSinceMs(state: RoundTrip, { outcome, detail }: Ending): number {
  if (outcome !== 'timeout') return state.startedAt.monotonicMs
  return (
    (detail.short_timeout_s === undefined ? undefined : state.followUp?.startedMs) ?? controlMarkOf(state)
  )
}

export function withControl(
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

/** The ending to report; undefined while that depends on a control message. */
export function confirmedEnding(state: RoundTrip, ending: Ending): Ending | undefined {
  if (!state.course.relayed) return ending
  const { outcome, detail } = ending
  const { relay } = state.sent?.detail ?? detail
  if (isQuotaBounce(detail)) return notRun(ending, relay, 'has reached a sending limit')
  // With a port it was decided at the customer's mailbox or submission server, which the probe contacts
  // itself.
  const needsControl = (isFailure(outcome) || outcome === 'blocked') && detail.port === undefined
  const { lost = false, newestReturnedMs = null } = state.controls ?? {}
  if (needsControl && lost) return unconfirmed(state, ending)
  if (needsControl && (newestReturnedMs === null || newestReturnedMs < controlSinceMs(state, ending)))
    return undefined
  return relay === undefined || detail.direction === 'outgoing'
    ? ending
    : { ...ending, detail: { ...detail, relay } }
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

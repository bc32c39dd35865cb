/** Ends a round trip (round-trip.ts). A failure that may be the probe's own is held before it is reported. */

import { isFailure } from '../../common/outcomes.ts'
import { shortDeadlineOf } from '../schedule/follow-up.ts'
import { withDirection } from './directions.ts'
import { type Checked, heldSteps, holds } from './held-steps.ts'
import { withSelfCheck } from './relayed-failure.ts'
import type {
  Ending,
  HeldStep,
  Instant,
  ReceivedReply,
  RoundTrip,
  RoundTripRules,
  TestEffect,
  TestEvent,
  Transition,
} from './round-trip-state.ts'

export function endRoundTrip(state: RoundTrip, how: Omit<Ending, 'finishedAt'>, now: Instant): Transition {
  const blamed = withDirection(state, {
    ...how,
    finishedAt: now,
    detail: { ...how.detail, attempts: state.attempts },
  })
  const timedOutMs = state.search?.startedMs ?? now.monotonicMs
  const sinceMs = state.course.repeats?.sinceMs ?? state.startedAt.monotonicMs
  const short_timeout_s = Math.round((timedOutMs - sinceMs) / 1000)
  const isShort = isFailure(how.outcome) && timedOutMs >= shortDeadlineOf(state)
  const ending = isShort ? { ...blamed, detail: { ...blamed.detail, short_timeout_s } } : blamed
  if (state.mailChanged && state.back === null) return report(state, ending)
  return check(state, { ending }, heldSteps)
}

/** Holds the result for the first of these steps that it has to wait for, or else reports it. */
function check(state: RoundTrip, { ending, isFinal }: Checked, awaits: readonly HeldStep[]): Transition {
  const [step, ...others] = awaits
  if (isFinal || step === undefined) return report(state, ending)
  const next = holds[step].begin(state, ending)
  if ('ending' in next) return check(state, next, others)
  return {
    state: { ...state, phase: 'held', retryAtMs: null, held: ending, awaits },
    effects: [next],
    reason: 'failure_held',
  }
}

export function whileHeld(before: RoundTrip, held: Ending, event: TestEvent, now: Instant): Transition {
  const hold = holdOf(before)
  if (event.kind === 'resume') {
    const { ending } = hold.unanswered(before, held, now)
    const resumed = event.sameBoot ? 'same_boot' : 'new_boot'
    return report({ ...before, resumed }, { ...ending, finishedAt: now })
  }
  const state = event.kind === 'control_ended' ? withSelfCheck(before, event) : before
  const checked =
    hold.answered(state, held, event, now) ??
    (now.monotonicMs >= hold.endMs(held) ? hold.unanswered(state, held, now) : undefined)
  if (checked === undefined) return { state, effects: [], reason: 'nothing_to_do' }
  return check(state, checked, state.awaits?.slice(1) ?? [])
}

export const holdOf = ({ awaits: [step = 'relay'] = [] }: RoundTrip) => holds[step]

const asksForSelfCheck = ({ kind }: RoundTripRules): boolean => kind === 'test' || kind === 'check'

/** Self-checks use the new settings, so nothing can show that the old ones still worked. */
function unlessMailChanged({ mailChanged, back }: RoundTrip, ending: Ending): Ending {
  if (!mailChanged || back !== null) return ending
  const reason = "The test did not pass, but the probe's mail settings were changed while it ran."
  return { outcome: 'not_run', hard: false, detail: { reason }, finishedAt: ending.finishedAt }
}

function report(state: RoundTrip, found: Ending): Transition {
  const ending = unlessMailChanged(state, found)
  const effects: TestEffect[] = [{ kind: 'report_result', ending }]
  if (asksForSelfCheck(state.course) && isFailure(ending.outcome)) {
    effects.push({ kind: 'self_check', sinceMs: state.startedAt.monotonicMs })
  }
  // A slow forward has arrived, but says nothing if the mailbox may have delayed it.
  const back = ending.outcome === 'not_run' && state.awaits?.[0] === 'forward_mailbox' ? null : state.back
  return { state: { ...state, phase: 'over', retryAtMs: null, ending, back }, effects, reason: 'ended' }
}

/** From start to arrival, on the monotonic clock. Both must be from the same boot. */
export const rttMs = (state: RoundTrip, back: ReceivedReply): number =>
  back.at.monotonicMs - state.startedAt.monotonicMs - (state.sent?.waitedMs ?? 0)

export function endReturned(state: RoundTrip, back: ReceivedReply, now: Instant): Transition {
  const outcome = rttMs(state, back) >= state.course.slowMs ? 'slow' : 'ok'
  // It only explains a failure, and would keep a pass from being stored compactly.
  const { preferred_mx: _, ...sent } = state.sent?.detail ?? {}
  return endRoundTrip(state, { outcome, hard: false, detail: { ...sent, ...back.detail } }, now)
}

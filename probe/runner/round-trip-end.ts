/** The last steps of round-trip.ts. A failure that may be the probe's own is held before it is reported. */

import { isFailure } from '../../common/outcomes.ts'
import type { PeerCheck } from '../../common/wire/peers.ts'
import { shortDeadlineOf } from '../schedule/follow-up.ts'
import { withDirection } from './directions.ts'
import {
  blamedOnMailbox,
  dependsOnMailbox,
  mailboxHoldEndOf,
  mayBeRefusedByMailbox,
} from './forward-failure.ts'
import { failedPeerStep, needsLookup, withoutWorkingNetwork, withWorkingNetwork } from './network-failure.ts'
import {
  confirmedEnding,
  holdEndOf,
  selfCheckSinceMs,
  unconfirmed,
  withSelfCheck,
} from './relayed-failure.ts'
import type {
  Ending,
  Instant,
  ReceivedReply,
  RoundTrip,
  RoundTripRules,
  TestEffect,
  TestEvent,
  Transition,
} from './round-trip-state.ts'

export function end(state: RoundTrip, how: Omit<Ending, 'finishedAt'>, now: Instant): Transition {
  const blamed = withDirection(state, {
    ...how,
    finishedAt: now,
    detail: { ...how.detail, attempts: state.attempts },
  })
  const timedOutMs = state.search?.startedMs ?? now.monotonicMs
  const short_timeout_s = Math.round((timedOutMs - state.startedAt.monotonicMs) / 1000)
  const isShort = isFailure(how.outcome) && timedOutMs >= shortDeadlineOf(state)
  const ending = isShort ? { ...blamed, detail: { ...blamed.detail, short_timeout_s } } : blamed
  if (state.mailChanged && state.back === null) return report(state, ending)
  if (!dependsOnMailbox(state, ending)) return reportOrAwaitRelay(state, ending)
  const sinceMs = selfCheckSinceMs(state, ending)
  return {
    state: { ...state, phase: 'held', retryAtMs: null, held: ending, awaitsMailbox: true },
    effects: [{ kind: 'check_mailbox', sinceMs }],
    reason: 'failure_held',
  }
}

function whileAwaitingMailbox(before: RoundTrip, held: Ending, event: TestEvent, now: Instant): Transition {
  const ending = { ...held, finishedAt: now }
  const worked = event.kind === 'mailbox_checked' && event.worked
  if (worked && !mayBeRefusedByMailbox(held))
    return reportOrAwaitRelay({ ...before, awaitsMailbox: false }, ending)
  const resumed = event.kind === 'resume' && ({ resumed: event.sameBoot ? 'same_boot' : 'new_boot' } as const)
  // A forward that arrives together with the control message was most likely stuck in the same place.
  const hasArrived = event.kind === 'echo' && before.back === null
  if (resumed || hasArrived || event.kind === 'mailbox_checked' || now.monotonicMs >= mailboxHoldEndOf(held))
    return report({ ...before, ...resumed, back: null }, blamedOnMailbox(ending, worked))
  const state = event.kind === 'control_ended' ? withSelfCheck(before, event) : before
  return { state, effects: [], reason: 'nothing_to_do' }
}

function reportOrAwaitRelay(state: RoundTrip, ending: Ending): Transition {
  const confirmed = confirmedEnding(state, ending)
  if (confirmed !== undefined) return reportOrLookUp(state, confirmed)
  return {
    state: { ...state, phase: 'held', retryAtMs: null, held: ending },
    effects: [{ kind: 'self_check', sinceMs: selfCheckSinceMs(state, ending) }],
    reason: 'failure_held',
  }
}

function reportOrLookUp(state: RoundTrip, ending: Ending): Transition {
  if (!state.course.checksNetwork) return report(state, ending)
  if (!needsLookup(ending)) return reportOrAskPeers(state, withWorkingNetwork(ending))
  return {
    state: { ...state, phase: 'held', retryAtMs: null, held: ending, awaitsLookup: true },
    effects: [{ kind: 'check_network', isAwaited: true }],
    reason: 'failure_held',
  }
}

function whileLookingUp(state: RoundTrip, held: Ending, event: TestEvent, now: Instant): Transition {
  if (event.kind === 'resume') {
    const resumed = event.sameBoot ? 'same_boot' : 'new_boot'
    return report({ ...state, resumed }, withoutWorkingNetwork({ ...held, finishedAt: now }))
  }
  if (event.kind === 'network_checked' && event.worked)
    return reportOrAskPeers(state, withWorkingNetwork(held))
  if (event.kind === 'network_checked' || now.monotonicMs >= holdEndOf(held))
    return reportOrAskPeers(state, withoutWorkingNetwork(held))
  return { state, effects: [], reason: 'nothing_to_do' }
}

function reportOrAskPeers(state: RoundTrip, ending: Ending): Transition {
  const step = failedPeerStep(ending, state.course.peerSteps)
  if (step === undefined) return report(state, ending)
  return {
    state: { ...state, phase: 'held', retryAtMs: null, held: ending, awaitsPeers: true },
    effects: [{ kind: 'check_peers', step, sinceMs: selfCheckSinceMs(state, ending) }],
    reason: 'failure_held',
  }
}

/** Whatever the peers do, the outcome stays, because a peer that does not answer may be at fault itself. */
function whileAskingPeers(state: RoundTrip, held: Ending, event: TestEvent, now: Instant): Transition {
  const checked = (peer_check: PeerCheck): Ending => ({ ...held, detail: { ...held.detail, peer_check } })
  if (event.kind === 'peers_checked') return report(state, event.check ? checked(event.check) : held)
  if (event.kind === 'resume') {
    const resumed = event.sameBoot ? 'same_boot' : 'new_boot'
    return report({ ...state, resumed }, { ...checked('unanswered'), finishedAt: now })
  }
  // A reply that arrives together with the peer's was most likely stuck in the same place.
  if (event.kind === 'returned' || event.kind === 'echo' || now.monotonicMs >= holdEndOf(held))
    return report(state, checked('unanswered'))
  return { state, effects: [], reason: 'nothing_to_do' }
}

export function whileHeld(before: RoundTrip, held: Ending, event: TestEvent, now: Instant): Transition {
  if (before.awaitsMailbox) return whileAwaitingMailbox(before, held, event, now)
  if (before.awaitsPeers) return whileAskingPeers(before, held, event, now)
  if (before.awaitsLookup) return whileLookingUp(before, held, event, now)
  const ending = { ...held, finishedAt: now }
  if (event.kind === 'resume') {
    const resumed = event.sameBoot ? 'same_boot' : 'new_boot'
    return report({ ...before, resumed }, unconfirmed(before, ending))
  }
  // A reply that arrives together with the self-check was most likely stuck in the same place.
  if (event.kind === (before.course.bothWays ? 'echo' : 'returned') || now.monotonicMs >= holdEndOf(held))
    return report(before, unconfirmed(before, ending))
  const state = event.kind === 'control_ended' ? withSelfCheck(before, event) : before
  const confirmed = confirmedEnding(state, ending)
  return confirmed === undefined ? { state, effects: [], reason: 'nothing_to_do' } : report(state, confirmed)
}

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
  return { state: { ...state, phase: 'over', retryAtMs: null, ending }, effects, reason: 'ended' }
}

/** From start to arrival, on the monotonic clock. Both must be from the same boot. */
export const rttMs = (state: RoundTrip, back: ReceivedReply): number =>
  back.at.monotonicMs - state.startedAt.monotonicMs - (state.sent?.waitedMs ?? 0)

export function endReturned(state: RoundTrip, back: ReceivedReply, now: Instant): Transition {
  const outcome = rttMs(state, back) >= state.course.slowMs ? 'slow' : 'ok'
  // It only explains a failure, and would keep a pass from being stored compactly.
  const { preferred_mx: _, ...sent } = state.sent?.detail ?? {}
  return end(state, { outcome, hard: false, detail: { ...sent, ...back.detail } }, now)
}

/**
 * Decides the next step of one round trip, as a pure state machine: begin ─► sending ⇄ waiting ─► out ─►
 * (held ─►) over. Timers, ended sessions and incoming messages are its events, and it returns the actions to
 * take as effects. The state is plain data, which the journal stores.
 *
 * The round-trip time runs from the start of the first attempt to the arrival of the reply, on the monotonic
 * clock. A server that defers the message therefore counts as slow, and the stages show where the time went.
 */

import {
  followUpMarkOf,
  isUnexplainedDeferral,
  lastingMarkOf,
  shortDeadlineOf,
} from '../schedule/follow-up.ts'
import { bothArrived } from './directions.ts'
import { afterSearch, earlySearchMarkOf, searchEndOf } from './last-search.ts'
import { needsLookup } from './network-failure.ts'
import { withSelfCheck } from './relayed-failure.ts'
import { retryOffsetsMs } from './retry.ts'
import { arrivedInTime, endAtDeadline, failureToReport, withLateEvent } from './round-trip-deadline.ts'
import { endReturned, endRoundTrip, holdOf, whileHeld } from './round-trip-end.ts'
import {
  askMxAgainMarkOf,
  budgetMs,
  deadlineOf,
  mxBudgetsMs,
  selfCheckMarkOf,
  slowMarkOf,
  wasAcceptedTooLate,
  withMarginMs,
} from './round-trip-marks.ts'
import type {
  Bounce,
  FailedAttempt,
  Failure,
  Instant,
  ReceivedReply,
  RoundTrip,
  RoundTripRules,
  Sent,
  TestEffect,
  TestEvent,
  TestReason,
  Transition,
} from './round-trip-state.ts'

/** If the reply arrives first, how long to wait for the response to the final dot, for the stage timings. */
const answerWaitMs = 5000

export function beginRoundTrip(course: RoundTripRules, now: Instant): Transition {
  const state: RoundTrip = {
    course,
    phase: 'waiting',
    startedAt: now,
    attempts: 0,
    retryAtMs: now.monotonicMs,
    sent: null,
    failure: null,
    back: null,
    echo: null,
    notice: null,
    told: { slow: false, control: false },
    ending: null,
    ...(course.repeats && { followUp: { startedMs: now.monotonicMs } }),
  }
  const { effects, ...first } = dueEffects(state, [], now)
  // Start a self-check with the test, so that an outage of our own inbox loses both. By the slow mark that
  // outage may be over.
  const hasSelfCheck = course.kind === 'test' && !course.relayed
  const control = hasSelfCheck ? [{ kind: 'self_check' as const, sinceMs: now.monotonicMs }] : []
  return { ...first, effects: [...effects, ...control], reason: 'begun' }
}

export function advanceRoundTrip(state: RoundTrip, event: TestEvent, now: Instant): Transition {
  if (state.phase === 'over') return { state, effects: [], reason: 'nothing_to_do' }
  if (event.kind === 'mail_changed')
    return { state: { ...state, mailChanged: true }, effects: [], reason: 'nothing_to_do' }
  if (state.held !== undefined) return whileHeld(state, state.held, event, now)
  if (event.kind === 'resume') return resume(state, event.sameBoot, now)
  const searched = afterSearch(state, event, now)
  if (searched !== undefined) return searchEnded(searched, now)
  if (event.kind === 'uncounted')
    return { state: { ...state, uncounted: event.what }, effects: [], reason: 'nothing_to_do' }
  if (event.kind === 'control_ended')
    return { state: withSelfCheck(state, event), effects: [], reason: 'nothing_to_do' }
  if (event.kind === 'mx_answered')
    return { state: { ...state, mxAnswer: event.answer }, effects: [], reason: 'nothing_to_do' }
  if (event.kind === 'follow_up_ended' && state.followUp !== undefined)
    return {
      state: { ...state, followUp: { ...state.followUp, ended: true } },
      effects: [],
      reason: 'nothing_to_do',
    }
  if (event.kind === 'follow_up_sent')
    return {
      state: { ...state, followUp: { startedMs: now.monotonicMs } },
      effects: [],
      reason: 'nothing_to_do',
    }
  if (now.monotonicMs >= deadlineOf(state) && !arrivedInTime(state, event))
    return endAtDeadline(withLateEvent(state, event), now)
  switch (event.kind) {
    case 'sent':
      return event.attempt === state.attempts
        ? accepted(state, event.sent, now)
        : proceed(state, 'nothing_to_do', now)
    case 'failed':
      return event.attempt === state.attempts
        ? failed(state, event, now)
        : proceed(state, 'nothing_to_do', now)
    case 'checked':
      return event.attempt === state.attempts
        ? answered(state, event.sent, now)
        : proceed(state, 'nothing_to_do', now)
    case 'returned':
      if (!state.course.bothWays) return returned(state, event.back, now)
      return arrived({ ...state, found: { back: event.back, outgoing: event.outgoing ?? {} } }, now)
    case 'unread':
      // If there was too little time to poll, the server's earlier deferral is more informative.
      return wasAcceptedTooLate(state)
        ? proceed(state, 'nothing_to_do', now)
        : endFailed(state, event.failure, now)
    case 'echo':
      if (state.course.bothWays) return arrived({ ...state, echo: state.echo ?? event.back }, now)
      if (state.course.acceptEcho) return returned(state, event.back, now)
      return proceed({ ...state, echo: state.echo ?? event.back }, 'echo_held', now)
    case 'bounce':
      return bounced(state, event, now)
    case 'delayed':
      return proceed({ ...state, notice: event.detail }, 'delay_noted', now)
    case 'follow_up_ended':
    case 'network_checked':
    case 'peers_checked':
    case 'mailbox_checked':
    case 'searched':
    case 'timer':
      return timer(state, now)
    case 'refuse':
      return endRoundTrip(
        { ...state, attempts: 0 },
        { outcome: 'not_run', hard: false, detail: event.refusal },
        now,
      )
  }
}

/** When `advanceRoundTrip` next needs a timer event (monotonic), or null once the test has ended. */
export function nextWakeAt(state: RoundTrip): number | null {
  if (state.phase === 'over') return null
  if (state.held !== undefined) return holdOf(state).endMs(state.held)
  const deadline = deadlineOf(state)
  if (state.back !== null) return Math.min(deadline, state.back.at.monotonicMs + answerWaitMs)
  const marks = [
    deadline,
    state.phase === 'waiting' ? (state.retryAtMs ?? deadline) : deadline,
    state.told.slow ? deadline : slowMarkOf(state),
    state.told.control ? deadline : selfCheckMarkOf(state),
    earlySearchMarkOf(state),
    followUpMarkOf(state),
    askMxAgainMarkOf(state),
    shortDeadlineOf(state),
  ]
  return searchEndOf(state) ?? Math.min(...marks)
}

function accepted(state: RoundTrip, sent: Sent, now: Instant): Transition {
  const next: RoundTrip = { ...state, phase: 'out', sent, retryAtMs: null }
  if (next.back !== null) return endReturned(next, next.back, now)
  const step = proceed(next, 'accepted', now)
  if (!next.course.inMailbox) return step
  const lookMs = withMarginMs(next.course, deadlineOf(next) - now.monotonicMs)
  return { ...step, effects: [...step.effects, { kind: 'look', budgetMs: lookMs }] }
}

function failed(state: RoundTrip, { failure, isLast }: FailedAttempt, now: Instant): Transition {
  const noted: RoundTrip = { ...state, failure: failureToReport(state, failure) }
  // A verified reply outweighs a failed SMTP session.
  if (noted.back !== null) return endReturned(noted, noted.back, now)
  const startedMs = state.attemptMs ?? state.startedAt.monotonicMs
  const deferral = isUnexplainedDeferral(failure) && { deferredMs: state.deferredMs ?? now.monotonicMs }
  const next: RoundTrip = { ...noted, ...deferral, lastFailed: { outcome: failure.outcome, startedMs } }
  if (failure.permanent || isLast) return endFailed(next, failure, now)
  const retryAtMs = retryAfter(next, startedMs, now)
  const step = proceed(
    { ...next, phase: 'waiting', retryAtMs },
    retryAtMs === null ? 'no_retry_left' : 'retry_planned',
    now,
  )
  if (!state.course.checksNetwork || !needsLookup(failure)) return step
  // By the end of the test, a fault of our own may be over.
  return { ...step, effects: [...step.effects, { kind: 'check_network', isAwaited: false }] }
}

/** Null if no further attempt fits before the deadline. `attemptMs`: the start of the one that has failed. */
function retryAfter(state: RoundTrip, attemptMs: number, now: Instant): number | null {
  const usual = retryOffsetsMs(state.course.timeoutMs).map((offset) => state.startedAt.monotonicMs + offset)
  const lastingMs = lastingMarkOf(state)
  const nextMs = Math.min(
    ...usual.filter((atMs) => atMs > now.monotonicMs),
    ...(attemptMs < lastingMs ? [lastingMs] : []),
  )
  return nextMs < deadlineOf(state) ? nextMs : null
}

/** These outcomes are transient or caused by the probe, so the delay after a rejection does not apply. */
const softOutcomes: ReadonlySet<Failure['outcome']> = new Set(['unreachable', 'blocked', 'not_run'])

const endFailed = (state: RoundTrip, { outcome, detail, silent }: Failure, now: Instant): Transition =>
  endRoundTrip(state, { outcome, hard: !softOutcomes.has(outcome), detail, ...(silent && { silent }) }, now)

/** For a service check, the server's response counts as the reply. */
function answered(state: RoundTrip, sent: Sent, now: Instant): Transition {
  const back: ReceivedReply = { at: sent.at, stampAtMs: null, detail: {} }
  return endReturned({ ...state, sent, back }, back, now)
}

function returned(state: RoundTrip, back: ReceivedReply, now: Instant): Transition {
  const next: RoundTrip = { ...state, back: state.back ?? back }
  return state.phase === 'sending'
    ? proceed(next, 'returned_while_sending', now)
    : endReturned(next, back, now)
}

/** A copy for another recipient may bounce while the message arrives, so that bounce ends nothing. */
function bounced(state: RoundTrip, { blocked, detail }: Bounce, now: Instant): Transition {
  if (state.back !== null) return proceed(state, 'nothing_to_do', now)
  if (detail.dsn_recipient !== undefined)
    return proceed({ ...state, otherBounce: state.otherBounce ?? { blocked, detail } }, 'bounce_noted', now)
  // The coordinator tells by these whether many bounces are those of one server.
  const { preferred_mx, mx, address } = state.sent?.detail ?? {}
  const server = { ...(mx && { mx }), ...(address && { address }), ...(preferred_mx && { preferred_mx }) }
  return endRoundTrip(
    state,
    { outcome: blocked ? 'blocked' : 'bounced', hard: !blocked, detail: { ...detail, ...server } },
    now,
  )
}

function arrived(state: RoundTrip, now: Instant): Transition {
  const back = bothArrived(state)
  return back === null ? proceed(state, 'one_direction_done', now) : returned(state, back, now)
}

/** If the search has found the follow-up's reply, the short timeout no longer applies. */
const searchEnded = (state: RoundTrip, now: Instant): Transition =>
  now.monotonicMs >= Math.min(deadlineOf(state), shortDeadlineOf(state))
    ? endAtDeadline(state, now)
    : proceed({ ...state, search: undefined }, 'nothing_to_do', now)

function timer(state: RoundTrip, now: Instant): Transition {
  const { back } = state
  if (back !== null && now.monotonicMs >= back.at.monotonicMs + answerWaitMs)
    return endReturned(state, back, now)
  if (back === null && now.monotonicMs >= shortDeadlineOf(state)) return endAtDeadline(state, now)
  return proceed(state, 'nothing_to_do', now)
}

/**
 * If a restart interrupted the SMTP session, the message may have gone out. It is not resent, and the test
 * counts as not run.
 */
function resume(before: RoundTrip, sameBoot: boolean, now: Instant): Transition {
  const state: RoundTrip = { ...before, resumed: sameBoot ? 'same_boot' : 'new_boot' }
  const notRun = (reason: string) =>
    endRoundTrip(state, { outcome: 'not_run', hard: false, detail: { reason } }, now)
  if (state.back !== null) return endReturned(state, state.back, now)
  if (!sameBoot) return notRun("The probe's host was rebooted during this test.")
  if (state.phase === 'sending') return notRun('The probe stopped while sending the test message.')
  if (state.phase === 'out' && state.course.inMailbox)
    return notRun('The probe stopped while looking for the test message in the mailbox.')
  if (now.monotonicMs >= deadlineOf(state))
    return notRun('The probe was not running when this test timed out.')
  return proceed({ ...state, search: undefined }, 'resumed', now)
}

function proceed(state: RoundTrip, reason: TestReason, now: Instant): Transition {
  const step = dueEffects(state, [], now)
  return { ...step, reason: reason === 'nothing_to_do' && step.effects.length > 0 ? 'mark_passed' : reason }
}

/** Emits the effects that are due: the next attempt, the overdue report, the follow-up and self-checks. */
function dueEffects(state: RoundTrip, effects: TestEffect[], now: Instant): Omit<Transition, 'reason'> {
  if (state.back !== null) return { state, effects }
  let next = state
  const nowMs = now.monotonicMs
  if (next.phase === 'waiting' && next.retryAtMs !== null && nowMs >= next.retryAtMs) {
    const attempt = next.attempts + 1
    next = { ...next, phase: 'sending', attempts: attempt, attemptMs: nowMs, retryAtMs: null }
    effects.push({ kind: 'send', attempt, budgetMs: budgetMs(state.course, deadlineOf(state) - nowMs) })
  }
  if (nowMs >= earlySearchMarkOf(next)) {
    next = { ...next, told: { ...next.told, search: true } }
    effects.push({ kind: 'search', isAwaited: false })
  }
  const isTest = next.course.kind === 'test' && !next.mailChanged
  if (!next.told.slow && nowMs >= slowMarkOf(next)) {
    next = { ...next, told: { ...next.told, slow: true } }
    if (isTest) effects.push({ kind: 'report_overdue' }, { kind: 'self_check', sinceMs: nowMs })
    if (next.course.relayed && next.phase === 'out' && !next.found)
      effects.push({ kind: 'ask_mx', budgetMs: mxBudgetsMs.first })
  }
  if (nowMs >= askMxAgainMarkOf(next)) {
    next = { ...next, mxAnswer: undefined, told: { ...next.told, mxAgain: true } }
    effects.push({ kind: 'ask_mx', budgetMs: mxBudgetsMs.again })
  }
  if (nowMs >= followUpMarkOf(next)) {
    next = { ...next, followUp: { startedMs: nowMs } }
    effects.push({ kind: 'self_check', sinceMs: nowMs }, { kind: 'follow_up' })
  }
  if (!next.told.control && nowMs >= selfCheckMarkOf(next)) {
    next = { ...next, told: { ...next.told, control: true } }
    if (isTest) effects.push({ kind: 'self_check', sinceMs: nowMs })
  }
  return { state: next, effects }
}

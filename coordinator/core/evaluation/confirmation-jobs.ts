/** Decides which locations get an unscheduled test during a confirmation, and when to evaluate again. */

import { undetectedSkewMs } from '../fleet/probe-clock.ts'
import { proofWaitMs } from './doubt.ts'
import type { Confirmation, EvaluationEffect, Moment, MonitorRules, VotingLocation } from './evidence.ts'
import { lateMailWaitEndsMs } from './lasting.ts'
import { isUnscheduledTest, selfCheckWaitMs, type TestFact } from './verdict.ts'
import { beganToFail, type CastVote, isLocationGone, retestsOnItsOwn, testsSince } from './votes.ts'

/** The time allowed for a result to arrive after the test's timeout. */
export const reportGraceMs = 15_000
/** How often to recheck a probe that has not reported: it may have gone offline or come back. */
export const probeRecheckMs = 30_000

const neverMs = Number.POSITIVE_INFINITY

/** The longest time from requesting a test until its result arrives. */
export const resultWaitMs = (rules: MonitorRules): number => rules.timeout_s * 1000 + reportGraceMs

/** The times and the state that decide when a confirmation asks a location to test again. */
export type ConfirmationTiming = {
  deadlineMs: number
  /** When the hard failures will have lasted long enough, or null if nothing waits for that. */
  holdEndsMs: number | null
  /** An unconfirmed incident is open, so locations are asked every `open_period_s`. */
  incidentOpen: boolean
}

type RoundContext = ConfirmationTiming & {
  confirmation: Confirmation
  /** When each newly failing location began to fail. */
  failingMs: number[]
  rules: MonitorRules
  nowMs: number
}

/** Requests the tests that are due. `wakeMs` is when the next one is due, or a vote may change. */
export function requestMissingVotes(
  confirmation: Confirmation,
  votes: readonly CastVote[],
  waiting: ConfirmationTiming,
  moment: Moment,
): { confirmation: Confirmation; effects: EvaluationEffect[]; wakeMs: number } {
  const { rules, nowMs } = moment
  const failingMs = votes.flatMap(
    ({ location }) => beganToFail(location, confirmation.since_ms)?.started_ms ?? [],
  )
  const round = { ...waiting, confirmation, failingMs, rules, nowMs }
  const asked = { ...confirmation.asked }
  const askMs = (cast: CastVote) => askAtMs(cast, asked[cast.probe_id], round)
  const due = votes.filter((cast) => askMs(cast) <= nowMs)
  for (const { probe_id } of due) asked[probe_id] = nowMs
  const times = [
    waiting.incidentOpen ? nowMs + rules.open_period_s * 1000 : neverMs,
    waiting.deadlineMs,
    waiting.holdEndsMs ?? neverMs,
    ...votes.flatMap((cast) => [askMs(cast), voteMayChangeMs(cast, round, moment)]),
  ]
  return {
    confirmation: { ...confirmation, asked },
    effects: due.map(({ probe_id }) => ({ kind: 'ask', probe_id, cause: 'confirm' })),
    wakeMs: Math.min(...times.filter((atMs) => atMs > nowMs)),
  }
}

/** When to request the next test from a location that was last asked at `askedMs`. */
function askAtMs(cast: CastVote, askedMs: number | undefined, round: RoundContext): number {
  const { confirmation, holdEndsMs, rules } = round
  const { location, test, vote } = cast
  if (location.lost) return neverMs
  // Failures in between must not postpone the re-test, because the deadline for votes counts from the first.
  const requested = requestedFirstFailure(cast, confirmation)
  if (requested !== null && (askedMs ?? 0) < requested.finished_ms)
    return requested.finished_ms + rules.retest_wait_s * 1000
  if (
    cast.reason === 'retest_awaited' &&
    test !== null &&
    (test.outcome === 'auth' || !retestsOnItsOwn(location))
  ) {
    const retestMs = Math.max(loginRetryMs(cast, round) ?? 0, test.finished_ms + rules.retest_wait_s * 1000)
    return (askedMs ?? 0) < test.finished_ms ? retestMs : neverMs
  }
  // The probe that failed first re-tests on its own, unless it was rejected by policy.
  const isFirst = cast.probe_id === confirmation.first_probe_id && test?.id === confirmation.first_test_id
  // Behind a relay, that re-test is too early to get past greylisting.
  if (isFirst && cast.outcome !== 'blocked' && !(test.behind_relay && holdEndsMs !== null)) return neverMs
  if (vote === 'pass') return passingAskMs(cast, askedMs, round)
  const missingMs = Math.min(missingVoteAskMs(cast, askedMs, round), notRunAskMs(cast, askedMs, round))
  if (vote !== 'fail' || holdEndsMs === null) return missingMs
  // When the hold ends, the failing locations are asked once more.
  const waitEndsMs = lateMailWaitEndsMs(cast, confirmation.since_ms, rules)
  const lastedMs = Math.max(holdEndsMs, waitEndsMs, loginRetryMs(cast, round) ?? 0)
  return (askedMs ?? 0) < lastedMs ? Math.min(missingMs, lastedMs) : neverMs
}

/** The requested test that began the confirmation, if it is this location's and awaits its re-test. */
function requestedFirstFailure(cast: CastVote, { first_test_id }: Confirmation): TestFact | null {
  if (cast.reason !== 'retest_awaited' || cast.outcome === 'auth') return null
  const first = cast.location.tests.find(({ id }) => id === first_test_id)
  return first?.verdict === 'fail' && isUnscheduledTest(first) ? first : null
}

/** Lets the probe's own retry go first, so that the password is not tried twice. */
const ownRetryMs = 5000

/** When a location may retry its failed login (common/login-backoff.ts), or null if no login failed. */
export function loginRetryMs(
  { location, outcome }: CastVote,
  { confirmation, rules }: Pick<RoundContext, 'confirmation' | 'rules'>,
): number | null {
  const first = testsSince(location, confirmation.since_ms).findLast((test) => test.outcome === 'auth')
  if (outcome !== 'auth' || first === undefined) return null
  const { hard_confirm_s, retest_wait_s } = rules
  return (
    Math.max(first.started_ms + hard_confirm_s * 1000, first.finished_ms + retest_wait_s * 1000) + ownRetryMs
  )
}

/** Requests are repeated only during an incident. */
const repeatAfterMs = ({ incidentOpen, rules }: RoundContext): number =>
  incidentOpen ? rules.open_period_s * 1000 : neverMs

/**
 * When to ask a location whose vote is missing, unless a running scheduled test will supply it. During an
 * incident, also asks locations whose votes would otherwise never change.
 */
function missingVoteAskMs(cast: CastVote, askedMs: number | undefined, round: RoundContext): number {
  const { confirmation, incidentOpen, rules, nowMs } = round
  const { location, vote } = cast
  const isMissing = vote === 'missing' && (cast.test === null || cast.reason === 'stale')
  const mayChange = incidentOpen && (vote === 'abstain' || (vote === 'fail' && !retestsOnItsOwn(location)))
  if (!isMissing && !mayChange) return neverMs
  const shouldAsk =
    askedMs === undefined ||
    (isMissing && mayHaveLostJob(location, askedMs, confirmation.since_ms, rules, nowMs))
  const slotMs = slotResultDueMs(location, confirmation.since_ms, rules, nowMs)
  return Math.max(slotMs ?? 0, shouldAsk ? nowMs : askedMs + repeatAfterMs(round))
}

/**
 * A probe that reconnected after the request may have restarted and lost the job. If it has reported the test
 * as overdue, the job is running, and the result will arrive however often the link drops.
 */
function mayHaveLostJob(
  location: VotingLocation,
  askedMs: number,
  sinceMs: number,
  rules: MonitorRules,
  nowMs: number,
): boolean {
  if (location.connected_ms === null || location.connected_ms <= askedMs) return false
  return !location.overdue.some(
    ({ started_ms }) => started_ms >= sinceMs && nowMs < started_ms + resultWaitMs(rules),
  )
}

/** A passing location is asked again when another has since failed, and regularly during an incident. */
function passingAskMs(
  { test, location }: CastVote,
  askedMs: number | undefined,
  round: RoundContext,
): number {
  if (test === null) return neverMs
  const { failingMs, rules, nowMs } = round
  const newestMs = Math.max(0, ...failingMs)
  const isOutdated = test.started_ms < newestMs && (askedMs ?? 0) < newestMs
  const slotMs = slotResultDueMs(location, isOutdated ? newestMs : test.started_ms + 1, rules, nowMs)
  return Math.max(slotMs ?? 0, isOutdated ? nowMs : (askedMs ?? test.finished_ms) + repeatAfterMs(round))
}

/** A test that was not run is requested again soon, unless a newer request is still pending. */
function notRunAskMs(
  cast: CastVote,
  askedMs: number | undefined,
  { rules, holdEndsMs }: RoundContext,
): number {
  const [test] = cast.location.tests
  const isNeeded = cast.reason === 'not_run' || (cast.vote === 'fail' && holdEndsMs !== null)
  if (!isNeeded || test?.reason !== 'not_run') return neverMs
  return askedMs === undefined || askedMs <= test.finished_ms
    ? test.finished_ms + probeRecheckMs
    : askedMs + resultWaitMs(rules)
}

/**
 * When a vote may change without a new result: the probe may go offline, its self-check may time out, or a
 * service check may corroborate it.
 */
function voteMayChangeMs(cast: CastVote, round: RoundContext, moment: Moment): number {
  const { incidentOpen, holdEndsMs, nowMs } = round
  const { vote, reason, test } = cast
  const endedMs = reason === 'awaiting_proof' && test !== null ? test.finished_ms : neverMs
  const selfCheckMs = endedMs + (nowMs < endedMs + proofWaitMs ? proofWaitMs : selfCheckWaitMs)
  const isAwaited = vote === 'missing' && !(incidentOpen && isLocationGone(cast, moment))
  const isHeld = holdEndsMs !== null && test?.behind_relay !== undefined
  return Math.min(selfCheckMs, isAwaited || isHeld ? nowMs + probeRecheckMs : neverMs)
}

/**
 * When the result of a scheduled test that started since `sinceMs` is due, or null if none is running. A
 * probe that was disconnected at the scheduled time may have missed the test, so it is not waited for.
 */
export function slotResultDueMs(
  location: VotingLocation,
  sinceMs: number,
  rules: MonitorRules,
  nowMs: number,
): number | null {
  const startedMs = location.slot_started_ms
  if (startedMs === null || startedMs < sinceMs || location.lost) return null
  if (location.connected_ms !== null && location.connected_ms > startedMs) return null
  if (location.tests.some((test) => test.cause === 'slot' && test.started_ms >= startedMs - undetectedSkewMs))
    return null
  const dueMs = startedMs + resultWaitMs(rules)
  return nowMs < dueMs ? dueMs : null
}

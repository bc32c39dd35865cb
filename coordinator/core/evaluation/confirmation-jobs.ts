/** Decides which locations get an unscheduled test during a confirmation, and when to evaluate again. */

import { unnoticedMs } from '../fleet/probe-clock.ts'
import type { Confirmation, Effect, Location, MonitorRules } from './evidence.ts'
import { selfCheckWaitMs } from './verdict.ts'
import { beganToFail, type CastVote, testsItself, testsSince } from './votes.ts'

/** The time allowed for a result to arrive after the test's timeout. */
export const reportGraceMs = 15_000
/** How often to recheck a probe that has not reported: it may have gone offline or come back. */
export const lookAgainMs = 30_000

const neverMs = Number.POSITIVE_INFINITY

/** The longest time from requesting a test until its result arrives. */
export const answerMs = (rules: MonitorRules): number => rules.timeout_s * 1000 + reportGraceMs

/** What an open confirmation waits for, besides the votes. */
export type Waiting = {
  deadlineMs: number
  /**
   * When the hard failures will have lasted long enough, or null if the confirmation is not waiting for that.
   */
  holdEndsMs: number | null
  /** An unconfirmed incident is open, so locations are asked every `open_period_s`. */
  incidentOpen: boolean
}

type Round = Waiting & {
  suspicion: Confirmation
  /** When each newly failing location began to fail. */
  failingMs: number[]
  rules: MonitorRules
  nowMs: number
}

/** Requests the tests that are due. `wakeMs` is when the next one is due, or a vote may change. */
export function askMissing(
  suspicion: Confirmation,
  votes: readonly CastVote[],
  waiting: Waiting,
  rules: MonitorRules,
  nowMs: number,
): { suspicion: Confirmation; effects: Effect[]; wakeMs: number } {
  const failingMs = votes.flatMap(({ vantage }) => beganToFail(vantage, suspicion.since_ms)?.started_ms ?? [])
  const round = { ...waiting, suspicion, failingMs, rules, nowMs }
  const asked = { ...suspicion.asked }
  const askMs = (cast: CastVote) => askAtMs(cast, asked[cast.probe_id], round)
  const due = votes.filter((cast) => askMs(cast) <= nowMs)
  for (const { probe_id } of due) asked[probe_id] = nowMs
  const times = [
    waiting.incidentOpen ? nowMs + rules.open_period_s * 1000 : neverMs,
    waiting.deadlineMs,
    waiting.holdEndsMs ?? neverMs,
    ...votes.flatMap((cast) => [askMs(cast), voteMayChangeMs(cast, round)]),
  ]
  return {
    suspicion: { ...suspicion, asked },
    effects: due.map(({ probe_id }) => ({ kind: 'ask', probe_id, cause: 'confirm' })),
    wakeMs: Math.min(...times.filter((atMs) => atMs > nowMs)),
  }
}

/** When to request the next test from a location that was last asked at `askedMs`. */
function askAtMs(cast: CastVote, askedMs: number | undefined, round: Round): number {
  const { suspicion, holdEndsMs, rules } = round
  const { vantage, test, vote } = cast
  if (vantage.lost) return neverMs
  if (
    cast.reason === 'retest_awaited' &&
    test !== null &&
    (test.outcome === 'auth' || !testsItself(vantage))
  ) {
    const retestMs = Math.max(loginRetryMs(cast, round) ?? 0, test.finished_ms + rules.retest_wait_s * 1000)
    return (askedMs ?? 0) < test.finished_ms ? retestMs : neverMs
  }
  // The probe that failed first re-tests on its own, unless it was rejected by policy.
  const isFirst = cast.probe_id === suspicion.first_probe_id && test?.id === suspicion.first_test_id
  if (isFirst && cast.outcome !== 'blocked') return neverMs
  if (vote === 'pass') return passAgainMs(cast, askedMs, round)
  const outMs = Math.min(voteOutMs(cast, askedMs, round), notRunAgainMs(cast, askedMs, round))
  if (vote !== 'fail' || holdEndsMs === null) return outMs
  // When the hold for hard failures ends, the failing locations are asked once more.
  const lastedMs = Math.max(holdEndsMs, loginRetryMs(cast, round) ?? 0)
  return (askedMs ?? 0) < lastedMs ? Math.min(outMs, lastedMs) : neverMs
}

/** Lets the probe's own retry go first, so that the password is not tried twice. */
const ownRetryMs = 5000

/** When a location may retry its failed login (common/login-backoff.ts), or null if no login failed. */
function loginRetryMs({ vantage, outcome }: CastVote, { suspicion, rules }: Round): number | null {
  const first = testsSince(vantage, suspicion.since_ms).findLast((test) => test.outcome === 'auth')
  if (outcome !== 'auth' || first === undefined) return null
  const { hard_confirm_s, retest_wait_s } = rules
  return (
    Math.max(first.started_ms + hard_confirm_s * 1000, first.finished_ms + retest_wait_s * 1000) + ownRetryMs
  )
}

/** Requests are repeated only during an incident. */
const againMs = ({ incidentOpen, rules }: Round): number =>
  incidentOpen ? rules.open_period_s * 1000 : neverMs

/**
 * When to ask a location whose vote is missing, unless a running scheduled test will supply it. During an
 * incident, also asks locations whose votes would otherwise never change.
 */
function voteOutMs(cast: CastVote, askedMs: number | undefined, round: Round): number {
  const { suspicion, incidentOpen, rules, nowMs } = round
  const { vantage, vote } = cast
  const isOut = vote === 'missing' && (cast.test === null || cast.reason === 'stale')
  const mayChange = incidentOpen && (vote === 'abstain' || (vote === 'fail' && !testsItself(vantage)))
  if (!isOut && !mayChange) return neverMs
  const isToAsk =
    askedMs === undefined || (isOut && mayBeForgotten(vantage, askedMs, suspicion.since_ms, rules, nowMs))
  const slotMs = slotAnswersMs(vantage, suspicion.since_ms, rules, nowMs)
  return Math.max(slotMs ?? 0, isToAsk ? nowMs : askedMs + againMs(round))
}

/**
 * A probe that reconnected after the request may have restarted and lost the job. If it has reported the test
 * as overdue, the job is running, and the result will arrive however often the link drops.
 */
function mayBeForgotten(
  location: Location,
  askedMs: number,
  sinceMs: number,
  rules: MonitorRules,
  nowMs: number,
): boolean {
  if (location.connected_ms === null || location.connected_ms <= askedMs) return false
  return !location.overdue.some(
    ({ started_ms }) => started_ms >= sinceMs && nowMs < started_ms + answerMs(rules),
  )
}

/**
 * A passing location is asked again when another has begun to fail since, and regularly during an incident.
 */
function passAgainMs({ test, vantage }: CastVote, askedMs: number | undefined, round: Round): number {
  if (test === null) return neverMs
  const { failingMs, rules, nowMs } = round
  const newestMs = Math.max(0, ...failingMs)
  const isOutdated = test.started_ms < newestMs && (askedMs ?? 0) < newestMs
  const slotMs = slotAnswersMs(vantage, isOutdated ? newestMs : test.started_ms + 1, rules, nowMs)
  return Math.max(slotMs ?? 0, isOutdated ? nowMs : (askedMs ?? test.finished_ms) + againMs(round))
}

/** A test that was not run is requested again soon, unless a newer request is still pending. */
function notRunAgainMs(cast: CastVote, askedMs: number | undefined, { rules, holdEndsMs }: Round): number {
  const [test] = cast.vantage.tests
  const isNeeded = cast.reason === 'not_run' || (cast.vote === 'fail' && holdEndsMs !== null)
  if (!isNeeded || test?.reason !== 'not_run') return neverMs
  return askedMs === undefined || askedMs <= test.finished_ms
    ? test.finished_ms + lookAgainMs
    : askedMs + answerMs(rules)
}

/** When a vote may change without a new result: the probe may go offline, or its self-check may time out. */
function voteMayChangeMs({ vote, reason, test }: CastVote, { incidentOpen, nowMs }: Round): number {
  const proofMs = reason === 'awaiting_proof' && test !== null ? test.finished_ms + selfCheckWaitMs : neverMs
  const lostMs = vote === 'missing' && !incidentOpen ? nowMs + lookAgainMs : neverMs
  return Math.min(proofMs, lostMs)
}

/**
 * When the result of a scheduled test that started since `sinceMs` is due, or null if none is running. A
 * probe that was disconnected at the scheduled time may have missed the test, so it is not waited for.
 */
export function slotAnswersMs(
  location: Location,
  sinceMs: number,
  rules: MonitorRules,
  nowMs: number,
): number | null {
  const startedMs = location.slot_started_ms
  if (startedMs === null || startedMs < sinceMs || location.lost) return null
  if (location.connected_ms !== null && location.connected_ms > startedMs) return null
  if (location.tests.some((test) => test.cause === 'slot' && test.started_ms >= startedMs - unnoticedMs))
    return null
  const answersMs = startedMs + answerMs(rules)
  return nowMs < answersMs ? answersMs : null
}

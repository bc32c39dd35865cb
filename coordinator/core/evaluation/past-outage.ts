/**
 * Finds outages that ended before their results arrived, because no coordinator was running or the probes
 * were cut off. The queued results show that a quorum failed and that tests pass again. Such an outage is
 * opened and resolved in one commit, with one notification.
 */

import { dayMs, hourMs } from '../../../common/durations.ts'
import { isPossibleFailure } from '../../../common/outcomes.ts'
import { endsWithoutOutage, evaluateRound } from './confirmation.ts'
import { probeRecheckMs, resultWaitMs } from './confirmation-jobs.ts'
import { pastConfirmation } from './confirmation-round.ts'
import type {
  Confirmation,
  DelayedResults,
  EvaluationEffect,
  Evidence,
  LocationEvidence,
  Moment,
  MonitorRules,
  MonitorState,
} from './evidence.ts'
import { hasRecovered } from './incident.ts'
import { lastGoodMs } from './incident-opening.ts'
import { recordQuorum } from './quorum-record.ts'
import { lookbackMs, replay } from './replay.ts'
import { lastPassMs, settledMs, settleKnown, settleUpTo } from './settled.ts'
import { isPass, type TestFact } from './verdict.ts'
import { assignedLocations, type CastVote, isStale, showVote, tallyVotes, votesSince } from './votes.ts'

/** A result counts as delayed if it is reported this long after its test ended. */
export const delayedAfterMs = 60_000

export const isDelayedResult = (finishedMs: number, nowMs: number): boolean =>
  finishedMs < nowMs - delayedAfterMs

export type PastOutage = { since_ms: number; decided_ms: number; votes: CastVote[]; round: Confirmation }

const unsettledFailures = (state: MonitorState, location: LocationEvidence): TestFact[] => {
  const afterMs = settledMs(asBeforeDelay(state), location)
  return location.tests.filter(
    (test) => isPossibleFailure(test.outcome) && test.started_ms > afterMs && !isReported(state, test),
  )
}

const asBeforeDelay = (state: MonitorState): MonitorState => ({
  ...state,
  settled: state.late?.settled ?? state.settled,
  settled_all_ms: state.late?.settled_all_ms ?? state.settled_all_ms,
})

const withoutReported = (state: MonitorState, location: LocationEvidence): LocationEvidence => ({
  ...location,
  tests: location.tests.filter((test) => !(isPossibleFailure(test.outcome) && isReported(state, test))),
})

/** The failure belongs to a past outage that has been reported. */
const isReported = ({ late }: MonitorState, { started_ms }: TestFact): boolean =>
  late?.told.some(({ since_ms, ended_ms }) => started_ms >= since_ms && started_ms <= ended_ms) ?? false

/**
 * Whether there are delayed results, and unsettled failures that started before `beforeMs`. Policy rejections
 * at a single location are ignored, because they alone cannot be an outage.
 */
function hasDelayedFailures(
  state: MonitorState,
  { locations, late_since_ms }: Evidence,
  beforeMs = Number.POSITIVE_INFINITY,
): boolean {
  if (late_since_ms === null) return false
  const failing = locations
    .map((location) => unsettledFailures(state, location).filter(({ started_ms }) => started_ms < beforeMs))
    .filter(({ length }) => length > 0)
  return failing.length > 1 || failing.flat().some(({ outcome }) => outcome !== 'blocked')
}

/** Records in the state whether there are delayed results. During an outage, only earlier failures count. */
export function withDelayedResults(state: MonitorState, moment: Moment): MonitorState {
  const { settled, settled_all_ms, late } = state
  if (hasDelayedFailures(state, moment.evidence, ongoingSinceMs(state)))
    return { ...state, late: late ?? { seen_ms: moment.nowMs, settled, settled_all_ms, told: [] } }
  return mayReportMore(state, moment) ? state : { ...state, late: null }
}

const ongoingSinceMs = ({ incident }: MonitorState): number =>
  incident?.kind === 'down' ? incident.since_ms : Number.POSITIVE_INFINITY

/**
 * A location that is offline, or has reconnected without a recent result, may still send delayed results.
 * They may belong to a known outage, or to one that no other location saw.
 */
export const mayReportMore = ({ late }: MonitorState, moment: Moment): boolean =>
  late !== null &&
  awaitedLocations(late, moment).some(
    ({ lost, tests: [newest] }) =>
      lost || (newest !== undefined && isStale(newest, moment.rules, moment.nowMs)),
  )

/** A probe that has been silent for a day may never return, so it gets only an hour more than the others. */
const awaitedLocations = ({ seen_ms }: DelayedResults, { evidence, nowMs }: Moment): LocationEvidence[] =>
  assignedLocations(evidence).filter(
    ({ tests: [newest], assigned_ms }) =>
      nowMs < Math.max(seen_ms + hourMs, (newest?.finished_ms ?? assigned_ms) + dayMs),
  )

/**
 * Finds the first moment at which the unsettled failures would have made a quorum, or null. Tests before
 * `fromMs` have already been searched.
 */
export function findPastOutage(
  state: MonitorState,
  rules: MonitorRules,
  evidence: Evidence,
  fromMs = 0,
): PastOutage | null {
  if (!hasDelayedFailures(state, evidence)) return null
  let replayed = asBeforeDelay(state)
  const locations = evidence.locations.map((location) => withoutReported(state, location))
  const failing = evidence.locations
    .map((location) => unsettledFailures(state, location))
    .filter(({ length }) => length > 0)
  if (failing.length < rules.quorum) return null
  const firstMs = Math.min(...failing.map((tests) => tests.at(-1)?.started_ms ?? 0))
  // A replay would only find the ongoing outage again, for each of the thousands that a backlog delays.
  if (firstMs >= ongoingSinceMs(state) && !state.late?.told.length) return null
  for (const moment of replay(Math.max(firstMs, fromMs), rules, { ...evidence, locations })) {
    const confirmation = pastConfirmation(replayed, moment)
    if (confirmation === null) continue
    const { votes, result, isDown } = evaluateRound(confirmation, moment)
    if (isDown)
      return { since_ms: confirmation.since_ms, decided_ms: moment.nowMs, votes, round: confirmation }
    // Settle as a live evaluation would have. Failures after the pass belong to another confirmation.
    if (endsWithoutOutage(result)) replayed = settleUpTo(lastPassMs(votes), replayed, moment.evidence)
  }
  return null
}

const withTests = <T>(isKept: (test: T) => boolean, evidence: Evidence<T>): Evidence<T> => ({
  ...evidence,
  locations: evidence.locations.map((location) => ({ ...location, tests: location.tests.filter(isKept) })),
})

/**
 * Reports past outages in order, each opened and resolved at once, until `shouldReport` returns false. Each
 * outage's failures are excluded from the next search, so the loop terminates.
 */
export function reportPastOutages(
  state: MonitorState,
  moment: Moment,
  shouldReport: (past: PastOutage, endedMs: number) => boolean,
): { state: MonitorState; effects: EvaluationEffect[] } {
  const reported = { state, effects: [] as EvaluationEffect[] }
  for (let fromMs = 0; ;) {
    const past = findPastOutage(reported.state, moment.rules, moment.evidence, fromMs)
    if (past === null) return reported
    fromMs = past.since_ms - lookbackMs(moment.rules)
    const effect = pastIncident(past, ongoingSinceMs(reported.state), moment)
    const span = { since_ms: past.since_ms, ended_ms: Math.max(effect.ended_ms, past.decided_ms) }
    // Results that arrive later may extend an outage that was already reported.
    const isKnownOutage = reported.state.late?.told.some(
      (other) => span.since_ms <= other.ended_ms && span.ended_ms >= other.since_ms,
    )
    if (!isKnownOutage && !shouldReport(past, effect.ended_ms)) return reported
    if (!isKnownOutage) reported.effects.push(effect)
    reported.state = withReported(reported.state, span)
  }
}

/** Tests before the outage's end start no confirmation, but may still reveal an earlier past outage. */
const withReported = (state: MonitorState, span: DelayedResults['told'][number]): MonitorState => ({
  ...state,
  settled_all_ms: Math.max(state.settled_all_ms, span.ended_ms),
  late: state.late === null ? null : { ...state.late, told: [...state.late.told, span] },
})

/**
 * `nextSinceMs` is the start of the ongoing outage, whose failures are excluded. A pass before it ends the
 * past outage, even where a live incident would have waited for more passes.
 */
function pastIncident(
  { since_ms, decided_ms, votes, round }: PastOutage,
  nextSinceMs: number,
  moment: Moment,
): Extract<EvaluationEffect, { kind: 'past_incident' }> {
  const { evidence, nowMs } = moment
  const sentBefore = withTests(({ started_ms }) => started_ms < nextSinceMs, evidence)
  const first_pass_ms = firstPassMs(decided_ms, { ...moment, evidence: sentBefore })
  const ended_ms = Math.min(nowMs, first_pass_ms ?? nowMs)
  const last_good_ms = lastGoodMs(moment, since_ms)
  const last_fail_ms = lastFailMs(since_ms, ended_ms, evidence)
  return {
    kind: 'past_incident',
    since_ms,
    last_good_ms,
    last_fail_ms,
    first_pass_ms,
    ended_ms,
    ...(first_pass_ms !== null && { back_ms: backMs(first_pass_ms, sentBefore) }),
    votes: votes.map(showVote),
    quorum: recordQuorum(round, votes, moment.rules),
  }
}

const backMs = (firstPassMs: number, { locations }: Evidence): number =>
  Math.min(
    ...locations.flatMap(({ tests }) =>
      tests.flatMap((test) =>
        isPass(test.outcome) && test.started_ms >= firstPassMs ? test.finished_ms : [],
      ),
    ),
  )

/**
 * The start of the first pass after which no quorum failed until the incident would have ended, or null. A
 * location that passes throughout does not end the outage while a quorum fails.
 */
function firstPassMs(decidedMs: number, { rules, evidence }: Moment): number | null {
  let passingSinceMs: number | null = null
  for (const { test, isPlanned, ...moment } of replay(decidedMs, rules, evidence)) {
    if (!isPlanned) continue
    const { outcome, started_ms } = test
    if (isPass(outcome)) passingSinceMs = Math.min(passingSinceMs ?? started_ms, started_ms)
    if (passingSinceMs === null) continue
    if (tallyVotes(votesSince(passingSinceMs, moment)).failing >= rules.quorum) passingSinceMs = null
    else if (hasRecovered(votesSince(decidedMs, moment), decidedMs, rules)) break
  }
  return passingSinceMs
}

/**
 * The start of the last failing test before the outage ended. Only locations that recovered count, because
 * failures that continue in one region are not part of the outage.
 */
function lastFailMs(sinceMs: number, endedMs: number, { locations }: Moment['evidence']): number {
  const passAgain = locations.filter(({ tests }) =>
    tests.some((test) => test.started_ms >= endedMs && isPass(test.outcome)),
  )
  const starts = (passAgain.length > 0 ? passAgain : locations).flatMap((location) =>
    location.tests.flatMap((test) =>
      test.started_ms < endedMs && (test.outcome === 'blocked' || test.verdict === 'fail')
        ? [test.started_ms]
        : [],
    ),
  )
  return starts.reduce((last, startMs) => Math.max(last, startMs), sinceMs)
}

/**
 * Evaluates delayed results while no confirmation is open, or during an outage that began later. The failures
 * are kept until their outage is over and no more can arrive: every location is online and has had time to
 * report.
 */
export function evaluateDelayedResults(
  state: MonitorState,
  moment: Moment,
): { state: MonitorState; effects: EvaluationEffect[]; wake_ms: number | null } {
  const { rules, evidence, nowMs } = moment
  const { late, incident } = state
  if (late === null) return { state, effects: [], wake_ms: null }
  const deadlineMs = late.seen_ms + resultWaitMs(rules)
  const ongoing = incident?.kind === 'down' ? incident : null
  const isPast = (past: PastOutage, endedMs: number): boolean =>
    ongoing === null ? isOver(past, moment) : endedMs < ongoing.since_ms
  const { state: reported, effects } = reportPastOutages(
    state,
    moment,
    (past, endedMs) => isPast(past, endedMs) && (nowMs >= deadlineMs || !isBeingReported(past, moment)),
  )
  const next = withDelayedResults(reported, moment)
  if (next.late === null) return { state: next, effects, wake_ms: null }
  const isAwaited = ongoing === null && findPastOutage(next, rules, evidence) !== null
  if (isAwaited || awaitedLocations(late, moment).some(({ lost }) => lost) || nowMs < deadlineMs)
    return { state: next, effects, wake_ms: Math.max(deadlineMs, nowMs + probeRecheckMs) }
  const settled =
    ongoing === null ? settleKnown(next, evidence) : settleUpTo(ongoing.since_ms - 1, next, evidence)
  return { state: { ...settled, late: null }, effects, wake_ms: null }
}

/** Some location has passed since then, and no quorum fails. */
function isOver(past: PastOutage, moment: Moment): boolean {
  const { failing, passing } = tallyVotes(votesSince(past.decided_ms, moment))
  return passing > 0 && failing < moment.rules.quorum
}

/**
 * A location that failed in this outage has reconnected, but has no recent result yet. Its queued results
 * arrive in batches, and the next one may show that the outage continued.
 */
function isBeingReported(past: PastOutage, { rules, evidence, nowMs }: Moment): boolean {
  const failed = new Set(past.votes.flatMap(({ vote, probe_id }) => (vote === 'fail' ? [probe_id] : [])))
  return evidence.locations.some(
    ({ probe_id, lost, tests: [newest] }) =>
      failed.has(probe_id) && !lost && newest !== undefined && isStale(newest, rules, nowMs),
  )
}

/**
 * Evaluates a monitor without an open confirmation, from the latest verdicts. It also checks that some
 * location still reports, because missing results do not mean that mail works.
 */
import { firstPassSince } from './blocked.ts'
import { newIncident, withStatus } from './confirmation.ts'
import { resultWaitMs } from './confirmation-jobs.ts'
import { isSeenByQuorum } from './corroboration.ts'
import { confirmEarly } from './early-confirmation.ts'
import type {
  Evaluation,
  EvaluationEffect,
  Moment,
  MonitorState,
  OpenIncident,
  VoteView,
  VotingLocation,
} from './evidence.ts'
import { independentLocations } from './failure-domain.ts'
import { lastGoodMs, withCorroboration } from './incident-opening.ts'
import { evaluateDelayedResults } from './past-outage.ts'
import { abstains, freshUntilMs, isOffline, lastUsableResultMs } from './presence.ts'
import { awaitingSecondPass, requestSecondPass } from './second-pass.ts'
import { latestVerdict, staleAfterMs, type Verdict } from './verdict.ts'
import { assignedLocations, castVote, showVote, votesSince } from './votes.ts'

export function evaluateSteadyState(state: MonitorState, moment: Moment): Evaluation {
  const { rules, evidence, nowMs } = moment
  const hedging = confirmEarly(state.hedge?.asked ?? {}, moment)
  const next = { ...state, hedge: hedging.wake_ms === null ? null : { asked: hedging.asked } }
  // A new location gets a grace period before missing results are reported, and so do all locations after a
  // person has resolved such an incident. An open incident ends only with a pass.
  const graceFromMs =
    state.incident === null ? Math.max(evidence.observing_since_ms, state.settled_all_ms) : null
  const independent = currentIndependentLocations(state, graceFromMs, moment)
  const vacantUntilMs = graceFromMs === null ? 0 : graceFromMs + staleAfterMs(rules)
  const untilMs = independent.length === 0 ? [vacantUntilMs] : independent.map((one) => one.freshUntilMs)
  const freshMs = untilMs.filter((atMs) => nowMs <= atMs).toSorted((a, b) => b - a)
  if (freshMs.length === 0) return evaluateMissingResults(next, independent.length, hedging.effects, moment)
  const waiting = state.incident && awaitPasses(next, state.incident, hedging.effects, moment)
  if (waiting) return waiting
  // Look again when the quorum would be lost or, without one, the next location.
  const staleMs = Math.min(...freshMs.slice(0, rules.quorum))

  const delayed = evaluateDelayedResults(next, moment)
  const deferredUntilMs = deferredUntil(state, moment)
  const wakesMs = [hedging.wake_ms, delayed.wake_ms, deferredUntilMs].filter((atMs) => atMs !== null)
  // The reason explains why the status was set, so it is kept while the status is unchanged.
  const reasonOf = (decision: MonitorState['decision'], reason: MonitorState['reason']) =>
    delayed.effects.length > 0
      ? 'over_before_heard'
      : decision === state.decision && decision !== 'suspected'
        ? state.reason
        : reason
  const decided = (decision: MonitorState['decision'], reason: MonitorState['reason']): Evaluation => ({
    state: withStatus({ ...delayed.state, incident: null }, decision, reasonOf(decision, reason), nowMs),
    effects: [
      ...hedging.effects,
      ...(state.incident === null ? [] : [{ kind: 'resolve_incident' as const, votes: [] }]),
      ...delayed.effects,
    ],
    wake_ms: Math.min(staleMs + 1000, ...wakesMs),
    votes: [],
  })
  const count = (...verdicts: Verdict[]) =>
    independent.filter((independentLocation) =>
      verdicts.some((verdict) => independentLocation.verdicts.has(verdict)),
    ).length
  // After a manual resolve, all locations may still be failing. The next failing test starts a confirmation.
  if (count('fail') > 0 && count('pass', 'slow') > 0) return decided('partial', 'some_vantages_pass')
  if (deferredUntilMs !== null) return decided('suspected', 'tests_deferred')
  if (count('slow') >= Math.min(rules.quorum, freshMs.length)) return decided('slow', 'mail_is_slow')
  return decided('up', 'all_well')
}

/** Until when a deferral holds, with no pass anywhere since it began. Null if there is none. */
function deferredUntil({ blocked, settled_all_ms }: MonitorState, moment: Moment): number | null {
  const { rules, evidence, nowMs } = moment
  const endsMs = assignedLocations(evidence).flatMap(({ probe_id, joined_ms, deferred_ms = 0, tests }) => {
    const [newest] = tests
    const hasEnded = newest?.outcome === 'deferred' && newest.started_ms > settled_all_ms
    const startedMs = Math.max(deferred_ms, hasEnded ? newest.started_ms : 0)
    if (startedMs === 0 || joined_ms === null || blocked[probe_id]?.passed_elsewhere) return []
    const lastsMs = startedMs > (newest?.started_ms ?? 0) ? resultWaitMs(rules) : staleAfterMs(rules)
    return firstPassSince(startedMs, evidence) === null && nowMs < startedMs + lastsMs
      ? startedMs + lastsMs
      : []
  })
  return endsMs.length === 0 ? null : Math.max(...endsMs)
}

/** Null if the incident can end. */
function awaitPasses(
  state: MonitorState,
  open: OpenIncident,
  asking: EvaluationEffect[],
  moment: Moment,
): Evaluation | null {
  const { rules, nowMs } = moment
  const awaited = awaitingSecondPass(votesSince(open.since_ms, moment), open.since_ms, rules)
  if (awaited.length === 0 && firstPassSince(open.since_ms, moment.evidence) !== null) return null
  const { incident, effects } = requestSecondPass(open, awaited, nowMs)
  const wake_ms = nowMs + rules.open_period_s * 1000
  return { state: { ...state, incident }, effects: [...asking, ...effects], wake_ms, votes: [] }
}

type IndependentLocation = { verdicts: Set<Verdict>; freshUntilMs: number }

function byIndependentLocation(planned: readonly VotingLocation[]): VotingLocation[][] {
  const group = independentLocations(planned.map((location) => location.domain))
  return [...Map.groupBy(planned, (location) => group[planned.indexOf(location)]).values()]
}

/** For each assigned independent location: its latest verdicts, and until when one of them is fresh. */
function currentIndependentLocations(
  { decision }: MonitorState,
  graceFromMs: number | null,
  moment: Moment,
): IndependentLocation[] {
  const { rules, evidence, nowMs } = moment
  const verdictOf = (location: VotingLocation): Verdict => {
    const { verdict } = latestVerdict(location.tests[0] ?? null, rules, nowMs)
    if (verdict === 'fail' && abstains(location)) return 'abstain'
    // An offline probe cannot report that its failure has ended, so that makes no monitor `partial`.
    return verdict === 'fail' && decision !== 'partial' && isOffline(location, moment) ? 'no_data' : verdict
  }
  return byIndependentLocation(assignedLocations(evidence)).map((locations) => ({
    verdicts: new Set(locations.map(verdictOf)),
    freshUntilMs: Math.max(...locations.map((location) => freshUntilMs(location, graceFromMs, moment))),
  }))
}

/** No location has usable results. The monitor becomes `unconfirmed`, and the operator is alerted. */
function evaluateMissingResults(
  state: MonitorState,
  independentCount: number,
  asking: EvaluationEffect[],
  moment: Moment,
): Evaluation {
  const { rules, evidence, nowMs } = moment
  const planned = assignedLocations(evidence)
  const tooFew = independentCount < rules.quorum
  const cast = planned.map((location) => castVote(location, 0, moment))
  const votes = cast.map((vote) => (abstains(vote.location) ? showVote(vote) : silentVote(vote.location)))
  const wake_ms = nowMs + rules.open_period_s * 1000
  const reason = planned.some(abstains) ? 'tests_say_nothing' : 'no_fresh_results'
  const unconfirmed = withStatus(state, 'unconfirmed', tooFew ? 'too_few_witnesses' : reason, nowMs)
  const witnessed = isSeenByQuorum(cast, rules.quorum)
  if (state.incident !== null) {
    const { incident, effects } = withCorroboration(state.incident, false, cast, { witnessed })
    return { state: { ...unconfirmed, incident }, effects: [...effects, ...asking], wake_ms, votes }
  }
  // The previous status was based on results, so the gap cannot have begun before it.
  const since_ms = Math.max(missingSinceMs(planned, nowMs), state.decision_since_ms)
  const known = { since_ms, last_good_ms: lastGoodMs(moment, since_ms), witnessed, votes }
  return {
    state: { ...unconfirmed, incident: { ...newIncident('unconfirmed', since_ms, nowMs), witnessed } },
    effects: [...asking, { kind: 'open_incident', incident_kind: 'unconfirmed', ...known }],
    wake_ms,
    votes,
  }
}

const silentVote = ({ probe_id, region, tests }: VotingLocation): VoteView => ({
  probe_id,
  region,
  vote: 'missing',
  reason: tests.length === 0 ? 'no_test_yet' : 'stale',
  outcome: null,
  test_id: null,
})

/** The time of the last usable result. A location without any counts from its assignment. */
function missingSinceMs(planned: readonly VotingLocation[], nowMs: number): number {
  const reportedMs = planned.map((location) => lastUsableResultMs(location) ?? location.assigned_ms)
  return planned.length === 0 ? nowMs : Math.min(Math.max(...reportedMs), nowMs)
}

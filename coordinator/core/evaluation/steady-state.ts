/**
 * Evaluates a monitor without an open confirmation, from the latest verdicts. It also checks that enough
 * independent locations still report, because missing results do not mean that mail works.
 */
import { batchAgeMsMax, clockToleranceMs } from '../../../common/limits.ts'
import { newIncident, withStatus } from './confirmation.ts'
import { isSeenByQuorum } from './corroboration.ts'
import type {
  Effect,
  Evaluation,
  Evidence,
  Location,
  Moment,
  MonitorRules,
  MonitorState,
} from './evidence.ts'
import { independentLocations } from './failure-domain.ts'
import { greylistingHoldMs } from './greylisting.ts'
import { hedge } from './hedge.ts'
import { lastGoodMs, withCorroboration } from './incident-opening.ts'
import { evaluateDelayedResults } from './past-outage.ts'
import { currentUntilMs, latestVerdict, staleAfterMs, type Verdict } from './verdict.ts'
import { castVote, plannedOf, viewOf } from './votes.ts'

export function evaluateSteadyState(state: MonitorState, moment: Moment): Evaluation {
  const { rules, evidence, nowMs } = moment
  const hedging = hedge(state.hedge?.asked ?? {}, moment)
  const next = { ...state, hedge: hedging.wake_ms === null ? null : { asked: hedging.asked } }
  // A new location gets a grace period before missing results are reported, and so do all locations after a
  // person has resolved such an incident. An open incident ends only when results arrive again.
  const graceFromMs =
    state.incident === null ? Math.max(evidence.observing_since_ms, state.settled_all_ms) : null
  const independent = currentIndependentLocations(graceFromMs, moment)
  const staleMs = quorumIsFreshUntil(independent, rules, evidence, graceFromMs)
  if (nowMs > staleMs) return evaluateMissingResults(next, independent.length, hedging.effects, moment)

  const delayed = evaluateDelayedResults(next, moment)
  // The reason explains why the status was set, so it is kept while the status is unchanged.
  const reasonOf = (decision: MonitorState['decision'], reason: MonitorState['reason']) =>
    delayed.effects.length > 0 ? 'over_before_heard' : decision === state.decision ? state.reason : reason
  const decided = (decision: MonitorState['decision'], reason: MonitorState['reason']): Evaluation => ({
    state: withStatus({ ...delayed.state, incident: null }, decision, reasonOf(decision, reason), nowMs),
    effects: [
      ...hedging.effects,
      ...(state.incident === null ? [] : [{ kind: 'resolve_incident' as const, votes: [] }]),
      ...delayed.effects,
    ],
    wake_ms: Math.min(staleMs + 1000, ...[hedging.wake_ms, delayed.wake_ms].filter((atMs) => atMs !== null)),
    votes: [],
  })
  const count = (...verdicts: Verdict[]) =>
    independent.filter((independentLocation) =>
      verdicts.some((verdict) => independentLocation.verdicts.has(verdict)),
    ).length
  // After a manual resolve, all locations may still be failing. The next failing test starts a confirmation.
  if (count('fail') > 0 && count('pass', 'slow') > 0) return decided('partial', 'some_vantages_pass')
  if (count('slow') >= rules.quorum) return decided('slow', 'mail_is_slow')
  return decided('up', 'all_well')
}

type IndependentLocation = { verdicts: Set<Verdict>; freshUntilMs: number }

/**
 * Until when a quorum of independent locations has fresh results. If there are too few locations, no outage
 * could be confirmed, and vacancies are tolerated for `staleAfterMs` after the last assignment. The quorum
 * itself is never lowered.
 */
function quorumIsFreshUntil(
  independent: readonly IndependentLocation[],
  rules: MonitorRules,
  evidence: Evidence,
  graceFromMs: number | null,
): number {
  const assigned = plannedOf(evidence).map(({ assigned_ms }) => assigned_ms)
  const filledUntilMs = graceFromMs === null ? 0 : Math.max(graceFromMs, ...assigned) + staleAfterMs(rules)
  const vacant = Array.from({ length: Math.max(0, rules.quorum - independent.length) }, () => filledUntilMs)
  const untilMs = [...independent.map(({ freshUntilMs }) => freshUntilMs), ...vacant].toSorted(
    (a, b) => b - a,
  )
  return untilMs[rules.quorum - 1] ?? filledUntilMs
}

function byIndependentLocation(planned: readonly Location[]): Location[][] {
  const group = independentLocations(planned.map((location) => location.domain))
  return [...Map.groupBy(planned, (location) => group[planned.indexOf(location)]).values()]
}

/** For each assigned independent location: its latest verdicts, and until when one of them is fresh. */
function currentIndependentLocations(
  graceFromMs: number | null,
  { rules, evidence, nowMs }: Moment,
): IndependentLocation[] {
  const reportedMs = (location: Location): number => {
    const resultMs = agesFromMs(location, rules)
    if (graceFromMs === null) return resultMs
    return Math.max(resultMs, startsByMs(location, evidence), admittedByMs(location), graceFromMs)
  }
  return byIndependentLocation(plannedOf(evidence)).map((locations) => ({
    verdicts: new Set(
      locations.map((location) => latestVerdict(location.tests[0] ?? null, rules, nowMs).verdict),
    ),
    freshUntilMs: Math.max(...locations.map(reportedMs)) + staleAfterMs(rules),
  }))
}

/** When a server that greylists this location as a new sender should let it pass. */
function admittedByMs({ assigned_ms, address_since_ms, tests: [newest] }: Location): number {
  if (newest?.reason !== 'never_passed_greylisting') return 0
  return Math.max(assigned_ms, address_since_ms ?? 0) + greylistingHoldMs(newest)
}

/** A probe's clock can be this far behind without its results being rejected. */
const clockLagMsMax = batchAgeMsMax + clockToleranceMs

/**
 * From when a location's first test is expected. A replacement probe follows its own clock, whose lag is
 * unknown until its first result.
 */
function startsByMs({ assigned_ms, lost, tests }: Location, evidence: Evidence): number {
  const isReplacement = plannedOf(evidence).some((other) => other.assigned_ms < assigned_ms)
  const hasTested = (tests[0]?.finished_ms ?? 0) >= assigned_ms
  return isReplacement && !lost && !hasTested ? assigned_ms + clockLagMsMax : assigned_ms
}

/**
 * The time from which a location's last usable result ages. A test that abstains is not usable, but a single
 * one is tolerated: the location gets one more interval, counted from its last passing test.
 */
const agesFromMs = (location: Location, rules: MonitorRules): number =>
  (lastUsableResultMs(location) ?? 0) + (abstains(location) ? rules.period_s * 1000 : 0)

/** The end of the newest test or, if that abstains, the start of the last passing one. Or null. */
const lastUsableResultMs = (location: Location): number | null =>
  (abstains(location) ? location.passed_ms : location.tests.slice(0, 1).map(currentUntilMs)[0]) ?? null

const abstains = ({ tests }: Location): boolean => tests[0]?.verdict === 'abstain'

/** Too few locations have usable results. The monitor becomes `unconfirmed`, and the operator is alerted. */
function evaluateMissingResults(
  state: MonitorState,
  independentCount: number,
  asking: Effect[],
  moment: Moment,
): Evaluation {
  const { rules, evidence, nowMs } = moment
  const planned = plannedOf(evidence)
  const tooFew = independentCount < rules.quorum
  // Show the operator the locations that abstain or, if there are too few locations, all of them.
  const shown = planned.filter((location) => tooFew || abstains(location))
  const cast = (locations: readonly Location[]) =>
    locations.map((location) => castVote(location, 0, { rules, nowMs }))
  const votes = cast(shown).map(viewOf)
  const wake_ms = nowMs + rules.open_period_s * 1000
  const reason = votes.length > 0 ? 'tests_say_nothing' : 'no_fresh_results'
  const unconfirmed = withStatus(state, 'unconfirmed', tooFew ? 'too_few_witnesses' : reason, nowMs)
  const witnessed = isSeenByQuorum(cast(planned), rules.quorum)
  if (state.incident !== null) {
    const { incident, effects } = withCorroboration(state.incident, false, cast(planned), { witnessed })
    return { state: { ...unconfirmed, incident }, effects: [...effects, ...asking], wake_ms, votes }
  }
  // The previous status was based on results, so the gap cannot have begun before it.
  const since_ms = Math.max(missingSinceMs(planned, rules, nowMs), state.decision_since_ms)
  const known = { since_ms, last_good_ms: lastGoodMs(moment, since_ms), witnessed, votes }
  return {
    state: { ...unconfirmed, incident: { ...newIncident('unconfirmed', since_ms, nowMs), witnessed } },
    effects: [...asking, { kind: 'open_incident', incident_kind: 'unconfirmed', ...known }],
    wake_ms,
    votes,
  }
}

/**
 * Since when fewer than a quorum of independent locations have had usable results. A location without any
 * counts from its assignment.
 */
function missingSinceMs(planned: readonly Location[], rules: MonitorRules, nowMs: number): number {
  const reportedMs = (location: Location): number => lastUsableResultMs(location) ?? location.assigned_ms
  const reported = byIndependentLocation(planned)
    .map((locations) => Math.max(...locations.map(reportedMs)))
    .toSorted((a, b) => b - a)
  return Math.min(reported[rules.quorum - 1] ?? nowMs, nowMs)
}

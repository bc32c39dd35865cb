/**
 * The judgement while nothing is suspected: what the standing verdicts say, and whether enough witnesses say
 * anything. Silence about the customer's mail is not good news.
 */
import { batchAgeMsMax, clockToleranceMs } from '../../../common/limits.ts'
import { newIncident, turn } from './confirmation.ts'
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
import { hedge } from './hedge.ts'
import { lastGoodMs, withCorroboration } from './incident-opening.ts'
import { evaluateLateNews } from './past-outage.ts'
import { currentUntilMs, latestVerdict, staleAfterMs, type Verdict } from './verdict.ts'
import { castVote, plannedOf, viewOf } from './votes.ts'

export function evaluateSteadyState(state: MonitorState, moment: Moment): Evaluation {
  const { rules, evidence, nowMs } = moment
  const hedging = hedge(state.hedge?.asked ?? {}, moment)
  const next = { ...state, hedge: hedging.wake_ms === null ? null : { asked: hedging.asked } }
  // Before silence is reported, a new vantage gets time to speak, and all of them do after a person has ended
  // the incident of a silence. Silence that has been reported ends only when there are results again.
  const graceFromMs =
    state.incident === null ? Math.max(evidence.observing_since_ms, state.settled_all_ms) : null
  const status = currentIndependentLocations(graceFromMs, moment)
  const staleMs = quorumIsFreshUntil(status, rules, evidence, graceFromMs)
  if (nowMs > staleMs) return evaluateSilence(next, status.length, hedging.effects, moment)

  const news = evaluateLateNews(next, moment)
  // The reason says why the decision was taken, and stands for as long as the decision does.
  const reasonOf = (decision: MonitorState['decision'], reason: MonitorState['reason']) =>
    news.effects.length > 0 ? 'over_before_heard' : decision === state.decision ? state.reason : reason
  const decided = (decision: MonitorState['decision'], reason: MonitorState['reason']): Evaluation => ({
    state: turn({ ...news.state, incident: null }, decision, reasonOf(decision, reason), nowMs),
    effects: [
      ...hedging.effects,
      ...(state.incident === null
        ? []
        : [{ kind: 'resolve_incident' as const, well_since_ms: null, votes: [] }]),
      ...news.effects,
    ],
    wake_ms: Math.min(staleMs + 1000, ...[hedging.wake_ms, news.wake_ms].filter((atMs) => atMs !== null)),
    votes: [],
  })
  const count = (...verdicts: Verdict[]) =>
    status.filter((independentLocation) =>
      verdicts.some((verdict) => independentLocation.verdicts.has(verdict)),
    ).length
  // After an incident was ended by hand all may still fail: the next failing test says more.
  if (count('fail') > 0 && count('pass', 'slow') > 0) return decided('partial', 'some_vantages_pass')
  if (count('slow') >= rules.quorum) return decided('slow', 'mail_is_slow')
  return decided('up', 'all_well')
}

type IndependentLocation = { verdicts: Set<Verdict>; freshUntilMs: number }

/**
 * Until when as many witnesses as the quorum needs have something fresh to say. Where there are fewer
 * witnesses than that, nobody could confirm an outage: the vacant places may be filled until one stale time
 * after the last assignment. The quorum itself is never lowered.
 */
function quorumIsFreshUntil(
  status: readonly IndependentLocation[],
  rules: MonitorRules,
  evidence: Evidence,
  graceFromMs: number | null,
): number {
  const assigned = plannedOf(evidence).map(({ assigned_ms }) => assigned_ms)
  const filledUntilMs = graceFromMs === null ? 0 : Math.max(graceFromMs, ...assigned) + staleAfterMs(rules)
  const vacant = Array.from({ length: Math.max(0, rules.quorum - status.length) }, () => filledUntilMs)
  const untilMs = [...status.map(({ freshUntilMs }) => freshUntilMs), ...vacant].toSorted((a, b) => b - a)
  return untilMs[rules.quorum - 1] ?? filledUntilMs
}

function byIndependentLocation(planned: readonly Location[]): Location[][] {
  const group = independentLocations(planned.map((location) => location.domain))
  return [...Map.groupBy(planned, (location) => group[planned.indexOf(location)]).values()]
}

/** The planned vantages by witness: their latest verdicts, and until when one of these is fresh. */
function currentIndependentLocations(
  graceFromMs: number | null,
  { rules, evidence, nowMs }: Moment,
): IndependentLocation[] {
  const heardMs = (location: Location): number => {
    const spokeMs = lastWordMs(location, rules)
    return graceFromMs === null ? spokeMs : Math.max(spokeMs, startsByMs(location, evidence), graceFromMs)
  }
  return byIndependentLocation(plannedOf(evidence)).map((locations) => ({
    verdicts: new Set(
      locations.map((location) => latestVerdict(location.tests[0] ?? null, rules, nowMs).verdict),
    ),
    freshUntilMs: Math.max(...locations.map(heardMs)) + staleAfterMs(rules),
  }))
}

/** A probe's clock can be this far behind without its results being rejected. */
const clockLagMsMax = batchAgeMsMax + clockToleranceMs

/**
 * From when a location's first test is awaited. A replacement follows its own clock, and until its first
 * result nobody knows how slow that is.
 */
function startsByMs({ assigned_ms, lost, tests }: Location, evidence: Evidence): number {
  const isReplacement = plannedOf(evidence).some((other) => other.assigned_ms < assigned_ms)
  const hasTested = (tests[0]?.finished_ms ?? 0) >= assigned_ms
  return isReplacement && !lost && !hasTested ? assigned_ms + clockLagMsMax : assigned_ms
}

/**
 * When the vantage last said anything about the customer's mail. A test that abstains says nothing, but a
 * single one is no silence yet: such a vantage gets one period more, counted from its last mail that passed.
 */
const lastWordMs = (location: Location, rules: MonitorRules): number =>
  (toldMs(location) ?? 0) + (saysNothing(location) ? rules.period_s * 1000 : 0)

/** When its newest test ended or, if that abstains, when its last mail that passed was sent; null: never. */
const toldMs = (location: Location): number | null =>
  (saysNothing(location) ? location.passed_ms : location.tests.slice(0, 1).map(currentUntilMs)[0]) ?? null

const saysNothing = ({ tests }: Location): boolean => tests[0]?.verdict === 'abstain'

/** Too few vantages have anything to say. That silence is for the operator to look into. */
function evaluateSilence(
  state: MonitorState,
  independentCount: number,
  asking: Effect[],
  { rules, evidence, nowMs }: Moment,
): Evaluation {
  const planned = plannedOf(evidence)
  const tooFew = independentCount < rules.quorum
  // Tests that abstain tell the operator why. Where there are too few witnesses, all that are left are shown.
  const telling = planned.filter((location) => tooFew || saysNothing(location))
  const cast = (locations: readonly Location[]) =>
    locations.map((location) => castVote(location, 0, { rules, nowMs }))
  const votes = cast(telling).map(viewOf)
  const wake_ms = nowMs + rules.open_period_s * 1000
  const speechless = votes.length > 0 ? 'tests_say_nothing' : 'no_fresh_results'
  const silent = turn(state, 'unconfirmed', tooFew ? 'too_few_witnesses' : speechless, nowMs)
  const witnessed = isSeenByQuorum(cast(planned), rules.quorum)
  if (state.incident !== null) {
    const { incident, effects } = withCorroboration(state.incident, false, cast(planned), { witnessed })
    return { state: { ...silent, incident }, effects: [...effects, ...asking], wake_ms, votes }
  }
  // The decision before this one rested on results of its own: the silence began after it.
  const since_ms = Math.max(silentSinceMs(planned, rules, nowMs), state.decision_since_ms)
  const known = { since_ms, last_good_ms: lastGoodMs(evidence, since_ms), flapping: false, witnessed, votes }
  return {
    state: { ...silent, incident: { ...newIncident('unconfirmed', since_ms, nowMs), witnessed } },
    effects: [...asking, { kind: 'open_incident', incident_kind: 'unconfirmed', ...known }],
    wake_ms,
    votes,
  }
}

/**
 * Since when fewer witnesses than the quorum needs have said anything. A vantage that has said nothing yet is
 * silent since it was assigned.
 */
function silentSinceMs(planned: readonly Location[], rules: MonitorRules, nowMs: number): number {
  const heardMs = (location: Location): number => toldMs(location) ?? location.assigned_ms
  const heard = byIndependentLocation(planned)
    .map((locations) => Math.max(...locations.map(heardMs)))
    .toSorted((a, b) => b - a)
  return Math.min(heard[rules.quorum - 1] ?? nowMs, nowMs)
}

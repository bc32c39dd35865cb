/**
 * Evaluates one monitor: (state, evidence, now) → state, effects, reason. It is pure and idempotent.
 *
 *   pending ─ first passing test ─► up ─ failing test ─► suspected ─► up | partial | down | unconfirmed
 *                                   ▲                                                │
 *                                   └──────────────── tests pass again ◄─────────────┘
 */

import { findBlocked } from './blocked.ts'
import { evaluateConfirmation, withStatus } from './confirmation.ts'
import { openConfirmation } from './confirmation-round.ts'
import { applyVerdicts, waiveForLastLocation } from './counting.ts'
import type {
  Confirmation,
  Evaluation,
  Evidence,
  Moment,
  MonitorRules,
  MonitorState,
  OpenIncident,
} from './evidence.ts'
import { followFailureRuns, type RunChanges, withRunStart } from './failure-runs.ts'
import { evaluateIncident } from './incident.ts'
import { withLoginRetries, withoutSkippedLogins } from './logins.ts'
import {
  evaluateDelayedResults,
  mayReportMore,
  type PastOutage,
  reportPastOutages,
  withDelayedResults,
} from './past-outage.ts'
import { withAbsences, withStalledProbes } from './presence.ts'
import { afterClockSetBack } from './rewind.ts'
import { evaluateSteadyState } from './steady-state.ts'
import { isPass } from './verdict.ts'

export const initialMonitorState = (nowMs: number): MonitorState => ({
  decision: 'pending',
  reason: 'no_return_yet',
  decision_since_ms: nowMs,
  watched: false,
  suspicion: null,
  incident: null,
  hedge: null,
  settled: {},
  settled_all_ms: 0,
  blocked: {},
  late: null,
})

/** Whether the monitor is up with nothing in progress, so that another passing result needs no evaluation. */
export const isSteadilyUp = ({
  decision,
  suspicion,
  incident,
  hedge,
  late,
  blocked,
  unusable,
  stalled,
  failing,
}: MonitorState): boolean =>
  decision === 'up' &&
  suspicion === null &&
  incident === null &&
  hedge === null &&
  late === null &&
  unusable === undefined &&
  stalled === undefined &&
  failing === undefined &&
  Object.keys(blocked).length === 0

/** One evaluation step can trigger another (down → the incident's first step). This bounds the loop. */
const stepsMax = 5

/** Repeats evaluation steps until the state is stable, and returns the effects of all steps in order. */
export function evaluateMonitor(
  stored: MonitorState,
  rules: MonitorRules,
  evidence: Evidence,
  nowMs: number,
): Evaluation & { awaiting_proof: string[]; runs?: Omit<RunChanges, 'state'> } {
  const state = afterClockSetBack(stored, nowMs)
  if (isPaused(state)) return { state, effects: [], wake_ms: null, votes: [], awaiting_proof: [] }
  const { moment, real, blocked, effects } = readMoment(state, rules, evidence, nowMs)
  const [first, ...others] = evaluateSteps(state, moment)
  const evaluation = others.reduce(
    (before, next) => ({
      ...next,
      effects: [...before.effects, ...next.effects],
      votes: next.votes.length > 0 ? next.votes : before.votes,
    }),
    first,
  )
  const { state: followed, ...runs } = followFailureRuns(state, evaluation.state, moment)
  const all = {
    ...evaluation,
    state: withStalledProbes(withAbsences({ ...followed, blocked }, moment), moment),
    effects: [...withRunStart(evaluation.effects, followed), ...effects],
  }
  // Each pass of these probes causes another evaluation. Only a pass of its own changes a pending monitor.
  const awaiting_proof = moment.evidence.locations.flatMap(({ probe_id, tests }) =>
    followed.watched && tests.some(({ verdict }) => verdict === 'waiting') ? probe_id : [],
  )
  return { ...withLoginRetries(all, real, nowMs), awaiting_proof, runs }
}

/** Gives each test its verdict. That also shows which locations the target rejects. */
export function readMoment(state: MonitorState, rules: MonitorRules, evidence: Evidence, nowMs: number) {
  const real = withoutSkippedLogins(rules, evidence)
  const { blocked, effects } = findBlocked(state.blocked, real)
  const known = { ...state, blocked }
  const moment = waiveForLastLocation(known, applyVerdicts(known, rules, real, nowMs))
  return { moment, real, blocked, effects }
}

export function evaluateSteps(state: MonitorState, moment: Moment): [Evaluation, ...Evaluation[]] {
  const steps: [Evaluation, ...Evaluation[]] = [evaluateOnce(state, moment)]
  for (
    let last = steps[0];
    last.wake_ms !== null && last.wake_ms <= moment.nowMs && steps.length < stepsMax;
  ) {
    last = evaluateOnce(last.state, moment)
    steps.push(last)
  }
  return steps
}

function evaluateOnce(state: MonitorState, moment: Moment): Evaluation {
  if (!state.watched) return evaluatePending(state, moment)
  const current = withDelayedResults(state, moment)
  if (current.incident?.kind === 'down') return evaluateOngoingOutage(current, current.incident, moment)
  const confirmation = state.suspicion ?? openConfirmation(state, moment)
  if (confirmation === null) return evaluateSteadyState(current, moment)
  const evaluation = evaluateConfirmation(current, confirmation, moment)
  const { incident } = evaluation.state
  if (incident?.kind === 'down')
    return withEarlierOutages(evaluation, incident, current, confirmation, moment)
  const isSettled = evaluation.state.suspicion === null && incident === null
  return isSettled ? withPastOutages(evaluation, current, moment) : evaluation
}

/** Tests pass again. Delayed results may still reveal an earlier outage. */
function withPastOutages(
  evaluation: Evaluation,
  before: MonitorState,
  moment: Moment,
  shouldReport = (_: PastOutage, _endedMs: number): boolean => true,
): Evaluation {
  const reported = reportPastOutages(before, moment, shouldReport)
  const settled_all_ms = Math.max(evaluation.state.settled_all_ms, reported.state.settled_all_ms)
  const endsIncident = before.incident?.kind === 'down'
  // An offline location may still send delayed results. They are not waited for after an incident.
  const late = !endsIncident && mayReportMore(reported.state, moment) ? reported.state.late : null
  const reason = reported.effects.length > 0 && !endsIncident ? 'over_before_heard' : evaluation.state.reason
  return {
    ...evaluation,
    state: { ...evaluation.state, settled_all_ms, reason, late },
    effects: [...evaluation.effects, ...reported.effects],
  }
}

/** A new outage is confirmed. Earlier past outages are reported first. */
function withEarlierOutages(
  evaluation: Evaluation,
  incident: OpenIncident,
  before: MonitorState,
  confirmation: Confirmation,
  moment: Moment,
): Evaluation {
  const earlier = evaluateDelayedResults({ ...before, incident }, moment)
  const { settled, settled_all_ms, late } = earlier.state
  const asked = { ...before, settled, settled_all_ms }
  const next = earlier.effects.length === 0 ? evaluation : evaluateConfirmation(asked, confirmation, moment)
  return {
    ...next,
    state: { ...next.state, settled, settled_all_ms, late },
    effects: [...earlier.effects, ...next.effects],
  }
}

/** While an incident is open, outages from before it can still be reported. */
function evaluateOngoingOutage(state: MonitorState, incident: OpenIncident, moment: Moment): Evaluation {
  const earlier = evaluateDelayedResults(state, moment)
  const evaluation = evaluateIncident(earlier.state, incident, moment)
  const isBefore = (_: PastOutage, endedMs: number) => endedMs < incident.since_ms
  const last =
    evaluation.state.incident === null
      ? withPastOutages(evaluation, earlier.state, moment, isBefore)
      : { ...evaluation, wake_ms: earliest(evaluation.wake_ms, earlier.wake_ms) }
  return { ...last, effects: [...earlier.effects, ...last.effects] }
}

const earliest = (...times: (number | null)[]): number | null => {
  const known = times.filter((atMs) => atMs !== null)
  return known.length === 0 ? null : Math.min(...known)
}

/** The state after a person has resolved the incident. Results known so far cannot open a new incident. */
export function resolveByHand(state: MonitorState, nowMs: number): MonitorState {
  const ended = { ...state, incident: null, suspicion: null, hedge: null, late: null, settled_all_ms: nowMs }
  return withStatus(ended, 'up', 'resolved_by_hand', nowMs)
}

/** The state of a paused monitor. It is not evaluated, even if results still arrive. */
export const pausedState = (
  { unusable: _, stalled: __, ...state }: MonitorState,
  nowMs: number,
): MonitorState => ({
  ...(state.watched ? resolveByHand(state, nowMs) : state),
  blocked: {},
  reason: 'paused',
})

export const isPaused = ({ reason }: MonitorState): boolean => reason === 'paused'

/**
 * The state of a monitor after a pause. Earlier failures are ignored. The monitor does not return to
 * `pending`, so a continuing outage alerts.
 */
export const resumedState = (state: MonitorState, nowMs: number): MonitorState => ({
  ...state,
  settled_all_ms: nowMs,
  decision_since_ms: nowMs,
  reason: state.watched ? 'resumed' : pendingReason(state),
})

const pendingReason = ({ awaited_root_key }: MonitorState): MonitorState['reason'] =>
  awaited_root_key === undefined ? 'no_return_yet' : 'root_key_replaced'

/** The state of a round trip after the root key was replaced by `key`. Rejected probes stay rejected. */
export const stateAwaitingResponder = (state: MonitorState, key: string, nowMs: number): MonitorState => ({
  ...initialMonitorState(nowMs),
  reason: isPaused(state) ? 'paused' : 'root_key_replaced',
  blocked: state.blocked,
  awaited_root_key: { key, since_ms: nowMs },
})

/** Nobody is alerted before the first passing test, which also proves that we may send mail to the target. */
function evaluatePending(state: MonitorState, { evidence, nowMs }: Moment): Evaluation {
  const passes = evidence.locations.flatMap(({ tests }) => tests.filter(({ outcome }) => isPass(outcome)))
  if (passes.length === 0) return { state, effects: [], wake_ms: null, votes: [] }
  const passMs = Math.max(...passes.map(({ started_ms }) => started_ms))
  // Ignore failures from before the pass. A test that started after it may be the first of an outage.
  const settled = Object.fromEntries(
    evidence.locations.map(({ probe_id, tests }) => [
      probe_id,
      Math.min(tests[0]?.started_ms ?? passMs, passMs),
    ]),
  )
  const { awaited_root_key, ...passed } = state
  // Until it replied, the responder may have had the old key. Messages that it ignored then time out later.
  if (awaited_root_key !== undefined)
    passed.settled_all_ms = Math.max(...passes.map(({ finished_ms }) => finished_ms))
  return {
    state: withStatus({ ...passed, watched: true, settled }, 'up', 'first_return', nowMs),
    effects: [],
    wake_ms: nowMs,
    votes: [],
  }
}

/**
 * The judgement of one monitor: (state, evidence, now) → state, effects, reason. Pure; judging again with the
 * same evidence changes nothing.
 *
 *   pending ─ first verified return ─► up ─ failing test ─► suspected ─► up | partial | down | unconfirmed
 *                                       ▲                                             │
 *                                       └──────────────── passes return ◄─────────────┘
 */

import { findBlocked } from './blocked.ts'
import { evaluateConfirmation, turn } from './confirmation.ts'
import { openConfirmation } from './confirmation-round.ts'
import { weigh } from './counting.ts'
import type {
  Confirmation,
  Evaluation,
  Evidence,
  Moment,
  MonitorRules,
  MonitorState,
  OpenIncident,
} from './evidence.ts'
import { afterNotifications } from './flapping.ts'
import { evaluateIncident } from './incident.ts'
import { withLoginRetries, withoutSkippedLogins } from './logins.ts'
import {
  evaluateLateNews,
  mayReportMore,
  type PastOutage,
  reportPastOutages,
  withLateNews,
} from './past-outage.ts'
import { evaluateSteadyState } from './steady-state.ts'
import { isPass } from './verdict.ts'

export type {
  Effect,
  Evaluation,
  Evidence,
  Mode,
  MonitorRules,
  MonitorState,
  MonitorStatus,
} from './evidence.ts'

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

/** Nothing is suspected and all is well: another good result needs no judgement. */
export const isQuiet = ({ decision, suspicion, incident, hedge, late, blocked }: MonitorState): boolean =>
  decision === 'up' &&
  suspicion === null &&
  incident === null &&
  hedge === null &&
  late === null &&
  Object.keys(blocked).length === 0

/** One judgement may lead straight to the next (down → the incident's first round), but never this often. */
const turnsMax = 5

/** Judges until nothing more changes at this moment. The effects of all turns are in order. */
export function evaluate(
  state: MonitorState,
  rules: MonitorRules,
  evidence: Evidence,
  nowMs: number,
): Evaluation & { awaiting_proof: string[] } {
  if (isPaused(state)) return { state, effects: [], wake_ms: null, votes: [], awaiting_proof: [] }
  const real = withoutSkippedLogins(rules, evidence)
  const { blocked, effects } = findBlocked(state.blocked, real)
  const moment = weigh({ ...state, blocked }, rules, real, nowMs)
  const [first, ...others] = evaluateInTurns(state, moment)
  const evaluation = others.reduce(
    (before, next) => ({
      ...next,
      effects: [...before.effects, ...next.effects],
      votes: next.votes.length > 0 ? next.votes : before.votes,
    }),
    first,
  )
  const all = {
    ...evaluation,
    state: { ...evaluation.state, blocked },
    effects: [...evaluation.effects, ...effects],
  }
  const awaiting_proof = moment.evidence.vantages.flatMap(({ probe_id, tests }) =>
    tests.some(({ verdict }) => verdict === 'waiting') ? probe_id : [],
  )
  return { ...withLoginRetries(all, real, nowMs), awaiting_proof }
}

/** Each turn judges the state that the one before it left. */
export function evaluateInTurns(state: MonitorState, first: Moment): [Evaluation, ...Evaluation[]] {
  let moment = first
  const turns: [Evaluation, ...Evaluation[]] = [evaluateOnce(state, moment)]
  for (
    let last = turns[0];
    last.wake_ms !== null && last.wake_ms <= first.nowMs && turns.length < turnsMax;
  ) {
    moment = afterNotifications(moment, last.effects)
    last = evaluateOnce(last.state, moment)
    turns.push(last)
  }
  return turns
}

function evaluateOnce(state: MonitorState, moment: Moment): Evaluation {
  if (!state.watched) return evaluatePending(state, moment)
  const aware = withLateNews(state, moment)
  if (aware.incident?.kind === 'down') return evaluateLasting(aware, aware.incident, moment)
  const confirmation = state.suspicion ?? openConfirmation(state, moment)
  if (confirmation === null) return evaluateSteadyState(aware, moment)
  const evaluation = evaluateConfirmation(aware, confirmation, moment)
  const { incident } = evaluation.state
  if (incident?.kind === 'down') return declared(evaluation, incident, aware, confirmation, moment)
  const isSettled = evaluation.state.suspicion === null && incident === null
  return isSettled ? withPastOutages(evaluation, aware, moment) : evaluation
}

/** Mail returns. Late news may still show that there was an outage before. */
function withPastOutages(
  evaluation: Evaluation,
  before: MonitorState,
  moment: Moment,
  shouldReport = (_: PastOutage, _endedMs: number): boolean => true,
): Evaluation {
  const told = reportPastOutages(before, afterNotifications(moment, evaluation.effects), shouldReport)
  const settled_all_ms = Math.max(evaluation.state.settled_all_ms, told.state.settled_all_ms)
  const endsIncident = before.incident?.kind === 'down'
  // A vantage that is away may report more later. After an incident that is not waited for.
  const late = !endsIncident && mayReportMore(told.state, moment) ? told.state.late : null
  const reason = told.effects.length > 0 && !endsIncident ? 'over_before_heard' : evaluation.state.reason
  return {
    ...evaluation,
    state: { ...evaluation.state, settled_all_ms, reason, late },
    effects: [...evaluation.effects, ...told.effects],
  }
}

/** Mail is down. Outages that were over before this one are reported first, so that they count as notices. */
function declared(
  evaluation: Evaluation,
  incident: OpenIncident,
  before: MonitorState,
  confirmation: Confirmation,
  moment: Moment,
): Evaluation {
  const earlier = evaluateLateNews({ ...before, incident }, moment)
  const { settled, settled_all_ms, late } = earlier.state
  const asked = { ...before, settled, settled_all_ms }
  const next =
    earlier.effects.length === 0
      ? evaluation
      : evaluateConfirmation(asked, confirmation, afterNotifications(moment, earlier.effects))
  return {
    ...next,
    state: { ...next.state, settled, settled_all_ms, late },
    effects: [...earlier.effects, ...next.effects],
  }
}

/** An incident is open. Outages from before it may still be reported, until it ends. */
function evaluateLasting(state: MonitorState, incident: OpenIncident, moment: Moment): Evaluation {
  const earlier = evaluateLateNews(state, moment)
  const known = afterNotifications(moment, earlier.effects)
  const evaluation = evaluateIncident(earlier.state, incident, known)
  const isBefore = (_: PastOutage, endedMs: number) => endedMs < incident.since_ms
  const last =
    evaluation.state.incident === null
      ? withPastOutages(evaluation, earlier.state, known, isBefore)
      : { ...evaluation, wake_ms: earliest(evaluation.wake_ms, earlier.wake_ms) }
  return { ...last, effects: [...earlier.effects, ...last.effects] }
}

const earliest = (...times: (number | null)[]): number | null => {
  const known = times.filter((atMs) => atMs !== null)
  return known.length === 0 ? null : Math.min(...known)
}

/** Somebody ended the incident by hand: nothing known until now opens a new one. */
export function resolveByHand(state: MonitorState, nowMs: number): MonitorState {
  const ended = { ...state, incident: null, suspicion: null, hedge: null, late: null, settled_all_ms: nowMs }
  return turn(ended, 'up', 'resolved_by_hand', nowMs)
}

/** Nothing is judged from here on, whatever results still arrive. */
export const paused = (state: MonitorState, nowMs: number): MonitorState => ({
  ...(state.watched ? resolveByHand(state, nowMs) : state),
  blocked: {},
  reason: 'paused',
})

export const isPaused = ({ reason }: MonitorState): boolean => reason === 'paused'

/** What failed before counts for nothing. It is not pending again: an outage that lasts must page. */
export const resumed = (state: MonitorState, nowMs: number): MonitorState => ({
  ...state,
  settled_all_ms: nowMs,
  decision_since_ms: nowMs,
  reason: state.watched ? 'resumed' : 'no_return_yet',
})

/** Nobody is paged before the first verified return, which also proves that we may send mail there. */
function evaluatePending(state: MonitorState, { evidence, nowMs }: Moment): Evaluation {
  const passes = evidence.vantages.flatMap(({ tests }) => tests.filter(({ outcome }) => isPass(outcome)))
  if (passes.length === 0) return { state, effects: [], wake_ms: null, votes: [] }
  const passMs = Math.max(...passes.map(({ started_ms }) => started_ms))
  // Earlier failures are not held against the monitor. A test sent after the mail that came back may be the
  // first of an outage.
  const settled = Object.fromEntries(
    evidence.vantages.map(({ probe_id, tests }) => [
      probe_id,
      Math.min(tests[0]?.started_ms ?? passMs, passMs),
    ]),
  )
  return {
    state: turn({ ...state, watched: true, settled }, 'up', 'first_return', nowMs),
    effects: [],
    wake_ms: nowMs,
    votes: [],
  }
}

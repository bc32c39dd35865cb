/** Confirms a suspected outage. A failing test starts it, and the votes or its deadline end it. */
import { requestMissingVotes, resultWaitMs } from './confirmation-jobs.ts'
import { otherRounds, roundMs } from './confirmation-round.ts'
import { isBeyondConfirmation, isSeenByQuorum, stillFails } from './corroboration.ts'
import { withoutDoubts } from './doubt.ts'
import { confirmEarly } from './early-confirmation.ts'
import type {
  Confirmation,
  Evaluation,
  EvaluationEffect,
  Moment,
  MonitorRules,
  MonitorState,
  OpenIncident,
} from './evidence.ts'
import { openIncidentEffect, outageAsKnown, withCorroboration } from './incident-opening.ts'
import { hasLasted, holdEndsMs, lateMailWaitMs } from './lasting.ts'
import { decideQuorum, type QuorumDecision } from './quorum.ts'
import { awaitingSecondPass, requestSecondPass } from './second-pass.ts'
import { lastPassMs, settleUpTo } from './settled.ts'
import { assignSubstitutes, awaitsSpare } from './substitutes.ts'
import {
  type CastVote,
  confirmationVotes,
  decideWithoutAbsent,
  decisiveVotes,
  rejectionsInsufficient,
  remainingVotes,
  showVote,
  tallyVotes,
} from './votes.ts'

/** One evaluation step while a confirmation is open. It opens an incident once the quorum fails. */
export function evaluateConfirmation(
  state: MonitorState,
  confirmation: Confirmation,
  moment: Moment,
): Evaluation {
  const { rules, nowMs } = moment
  const { substituted, first, others } = evaluateRounds(state, confirmation, moment)
  const down = [first, ...others].find(({ isDown }) => isDown)
  if (down !== undefined) return declareDown(state, down, moment)
  const awaited = state.incident === null ? [] : awaitingSecondPass(first.votes, first.round.since_ms, rules)
  if (endsWithoutOutage(first.result) && awaited.length === 0) {
    const open = others.findLast(({ result }) => !endsWithoutOutage(result))
    if (open === undefined) return settle(state, first.votes, first.result, moment)
    // The first round is decided. Continue with the one about failures that began later.
    const next = evaluateConfirmation(state, open.round, moment)
    return { ...next, effects: [...substituted.effects, ...next.effects] }
  }
  const { round, deadlineMs, held } = first
  const isFinal = isBeyondConfirmation(first.votes, round.since_ms, moment)
  const votes = first.votes.map(
    (cast): CastVote => (isFinal && cast.vote === 'fail' ? { ...cast, final: true } : cast),
  )
  const isOverdue =
    nowMs >= deadlineMs || [first, ...others].some((one) => isDoubted(one, substituted.moment))
  const unconfirmed = (isOverdue || isFinal) && state.incident === null && !mayBeProbeFault(votes)
  const recovering = requestSecondPass(state.incident, endsWithoutOutage(first.result) ? awaited : [], nowMs)
  const open = unconfirmed ? newIncident('unconfirmed', round.since_ms, nowMs) : recovering.incident
  // Even if an incident is already open, a first failure must not alert.
  const isSeen = isOverdue && isSeenByQuorum(votes, rules.quorum)
  const witnessed = isFinal || isSeen || (state.incident?.witnessed === true && stillFails(votes))
  const since = witnessed && state.reason === 'too_few_witnesses' ? { since_ms: round.since_ms } : {}
  const { incident, effects: corroborating } = withCorroboration(open, unconfirmed, votes, {
    witnessed,
    ...since,
  })
  // Another round may cover failures that began earlier, whose hold ends sooner.
  const endsMs = held ? Math.min(...[first, ...others].flatMap(failureHoldEndsMs(rules))) : null
  const waiting = { deadlineMs, holdEndsMs: endsMs, incidentOpen: incident !== null }
  const asking = requestMissingVotes(round, votes, waiting, substituted.moment)
  const hedging = confirmEarly(asking.confirmation.asked, moment)
  const opening = unconfirmed ? [openIncidentEffect('unconfirmed', round, moment, votes, witnessed)] : []
  const next = {
    ...state,
    suspicion: { ...asking.confirmation, asked: hedging.asked },
    hedge: null,
    incident,
  }
  return {
    state: withStatus(next, ...interimStatus(next, votes, held), nowMs),
    effects: [
      ...opening,
      ...corroborating,
      ...[substituted, recovering, asking, hedging].flatMap(({ effects }) => effects),
    ],
    wake_ms: asking.wakeMs,
    votes: votes.map(showVote),
  }
}

/** The round would be an outage by now, but for the self-checks of its probes. */
function isDoubted({ round, votes }: RoundResult, moment: Moment): boolean {
  const trusting = isSeenByQuorum(votes, moment.rules.quorum) ? withoutDoubts(round.since_ms, moment) : null
  return trusting !== null && evaluateRound(round, trusting).isDown
}

/** A location passes, and the only failures still await their self-checks. That is over within a minute. */
function mayBeProbeFault(votes: readonly CastVote[]): boolean {
  const { passing, failing } = tallyVotes(votes)
  return passing > 0 && failing === 0 && votes.some(({ reason }) => reason === 'awaiting_proof')
}

/** Every location has voted and one has passed, so the confirmation is over. */
export const endsWithoutOutage = (result: QuorumDecision): result is 'up' | 'partial' =>
  result === 'up' || result === 'partial'

export type RoundResult = {
  round: Confirmation
  votes: CastVote[]
  result: QuorumDecision
  deadlineMs: number
  /** A quorum fails, but not for long enough yet (lasting.ts). */
  held: boolean
  isDown: boolean
}

export function evaluateRounds(state: MonitorState, confirmation: Confirmation, moment: Moment) {
  const substituted = assignSubstitutes(confirmation, moment)
  const resultOf = (round: Confirmation) => evaluateRound(round, substituted.moment)
  const first = resultOf(substituted.confirmation)
  const others = otherRounds(state, substituted.confirmation, substituted.moment).map(resultOf)
  return { substituted, first, others }
}

export function evaluateRound(round: Confirmation, moment: Moment): RoundResult {
  const { rules, evidence, nowMs } = moment
  const votes = confirmationVotes(round, moment)
  const waitMs = Math.max(0, ...votes.map(({ test }) => (test === null ? 0 : lateMailWaitMs(test, rules))))
  // No results arrive while no coordinator is running, so the wait restarts after downtime. The deadline also
  // follows a timeout that was raised in the meantime.
  const deadlineMs = Math.max(
    round.deadline_ms,
    round.since_ms + roundMs(rules) + waitMs,
    evidence.observing_since_ms + resultWaitMs(rules),
  )
  const inTime = decideQuorum(tallyVotes(votes), rules.quorum)
  const remaining = remainingVotes(votes, moment)
  const allHaveVoted = remaining.length > 0 && remaining.every(({ vote }) => vote !== 'missing')
  const isOver = allHaveVoted || nowMs >= deadlineMs
  const result = inTime === 'open' && isOver ? decideWithoutAbsent(votes, rules.quorum) : inTime
  // The hold for hard failures also applies if there are too few locations for a quorum.
  const allFail = allHaveVoted && remaining.every(({ vote }) => vote === 'fail')
  const decisive = decisiveVotes(votes, rules.quorum)
  const lasted = (cast: CastVote) => cast.vote === 'fail' && hasLasted(cast, round.since_ms, moment)
  const held = (result === 'down' || allFail) && !decisive.some(lasted)
  const isAwaited = (nowMs < deadlineMs && isRetestAwaited(votes, round)) || awaitsSpare(round, votes, nowMs)
  const isDown = result === 'down' && !held && !isAwaited && !rejectionsInsufficient(votes, rules.quorum)
  return { round, votes, result, deadlineMs, held, isDown }
}

/** When each held failure will have lasted long enough. */
export const failureHoldEndsMs =
  (rules: MonitorRules) =>
  ({ held, round, votes }: RoundResult): number[] =>
    decisiveVotes(votes, rules.quorum).flatMap((cast) =>
      held && cast.vote === 'fail' ? holdEndsMs(cast, round.since_ms, rules) : [],
    )

/** Even if the others fail, nobody is alerted until the location that failed first has failed its re-test. */
const isRetestAwaited = (votes: CastVote[], confirmation: Confirmation): boolean =>
  votes.some(
    ({ probe_id, reason, location }) =>
      probe_id === confirmation.first_probe_id && reason === 'retest_awaited' && !location.lost,
  )

/** The status and its reason while the votes are not decisive. */
function interimStatus(
  state: MonitorState,
  votes: CastVote[],
  held: boolean,
): [MonitorState['decision'], MonitorState['reason']] {
  if (state.incident !== null)
    return ['unconfirmed', state.decision === 'unconfirmed' ? state.reason : 'votes_stayed_out']
  if (held) return [state.decision === 'partial' ? 'partial' : 'suspected', 'hard_failure_held']
  // The status stays `partial` until the new round is decided.
  if (state.decision === 'partial') return ['partial', 'some_vantages_pass']
  return ['suspected', votes.filter(({ test }) => test !== null).length > 1 ? 'votes_missing' : 'test_failed']
}

function declareDown(state: MonitorState, { round, votes }: RoundResult, moment: Moment): Evaluation {
  const { nowMs } = moment
  const effect: EvaluationEffect =
    state.incident === null
      ? openIncidentEffect('down', round, moment, votes, false)
      : { kind: 'confirm_incident', ...outageAsKnown(round, moment, votes) }
  const incident = newIncident('down', round.since_ms, nowMs)
  const down = { ...state, suspicion: null, hedge: null, incident }
  return {
    state: withStatus(down, 'down', 'quorum_fails', nowMs),
    effects: [effect],
    // Evaluate the new incident at once. It then has its own schedule.
    wake_ms: nowMs,
    votes: votes.map(showVote),
  }
}

function settle(
  state: MonitorState,
  votes: CastVote[],
  result: 'up' | 'partial',
  { evidence, nowMs }: Moment,
): Evaluation {
  const reason = result === 'up' ? 'nothing_fails' : 'some_vantages_pass'
  const effects: EvaluationEffect[] =
    state.incident === null ? [] : [{ kind: 'resolve_incident', votes: votes.map(showVote) }]
  return {
    state: withStatus(
      { ...settleUpTo(lastPassMs(votes), state, evidence), suspicion: null, hedge: null, incident: null },
      result,
      reason,
      nowMs,
    ),
    effects,
    wake_ms: nowMs,
    votes: votes.map(showVote),
  }
}

export const newIncident = (kind: OpenIncident['kind'], sinceMs: number, nowMs: number): OpenIncident => ({
  kind,
  since_ms: sinceMs,
  opened_ms: nowMs,
  asked_ms: nowMs,
})

/** Sets the status and its reason. `decision_since_ms` changes only if the status does. */
export function withStatus(
  state: MonitorState,
  decision: MonitorState['decision'],
  reason: MonitorState['reason'],
  nowMs: number,
): MonitorState {
  return {
    ...state,
    decision,
    reason,
    decision_since_ms: decision === state.decision ? state.decision_since_ms : nowMs,
  }
}

/** Evaluates an open incident: which locations get unscheduled tests, and when it is over. */

import { withStatus } from './confirmation.ts'
import type {
  Evaluation,
  EvaluationEffect,
  Moment,
  MonitorRules,
  MonitorState,
  OpenIncident,
} from './evidence.ts'
import { independentCount } from './failure-domain.ts'
import { isOffline, isStillTesting } from './presence.ts'
import { hasPassedTwice } from './second-pass.ts'
import { lastPassMs, settleUpTo } from './settled.ts'
import { isPass } from './verdict.ts'
import { type CastVote, retestsOnItsOwn, showVote, tallyVotes, testsSince, votesSince } from './votes.ts'

/** On a sign of recovery the other locations are asked at once, but not more often than this. */
const recoveryAskMs = 10_000

/** One evaluation step while an incident is open. */
export function evaluateIncident(state: MonitorState, incident: OpenIncident, moment: Moment): Evaluation {
  const { rules, evidence, nowMs } = moment
  const votes = votesSince(incident.opened_ms, moment)
  const views = votes.map(showVote)
  const relevant = votes.filter((vote) => !isUnavailable(vote, moment))
  if (hasRecovered(relevant, incident.opened_ms, rules)) {
    const ended = {
      ...settleUpTo(lastPassMs(votes), state, evidence),
      incident: null,
      suspicion: null,
      hedge: null,
    }
    return {
      state: withStatus(ended, 'up', 'recovered', nowMs),
      effects: [{ kind: 'resolve_incident', votes: views }],
      wake_ms: nowMs,
      votes: views,
    }
  }
  const asking = requestTests(votes, independentVoteCount(relevant), incident, rules, nowMs)
  return {
    state: withStatus({ ...state, incident: asking.incident }, 'down', 'quorum_fails', nowMs),
    effects: asking.effects,
    wake_ms: asking.wakeMs,
    votes: views,
  }
}

/**
 * Recovery does not wait for a location that no longer works, or that the target keeps from testing.
 * Otherwise an incident with one location left would stay open forever.
 */
function isUnavailable(vote: CastVote, moment: Moment): boolean {
  if (vote.reason === 'sender_blocked' || vote.reason === 'never_passed_greylisting') return true
  // Its tests may still fail after the outage.
  if (vote.location.joined_ms === null) return true
  if (vote.vote === 'pass') return false
  return vote.vote === 'fail' ? isOffline(vote.location, moment) : !isStillTesting(vote.location, moment)
}

/**
 * Whether the outage is over: two independent locations pass in tests started after the incident opened, and
 * no quorum fails. If there is only one independent location, a probe must pass twice in a row.
 */
export function hasRecovered(votes: CastVote[], openedMs: number, rules: MonitorRules): boolean {
  const { failing, passing } = tallyVotes(votes.map(withEarlierFailure))
  if (passing === 0 || failing >= rules.quorum) return false
  if (independentVoteCount(votes) > 1) return passing >= 2
  return votes.some((vote) => hasPassedTwice(vote, openedMs))
}

/**
 * A pass arrives within seconds, and a failure only at its timeout. If a failing location had no vote until
 * then, a minority that never failed would end the incident again and again.
 */
function withEarlierFailure(vote: CastVote): CastVote {
  if (vote.vote !== 'missing' || vote.reason === 'stale' || vote.location.lost) return vote
  const newest = vote.location.tests.find(({ verdict }) => verdict !== 'waiting')
  return newest?.verdict === 'fail' ? { ...vote, vote: 'fail' } : vote
}

const independentVoteCount = (votes: CastVote[]): number =>
  independentCount(votes.map(({ location }) => location))

/** When a location last began to pass. Repeated passes are not a new sign of recovery. */
function lastRecoverySignMs(votes: CastVote[], openedMs: number): number {
  const signs = votes.flatMap(({ location, vote, test }) => {
    const previous = testsSince(location, openedMs)[1]
    return vote === 'pass' && test !== null && (previous === undefined || !isPass(previous.outcome))
      ? [test.finished_ms]
      : []
  })
  return Math.max(0, ...signs)
}

/**
 * Failing locations test every `open_period_s` on their own, and the others are asked at the same interval.
 * When one location begins to pass, all that do not pass yet are asked at once, so the recovery notification
 * does not wait for the schedule. Locations rejected by policy are not: a recovery does not change that.
 */
function requestTests(
  votes: CastVote[],
  independentCount: number,
  incident: OpenIncident,
  rules: MonitorRules,
  nowMs: number,
) {
  const intervalMs = incident.asked_ms + rules.open_period_s * 1000
  const mayRecover = lastRecoverySignMs(votes, incident.opened_ms) > incident.asked_ms
  const recoveryMs = mayRecover ? incident.asked_ms + recoveryAskMs : Number.POSITIVE_INFINITY
  const nextMs = Math.min(intervalMs, recoveryMs)
  if (nowMs < nextMs) return { incident, effects: [], wakeMs: nextMs }
  const signOfRecovery = nowMs >= recoveryMs
  const asked = votes.filter((vote) => {
    if (vote.location.lost) return false
    // Under a budget the schedule has the same pace, and requests are kept for the recovery.
    if (!signOfRecovery && rules.daily_budget) return false
    if (!signOfRecovery) return vote.vote !== 'fail' || !retestsOnItsOwn(vote.location)
    return vote.reason !== 'sender_blocked' && (vote.vote !== 'pass' || independentCount === 1)
  })
  const effects = asked.map(
    (vote): EvaluationEffect => ({ kind: 'ask', probe_id: vote.probe_id, cause: 'open' }),
  )
  return {
    incident: { ...incident, asked_ms: nowMs },
    effects,
    wakeMs: nowMs + Math.min(rules.open_period_s * 1000, recoveryAskMs),
  }
}

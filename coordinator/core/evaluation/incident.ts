/** An open incident: who is tested out of turn, and when it is over. */

import { turn } from './confirmation.ts'
import type { Effect, Evaluation, Moment, MonitorRules, MonitorState, OpenIncident } from './evidence.ts'
import { independentCount } from './failure-domain.ts'
import { isSeriesOver, recoveryMs } from './flapping.ts'
import { lastPass, settleUpTo } from './settled.ts'
import { isPass, staleAfterMs } from './verdict.ts'
import { type CastVote, isAbsent, tallyVotes, testsItself, testsSince, viewOf, votesSince } from './votes.ts'

/** After the first sign of recovery the others are asked at once, but not more often than this. */
const recoveryAskMs = 10_000

export function evaluateIncident(state: MonitorState, incident: OpenIncident, moment: Moment): Evaluation {
  const { rules, evidence, nowMs } = moment
  const votes = votesSince(incident.opened_ms, moment)
  const views = votes.map(viewOf)
  const heard = votes.filter((vote) => !staysAway(vote, moment))
  const well_since_ms = recovered(heard, incident.opened_ms, rules) ? (incident.well_since_ms ?? nowMs) : null
  const endsMs = well_since_ms === null ? null : recoveryMs(incident, evidence, well_since_ms)
  if (endsMs !== null && nowMs >= endsMs) {
    const ended = {
      ...settleUpTo(lastPass(votes), state, evidence),
      incident: null,
      suspicion: null,
      hedge: null,
    }
    return {
      state: turn(ended, 'up', 'recovered', nowMs),
      effects: [{ kind: 'resolve_incident', well_since_ms, votes: views }],
      wake_ms: nowMs,
      votes: views,
    }
  }
  const seriesOver = isSeriesOver(incident, evidence, nowMs)
  const asking = ask(
    votes,
    witnessCount(heard),
    { ...incident, well_since_ms, flapping: incident.flapping && !seriesOver },
    rules,
    nowMs,
  )
  const reason = endsMs !== null ? 'flapping' : seriesOver ? 'quorum_fails' : state.reason
  return {
    state: turn({ ...state, incident: asking.incident }, 'down', reason, nowMs),
    effects: [...(seriesOver ? [{ kind: 'series_over' as const }] : []), ...asking.effects],
    wake_ms: Math.min(asking.wakeMs, endsMs ?? asking.wakeMs),
    votes: views,
  }
}

/**
 * A vantage is not waited for if it has been lost for so long that its last result is stale, or if the target
 * itself keeps it from testing. Otherwise an incident with one vantage left would stay open for ever.
 */
function staysAway(vote: CastVote, { rules, evidence, nowMs }: Moment): boolean {
  if (vote.reason === 'sender_blocked' || vote.reason === 'never_passed_greylisting') return true
  // Its messages would go on being lost after the outage.
  if (vote.vantage.unanswered) return true
  const { tests, assigned_ms } = vote.vantage
  const heardMs = Math.max(tests[0]?.finished_ms ?? 0, assigned_ms, evidence.observing_since_ms)
  return isAbsent(vote) && nowMs > heardMs + staleAfterMs(rules)
}

/**
 * Two witnesses pass by tests sent after the incident opened, and no quorum fails. Where there is only one
 * witness, a vantage must pass twice in a row.
 */
export function recovered(votes: CastVote[], openedMs: number, rules: MonitorRules): boolean {
  const { failing, passing } = tallyVotes(votes)
  if (passing === 0 || failing >= rules.quorum) return false
  if (witnessCount(votes) > 1) return passing >= 2
  return votes.some(({ vantage, vote }) => {
    const previous = testsSince(vantage, openedMs)[1]
    return vote === 'pass' && previous !== undefined && isPass(previous.outcome)
  })
}

const witnessCount = (votes: CastVote[]): number => independentCount(votes.map(({ vantage }) => vantage))

/** When a vantage last began to pass: one that passes again and again is no new sign of recovery. */
function newestTurnMs(votes: CastVote[], openedMs: number): number {
  const turned = votes.flatMap(({ vantage, vote, test }) => {
    const previous = testsSince(vantage, openedMs)[1]
    return vote === 'pass' && test !== null && (previous === undefined || !isPass(previous.outcome))
      ? [test.finished_ms]
      : []
  })
  return Math.max(0, ...turned)
}

/**
 * Vantages whose slot fails test by themselves every `open_period_s`; the others are asked in the same
 * rhythm. When mail begins to return somewhere, everybody who does not pass yet is asked at once, so that the
 * all-clear waits for no timetable. A vantage that is refused by policy is not: the recovery of others does
 * not change that.
 */
function ask(
  votes: CastVote[],
  independentCount: number,
  incident: OpenIncident,
  rules: MonitorRules,
  nowMs: number,
) {
  const rhythmMs = incident.asked_ms + rules.open_period_s * 1000
  const mayRecover =
    newestTurnMs(votes, incident.opened_ms) > incident.asked_ms && incident.well_since_ms === null
  const recoveryMs = mayRecover ? incident.asked_ms + recoveryAskMs : Number.POSITIVE_INFINITY
  const nextMs = Math.min(rhythmMs, recoveryMs)
  if (nowMs < nextMs) return { incident, effects: [], wakeMs: nextMs }
  const signOfRecovery = nowMs >= recoveryMs
  const asked = votes.filter((vote) => {
    if (vote.vantage.lost) return false
    if (!signOfRecovery) return vote.vote !== 'fail' || !testsItself(vote.vantage)
    return vote.reason !== 'sender_blocked' && (vote.vote !== 'pass' || independentCount === 1)
  })
  const effects = asked.map((vote): Effect => ({ kind: 'ask', probe_id: vote.probe_id, cause: 'open' }))
  return {
    incident: { ...incident, asked_ms: nowMs },
    effects,
    wakeMs: nowMs + Math.min(rules.open_period_s * 1000, recoveryAskMs),
  }
}

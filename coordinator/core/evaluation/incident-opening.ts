/** Builds the effects that open an incident and that report whether it is corroborated. */

import type { Confirmation, EvaluationEffect, Moment, OpenIncident } from './evidence.ts'
import { recordQuorum } from './quorum-record.ts'
import { isPass, staleAfterMs, type TestFact } from './verdict.ts'
import { type CastVote, showVote } from './votes.ts'

/**
 * The start of the last passing test that was over by `beforeMs`. One that ended later may have waited out
 * the outage. Null if tests had a gap, as after a pause: nobody knows when in it the outage began.
 */
export function lastGoodMs({ rules, evidence }: Moment, beforeMs: number): number | null {
  const isGood = ({ outcome, started_ms, finished_ms }: TestFact) =>
    isPass(outcome) && finished_ms <= beforeMs && started_ms >= beforeMs - staleAfterMs(rules)
  const good = evidence.locations.flatMap(({ tests }) => tests.find(isGood)?.started_ms ?? [])
  return good.length === 0 ? null : Math.max(...good)
}

export function openIncidentEffect(
  kind: OpenIncident['kind'],
  confirmation: Confirmation,
  moment: Moment,
  votes: CastVote[],
  witnessed: boolean,
): EvaluationEffect {
  return {
    kind: 'open_incident',
    incident_kind: kind,
    ...outageAsKnown(confirmation, moment, votes),
    witnessed,
  }
}

/** The outage's start and votes, as far as they are known when its incident opens. */
export const outageAsKnown = (round: Confirmation, moment: Moment, votes: CastVote[]) => ({
  since_ms: round.since_ms,
  last_good_ms: lastGoodMs(moment, round.since_ms),
  quorum: recordQuorum(round, votes, moment.rules),
  votes: votes.map(showVote),
})

/**
 * Stores in an unconfirmed incident whether it is corroborated, and reports later changes as an effect.
 * `since_ms` is the new start time of an incident that was already open before the outage began.
 */
export function withCorroboration(
  incident: OpenIncident | null,
  isNew: boolean,
  votes: readonly CastVote[],
  { witnessed, ...since }: { witnessed: boolean; since_ms?: number },
): { incident: OpenIncident | null; effects: EvaluationEffect[] } {
  if (incident === null) return { incident, effects: [] }
  const isReported = isNew || witnessed === (incident.witnessed ?? false)
  return {
    incident: { ...incident, witnessed },
    effects: isReported
      ? []
      : [{ kind: 'corroborate_incident', witnessed, votes: votes.map(showVote), ...since }],
  }
}

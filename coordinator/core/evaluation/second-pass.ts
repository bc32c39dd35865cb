/** Asks for a second pass at the same location where no other can confirm a recovery. */
import type { EvaluationEffect, MonitorRules, OpenIncident } from './evidence.ts'
import { isPass } from './verdict.ts'
import { type CastVote, tallyVotes, testsSince } from './votes.ts'

export function hasPassedTwice({ location, vote }: CastVote, sinceMs: number): boolean {
  const previous = testsSince(location, sinceMs)[1]
  return vote === 'pass' && previous !== undefined && isPass(previous.outcome)
}

/** The votes of the only location left of a quorum, if it has passed just once. */
export function awaitingSecondPass(
  votes: readonly CastVote[],
  sinceMs: number,
  { quorum }: MonitorRules,
): CastVote[] {
  const { passing, failing } = tallyVotes(votes)
  if (quorum === 1 || passing + failing > 1 || votes.some((vote) => hasPassedTwice(vote, sinceMs))) return []
  return votes.filter(({ vote }) => vote === 'pass')
}

/**
 * Asks a location to test again after its first pass, so that the recovery does not wait for the schedule.
 */
export function requestSecondPass(
  incident: OpenIncident | null,
  awaited: readonly CastVote[],
  nowMs: number,
): { incident: OpenIncident | null; effects: EvaluationEffect[] } {
  if (incident === null) return { incident, effects: [] }
  const due = awaited.filter(
    ({ location, test }) => !location.lost && Math.min(test?.finished_ms ?? 0, nowMs) > incident.asked_ms,
  )
  return {
    incident: due.length === 0 ? incident : { ...incident, asked_ms: nowMs },
    effects: due.map(({ probe_id }) => ({ kind: 'ask', probe_id, cause: 'open' })),
  }
}

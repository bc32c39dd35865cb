/** Builds the effects that open an incident and that report whether it is corroborated. */
import type { Confirmation, Effect, Evidence, OpenIncident } from './evidence.ts'
import { isPass } from './verdict.ts'
import { type CastVote, viewOf } from './votes.ts'

/** The start of the last passing test before `beforeMs`. */
export function lastGoodMs(evidence: Evidence, beforeMs: number): number | null {
  const good = evidence.locations.flatMap(
    ({ tests }) => tests.find((test) => isPass(test.outcome) && test.started_ms < beforeMs)?.started_ms ?? [],
  )
  return good.length === 0 ? null : Math.max(...good)
}

export function openEffect(
  kind: OpenIncident['kind'],
  confirmation: Confirmation,
  evidence: Evidence,
  votes: CastVote[],
  witnessed: boolean,
): Effect {
  return {
    kind: 'open_incident',
    incident_kind: kind,
    ...outageAsKnown(confirmation, evidence, votes),
    witnessed,
  }
}

export const outageAsKnown = ({ since_ms }: Confirmation, evidence: Evidence, votes: CastVote[]) => ({
  since_ms,
  last_good_ms: lastGoodMs(evidence, since_ms),
  votes: votes.map(viewOf),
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
): { incident: OpenIncident | null; effects: Effect[] } {
  if (incident === null) return { incident, effects: [] }
  const isReported = isNew || witnessed === (incident.witnessed ?? false)
  return {
    incident: { ...incident, witnessed },
    effects: isReported
      ? []
      : [{ kind: 'corroborate_incident', witnessed, votes: votes.map(viewOf), ...since }],
  }
}

/**
 * Chooses probes from the pool to vote in one confirmation: in place of an offline location whose vote is
 * missing, or as a spare when the only location is rejected, or deferred without a reason.
 */
import type { Confirmation, EvaluationEffect, Evidence, Moment, VotingLocation } from './evidence.ts'
import { shareFailureDomain } from './failure-domain.ts'
import type { TestFact } from './verdict.ts'
import { type CastVote, confirmationVotes, isAbsent, sawFailure } from './votes.ts'

/** The key in `substitutes` for a probe that replaces no other. */
const spare = 'spare'

/** A spare that passes does so within this time. One that is deferred too takes minutes to say so. */
const spareWaitMs = 30_000

export const mayBeBlock = ({ outcome, unexplained }: TestFact): boolean =>
  outcome === 'blocked' || unexplained === true

export function awaitsSpare({ substitutes, asked }: Confirmation, votes: CastVote[], nowMs: number): boolean {
  const spareId = substitutes[spare]
  const isMissing = votes.some(({ probe_id, test }) => probe_id === spareId && test === null)
  return isMissing && nowMs < (asked[spareId ?? ''] ?? 0) + spareWaitMs
}

/** Chooses substitutes and requests their tests. Until they report, their votes are missing. */
export function assignSubstitutes(
  confirmation: Confirmation,
  moment: Moment,
): { confirmation: Confirmation; effects: EvaluationEffect[]; moment: Moment } {
  const { evidence, nowMs } = moment
  const substitutes = { ...confirmation.substitutes }
  const asked = { ...confirmation.asked }
  const effects: EvaluationEffect[] = []
  const assigned = evidence.pool.filter(({ probe_id }) => Object.values(substitutes).includes(probe_id))
  const newcomers = assigned.map((probe) => newcomer(probe, nowMs))
  const votes = confirmationVotes(confirmation, joinedBy(newcomers, moment))
  const assign = (key: string, probe: Evidence['pool'][number] | undefined) => {
    if (probe === undefined) return
    substitutes[key] = probe.probe_id
    asked[probe.probe_id] = nowMs
    effects.push({ kind: 'ask', probe_id: probe.probe_id, cause: 'confirm' })
    newcomers.push(newcomer(probe, nowMs))
  }
  const present = votes.filter((vote) => !isAbsent(vote))
  const independent = () => {
    const others = [...present.map((vote) => vote.location), ...newcomers]
    return evidence.pool.find(
      ({ domain }) => !others.some((other) => shareFailureDomain(other.domain, domain)),
    )
  }
  for (const absent of votes.filter(isAbsent)) assign(absent.probe_id, independent())
  const isAlone = present.length === 1 && newcomers.length === 0
  // Any other address, even in the same region, shows whether the rejection is specific to this probe.
  if (isAlone && present.every((vote) => vote.test !== null && mayBeBlock(vote.test) && sawFailure(vote)))
    assign(spare, independent() ?? evidence.pool[0])
  return {
    confirmation: { ...confirmation, substitutes, asked },
    effects,
    moment: joinedBy(newcomers, moment),
  }
}

const joinedBy = (newcomers: VotingLocation[], moment: Moment): Moment => ({
  ...moment,
  evidence: { ...moment.evidence, locations: [...moment.evidence.locations, ...newcomers] },
})

const newcomer = ({ probe_id, domain }: Evidence['pool'][number], nowMs: number): VotingLocation => ({
  probe_id,
  region: domain.region,
  domain,
  planned: false,
  lost: false,
  assigned_ms: nowMs,
  tests: [],
  overdue: [],
  slot_started_ms: null,
  connected_ms: null,
  passed_ms: null,
  address_since_ms: null,
  joined_ms: null,
  monitors_held: 0,
})

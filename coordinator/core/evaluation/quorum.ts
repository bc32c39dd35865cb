/** Turns the locations' votes into a quorum decision. A missing vote never counts as a failure. */
import { type FailureDomain, independentLocations } from './failure-domain.ts'

export type Vote = 'fail' | 'pass' | 'abstain' | 'missing'
export type Ballot = { domain: FailureDomain; vote: Vote }

export type VoteTally = {
  failing: number
  passing: number
  /** Probes that have not voted yet. */
  missing: number
}

export type QuorumDecision = 'down' | 'partial' | 'up' | 'open'

/**
 * Counts the votes by independent location. A location with both passing and failing probes counts as
 * passing.
 */
export function tallyBallots(ballots: readonly Ballot[]): VoteTally {
  const group = independentLocations(ballots.map((ballot) => ballot.domain))
  const groupsWith = (vote: Vote) => new Set(group.filter((_, index) => ballots[index]?.vote === vote))
  const passing = groupsWith('pass')
  return {
    failing: groupsWith('fail').difference(passing).size,
    passing: passing.size,
    missing: ballots.filter((ballot) => ballot.vote === 'missing').length,
  }
}

export const quorumFails = ({ failing, passing }: VoteTally, quorum: number): boolean =>
  failing >= quorum && failing > passing

/**
 * Decides the quorum. `down` needs `quorum` failing independent locations, and more failing than passing
 * ones. It does not wait for missing votes. `partial` and `up` need every vote and a pass. Anything else
 * stays open.
 */
export function decideQuorum(tally: VoteTally, quorum: number): QuorumDecision {
  const { failing, passing, missing } = tally
  if (quorumFails(tally, quorum)) return 'down'
  if (missing > 0 || passing === 0) return 'open'
  return failing > 0 ? 'partial' : 'up'
}

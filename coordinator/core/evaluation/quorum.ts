/** Turns the locations' votes into a quorum decision. A missing vote never counts as a failure. */
import { type FailureDomain, independentLocations } from './failure-domain.ts'

export type Vote = 'fail' | 'pass' | 'abstain' | 'missing'
export type Ballot = { domain: FailureDomain; vote: Vote }

export type Tally = {
  failing: number
  passing: number
  /** Probes that have not voted yet. */
  missing: number
}

export type Quorum = 'down' | 'partial' | 'up' | 'open'

/** An independent location with both passing and failing probes counts as passing. */
export function tally(ballots: readonly Ballot[]): Tally {
  const group = independentLocations(ballots.map((ballot) => ballot.domain))
  const groupsWith = (vote: Vote) => new Set(group.filter((_, index) => ballots[index]?.vote === vote))
  const passing = groupsWith('pass')
  return {
    failing: groupsWith('fail').difference(passing).size,
    passing: passing.size,
    missing: ballots.filter((ballot) => ballot.vote === 'missing').length,
  }
}

export const quorumFails = ({ failing, passing }: Tally, quorum: number): boolean =>
  failing >= quorum && failing > passing

/**
 * `down` needs `quorum` failing independent locations, and more failing than passing ones. It does not wait
 * for missing votes. `partial` and `up` need every vote and a pass. Anything else stays open.
 */
export function decide(tally: Tally, quorum: number): Quorum {
  const { failing, passing, missing } = tally
  if (quorumFails(tally, quorum)) return 'down'
  if (missing > 0 || passing === 0) return 'open'
  return failing > 0 ? 'partial' : 'up'
}

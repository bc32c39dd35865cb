/** Decides when an unconfirmed outage has enough evidence to send the customer MAYBE DOWN. */
import type { Moment } from './evidence.ts'
import { type Ballot, tally } from './quorum.ts'
import {
  type CastVote,
  hasLasted,
  hasTooFewLocations,
  isAbsent,
  isRejection,
  isRetestOf,
  sawFailure,
  testsSince,
} from './votes.ts'

/** A quorum of independent locations saw a failure, with or without a self-check, and none saw a pass. */
export function isSeenByQuorum(votes: readonly CastVote[], quorum: number): boolean {
  const seen = votes.map(
    (cast): Ballot => ({
      domain: cast.location.domain,
      vote: cast.vote === 'pass' ? 'pass' : sawFailure(cast) ? 'fail' : 'missing',
    }),
  )
  const { failing, passing } = tally(seen)
  return failing >= quorum && passing === 0
}

/**
 * No further vote can confirm the outage, because there are too few locations for the quorum or the only
 * probe is rejected, and every location with a usable result has failed twice and for long enough.
 */
export function isBeyondConfirmation(votes: readonly CastVote[], sinceMs: number, moment: Moment): boolean {
  const { rules, evidence } = moment
  const usable = votes.filter((cast) => !isAbsent(cast) && (cast.vote !== 'abstain' || sawFailure(cast)))
  const isLoneRejection = usable.length === 1 && usable.every(isRejection) && rules.quorum === 1
  if (!isLoneRejection && !hasTooFewLocations(rules, evidence)) return false
  // A probe that passed its self-check for the first failure gets time to pass it for the second.
  const failedTwice = ({ location, test }: CastVote): boolean =>
    test !== null &&
    sawFailure(test) &&
    testsSince(location, sinceMs).some(
      (first) =>
        (first === test ? test.followed_up : isRetestOf(test, first, rules)) &&
        (first.reason === 'probe_unproven' || (first.reason === 'failed' && test.verdict !== 'waiting')),
    )
  return (
    usable.every(failedTwice) && usable.some(({ test }) => test !== null && hasLasted(test, sinceMs, rules))
  )
}

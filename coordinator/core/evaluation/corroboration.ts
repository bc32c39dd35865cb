/** Decides when an unconfirmed outage has enough evidence to send the customer MAYBE DOWN. */
import type { Moment } from './evidence.ts'
import { hasLasted } from './lasting.ts'
import { type Ballot, tallyBallots } from './quorum.ts'
import {
  type CastVote,
  failingRun,
  isAbsent,
  isRejection,
  isRetestOf,
  remainingVotes,
  sawFailure,
  testsSince,
  tooFewRemain,
} from './votes.ts'

/** A quorum of independent locations saw a failure, with or without a self-check, and none saw a pass. */
export function isSeenByQuorum(votes: readonly CastVote[], quorum: number): boolean {
  const seen = votes.map(
    (cast): Ballot => ({
      domain: cast.location.domain,
      vote: cast.vote === 'pass' ? 'pass' : sawFailure(cast) ? 'fail' : 'missing',
    }),
  )
  const { failing, passing } = tallyBallots(seen)
  return failing >= quorum && passing === 0
}

/** A location that leaves or returns takes nothing back of what the others have seen. */
export const stillFails = (votes: readonly CastVote[]): boolean =>
  votes.some(sawFailure) && !votes.some(({ vote }) => vote === 'pass')

/**
 * No further vote can confirm the outage, because too few locations remain for the quorum or the only
 * probe is rejected, and every location with a usable result has failed twice in a row and for long enough.
 */
export function isBeyondConfirmation(votes: readonly CastVote[], sinceMs: number, moment: Moment): boolean {
  const { rules } = moment
  const usable = remainingVotes(votes, moment).filter(
    (cast) => !isAbsent(cast) && (cast.vote !== 'abstain' || sawFailure(cast)),
  )
  const isLoneRejection = usable.length === 1 && usable.every(isRejection) && rules.quorum === 1
  if (!isLoneRejection && !tooFewRemain(votes, moment)) return false
  // A probe that passed its self-check for the first failure gets time to pass it for the second.
  const failedTwice = ({ location, test }: CastVote): boolean =>
    test !== null &&
    sawFailure(test) &&
    testsSince(location, Math.max(sinceMs, failingRun(location).passBefore?.started_ms ?? 0)).some(
      (first) =>
        (first === test ? test.followed_up : isRetestOf(test, first, rules)) &&
        (first.reason === 'probe_unproven' ||
          first.reason === 'on_trial' ||
          (first.reason === 'failed' && test.verdict !== 'waiting')),
    )
  return usable.every(failedTwice) && usable.some((cast) => hasLasted(cast, sinceMs, moment))
}

/** How the locations voted, for people to read. No decision depends on it. */
import type { Confirmation, MonitorRules, QuorumRecord, RecordedVote } from './evidence.ts'
import { independentLocations } from './failure-domain.ts'
import { type CastVote, failingRun, isRetestOf, sawFailure, tallyVotes, testsSince } from './votes.ts'

/**
 * The votes of a confirmation round, for the incident. Without a round, they are the latest votes, and no
 * location was first.
 */
export function recordQuorum(
  round: Confirmation | null,
  votes: readonly CastVote[],
  rules: MonitorRules,
): QuorumRecord {
  const groups = independentLocations(votes.map(({ location }) => location.domain))
  const distinct = [...new Set(groups)]
  const { failing, passing } = tallyVotes(votes)
  const recorded = votes.map(
    ({ probe_id, region, vote, reason, outcome, location, test }, index): RecordedVote => {
      const failures = round === null ? [] : testsSince(location, round.since_ms).filter(sawFailure)
      const failed = failures.at(-1)
      const retest = failed && failures.findLast((one) => one.followed_up || isRetestOf(one, failed, rules))
      return {
        probe_id,
        region,
        vote,
        reason,
        outcome,
        location: distinct.indexOf(groups[index] ?? 0) + 1,
        offline: location.lost,
        first: probe_id === round?.first_probe_id,
        failed_before: testsSince(location, failingRun(location).passBefore?.started_ms ?? 0).some(
          (one) => sawFailure(one) && (round === null || one.finished_ms < round.since_ms),
        ),
        failing_since_ms: failed?.started_ms ?? null,
        failed_ms: failed?.finished_ms ?? null,
        retest_failed_ms: retest?.finished_ms ?? null,
        tested_ms: test?.finished_ms ?? null,
      }
    },
  )
  return { needed: rules.quorum, locations: distinct.length, failing, passing, votes: recorded }
}

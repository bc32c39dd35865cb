import type { Quorum } from '../../contract/evaluation/quorum.ts'
import type { QuorumRecord, RecordedVote, VoteView } from '../../core/evaluation/evidence.ts'
import { isoOrNull } from '../views.ts'

const verdictOfVote = { pass: 'pass', fail: 'fail', abstain: 'abstain', missing: 'no_data' } as const

export const showLocation = ({ probe_id, region, vote, outcome }: VoteView | RecordedVote) => ({
  probe_id,
  region,
  verdict: verdictOfVote[vote],
  outcome,
})

const never = Number.MAX_SAFE_INTEGER

const byFailure = (a: RecordedVote, b: RecordedVote): number =>
  Number(b.failed_before) - Number(a.failed_before) ||
  (a.failing_since_ms ?? never) - (b.failing_since_ms ?? never) ||
  Number(b.first) - Number(a.first) ||
  (a.failed_ms ?? never) - (b.failed_ms ?? never) ||
  a.region.localeCompare(b.region)

export const showQuorum = ({ votes, ...figures }: QuorumRecord): Quorum => ({
  ...figures,
  votes: votes.toSorted(byFailure).map((recorded) => {
    const { vote: _, failing_since_ms, failed_ms, retest_failed_ms, tested_ms, ...facts } = recorded
    return {
      ...facts,
      ...showLocation(recorded),
      failing_since_at: isoOrNull(failing_since_ms),
      failed_at: isoOrNull(failed_ms),
      retest_failed_at: isoOrNull(retest_failed_ms),
      tested_at: isoOrNull(tested_ms),
    }
  }),
})

/**
 * When a rejection of our address counts as a failure. The server's wording cannot settle that: a dead virus
 * scanner or a broken blocklist look-up reads much like a listing of our probe. So when a location that used
 * to pass is rejected, every rejection counts from then on, until any location passes.
 */
import type { Span } from '../spans.ts'
import { firstPassSince } from './blocked.ts'
import type { Evidence, MonitorState } from './evidence.ts'
import { quorumFails } from './quorum.ts'
import { isKnownThere, isRejectedWidely } from './verdict.ts'
import { type CastVote, sawFailure, tallyVotes } from './votes.ts'

/** The evidence, in which each location knows which of its rejections are failures. */
export function withRejections(
  { blocked, incident }: Pick<MonitorState, 'blocked' | 'incident'>,
  evidence: Evidence,
): Evidence {
  const spans = evidence.vantages.flatMap((vantage): Span[] => {
    const block = blocked[vantage.probe_id]
    if (block === undefined || !isKnownThere(block.since_ms, vantage) || isRejectedWidely(vantage)) return []
    if (!block.passed_elsewhere) return [{ start_ms: block.since_ms, end_ms: Number.POSITIVE_INFINITY }]
    // An open incident goes on until the locations that were rejected have tested again.
    const passMs = incident?.kind === 'down' ? firstPassSince(block.since_ms, evidence) : null
    return passMs === null || block.since_ms < (incident?.since_ms ?? 0)
      ? []
      : [{ start_ms: block.since_ms, end_ms: passMs }]
  })
  const vantages = evidence.vantages.map((vantage) => ({
    ...vantage,
    rejections_fail: isRejectedWidely(vantage) ? [] : spans,
  }))
  return { ...evidence, vantages }
}

export const isRejection = ({ outcome, vote }: CastVote): boolean => outcome === 'blocked' && vote === 'fail'

/** The votes that must have lasted: the rejections, where there is no quorum without them. */
export const decisiveVotes = (votes: readonly CastVote[], quorum: number): readonly CastVote[] =>
  restsOnRejections(votes, quorum) ? votes.filter(isRejection) : votes

const restsOnRejections = (votes: readonly CastVote[], quorum: number): boolean =>
  votes.some(isRejection) && !quorumFails(tallyVotes(votes.filter((vote) => !isRejection(vote))), quorum)

/**
 * The quorum needs rejections, and they do not yet show that the server rejects everybody: a location's
 * latest test passed, one has still to answer, or only one probe has seen it.
 */
export function rejectionsFallShort(votes: readonly CastVote[], quorum: number): boolean {
  const isAwaited = votes.some((cast) => cast.vote === 'missing' && !cast.vantage.lost)
  if (!restsOnRejections(votes, quorum)) return false
  return votes.some(({ vote }) => vote === 'pass') || isAwaited || votes.filter(sawFailure).length < 2
}

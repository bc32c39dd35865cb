/** Who saw an outage first, and when. Evaluation knows only the tests that have ended in a failure. */
import type { Outcome } from '../../../common/wire/results.ts'
import type { QuorumRecord } from '../evaluation/evidence.ts'

/** A test's attempts failed from its start until this one. The test may still run, or have passed. */
export type FailedSend = { probe_id: string; outcome: Outcome; from_ms: number; until_ms: number }

/** `ended_ms`: for an outage that is already over. `first_fail_ms`: if it had an earlier incident. */
export type OutageStart = {
  since_ms: number
  last_good_ms: number | null
  first_fail_ms?: number
  ended_ms?: number
  quorum: QuorumRecord
}

/** `first_fail_ms` is null unless an attempt failed before the first failed test started. */
export function outageStartOf(
  {
    since_ms,
    last_good_ms,
    first_fail_ms = since_ms,
    ended_ms = Number.POSITIVE_INFINITY,
    quorum,
  }: OutageStart,
  sends: readonly FailedSend[],
): { first_fail_ms: number | null; quorum: QuorumRecord } {
  const outcomes = quorum.votes.flatMap(({ vote, outcome }) => (vote === 'pass' ? [] : outcome))
  // A test that failed in another way, or while mail passed elsewhere, had a problem of its own.
  const ofOutage = sends.filter(
    ({ outcome, from_ms, until_ms }) =>
      outcomes.includes(outcome) &&
      until_ms >= since_ms &&
      from_ms > (last_good_ms ?? 0) &&
      from_ms < ended_ms,
  )
  const votes = quorum.votes.map((vote) => {
    const own = ofOutage.filter(({ probe_id }) => probe_id === vote.probe_id).map(({ from_ms }) => from_ms)
    if (own.length === 0) return vote
    return { ...vote, failing_since_ms: Math.min(...own, vote.failing_since_ms ?? Number.POSITIVE_INFINITY) }
  })
  const firstMs = Math.min(first_fail_ms, ...ofOutage.map(({ from_ms }) => from_ms))
  return { first_fail_ms: firstMs < since_ms ? firstMs : null, quorum: { ...quorum, votes } }
}

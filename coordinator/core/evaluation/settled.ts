/** What has been judged already: failures that open no new question. */
import type { Evidence, LocationEvidence, MonitorState } from './evidence.ts'
import type { CastVote } from './votes.ts'

/** The vantage's tests that started up to here have been judged, and open no new question. */
export const settledMs = (
  { settled, settled_all_ms }: Pick<MonitorState, 'settled' | 'settled_all_ms'>,
  { probe_id }: LocationEvidence,
): number => Math.max(settled_all_ms, settled[probe_id] ?? 0)

/**
 * Settles everything known so far. Use it only where no suspicion opens: a failure that still waits for its
 * proof would have opened one.
 */
export const settleKnown = (state: MonitorState, evidence: Evidence): MonitorState =>
  settleUpTo(Number.POSITIVE_INFINITY, state, evidence)

/** Settles what was sent up to then. A vantage's newest pass settles its earlier failures in any case. */
export function settleUpTo(untilMs: number, state: MonitorState, evidence: Evidence): MonitorState {
  const settled = evidence.vantages.flatMap((location) => {
    const [newest] = location.tests
    return newest === undefined
      ? []
      : [[location.probe_id, Math.max(settledMs(state, location), Math.min(newest.started_ms, untilMs))]]
  })
  return { ...state, settled: { ...state.settled, ...Object.fromEntries(settled) } }
}

/** A pass settles no failure that was sent after it: that may be the first of an outage begun in between. */
export const lastPass = (votes: readonly CastVote[]): number =>
  Math.max(
    ...votes.map(({ vote, test }) =>
      vote === 'pass' && test !== null ? test.started_ms : Number.NEGATIVE_INFINITY,
    ),
  )

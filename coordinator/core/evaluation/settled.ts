/** Tracks which failures are settled: they have been evaluated, and start no new confirmation. */
import type { Evidence, LocationEvidence, MonitorState } from './evidence.ts'
import type { CastVote } from './votes.ts'

/** The location's tests that started up to this time are settled. */
export const settledMs = (
  { settled, settled_all_ms }: Pick<MonitorState, 'settled' | 'settled_all_ms'>,
  { probe_id }: LocationEvidence,
): number => Math.max(settled_all_ms, settled[probe_id] ?? 0)

/**
 * Settles all known tests. Use it only if no confirmation starts: a failure that still awaits its self-check
 * would have started one.
 */
export const settleKnown = (state: MonitorState, evidence: Evidence): MonitorState =>
  settleUpTo(Number.POSITIVE_INFINITY, state, evidence)

/** Settles tests started up to `untilMs`. A location's newest pass always settles its earlier failures. */
export function settleUpTo(untilMs: number, state: MonitorState, evidence: Evidence): MonitorState {
  const settled = evidence.locations.flatMap((location) => {
    const [newest] = location.tests
    return newest === undefined
      ? []
      : [[location.probe_id, Math.max(settledMs(state, location), Math.min(newest.started_ms, untilMs))]]
  })
  return { ...state, settled: { ...state.settled, ...Object.fromEntries(settled) } }
}

/** The start of the newest pass. Later failures stay unsettled, as they may be the start of an outage. */
export const lastPassMs = (votes: readonly CastVote[]): number =>
  Math.max(
    ...votes.map(({ vote, test }) =>
      vote === 'pass' && test !== null ? test.started_ms : Number.NEGATIVE_INFINITY,
    ),
  )

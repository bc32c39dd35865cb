/** Adds to a result until when the server turned messages away, which its outcome does not tell. Pure. */
import type { FailedAttempt } from '../../common/wire/results.ts'
import type { RoundTrip } from './round-trip-state.ts'
import type { RunningTest } from './test-order.ts'

/** A failure of our relay or of the probe is not the server's. */
const lastFailedOf = ({ lastFailed, course }: RoundTrip) =>
  course.kind !== 'test' || course.relayed || lastFailed?.outcome === 'not_run' ? undefined : lastFailed

/**
 * `others`: the running tests of the same monitor. An incident ends with the first passes, while those may
 * still wait for their next attempt, so a pass also reports their failures.
 */
export function withAttemptTimes(test: RunningTest, others: Iterable<RunningTest>): RunningTest {
  const { order, state } = test
  const { ending, startedAt } = state
  if (ending === null || ending.outcome === 'not_run' || state.resumed === 'new_boot') return test
  const own = state.attempts > 1 ? lastFailedOf(state) : undefined
  const [newest] = [...(state.back === null ? [] : others)]
    .flatMap((other) => (other.order.id === order.id ? [] : (lastFailedOf(other.state) ?? [])))
    .toSorted((a, b) => b.startedMs - a.startedMs)
  const other = newest && newest.startedMs > (own?.startedMs ?? Number.NEGATIVE_INFINITY) ? newest : undefined
  if (own === undefined && other === undefined) return test
  const reported = ({ outcome, startedMs }: NonNullable<typeof own>): FailedAttempt => ({
    outcome,
    started_at: Math.max(0, Math.round(startedAt.wallMs + startedMs - startedAt.monotonicMs)),
  })
  const detail = {
    ...ending.detail,
    ...(own && { last_failed_attempt: reported(own) }),
    ...(other && { other_failed_attempt: reported(other) }),
  }
  return { order, state: { ...state, ending: { ...ending, detail } } }
}

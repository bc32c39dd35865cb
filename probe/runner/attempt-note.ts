/** A test retries for up to its timeout. Meanwhile, the coordinator learns why it cannot send. Pure. */
import type { SpoolRecord } from '../link/spool.ts'
import type { Failure, RoundTrip } from './round-trip-state.ts'
import type { TestOrder } from './test-order.ts'

/** A failure of our relay or of the probe is not the server's. */
const failureOf = ({ phase, failure, sent, course }: RoundTrip): Failure | null =>
  phase === 'over' || sent !== null || course.relayed || failure?.outcome === 'not_run' ? null : failure

/** The record for this step of a test. Undefined if its failure is the same as before. */
export function attemptNoteOf(
  order: TestOrder,
  before: RoundTrip,
  after: RoundTrip,
): SpoolRecord | undefined {
  if (order.kind !== 'test' || after.course.kind !== 'test') return undefined
  const was = failureOf(before)
  const is = failureOf(after)
  if (was?.outcome === is?.outcome && was?.detail.stage === is?.detail.stage) return undefined
  return {
    kind: 'attempt',
    id: `${order.id} ${is === null ? 'over' : after.attempts}`,
    body: {
      test_id: order.id,
      monitor_id: order.plan.monitor_id,
      started_at: after.startedAt.wallMs,
      failure: is && { outcome: is.outcome, detail: is.detail },
    },
  }
}

/**
 * Handles a late reply to a test behind an open incident. It changes no vote and ends no incident, but it
 * shows where the message was delayed, so it is added to the incident's log and cause.
 */

import { isoTime } from '../../../common/durations.ts'
import { classify, type TestEvidence } from '../../core/incidents/failure-table.ts'
import type { ClaimedMonitor } from '../../store/evaluation/evaluation.ts'
import { setIncidentCause } from '../../store/incidents/incident-log.ts'
import { type LateReturnRow, listUnloggedReturns } from '../../store/incidents/late-returns.ts'
import type { Transaction } from '../context.ts'
import { reviseCauses } from './cause.ts'
import { announceIncidents } from './incident.ts'
import { type IncidentEvent, logIncidentEvents } from './incident-log.ts'

/** Needs the locks on the monitors' states, so that each late reply is logged once. */
export async function noteLateReturns(
  tx: Transaction,
  candidates: readonly { monitor: ClaimedMonitor; id: string }[],
): Promise<void> {
  const incidents = candidates.map(({ monitor, id }) => ({ monitor, customer_id: monitor.customer_id, id }))
  const latesOf = await listUnloggedReturns(tx.sql, incidents)
  const revised = await reviseCauses(
    tx,
    incidents.map((one) => ({ ...one, lates: latesOf(one) })).filter(({ lates }) => lates.length > 0),
  )
  const events = revised.flatMap((incident) =>
    incident.lates.map((late): IncidentEvent => {
      const { now_ms, rules } = incident.monitor
      const detail = describeReturn(late, incident.tests.get(late.test_id), rules.timeout_s)
      return { incident, at_ms: now_ms, type: 'returned_late', detail }
    }),
  )
  await Promise.all([
    logIncidentEvents(tx, events),
    ...revised.map(({ customer_id, id, cause }) => setIncidentCause(tx.sql, customer_id, id, cause)),
    announceIncidents(tx, revised),
  ])
}

/**
 * `late_ms` is the time past the deadline. `stamp_at` is by the responder's clock. `outbound_ms` and
 * `return_ms` are ranges, or null if unknown.
 */
function describeReturn(
  late: LateReturnRow,
  test: TestEvidence | undefined,
  timeoutS: number,
): Record<string, unknown> {
  const { test_id, probe_id, region, returned_at, rtt_ms, stamp_at } = late
  const legs = test?.late?.legs ?? null
  return {
    test_id,
    probe_id,
    region,
    returned_at: isoTime(returned_at),
    stamp_at: stamp_at === null ? null : isoTime(stamp_at),
    rtt_ms,
    late_ms: Math.max(0, rtt_ms - timeoutS * 1000),
    place: test === undefined ? null : (classify(test)?.stage ?? null),
    outbound_ms: legs?.outbound_ms ?? null,
    return_ms: legs?.return_ms ?? null,
  }
}

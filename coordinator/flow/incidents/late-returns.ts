/**
 * Handles a late reply to a test behind an open incident. It changes no vote and ends no incident, but it
 * shows where the message was delayed, so it is added to the incident's log and cause.
 */

import { isoTime } from '../../../common/durations.ts'
import { classify, type TestEvidence } from '../../core/incidents/failure-stage.ts'
import { announce } from '../../store/db/announce.ts'
import type { ClaimedMonitor } from '../../store/incidents/evaluation.ts'
import { readIncident, setIncidentCause } from '../../store/incidents/incident-log.ts'
import type { LateReturnRow } from '../../store/incidents/late-returns.ts'
import { listUnloggedReturns } from '../../store/incidents/late-returns.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvent } from '../notifications/write-notifications.ts'
import { findCause, readEvidence } from './cause.ts'

/** Needs the lock on the monitor's state, so that each late reply is logged once. */
export async function noteLateReturns(
  tx: Transaction,
  monitor: ClaimedMonitor,
  incidentId: string,
): Promise<void> {
  const { customer_id, now_ms, rules } = monitor
  const lates = await listUnloggedReturns(tx.sql, customer_id, incidentId)
  const incident = lates.length === 0 ? null : await readIncident(tx.sql, customer_id, incidentId)
  if (incident === null) return
  const evidence = await readEvidence(tx, monitor, incident.vantages)
  for (const late of lates) {
    const detail = describeReturn(late, evidence.get(late.test_id), rules.timeout_s)
    await logIncidentEvent(tx, incident, now_ms, 'returned_late', detail)
  }
  const cause = await findCause(tx, monitor, incident.vantages, incident.cause)
  await setIncidentCause(tx.sql, customer_id, incidentId, cause)
  await announce(tx.sql, 'live', { kind: 'incident', customer_id, id: incidentId })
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
    place: test === undefined ? null : (classify(test)?.place ?? null),
    outbound_ms: legs?.outbound_ms ?? null,
    return_ms: legs?.return_ms ?? null,
  }
}

/**
 * Handles a change of a monitor's target. Results for the old target say nothing about the new one, and no
 * reply has yet proved that we may send to it. So the monitor becomes `pending` again, like a new one.
 */

import { initialMonitorState, isPaused, pausedState } from '../../core/evaluation/evaluate.ts'
import { lockMonitor } from '../../store/evaluation/evaluation.ts'
import type { Transaction } from '../context.ts'
import { resetMonitorState, resolveIncidents } from '../incidents/incident.ts'

/** Ends the open incident about the old target, and notifies everyone who was alerted about it. */
export async function moveTarget(
  tx: Transaction,
  named: { customer_id: string; monitor_id: string },
): Promise<void> {
  const monitor = await lockMonitor(tx.sql, named.customer_id, named.monitor_id)
  if (monitor === null) return
  const { incident_id, now_ms } = monitor
  if (incident_id !== null)
    await resolveIncidents(
      tx,
      [{ customer_id: monitor.customer_id, id: incident_id, now_ms }],
      'target_changed',
    )
  const state = initialMonitorState(now_ms)
  await resetMonitorState(tx, monitor, isPaused(monitor.state) ? pausedState(state, now_ms) : state)
  tx.logger.info(
    { monitor: named.monitor_id, incident: incident_id },
    'the target has changed: the monitor is pending again',
  )
}

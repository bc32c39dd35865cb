/**
 * Changes after which all monitors of one type would time out, which looks exactly like lost mail. They are
 * pending until they pass again.
 */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import {
  initialMonitorState,
  isPaused,
  pausedState,
  stateAwaitingResponder,
} from '../../core/evaluation/evaluate.ts'
import type { MonitorState } from '../../core/evaluation/evidence.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { restartMonitors, savePendingStates } from '../../store/monitors/restart.ts'
import type { Transaction } from '../context.ts'
import { resolveIncidents } from '../incidents/incident.ts'

/** A responder ignores messages under a root key that it does not know. Returns the number of round trips. */
export const awaitResponders = (tx: Transaction, rootKey: string): Promise<number> =>
  restart(tx, 'roundtrip', 'root_key_replaced', (state, nowMs) =>
    stateAwaitingResponder(state, rootKey, nowMs),
  )

/** Their rules still name the forward mailbox's old address. */
export const restartForwards = (tx: Transaction): Promise<number> =>
  restart(tx, 'forward', 'target_changed', (state, nowMs) =>
    isPaused(state) ? pausedState(initialMonitorState(nowMs), nowMs) : initialMonitorState(nowMs),
  )

async function restart(
  tx: Transaction,
  kind: Kind,
  resolution: Parameters<typeof resolveIncidents>[2],
  pending: (state: MonitorState, nowMs: number) => MonitorState,
): Promise<number> {
  const now_ms = await databaseNowMs(tx.sql)
  const monitors = await restartMonitors(tx.sql, kind)
  // The end of an outage could not be seen.
  const ends = monitors.flatMap(({ customer_id, incident_id: id }) => (id ? { customer_id, id, now_ms } : []))
  await resolveIncidents(tx, ends, resolution)
  await savePendingStates(
    tx.sql,
    monitors.map(({ customer_id, monitor_id, state }) => ({
      customer_id,
      monitor_id,
      state: pending(state, now_ms),
    })),
  )
  return monitors.length
}

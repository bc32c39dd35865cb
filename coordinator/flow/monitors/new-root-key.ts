/**
 * A responder ignores messages under a root key that it does not know, which looks exactly like lost mail. So
 * after a replacement, every round trip is pending until it gets a reply under the new key.
 */
import { awaitingResponder } from '../../core/evaluation/evaluate.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { restartRoundTrips, savePendingStates } from '../../store/monitors/round-trip-restart.ts'
import type { Transaction } from '../context.ts'
import { resolveIncidents } from '../incidents/incident.ts'

/** Returns the number of round trips. `rootKey` is the new public key. */
export async function awaitResponders(tx: Transaction, rootKey: string): Promise<number> {
  const now_ms = await databaseNowMs(tx.sql)
  const monitors = await restartRoundTrips(tx.sql)
  // Without an updated responder, the end of an outage could not be seen.
  const ends = monitors.flatMap(({ customer_id, incident_id: id }) => (id ? { customer_id, id, now_ms } : []))
  await resolveIncidents(tx, ends, 'root_key_replaced')
  await savePendingStates(
    tx.sql,
    monitors.map(({ customer_id, monitor_id, state }) => ({
      customer_id,
      monitor_id,
      state: awaitingResponder(state, rootKey, now_ms),
    })),
  )
  return monitors.length
}

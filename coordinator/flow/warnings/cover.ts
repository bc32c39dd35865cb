/** Notes which faults explain unconfirmed incidents, and passes an acknowledgement on to those. */

import { isDeepStrictEqual } from 'node:util'
import { type Person, staffLabel } from '../../core/access/signature.ts'
import { teamId } from '../../core/access/team.ts'
import { postponementMs } from '../../core/evaluation/unconfirmed.ts'
import { carrierOf, explainingFaults } from '../../core/warnings/cover.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import {
  type Coverable,
  listCoveredBy,
  listCoveringFaults,
  markAcknowledged,
  readCoverable,
  saveCover,
} from '../../store/warnings/cover.ts'
import { announceWarnings, lockInstallation, type StoredWarning } from '../../store/warnings/warnings.ts'
import { postponeAsOperator } from '../alerting/acknowledge.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvents } from '../incidents/incident-log.ts'
import { openFaultsNow } from './probe-faults.ts'

/** A pending fault that explains one of them opens now, so that it leaves no later than its UNCONFIRMED. */
export async function coverIncidents(tx: Transaction, ids: readonly string[], nowMs: number): Promise<void> {
  if (ids.length === 0) return
  let faults = await listCoveringFaults(tx.sql)
  if (faults.length === 0) return
  const incidents = await readCoverable(tx.sql, ids)
  const explaining = (incident: Coverable) =>
    explainingFaults(
      incident,
      faults.filter(({ kind }) => kind !== 'shared_cause'),
      nowMs,
    )
  const pending = new Set(
    incidents.flatMap(explaining).flatMap((one) => (one.pending_seen_ms === null ? [] : one.id)),
  )
  if (pending.size > 0) {
    await openFaultsNow(tx, [...pending], nowMs)
    faults = await listCoveringFaults(tx.sql)
  }
  const changed = incidents
    .map((incident) => ({ incident, carriers: [...new Set(explaining(incident).map(carrierOf))].toSorted() }))
    .filter(
      ({ incident, carriers }) => carriers.length > 0 && !isDeepStrictEqual(carriers, incident.covered_by),
    )
  for (const alike of Map.groupBy(changed, ({ carriers }) => carriers.join()).values()) {
    const carriers = faults.filter(({ id }) => alike[0]?.carriers.includes(id))
    await noteCover(
      tx,
      alike.map(({ incident }) => incident),
      carriers,
      nowMs,
    )
  }
}

async function noteCover(tx: Transaction, incidents: Coverable[], carriers: StoredWarning[], nowMs: number) {
  if (carriers.length === 0) return
  const idsOf = (rows: readonly { id: string }[]) => rows.map(({ id }) => id)
  await saveCover(tx.sql, idsOf(incidents), idsOf(carriers))
  await logIncidentEvents(
    tx,
    incidents.flatMap((incident) =>
      incident.covered_by === null ? { incident, at_ms: nowMs, type: 'explained_by_fault', detail: {} } : [],
    ),
  )
  // A fault is usually sent, and often acknowledged, before the first monitor has lost its status.
  const handled = carriers.find(({ acknowledged_ms }) => (acknowledged_ms ?? 0) > nowMs - postponementMs)
  if (handled === undefined) return
  const by = { name: handled.acknowledged_by ?? staffLabel, id: handled.acknowledged_by_id ?? null }
  for (const incident of incidents) await postponeAsOperator(tx, incident, by, handled.acknowledged_ms)
}

/** It has the effect of acknowledging each UNCONFIRMED that it covers. Returns false if nothing changed. */
export async function acknowledgeFault(tx: Transaction, fault: Warning, by: Person): Promise<boolean> {
  const { id, kind } = fault
  await lockInstallation(tx.sql)
  if (!(await markAcknowledged(tx.sql, id, by))) return false
  const changed = [{ customer_id: teamId, subject_id: null, id, kind }]
  // Programs know only the parts of a shared fault.
  const carrier = carrierOf(fault)
  if (carrier !== id && (await markAcknowledged(tx.sql, carrier, by)))
    changed.push({ customer_id: teamId, subject_id: null, id: carrier, kind: 'shared_cause' })
  for (const incident of await listCoveredBy(tx.sql, carrier)) await postponeAsOperator(tx, incident, by)
  await announceWarnings(tx.sql, changed)
  return true
}

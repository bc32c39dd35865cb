/** Acknowledging an incident stops one owner's escalation. The alerting engine does the rest. */
import {
  anyOperator,
  ownSignature,
  type Person,
  type Signature,
  staffLabel,
  staffSignature,
} from '../../core/access/signature.ts'
import { teamId } from '../../core/access/team.ts'
import type { Acknowledger } from '../../core/alerting/inputs.ts'
import {
  acknowledgeEscalations,
  findEscalation,
  hasTeamPolicy,
  withoutOwnPolicy,
} from '../../store/alerting/escalations.ts'
import { lockOwner, reviewSubjects } from '../../store/alerting/reviews.ts'
import { announceAll } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { lockMonitoringOutage } from '../../store/incidents/monitoring-outage.ts'
import { acknowledgeAsOperator, listUnevaluated } from '../../store/incidents/unconfirmed.ts'
import { countQueued } from '../../store/notifications/outbox.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvents } from '../incidents/incident-log.ts'

type Key = { customer_id: string; id: string; monitor_id: string }
type Named = Key & { kind: 'down' | 'unconfirmed' }

/**
 * `team` means an operator's key. If the team is not involved in the incident, it postpones the customer's
 * alert of an unconfirmed incident, and stops the customer's escalation of an outage. Its transaction must
 * see all customers. `knownAs` is then all that the customer learns of who it was. Returns false if nothing
 * changed.
 */
export async function acknowledge(
  tx: Transaction,
  incident: Named,
  who: Acknowledger,
  as: 'customer' | 'team',
  knownAs = anyOperator,
): Promise<boolean> {
  const { customer_id, id, monitor_id, kind } = incident
  const isTeam =
    as === 'team' &&
    (await hasTeamPolicy(tx.sql, monitor_id)) &&
    (kind === 'down' || (await findEscalation(tx.sql, teamId, id))?.progress.last !== undefined)
  const person = { name: who.by, id: who.by_id ?? null }
  if (as === 'team' && !isTeam && kind === 'unconfirmed')
    return await postponeCustomerAlert(tx, incident, person)
  const { by_id: _, ...unsigned } = who
  const signed =
    as === 'team' && !isTeam ? { ...unsigned, ...staffSignature(person), ...ownSignature(knownAs) } : who
  return (await stopEscalations(tx, isTeam ? teamId : customer_id, [incident], signed)).length > 0
}

/** Returns the incidents whose escalation by this owner was still running. */
export async function stopEscalations<T extends Key>(
  tx: Transaction,
  ownerId: string,
  incidents: readonly T[],
  who: Acknowledger & Signature,
): Promise<T[]> {
  await lockOwner(tx.sql, ownerId)
  const stopped = await stop(tx, ownerId === teamId, incidents, who)
  if (ownerId !== teamId || stopped.length === 0) return stopped
  // Such a customer is not alerted and so cannot acknowledge. Its engine has nothing to send, so its lock is
  // not needed. Record `operator`, to hide the team's names from customers.
  const left = await withoutOwnPolicy(
    tx.sql,
    stopped.map(({ monitor_id }) => monitor_id),
  )
  const ofTeamAlone = stopped.filter(({ monitor_id }) => left.has(monitor_id))
  await stop(tx, false, ofTeamAlone, { by: staffLabel, contact_id: null })
  return stopped
}

async function stop<T extends Key>(
  tx: Transaction,
  isTeam: boolean,
  incidents: readonly T[],
  who: Acknowledger & Signature,
) {
  if (incidents.length === 0) return []
  const changed = await acknowledgeEscalations(tx.sql, isTeam, idsOf(incidents), who)
  const stopped = incidents.filter(({ id }) => changed.has(id))
  if (stopped.length > 0) await note(tx, stopped, isTeam ? null : who)
  return stopped
}

const idsOf = (incidents: readonly Key[]): string[] => incidents.map(({ id }) => id)

/** `who` is null if the team acknowledged. */
async function note(tx: Transaction, incidents: readonly Key[], who: Signature | null): Promise<void> {
  const signature = { by: who?.by, by_id: who?.by_id, staff_actor: who?.staff_actor, staff_id: who?.staff_id }
  const queuedOf = who === null ? null : await countQueued(tx.sql, incidents)
  const at_ms = await databaseNowMs(tx.sql)
  await logIncidentEvents(
    tx,
    incidents.map((incident) =>
      queuedOf === null
        ? { incident, at_ms, type: 'team_acknowledged', detail: {} }
        : {
            incident,
            at_ms,
            type: 'acknowledged',
            detail: { ...signature, pages_cancelled: queuedOf(incident.id) },
          },
    ),
  )
  await reviewSubjects(tx.sql, idsOf(incidents))
  await announceAll(
    tx.sql,
    'live',
    incidents.map(({ customer_id, id, monitor_id }) => ({ kind: 'incident', customer_id, id, monitor_id })),
  )
}

/**
 * When the operator acknowledges an unconfirmed incident, the customer's alert is only postponed.
 * Acknowledging a monitoring outage applies to all its incidents.
 */
export async function postponeCustomerAlert(tx: Transaction, incident: Named, by: Person): Promise<boolean> {
  const { outage } = await lockMonitoringOutage(tx.sql)
  const others = outage?.incident_id === incident.id ? await listUnevaluated(tx.sql, outage.told_ms) : []
  let isNew = incident.kind === 'unconfirmed' && (await postponeAsOperator(tx, incident, by))
  for (const other of others)
    if (other.id !== incident.id && (await postponeAsOperator(tx, other, by))) isNew = true
  return isNew
}

/** `atMs`: when the operator acknowledged, if that was earlier. Returns false if nothing changed. */
export async function postponeAsOperator(
  tx: Transaction,
  incident: Key,
  by: Person,
  atMs: number | null = null,
) {
  const isNew = await acknowledgeAsOperator(tx.sql, incident, atMs)
  if (isNew) await note(tx, [incident], staffSignature(by))
  return isNew
}

/** Passes new incidents to the safeguards, which may alert the operator and hold customers' alerts. */

import { teamId } from '../../core/access/team.ts'
import { byAge } from '../../core/alerting/groups.ts'
import { hasEndedInHold, maintenanceHold } from '../../core/alerting/holds.ts'
import type { AlertSubject, IncidentSubject, RunInput } from '../../core/alerting/inputs.ts'
import { isPastOutage, wasInMaintenance } from '../../core/alerting/past.ts'
import { isRelayCap } from '../../core/incidents/cause.ts'
import { saveHeld } from '../../store/alerting/escalations.ts'
import { countUnevaluatedSystems, readOperatorNotification } from '../../store/incidents/unconfirmed.ts'
import type { Transaction } from '../context.ts'
import { hasMassOutagePassed, massOutageHold } from './mass-outage-hold.ts'
import { notifyUnevaluated } from './unevaluated.ts'

export type Safeguards = Pick<RunInput, 'mass_outage' | 'has_mass_outage_passed' | 'operator'>
type Screened = Pick<RunInput, 'subjects' | 'now_ms'> & { wasHeld: ReadonlyMap<string, boolean | null> }

/** Long enough for each gateway in turn to respond or time out. */
const sendingMsMax = 45_000

/**
 * The mass-outage hold and the monitoring outage detect whether the problem is on our side. They count across
 * all owners, and see each incident once per status, as soon as maintenance no longer holds it.
 */
export async function applySafeguards(
  tx: Transaction,
  ownerId: string,
  { subjects, wasHeld, now_ms: nowMs }: Screened,
): Promise<Safeguards> {
  const { sql } = tx
  const holds = subjects.map((subject) => ({
    subject,
    held: maintenanceHold(subject, nowMs) !== null || wasInMaintenance(subject) !== null,
  }))
  await saveHeld(
    sql,
    ownerId,
    holds.flatMap(({ subject: { id }, held }) => (held === wasHeld.get(id) ? [] : { id, held })),
  )
  const free = holds
    .flatMap(({ subject, held }) => (held || (subject.end !== null && !isPastOutage(subject)) ? [] : subject))
    .filter((subject): subject is IncidentSubject => subject.incident !== null)
    .toSorted(byAge)
  const fresh = Map.groupBy(
    free.filter(({ progress, incident }) => progress.screened !== incident.status),
    ({ incident }) => incident.status,
  )
  for (const { progress, incident } of free) progress.screened = incident.status
  // At a relay's cap, a monitor keeps alternating in and out of this status. The operator has already had one
  // alert about the cap.
  const unknown = (fresh.get('unconfirmed') ?? []).filter(({ incident }) => !isRelayCap(incident.cause))
  if (ownerId !== teamId) await notifyUnevaluated(tx, unknown, nowMs)
  const waiting = free.filter(({ progress }) => progress.last === undefined)
  const mass_outage =
    waiting.length === 0 && !fresh.has('down')
      ? null
      : await massOutageHold(tx, fresh.get('down') ?? [], nowMs)
  const ended = waiting.find((one) => hasEndedInHold(one) && (one.progress.past ?? 'waiting') === 'waiting')
  const has_mass_outage_passed = ended !== undefined && (await hasMassOutagePassed(tx, ended, nowMs))
  return { mass_outage, has_mass_outage_passed, operator: await readOperatorFacts(tx, ownerId, waiting) }
}

/** What decides how long the unconfirmed incidents among `waiting` wait for the operator. */
export async function readOperatorFacts(
  tx: Transaction,
  ownerId: string,
  waiting: readonly AlertSubject[],
): Promise<RunInput['operator']> {
  const { sql, settings } = tx
  const operator = { wait_ms: tx.operatorWaitMs, reachable_until_ms: 0, unevaluated_systems: 0 }
  if (!waiting.some(({ incident }) => incident?.status === 'unconfirmed')) return operator
  const notification = await readOperatorNotification(sql)
  const isOut =
    notification !== null && notification.state !== 'accepted' && notification.state !== 'cancelled'
  if (settings.operator.length > 0)
    operator.reachable_until_ms = isOut ? notification.created_ms + sendingMsMax : Number.POSITIVE_INFINITY
  // If the problem is on our side, customers are not alerted, but our own team still is.
  if (ownerId !== teamId) operator.unevaluated_systems = await countUnevaluatedSystems(sql, ownerId)
  return operator
}

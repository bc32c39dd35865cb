/** Acknowledges a message for its recipient, who has used its link, replied or pressed a key. */

import { uuidv7 } from '../../../common/runtime.ts'
import { anyOperator } from '../../core/access/signature.ts'
import { insertAudits } from '../../store/access/audit-log.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { findIncident } from '../../store/incidents/incidents.ts'
import { clearFailures } from '../../store/notifications/destination-failures.ts'
import { destinationKeyOf } from '../../store/notifications/destinations.ts'
import { markAnswered, type SentMessage } from '../../store/notifications/sent-messages.ts'
import { findFault } from '../../store/warnings/reported-fault.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvent } from '../incidents/incident-log.ts'
import { acknowledgeFault } from '../warnings/cover.ts'
import { postponeCustomerAlert, stopEscalations } from './acknowledge.ts'
import {
  itemOf,
  type OpenItem,
  onlyItemOf,
  readAcknowledgementScope,
  readShown,
  subjectOf,
} from './acknowledgement-scope.ts'
import { endDrill } from './drills.ts'

/**
 * Returns what it has changed. `by`: how the person answered, for the audit log. `pageCodes`: the incidents
 * that the page behind the link has listed.
 */
export async function acknowledgeMessage(
  tx: Transaction,
  message: SentMessage,
  by: string,
  pageCodes: readonly string[] = [],
): Promise<OpenItem[]> {
  const { sql } = tx
  const { owner_id, contact, drill_id, finding_id, incident_id } = message
  const subject = subjectOf(message)
  if (subject === 'incidents' && owner_id !== null && contact !== null) {
    const { theirs } = await readShown(sql, message, pageCodes.length > 0)
    const seen = theirs.filter(({ is_in_message, code }) => is_in_message || pageCodes.includes(code))
    const who = { by: contact.name, by_id: contact.id, contact_id: contact.id }
    const stopped = await stopEscalations(tx, owner_id, seen, who)
    await auditAnswer(tx, message, by, 'incident.acknowledge', stopped)
    return stopped.map(itemOf)
  }
  if (subject === 'drill' && drill_id !== null && contact !== null) {
    if (!(await endDrill(sql, drill_id, 'acknowledged', contact))) return []
    await auditAnswer(tx, message, by, 'drill.acknowledge', [{ id: drill_id }])
  } else if (subject === 'fault') {
    const fault = await findFault(sql, finding_id)
    if (fault === undefined || !(await acknowledgeFault(tx, fault, anyOperator))) return []
    await auditAnswer(tx, message, by, 'finding.acknowledge', [fault], { kind: fault.kind })
  } else if (subject === 'operator' && owner_id !== null && incident_id !== null) {
    if (!(await acknowledgeAsOperator(tx, message, { customer_id: owner_id, id: incident_id }))) return []
    await auditAnswer(tx, message, by, 'incident.acknowledge', [{ id: incident_id }])
  } else return []
  return [onlyItemOf(message)]
}

/** The message has arrived, which disproves its destination's failures until then. */
export async function noteAnswered(sql: Sql, message: SentMessage): Promise<void> {
  await markAnswered(sql, message.id)
  const key = destinationKeyOf({ ...message, customer_id: message.owner_id })
  await clearFailures(sql, key, { untilMs: message.sent_ms })
}

/** The entries are the message's owner's, so customers do not see the names of the team's members. */
export const auditAnswer = (
  { sql, runtime }: Transaction,
  { owner_id, contact }: SentMessage,
  by: string,
  action: `${string}.${string}`,
  objects: readonly { id: string }[],
  detail: Record<string, unknown> = {},
) =>
  insertAudits(
    sql,
    objects.map(({ id }) => ({
      id: uuidv7(runtime),
      customer_id: owner_id,
      actor: contact === null ? `operator by ${by}` : `contact ${contact.name} by ${by}`,
      api_key_id: null,
      about_ids: contact && [contact.id],
      action,
      object: `${action.split('.')[0]} ${id}`,
      detail,
    })),
  )

async function acknowledgeAsOperator(
  tx: Transaction,
  message: SentMessage,
  key: { customer_id: string; id: string },
): Promise<boolean> {
  const { sql } = tx
  if (message.kind !== 'fleet') {
    const incident = await findIncident(sql, null, key.id)
    // If the outage has been confirmed since, its escalation is the customer's, and goes on.
    return incident !== undefined && (await postponeCustomerAlert(tx, incident, anyOperator))
  }
  // The operator is investigating a fault in the monitoring itself. The incident stays unacknowledged,
  // because its customer must still be alerted.
  if ((await readAcknowledgementScope(sql, message)).open.length === 0) return false
  await logIncidentEvent(tx, key, await databaseNowMs(sql), 'fleet_acknowledged', { by: 'operator' })
  await announce(sql, 'live', { kind: 'incident', ...key })
  return true
}

/** Notes the outcome of an SMS reply in the log of incidents, without its number or text. */
import type { Signature } from '../../core/access/signature.ts'
import { teamId } from '../../core/access/team.ts'
import type { ReplyOutcome } from '../../core/notifications/sms/reply.ts'
import { announceAll } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { SentMessage } from '../../store/notifications/sent-messages.ts'
import { findOpenIncident, withRoomForReply } from '../../store/notifications/sms-replies.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvents } from '../incidents/incident-log.ts'

/** Per outcome, so that neither a machine nor a stranger can fill the log or keep others out of it. */
const entriesMax = 20

/** `messages`: some that the number has got, which show who has replied. */
export async function logReply(
  tx: Transaction,
  incidentIds: readonly string[],
  outcome: ReplyOutcome,
  messages: readonly SentMessage[],
): Promise<void> {
  if (incidentIds.length === 0) return
  const [incidents, at_ms] = await Promise.all([
    withRoomForReply(tx.sql, incidentIds, outcome, entriesMax),
    databaseNowMs(tx.sql),
  ])
  await logIncidentEvents(
    tx,
    incidents.map((incident) => ({
      incident,
      at_ms,
      type: 'reply_received',
      detail: { outcome, ...senderFor(incident.customer_id, messages) },
    })),
  )
  // An acknowledgement has announced its incidents itself.
  if (outcome === 'acknowledged') return
  await announceAll(
    tx.sql,
    'live',
    incidents.map((incident) => ({ kind: 'incident', ...incident })),
  )
}

/** A number can be a contact of several owners, and a customer learns only its own name for it. */
function senderFor(customerId: string, messages: readonly SentMessage[]): Partial<Signature> {
  const contact = messages.find((one) => one.owner_id === customerId && one.contact)?.contact
  if (contact) return { by: contact.name, by_id: contact.id }
  return messages.some(({ owner_id, is_operator }) => is_operator || owner_id === teamId)
    ? { by: 'operator' }
    : {}
}

/** Somebody who was not alerted has sent the code of an open incident, perhaps from a second phone. */
export async function logStranger(tx: Transaction, code: string | null): Promise<void> {
  const id = code === null ? undefined : await findOpenIncident(tx.sql, code)
  if (id !== undefined) await logReply(tx, [id], 'not_alerted', [])
}

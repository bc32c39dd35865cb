/** Writes notifications in the caller's transaction. test/unit/structure.test.ts lists who may. */
import { uuidv7 } from '../../../common/runtime.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import type { Alert, NotificationKind } from '../../core/notifications/alert.ts'
import { supportsAlert } from '../../core/notifications/carries.ts'
import { storedTextOf } from '../../core/notifications/stored-text.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { insertNotifications, type NewNotification } from '../../store/notifications/outbox.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvent } from '../incidents/incident-log.ts'
import { operatorsOf } from './operators.ts'
import { isFaultToAcknowledge, linkedKinds, linkRoom } from './phone-link.ts'

type NotificationScope = { customer_id: string | null; id: string | null; finding_id?: string }
type Coded = { customer_id: string; id: string; code: string }
type Draft = { kind: NotificationKind; alert: Alert; round?: number }

export function buildNotification(
  tx: Transaction,
  scope: NotificationScope,
  { kind, alert, round = 0 }: Draft,
  to: Destination,
): NewNotification {
  const { recipient, contact_method_id, channel, address } = to
  return {
    id: uuidv7(tx.runtime),
    kind,
    step: 0,
    round,
    recipient,
    contact_method_id,
    channel,
    address,
    customer_id: scope.customer_id,
    incident_id: scope.id,
    facts: alert,
    about_id: ('customer' in alert ? alert.customer?.id : undefined) ?? scope.customer_id,
    finding_id: 'finding_id' in alert ? alert.finding_id : (scope.finding_id ?? null),
    operator_contact_id: recipient === 'operator' ? tx.settings.contactBehind(address) : null,
    text: storedTextOf(
      alert,
      channel,
      channel === 'sms' && (linkedKinds.includes(kind) || isFaultToAcknowledge(alert)) ? linkRoom(tx) : 0,
    ),
  }
}

/**
 * Adds notifications to the outbox. It writes on every call, so the caller must know under a lock what has
 * been sent.
 */
export async function writeNotifications(
  tx: Transaction,
  scope: NotificationScope,
  draft: Draft,
  to: readonly Destination[],
) {
  // Several contacts may share a destination, such as an on-call phone.
  const distinct = [...new Map(to.map((one) => [one.address, one])).values()]
  const notifications = distinct
    .filter(({ channel, is_last_resort }) => supportsAlert(channel, draft.alert, is_last_resort))
    .map((one) => buildNotification(tx, scope, draft, one))
  await insertNotifications(tx.sql, notifications, await databaseNowMs(tx.sql))
}

/** Notifies the operator of a problem on our side, or that it is unknown whether a customer's mail works. */
export async function notifyOperator(
  tx: Transaction,
  incident: Coded,
  nowMs: number,
  draft: Draft,
  to: readonly Destination[] = operatorsOf(tx),
): Promise<void> {
  if (to.length === 0) return await logNoOperator(tx, incident, nowMs, draft.kind)
  await writeNotifications(tx, incident, draft, to)
  await logIncidentEvent(tx, incident, nowMs, 'paged', { kind: draft.kind, to: ['operator'] })
}

export async function logNoOperator(tx: Transaction, incident: Coded, nowMs: number, kind: NotificationKind) {
  await logIncidentEvent(tx, incident, nowMs, 'nobody_to_page', { recipient: 'operator', kind })
  tx.logger.error(
    { incident: incident.id, code: incident.code, kind },
    'cannot alert the operator: add a destination in the settings, or set MAILSCOUT_OPERATOR_PHONE',
  )
}

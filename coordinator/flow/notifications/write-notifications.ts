/** Writes notifications and incident log entries, in the caller's transaction. */
import { uuidv7 } from '../../../common/runtime.ts'
import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import type { Alert, Notice, NotificationKind } from '../../core/notifications/alert.ts'
import { supportsAlert } from '../../core/notifications/carries.ts'
import { describeAlert, wholeText } from '../../core/notifications/message.ts'
import { smsText } from '../../core/sms/alert-text.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { insertIncidentEvents } from '../../store/incidents/incident-log.ts'
import { insertNotifications, type NewNotification } from '../../store/notifications/outbox.ts'
import type { Transaction } from '../context.ts'
import { linkRoom } from './phone-link.ts'

type NotificationScope = { customer_id: string | null; id: string | null }
type Draft = { kind: NotificationKind; alert: Alert; round?: number }

export const operatorsOf = ({ settings }: Transaction): Destination[] =>
  settings.operator.map(({ address, destination }) => ({
    recipient: 'operator',
    contact_method_id: null,
    channel: destination.kind,
    address,
  }))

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
    finding_id: 'finding_id' in alert ? alert.finding_id : null,
    text: channel === 'sms' ? smsText(alert, linkRoom(tx)) : wholeText(describeAlert(alert, null)),
  }
}

/**
 * For notifications that do not come from the alerting engine. It writes on every call: use notify-once.ts,
 * unless the caller follows what each destination was sent, or has just changed a state under a lock.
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
    .filter(({ channel }) => supportsAlert(channel, draft.alert))
    .map((one) => buildNotification(tx, scope, draft, one))
  await insertNotifications(tx.sql, notifications, await databaseNowMs(tx.sql))
}

export const writeNotices = (
  tx: Transaction,
  customer_id: string | null,
  alert: Notice,
  to: readonly Destination[],
): Promise<void> => writeNotifications(tx, { customer_id, id: null }, { kind: alert.type, alert }, to)

/** For problems on our side, or when it is unknown whether a customer's mail works. */
export async function notifyOperator(
  tx: Transaction,
  incident: { customer_id: string; id: string; code: string },
  nowMs: number,
  draft: Draft,
): Promise<void> {
  const { kind } = draft
  if (tx.settings.operator.length === 0) {
    await logIncidentEvent(tx, incident, nowMs, 'nobody_to_page', { recipient: 'operator', kind })
    tx.logger.error(
      { incident: incident.id, code: incident.code, kind },
      'cannot alert the operator: add a destination in the settings, or set MAILSCOUT_OPERATOR_PHONE',
    )
    return
  }
  await writeNotifications(tx, incident, draft, operatorsOf(tx))
  await logIncidentEvent(tx, incident, nowMs, 'paged', { kind, to: ['operator'] })
}

export type IncidentEvent = {
  incident: { customer_id: string; id: string }
  at_ms: number
  type: IncidentEventType
  detail: Record<string, unknown>
}

export const logIncidentEvents = ({ sql, runtime }: Transaction, events: readonly IncidentEvent[]) =>
  insertIncidentEvents(
    sql,
    events.map(({ incident: { customer_id, id: incident_id }, ...event }) => ({
      ...event,
      id: uuidv7(runtime),
      customer_id,
      incident_id,
    })),
  )

export const logIncidentEvent = (
  tx: Transaction,
  incident: IncidentEvent['incident'],
  at_ms: number,
  type: IncidentEventType,
  detail: Record<string, unknown>,
): Promise<void> => logIncidentEvents(tx, [{ incident, at_ms, type, detail }])

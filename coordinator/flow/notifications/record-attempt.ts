/** Records the outcome of an attempt: in the outbox, the incident's log and the health of what failed. */
import type { Sent } from '../../channels/channel.ts'
import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import { teamId } from '../../core/access/team.ts'
import { isMinor } from '../../core/notifications/alert.ts'
import { coveredFailure, nextFailure } from '../../core/notifications/failed-attempts.ts'
import { heldForMs, retryInMs } from '../../core/notifications/retries.ts'
import { byIndex } from '../../store/db/batch.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { clearFailures } from '../../store/notifications/destination-failures.ts'
import { type DestinationKey, holdDestination } from '../../store/notifications/destinations.ts'
import { listLoggedFailures } from '../../store/notifications/failed-attempts.ts'
import { noteAcceptance } from '../../store/notifications/gateway-states.ts'
import {
  acceptNotification,
  type ClaimedNotification,
  failAttempt,
} from '../../store/notifications/outbox.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { logIncidentEvent } from '../incidents/incident-log.ts'
import { recordFailure } from './destination-health.ts'
import { recordAttempts } from './gateway-health.ts'

export async function recordSent(
  context: DatabaseContext,
  notification: ClaimedNotification,
  key: DestinationKey,
  sent: Sent & { text: string },
) {
  const {
    outcome,
    said: error,
    text,
    gateway = notification.channel,
    providerId = null,
    givesReceipt = false,
  } = sent
  const tried = sent.attempts && { attempts: sent.attempts }
  const { database, coordinatorId } = context
  const { carrier, blamesDestination, blamesAccount } = await recordAttempts(context, sent, {
    ...key,
    channel: notification.channel,
    is: notification.attempts > 1 ? 'retry' : 'first_attempt',
  })
  return await byIndex(database.system, async (sql) => {
    const tx = { ...context, sql }
    if (outcome === 'accepted') {
      const failure = coveredFailure(sent.attempts ?? [])
      const accepted = { gateway, carrier, providerId, text, givesReceipt, failure }
      // One round trip. Receipts lock these rows in the same order.
      await Promise.all([
        acceptNotification(sql, notification, coordinatorId, accepted),
        carrier !== null && noteAcceptance(sql, carrier),
        // A gateway also accepts messages to a dead number, so wait for the receipt if there is one.
        !givesReceipt && clearFailures(sql, key),
      ])
      if (failure !== null) await logFailedAttempt(tx, notification, { error: failure, moves_on: true })
      return await logOutcome(tx, notification, 'page_accepted', { gateway, ...tried })
    }
    const pauseMs =
      outcome === 'unknown' || outcome === 'unavailable' || (outcome === 'refused' && blamesAccount)
        ? retryInMs(notification, outcome === 'unknown')
        : null
    const heldMs = heldForMs(sent.retryAfterMs ?? 0)
    const delayMs = pauseMs === null ? null : Math.max(pauseMs, heldMs)
    const inDoubt = sent.inDoubt ?? outcome === 'unknown'
    await failAttempt(sql, notification, coordinatorId, { delayMs, error, inDoubt })
    const { channel, kind } = notification
    if (blamesDestination) await recordFailure(tx, key, { ...sent, channel, isMonthlyTest: kind === 'test' })
    if (delayMs === null) return await logOutcome(tx, notification, 'page_failed', { error, ...tried })
    if (!isMinor(notification)) await holdDestination(sql, key, heldMs)
    await logFailedAttempt(tx, notification, { error, ...(inDoubt && { in_doubt: true }) })
  })
}

/** For an attempt that another one follows. The operator's destinations are not the customer's to see. */
async function logFailedAttempt(
  tx: Transaction,
  notification: ClaimedNotification,
  detail: { error: string; moves_on?: true; in_doubt?: true },
): Promise<void> {
  const { customer_id, incident_id, recipient, address } = notification
  if (customer_id === null || customer_id === teamId || incident_id === null || recipient === 'operator')
    return
  const failure = nextFailure(await listLoggedFailures(tx.sql, customer_id, incident_id), address)
  if (failure !== null) await logOutcome(tx, notification, 'page_attempt_failed', { ...detail, ...failure })
}

/**
 * Notes the attempt in the incident's log. The customer can read that log, so it has neither the team nor the
 * operator's address.
 */
export async function logOutcome(
  tx: Transaction,
  notification: Pick<
    ClaimedNotification,
    'id' | 'customer_id' | 'incident_id' | 'kind' | 'channel' | 'address' | 'recipient'
  >,
  event: IncidentEventType,
  detail: Record<string, unknown>,
): Promise<void> {
  const { id, customer_id, incident_id, kind, channel, address } = notification
  if (customer_id === null || customer_id === teamId || incident_id === null) return
  // A provider's answer may quote the address.
  const told =
    notification.recipient === 'operator'
      ? { to: 'the operator', gateway: detail.gateway }
      : { to: address, ...detail }
  const named = { page_id: id, kind, ...(channel === 'sms' ? {} : { channel }), ...told }
  await logIncidentEvent(tx, { customer_id, id: incident_id }, await databaseNowMs(tx.sql), event, named)
}

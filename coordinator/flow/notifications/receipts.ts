/**
 * Delivery receipts. A receipt may arrive before the provider's response to the send, so it is stored on
 * arrival and evaluated once its notification is accepted.
 */

import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import { type DeliveryChange, evaluateReceipts, type Receipt } from '../../core/notifications/receipts.ts'
import { announce } from '../../store/db/announce.ts'
import { clearFailures } from '../../store/notifications/destination-failures.ts'
import { destinationKeyOf } from '../../store/notifications/destinations.ts'
import { noteBlock, noteDelivery } from '../../store/notifications/gateway-states.ts'
import {
  addReceipt,
  changeDelivery,
  claimDueReceipts,
  type DueNotification,
  keepWaiting,
  lockReceiptsOf,
  receiptsToEvaluate,
} from '../../store/notifications/receipts.ts'
import { noteTestReceipt } from '../../store/notifications/tests.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'
import { recordFailure } from './destination-health.ts'
import { logOutcome } from './record-attempt.ts'

const events = {
  delivered: 'page_delivered',
  failed: 'page_undelivered',
  unanswered: 'page_unanswered',
  missing: 'page_receipt_missing',
} as const satisfies Record<DeliveryChange['delivery'], IncidentEventType>

const saidLengthMax = 100

/** `id` identifies a notification or a test SMS. `gateway` is the name recorded in the notification. */
export function takeReceipt(
  context: DatabaseContext,
  id: string,
  gateway: string,
  receipt: Receipt,
): Promise<void> {
  const kept = { ...receipt, said: receipt.said.slice(0, saidLengthMax) }
  return context.database.system.begin(async (sql) => {
    if (await addReceipt(sql, id, gateway, kept))
      for (const due of await lockReceiptsOf(sql, id)) await evaluateDue({ ...context, sql }, due)
    else await noteTestReceipt(sql, id, kept)
  })
}

/** For receipts that arrived early or never arrive. */
export const receiptQueue = (): Queue<DueNotification> => ({
  rows: receiptsToEvaluate,
  title: 'Delivery receipt',
  claim: claimDueReceipts,
  keyOf: ({ id }) => id,
  handle: oneByOne(evaluateDue),
})

async function evaluateDue(tx: Transaction, notification: DueNotification): Promise<void> {
  const { sql, settings, logger } = tx
  const change = evaluateReceipts(notification, settings.gateways)
  if (change === null) return await keepWaiting(sql, notification.id)
  const { delivery, gateway, said, cause, failsOver } = change
  await changeDelivery(sql, notification.id, change)
  await logOutcome(tx, notification, events[delivery], {
    gateway,
    said,
    ...(failsOver && { moves_on: true }),
  })
  const key = destinationKeyOf(notification)
  const { channel, kind } = notification
  if (failsOver) await announce(tx.sql, 'pages')
  // Without a receipt we know that the gateway works, but not that the number does.
  else if (delivery !== 'failed') await clearFailures(sql, key, { unlessUndelivered: delivery === 'missing' })
  else if (cause !== 'sender')
    await recordFailure(tx, key, {
      outcome: 'refused',
      said: `not delivered (${said})`,
      channel,
      isMonthlyTest: kind === 'test',
      isUndelivered: true,
    })
  if (channel === 'sms' && gateway === notification.gateway) {
    if (delivery === 'delivered') await noteDelivery(sql, notification.id)
    else if (cause === 'sender') await noteBlock(sql, notification.id, said ?? delivery)
  }
  if (delivery === 'failed')
    logger.warn({ page: notification.id, gateway, reason: said }, 'a notification was not delivered')
}

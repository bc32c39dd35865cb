/**
 * Delivery receipts. A receipt may arrive before the provider's response to the send, so it is stored on
 * arrival and evaluated once its notification is accepted.
 */

import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import { countsAgainstDestination } from '../../core/notifications/blame.ts'
import { type DeliveryChange, evaluateReceipts, type Receipt } from '../../core/notifications/receipts.ts'
import { announce } from '../../store/db/announce.ts'
import { clearFailures } from '../../store/notifications/destination-failures.ts'
import { destinationKeyOf } from '../../store/notifications/destinations.ts'
import {
  addReceipt,
  changeDelivery,
  claimDueReceipts,
  type DueNotification,
  findAddress,
  keepWaiting,
  lockReceiptsOf,
  receiptsToEvaluate,
} from '../../store/notifications/receipts.ts'
import { noteTestReceipt } from '../../store/notifications/tests.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'
import { recordFailure } from './destination-health.ts'
import { recordReceipt } from './gateway-health.ts'
import { optOut } from './opt-outs.ts'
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
    const address = receipt.cause === 'opt_out' ? await findAddress(sql, id) : undefined
    if (address !== undefined) await optOut({ ...context, sql }, address, gateway)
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
  const isAccounts = await recordReceipt(sql, notification, change)
  if (failsOver) await announce(tx.sql, 'pages')
  // Without a receipt we know that the gateway works, but not that the number does.
  else if (delivery !== 'failed') await clearFailures(sql, key, { unlessUndelivered: delivery === 'missing' })
  else if (!isAccounts && cause !== 'opt_out' && countsAgainstDestination(cause))
    await recordFailure(tx, key, {
      outcome: 'refused',
      said: `not delivered (${said})`,
      cause,
      channel,
      isMonthlyTest: kind === 'test',
      isUndelivered: true,
    })
  if (delivery === 'failed')
    logger.warn({ page: notification.id, gateway, reason: said }, 'a notification was not delivered')
}

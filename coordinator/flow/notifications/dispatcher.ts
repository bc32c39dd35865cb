/**
 * Claims due notifications and sends them without waiting for the responses, so a destination that hangs
 * occupies a connection but no worker. After a crash between claim and outcome, another coordinator finds the
 * abandoned claim and sends the notification again. A duplicate alert is better than none.
 */

import { reportFailure } from '../../background.ts'
import { type Saturated, saturatedBy } from '../../core/notifications/capacity.ts'
import { shares, Turns } from '../../store/db/turns.ts'
import { claimDueNotifications, nextNotificationDue } from '../../store/notifications/claim.ts'
import type { ClaimedNotification } from '../../store/notifications/outbox.ts'
import type { DatabaseContext } from '../context.ts'
import { startWorker, type Worker } from '../worker.ts'
import { type ChannelContext, sendNotification } from './send.ts'

/** Longer than the timeouts of all gateways together. An older claim counts as abandoned. */
const leaseMs = 120_000

/** `inHand`: the notifications that this process is sending. A process must not make concurrent claims. */
export const takeNotifications = (
  { database, coordinatorId }: DatabaseContext,
  inHand: readonly ClaimedNotification[],
  saturated: Saturated = saturatedBy(inHand),
  turns?: Turns,
): Promise<ClaimedNotification[]> =>
  claimDueNotifications(
    database.system,
    { coordinatorId, leaseMs, saturated, inHand: inHand.map(({ id }) => id) },
    turns,
  )

export function startDispatcher(context: ChannelContext): Worker {
  const { runtime, logger, database } = context
  const name = 'notifications'
  const turns = new Turns(shares.pages, runtime)
  const sending = new Map<ClaimedNotification, Promise<void>>()
  const finish = async (notification: ClaimedNotification): Promise<void> => {
    try {
      await sendNotification(context, notification)
      // A sending slot is free. After an error the worker is not woken, so the poll interval paces the retry.
      queueMicrotask(worker.wake)
    } catch (error) {
      reportFailure(logger, name, error, { page: notification.id })
    } finally {
      sending.delete(notification)
    }
  }
  const worker = startWorker({
    name,
    concurrency: 1,
    runtime,
    logger,
    async runOne() {
      const notifications = await takeNotifications(context, [...sending.keys()], undefined, turns)
      for (const notification of notifications) sending.set(notification, finish(notification))
      return notifications.length > 0
    },
    nextDue: () => nextNotificationDue(database.system),
  })
  return {
    ...worker,
    async stop() {
      await worker.stop()
      await Promise.all(sending.values())
    },
  }
}

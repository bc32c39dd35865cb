/**
 * Claims due notifications and does not wait for their responses, so a destination that hangs
 * costs a connection and no worker. After a crash between claim and outcome, another coordinator finds the
 * abandoned claim and sends it again: two alerts are better than none.
 */

import { type Saturated, saturatedBy } from '../../core/alerts/capacity.ts'
import { reportFailure } from '../../process/background.ts'
import { claimDueNotifications, nextNotificationDue } from '../../store/alerts/claim.ts'
import type { ClaimedNotification } from '../../store/alerts/outbox.ts'
import { shares, Turns } from '../../store/db/turns.ts'
import type { DatabaseContext } from '../context.ts'
import { startWorker, type Worker } from '../worker.ts'
import { type ChannelContext, sendNotification } from './send.ts'

/** Longer than the time-outs of all gateways together. A claim that is held longer is abandoned. */
const leaseMs = 120_000

/** `inHand`: those that this process is sending. It must make only one claim at a time. */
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
      // There is room for the next one. After an error, the poll paces the retry.
      queueMicrotask(worker.wake)
    } catch (error) {
      reportFailure(logger, name, error, { page: notification.id })
    } finally {
      sending.delete(notification)
    }
  }
  const worker = startWorker({
    ...{ name, concurrency: 1, runtime, logger },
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

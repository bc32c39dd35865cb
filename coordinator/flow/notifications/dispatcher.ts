/**
 * Claims due notifications and sends them without waiting for the responses, so a destination that hangs
 * occupies a connection but no worker. After a crash between claim and outcome, another coordinator finds the
 * abandoned claim and sends the notification again. A duplicate alert is better than none.
 */

import { type Saturated, saturatedBy } from '../../core/notifications/capacity.ts'
import { isDatabaseUnavailable } from '../../store/db/errors.ts'
import {
  claimDueNotifications,
  nextNotificationDue,
  notificationsToSend,
} from '../../store/notifications/claim.ts'
import type { ClaimedNotification } from '../../store/notifications/outbox.ts'
import type { Selection } from '../../store/queues/due-rows.ts'
import type { DatabaseContext } from '../context.ts'
import type { Queue } from '../queues/queue.ts'
import type { ChannelContext } from './read-destination.ts'
import { prepareSending, type RecordOutcome, sendNotification } from './send.ts'
import { findStop, recordStop } from './stages.ts'

/** Longer than the timeouts of all gateways together. An older claim counts as abandoned. */
const leaseMs = 120_000

/**
 * Claims the notifications that are due. `inHand`: the notifications that this process is already sending.
 */
export const takeNotifications = (
  { database, coordinatorId }: DatabaseContext,
  selection: Selection,
  inHand: readonly ClaimedNotification[],
  saturated: Saturated = saturatedBy(inHand),
): Promise<ClaimedNotification[]> =>
  claimDueNotifications(database.sender, selection, {
    coordinatorId,
    leaseMs,
    saturated,
    inHand: inHand.map(({ id }) => id),
  })

/** Sends the notification unless a stage stops it. */
export async function attemptNotification(
  context: ChannelContext,
  notification: ClaimedNotification,
): Promise<RecordOutcome> {
  const prepared = await prepareSending(context, notification)
  const stop = await findStop(context, notification, prepared.facts)
  if (stop !== null) return () => recordStop(context, notification, stop)
  return await sendNotification(context, notification, prepared)
}

/** The queue has one worker, because a process must not make concurrent claims. */
export function notificationQueue(context: ChannelContext): Queue<ClaimedNotification> {
  const { database } = context
  /** If only the recording throws, a retry must not send the notification again. */
  const unrecorded = new Map<string, RecordOutcome>()
  return {
    rows: notificationsToSend,
    title: 'Notification',
    share: 8,
    urgent: {
      channel: 'pages',
      worker: 'notification',
      nextDue: () => nextNotificationDue(database.sender),
      isVital: ({ kind }) => kind === 'fault',
    },
    claim: (_sql, selection, inHand) => takeNotifications(context, selection, inHand),
    keyOf: ({ id }) => id,
    leaseMs,
    isDetached: true,
    async perform(notification) {
      const record = unrecorded.get(notification.id) ?? (await attemptNotification(context, notification))
      unrecorded.delete(notification.id)
      try {
        await record()
      } catch (error) {
        if (!isDatabaseUnavailable(error)) unrecorded.set(notification.id, record)
        throw error
      }
    },
  }
}

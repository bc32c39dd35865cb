/** The dispatcher's work, one notification at a time. */
import { channelKinds } from '../../../coordinator/core/notifications/channels.ts'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import { attemptNotification, takeNotifications } from '../../../coordinator/flow/notifications/dispatcher.ts'
import type { ChannelContext } from '../../../coordinator/flow/notifications/read-destination.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { notificationsToSend } from '../../../coordinator/store/notifications/claim.ts'
import type { ClaimedNotification } from '../../../coordinator/store/notifications/outbox.ts'
import { selectionOf } from '../../../coordinator/store/queues/due-rows.ts'
import { reviewAlertsNext, reviewDestinationsNext } from '../coordinator/queues.ts'

/** `inHand`: what this coordinator is sending. */
export type SendContext = ChannelContext & { inHand: Set<ClaimedNotification> }

export const dueNotifications = (sql: Sql) => selectionOf(sql, notificationsToSend)

/** Runs the alerting engine until nothing is due, and returns the number of runs. */
export async function reviewAlerts(context: DatabaseContext): Promise<number> {
  let count = 0
  while (await reviewAlertsNext(context))
    if (++count > 1000) throw new Error('the engine does not come to rest')
  return count
}

/** Lets the engine and the review of destinations catch up, and sends one notification. False if none is due. */
export async function sendNextNotification(
  context: SendContext,
  only: readonly string[] = ['sms'],
): Promise<boolean> {
  await reviewAlerts(context)
  while (await reviewDestinationsNext(context));
  const inHand = [...context.inHand]
  const channels = channelKinds.filter((channel) => !only.includes(channel))
  const [notification] = await takeNotifications(context, dueNotifications(context.database.system), inHand, {
    channels,
    destinations: [],
    customers: [],
    allCustomers: false,
    room: 1,
  })
  if (notification === undefined) return false
  context.inHand.add(notification)
  try {
    const record = await attemptNotification(context, notification)
    await record()
  } finally {
    context.inHand.delete(notification)
  }
  return true
}

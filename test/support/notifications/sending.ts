/** The dispatcher's work, one notification at a time. */
import { channelKinds } from '../../../coordinator/core/notifications/channels.ts'
import { reviewAlertsNext } from '../../../coordinator/flow/alerting/engine.ts'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import { takeNotifications } from '../../../coordinator/flow/notifications/dispatcher.ts'
import { type ChannelContext, sendNotification } from '../../../coordinator/flow/notifications/send.ts'
import type { ClaimedNotification } from '../../../coordinator/store/notifications/outbox.ts'

/** `inHand`: what this coordinator is sending. */
export type SendContext = ChannelContext & { inHand: Set<ClaimedNotification> }

/** Runs the alerting engine until nothing is due, and returns the number of runs. */
export async function reviewAlerts(context: DatabaseContext): Promise<number> {
  let count = 0
  while (await reviewAlertsNext(context))
    if (++count > 1000) throw new Error('the engine does not come to rest')
  return count
}

/** Lets the engine catch up, and then sends one due notification on these channels. False if none is due. */
export async function sendNextNotification(
  context: SendContext,
  only: readonly string[] = ['sms'],
): Promise<boolean> {
  await reviewAlerts(context)
  const inHand = [...context.inHand]
  const channels = channelKinds.filter((channel) => !only.includes(channel))
  const [notification] = await takeNotifications(context, inHand, {
    channels,
    destinations: [],
    customers: [],
    allCustomers: false,
    room: 1,
  })
  if (notification === undefined) return false
  context.inHand.add(notification)
  try {
    await sendNotification(context, notification)
  } finally {
    context.inHand.delete(notification)
  }
  return true
}

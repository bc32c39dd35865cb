/** Makes one attempt to send a claimed notification on any channel, and records the outcome. */

import { voiceSource } from '../../channels/callback-urls.ts'
import type { OutgoingMessage, Sent } from '../../channels/channel.ts'
import { sendTo } from '../../channels/kinds.ts'
import { teamId } from '../../core/access/team.ts'
import { describeAlert, wholeText } from '../../core/notifications/message.ts'
import { customerToName, inTimeZone } from '../../core/notifications/reader.ts'
import {
  type DestinationKey,
  destinationKeyOf,
  readSendingFacts,
  type SendingFacts,
} from '../../store/notifications/destinations.ts'
import { type ClaimedNotification, noteQueued } from '../../store/notifications/outbox.ts'
import { issueLink } from './phone-link.ts'
import { type ChannelContext, destinationOf } from './read-destination.ts'
import { recordSent } from './record-attempt.ts'
import { accountFor } from './recovery-account.ts'

export type RecordOutcome = () => Promise<void>

export type Prepared = Awaited<ReturnType<typeof prepareSending>>

/** Reads what the message needs, all at once. The stages before sending use its `facts` too. */
export async function prepareSending(context: ChannelContext, notification: ClaimedNotification) {
  const key = destinationKeyOf(notification)
  const [facts, link, account] = await Promise.all([
    readSendingFacts(context.database.sender, notification, key),
    issueLink(context, notification),
    accountFor(context, notification),
  ])
  return { key, facts, link, account }
}

export async function sendNotification(
  context: ChannelContext,
  notification: ClaimedNotification,
  { key, facts, link, account }: Prepared,
): Promise<RecordOutcome> {
  const receiptUrl =
    notification.channel === 'voice' ? context.callbackUrls?.receipt(voiceSource, notification.id) : undefined
  const earlier = {
    ...notification,
    undelivered_by: facts.undelivered_by,
    noteQueued: (gateway: string) =>
      noteQueued(context.database.system, notification, context.coordinatorId, gateway),
  }
  const outgoing = { ...outgoingOf(notification, facts, link), receiptUrl, earlier, account }
  const sent = await attempt(context, notification, key, outgoing)
  if (sent.outcome !== 'accepted') {
    const { id, channel, address } = notification
    context.logger.warn({ page: id, channel, address, reason: sent.said }, 'a notification was not accepted')
  }
  return () =>
    recordSent(context, notification, key, {
      text: wholeText(outgoing.message),
      ...sent,
    })
}

function outgoingOf(
  notification: ClaimedNotification,
  { customer_name, monitor_id, escalated, time_zone, has_one_customer, identifiers, now_ms }: SendingFacts,
  link: string | null,
): OutgoingMessage {
  const { id, created_ms, customer_id, incident_id, facts: stored } = notification
  // These alerts concern many customers, and are merely attached to the incident of one.
  const isOfMany = ['fleet', 'fleet_over', 'blind', 'blind_over'].includes(stored.type)
  const alert = inTimeZone(stored, notification.channel, isOfMany ? null : time_zone)
  const owner =
    customer_id === null || customer_id === teamId || customer_name === null || isOfMany
      ? null
      : { id: customer_id, name: customer_name }
  const customer = ('customer' in alert ? alert.customer : undefined) ?? owner
  const customerName = customerToName(customer, has_one_customer)
  // The operator looks after all customers, as its team does.
  const isForStaff = notification.recipient === 'operator' && 'cause' in alert && customerName !== null
  return {
    id,
    created_ms,
    alert: { ...alert, now_ms, ...(isForStaff && customer && { customer }) },
    customer: customer && { ...customer, ...identifiers?.customer },
    monitor: identifiers?.monitor ?? null,
    link,
    escalated,
    message: describeAlert(alert, customerName),
    incident: incident_id === null || monitor_id === null ? null : { id: incident_id, monitor_id },
  }
}

async function attempt(
  context: ChannelContext,
  notification: ClaimedNotification,
  key: DestinationKey,
  outgoing: OutgoingMessage,
): Promise<Sent> {
  const destination = await destinationOf(context, notification, key)
  if ('outcome' in destination) return destination
  const { settings: outlets, runtime, callbackUrls } = context
  return await sendTo(destination, outgoing, {
    outlets,
    runtime,
    callbackUrls,
    isCustomers: key.customer_id !== null && key.customer_id !== teamId,
  })
}

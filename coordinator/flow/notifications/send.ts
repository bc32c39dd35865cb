/** Makes one attempt to send a claimed notification on any channel, and records the outcome. */

import { voiceSource } from '../../channels/callback-urls.ts'
import type { OutgoingMessage, Sent } from '../../channels/channel.ts'
import { sendTo } from '../../channels/kinds.ts'
import { teamId } from '../../core/access/team.ts'
import { isBeyondPlan } from '../../core/alerting/drill-limits.ts'
import { perDayMax } from '../../core/notifications/channels.ts'
import { describeAlert, wholeText } from '../../core/notifications/message.ts'
import { customerToName, inTimeZone } from '../../core/notifications/reader.ts'
import { isTooLate } from '../../core/notifications/retries.ts'
import { readDrillUse } from '../../store/alerting/drills.ts'
import {
  type DestinationKey,
  destinationKeyOf,
  readSendingFacts,
  type SendingFacts,
} from '../../store/notifications/destinations.ts'
import { type ClaimedNotification, noteQueued } from '../../store/notifications/outbox.ts'
import { unlessCovered } from '../incidents/fault-hold.ts'
import { holdOf, recordHold } from './outage-hold.ts'
import { issueLink } from './phone-link.ts'
import { type ChannelContext, destinationOf } from './read-destination.ts'
import { recordSent } from './record-attempt.ts'
import { accountFor } from './recovery-account.ts'

export type RecordOutcome = () => Promise<void>

export async function attemptNotification(
  context: ChannelContext,
  claimed: ClaimedNotification,
): Promise<RecordOutcome> {
  const notification = await unlessCovered(context, claimed)
  if (notification === null) return async () => {}
  const hold = await holdOf(context.database.system, notification)
  if (hold.action !== 'send') return () => recordHold(context, notification, hold)
  const key = destinationKeyOf(notification)
  const [facts, link, account] = await Promise.all([
    readSendingFacts(context.database.sender, notification, key),
    issueLink(context, notification),
    accountFor(context, notification),
  ])
  const receiptUrl =
    notification.channel === 'voice' ? context.callbackUrls?.receipt(voiceSource, notification.id) : undefined
  const earlier = {
    ...notification,
    undelivered_by: facts.undelivered_by,
    noteQueued: (gateway: string) =>
      noteQueued(context.database.system, notification, context.coordinatorId, gateway),
  }
  const outgoing = { ...outgoingOf(notification, facts, link), receiptUrl, earlier, account }
  const withheld = refusalOf(notification, facts) ?? (await drillRefusalOf(context, notification))
  const sent = withheld ?? (await attempt(context, notification, key, outgoing))
  if (sent.outcome !== 'accepted') {
    const { id, channel, address } = notification
    context.logger.warn({ page: id, channel, address, reason: sent.said }, 'a notification was not accepted')
  }
  return () =>
    recordSent(context, notification, key, {
      text: wholeText(outgoing.message),
      ...sent,
      isWithheld: withheld !== null,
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

function refusalOf(
  notification: ClaimedNotification,
  { disabled_reason, accepted_today }: SendingFacts,
): Sent | null {
  const { channel } = notification
  if (isTooLate(notification)) return { outcome: 'refused', said: 'it could not be sent in time' }
  if (disabled_reason !== null) return { outcome: 'refused', said: `it is disabled: ${disabled_reason}` }
  const max = perDayMax[channel]
  if (max === undefined || accepted_today < max) return null
  return {
    outcome: 'refused',
    said: `there were ${max} notifications by ${channel} about this customer in 24 hours`,
  }
}

async function drillRefusalOf({ database }: ChannelContext, notification: ClaimedNotification) {
  const { drill_id, channel } = notification
  if (!drill_id || !isBeyondPlan(channel, await readDrillUse(database.sender, drill_id, notification)))
    return null
  return { outcome: 'refused', said: 'the drill has sent all the messages of its preview' } satisfies Sent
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

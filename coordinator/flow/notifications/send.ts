/** Makes one attempt to send a claimed notification on any channel, and records the outcome. */

import { errorMessage } from '../../../common/errors.ts'
import { voiceSource } from '../../channels/callback-urls.ts'
import type { Destination, OutgoingMessage, Sent } from '../../channels/channel.ts'
import { channels, sendTo } from '../../channels/kinds.ts'
import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import { teamId } from '../../core/access/team.ts'
import { isBeyondPlan } from '../../core/alerting/drill-limits.ts'
import { isMinor } from '../../core/notifications/alert.ts'
import { perDayMax } from '../../core/notifications/channels.ts'
import { coveredFailure, nextFailure } from '../../core/notifications/failed-attempts.ts'
import { describeAlert, wholeText } from '../../core/notifications/message.ts'
import { customerToName, inTimeZone } from '../../core/notifications/reader.ts'
import { heldForMs, isTooLate, retryInMs } from '../../core/notifications/retries.ts'
import type { ReadSecretKeys } from '../../settings/keys/secret-keys.ts'
import { readDrillUse } from '../../store/alerting/drills.ts'
import { byIndex } from '../../store/db/batch.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { clearFailures } from '../../store/notifications/destination-failures.ts'
import {
  type DestinationKey,
  destinationKeyOf,
  findMethodSecret,
  holdDestination,
  readSendingFacts,
  type SendingFacts,
} from '../../store/notifications/destinations.ts'
import { listLoggedFailures } from '../../store/notifications/failed-attempts.ts'
import {
  acceptNotification,
  type ClaimedNotification,
  failAttempt,
  noteQueued,
} from '../../store/notifications/outbox.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { unlessCovered } from '../incidents/fault-hold.ts'
import { logIncidentEvent } from '../incidents/incident-log.ts'
import { recordFailure } from './destination-health.ts'
import { recordAttempts } from './gateway-health.ts'
import { holdOf, recordHold } from './outage-hold.ts'
import { issueLink } from './phone-link.ts'
import { accountFor } from './recovery-account.ts'

export type ChannelContext = DatabaseContext & { secretKeys: ReadSecretKeys }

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

/** Reads the destination for each attempt, so that a token corrected during an outage takes effect. */
async function destinationOf(
  { database, settings, secretKeys }: ChannelContext,
  { kind, channel, address, contact_method_id }: ClaimedNotification,
  key: DestinationKey,
): Promise<Destination | Sent> {
  // The number may be a destination only for calls.
  if (kind === 'reply_answer') return { kind: channel, address }
  const removed: Sent = { outcome: 'refused', said: 'the destination has been removed' }
  if (key.customer_id === null)
    return settings.operator.find((one) => one.address === address)?.destination ?? removed
  if (!Object.values(channels[channel].fields).some(({ secret }) => secret)) return { kind: channel, address }
  const secret = await findMethodSecret(database.system, key, contact_method_id)
  if (secret === undefined) return removed
  try {
    return JSON.parse(secretKeys().decrypt(secret))
  } catch (error) {
    return { outcome: 'unavailable', said: `its address cannot be decrypted: ${errorMessage(error)}` }
  }
}

async function recordSent(
  context: ChannelContext,
  notification: ClaimedNotification,
  key: DestinationKey,
  sent: Sent & { text: string; isWithheld: boolean },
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
  const { carrier, blamesDestination } = await recordAttempts(database.system, sent, {
    address: notification.address,
    is: notification.attempts > 1 ? 'retry' : 'first_attempt',
  })
  return await byIndex(database.system, async (sql) => {
    const tx = { ...context, sql }
    if (outcome === 'accepted') {
      const failure = coveredFailure(sent.attempts ?? [])
      const accepted = { gateway, carrier, providerId, text, givesReceipt, failure }
      await acceptNotification(sql, notification, coordinatorId, accepted)
      // A gateway also accepts messages to a dead number, so wait for the receipt if there is one.
      if (!givesReceipt) await clearFailures(sql, key)
      if (failure !== null) await logFailedAttempt(tx, notification, { error: failure, moves_on: true })
      return await logOutcome(tx, notification, 'page_accepted', { gateway, ...tried })
    }
    const pauseMs =
      outcome === 'unknown' || outcome === 'unavailable'
        ? retryInMs(notification, outcome === 'unknown')
        : null
    const heldMs = heldForMs(sent.retryAfterMs ?? 0)
    const delayMs = pauseMs === null ? null : Math.max(pauseMs, heldMs)
    const inDoubt = sent.inDoubt ?? outcome === 'unknown'
    await failAttempt(sql, notification, coordinatorId, { delayMs, error, inDoubt })
    const { channel, kind } = notification
    if (!sent.isWithheld && blamesDestination)
      await recordFailure(tx, key, { ...sent, channel, isMonthlyTest: kind === 'test' })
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

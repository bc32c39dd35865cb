/** One attempt to send a claimed notification on a channel other than SMS, and its record. */

import { errorMessage } from '../../../common/errors.ts'
import { voiceSource } from '../../channels/callback-urls.ts'
import type { Destination, Parcel, Sent } from '../../channels/channel.ts'
import { channels, sendTo } from '../../channels/kinds.ts'
import { perDayMax } from '../../core/alerts/channels.ts'
import { describeAlert, wholeText } from '../../core/alerts/message.ts'
import { heldForMs, retryInMs } from '../../core/alerts/retries.ts'
import { ownCustomerId } from '../../core/built-in.ts'
import { teamId } from '../../core/team.ts'
import type { ReadSecretKeys } from '../../secret-keys.ts'
import {
  type DestinationKey,
  findMethodSecret,
  holdDestination,
  readSendingFacts,
  type SendingFacts,
} from '../../store/alerts/destinations.ts'
import { transactionOn } from '../../store/flow-store.ts'
import type { DatabaseContext } from '../context.ts'
import { disableGone } from './gone-destination.ts'
import { isPutAside, logOutcome, type PageInHand } from './outgoing.ts'

export type ChannelContext = DatabaseContext & { secretKeys: ReadSecretKeys }

export async function sendToChannel(context: ChannelContext, page: PageInHand): Promise<void> {
  if (await isPutAside(context, page)) return
  const key = { customer_id: page.recipient === 'operator' ? null : page.customer_id, address: page.address }
  const facts = await readSendingFacts(context.database.system, page, key)
  const receiptUrl =
    page.channel === 'voice' ? context.callbackUrls?.receipt(voiceSource, page.id) : undefined
  const parcel = { ...parcelOf(page, facts), receiptUrl }
  const sent = refusalOf(page, facts) ?? (await attempt(context, page, key, parcel))
  if (sent.outcome !== 'accepted') {
    const { id, channel, address } = page
    context.logger.warn({ page: id, channel, address, reason: sent.said }, 'a notification was not accepted')
  }
  await recordSent(context, page, key, { ...sent, text: wholeText(parcel.message) })
}

function parcelOf(page: PageInHand, { customer_name, monitor_id, escalated }: SendingFacts): Parcel {
  const { id, created_ms, facts: alert, customer_id, link } = page
  const incident_id = page.incident_id ?? page.team_incident_id ?? null
  if (alert === null) throw new Error('only an SMS can be stored without its facts')
  // These merely borrow the incident of one customer.
  const isOfMany = ['fleet', 'blind', 'blind_over'].includes(alert.type)
  const owner =
    customer_id === null || customer_id === teamId || customer_name === null || isOfMany
      ? null
      : { id: customer_id, name: customer_name }
  const customer = ('customer' in alert ? alert.customer : undefined) ?? owner
  return {
    ...{ id, created_ms, alert, customer, link, escalated },
    // Somebody who monitors their own mail has never heard of this customer.
    message: describeAlert(alert, customer?.id === ownCustomerId ? null : (customer?.name ?? null)),
    incident: incident_id === null || monitor_id === null ? null : { id: incident_id, monitor_id },
  }
}

function refusalOf({ channel }: PageInHand, { disabled_reason, accepted_today }: SendingFacts): Sent | null {
  if (disabled_reason !== null) return { outcome: 'refused', said: `it is disabled: ${disabled_reason}` }
  const max = perDayMax[channel]
  if (max === undefined || accepted_today < max) return null
  return { outcome: 'refused', said: `the customer has had ${max} notifications by ${channel} in 24 hours` }
}

async function attempt(
  context: ChannelContext,
  page: PageInHand,
  key: DestinationKey,
  parcel: Parcel,
): Promise<Sent> {
  const destination = await destinationOf(context, page, key)
  if ('outcome' in destination) return destination
  const { settings: outlets, runtime } = context
  return await sendTo(destination, parcel, {
    outlets,
    runtime,
    isCustomers: key.customer_id !== null && key.customer_id !== teamId,
  })
}

/** Read for each attempt, so that a token that is corrected during an outage is used. */
async function destinationOf(
  { database, settings, secretKeys }: ChannelContext,
  { channel, address, contact_method_id }: PageInHand,
  key: DestinationKey,
): Promise<Destination | Sent> {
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

function recordSent(
  context: ChannelContext,
  page: PageInHand,
  key: DestinationKey,
  { outcome, said, providerId, givesReceipt, retryAfterMs, text }: Sent & { text: string },
): Promise<void> {
  const { coordinatorId, database } = context
  return database.system.begin(async (sql) => {
    const tx = { ...context, ...transactionOn(sql) }
    if (outcome === 'accepted') {
      await tx.acceptPage(page, coordinatorId, {
        gateway: page.channel,
        providerId: providerId ?? null,
        text,
        givesReceipt,
      })
      return await logOutcome(tx, page, 'page_accepted', { gateway: page.channel })
    }
    const inDoubt = outcome === 'unknown'
    const pauseMs = inDoubt || outcome === 'unavailable' ? retryInMs(page, inDoubt) : null
    if (pauseMs === null) {
      await tx.failPage(page, coordinatorId, said)
      if (outcome === 'gone') await disableGone(tx, sql, page, key, said)
      return await logOutcome(tx, page, 'page_failed', { error: said })
    }
    const heldMs = heldForMs(retryAfterMs ?? 0)
    await holdDestination(sql, key, heldMs)
    await tx.postponePage(page, coordinatorId, { delayMs: Math.max(pauseMs, heldMs), error: said, inDoubt })
    await logOutcome(tx, page, null, {})
  })
}

/** The channel interface. Each channel has its own folder and a line in `kinds.ts`. */

import type { Runtime } from '../../common/runtime.ts'
import type { Identifiers } from '../core/access/identifiers.ts'
import type { Account } from '../core/incidents/account/account.ts'
import type { Alert } from '../core/notifications/alert.ts'
import type { Cause } from '../core/notifications/blame.ts'
import type { ChannelKind } from '../core/notifications/channels.ts'
import type { Message } from '../core/notifications/message.ts'
import type { Receipts } from '../core/notifications/receipts.ts'
import type { Country } from '../core/notifications/sms/phone-numbers.ts'
import type { CallbackUrls } from './callback-urls.ts'
import type { SmtpAccount } from './email/account.ts'
import type { Network } from './http/network.ts'
import type { Attempt } from './sms/gateways/failover.ts'
import type { Gateway } from './sms/gateways/gateway.ts'
import type { VoiceAccount } from './voice/account.ts'

export type FieldName = 'address' | 'token' | 'url' | 'secret'

/** Where a notification goes, with its secrets decrypted. The fields depend on the channel. */
export type Destination = { kind: ChannelKind; address: string } & Partial<Record<FieldName, string>>

export type Field = {
  title: string
  description: string
  example: string
  optional?: true
  /** Stored encrypted, and masked wherever it is shown. */
  secret?: true
  /** Returns the stored form. Throws an Error that completes "FIELD …" and quotes no secret. */
  read: (typed: string, country: Country | null) => string
}

export type OutgoingMessage = {
  /** The same for every attempt. */
  id: string
  created_ms: number
  alert: Alert
  /** The alert rendered as text. */
  message: Message
  customer: ({ id: string; name: string } & Partial<Identifiers>) | null
  /** Of the monitor that it is about. Like the customer's, they are read only for a webhook. */
  monitor?: Identifiers | null
  incident: { id: string; monitor_id: string } | null
  /** Where the recipient can acknowledge; null if there is nothing to acknowledge. */
  link: string | null
  /** For an e-mail about the end of an incident. */
  account?: Account | undefined
  /** The destination was alerted in an earlier step or round of this incident. */
  escalated: boolean
  /** For a call: the URL for the provider's status callbacks. */
  receiptUrl?: string | undefined
  /** For an SMS: what earlier attempts may have left at gateways, and how to record another queued copy. */
  earlier?: {
    doubts: number
    queued_by?: readonly string[]
    receipts?: Receipts
    undelivered_by?: readonly string[]
    noteQueued(gateway: string): Promise<void>
  }
}

/** The operator's provider accounts and the settings for outgoing connections. */
export type Outlets = {
  /** In the order of failover. */
  readonly gateways: readonly Gateway[]
  readonly smtp: SmtpAccount | null
  readonly voice: VoiceAccount | null
  readonly network: Network
}

/** `isCustomers`: a customer chose the address, so it may not lead into a private network. */
export type SendOptions = {
  outlets: Outlets
  runtime: Runtime
  isCustomers: boolean
  callbackUrls?: CallbackUrls | undefined
}

export type Sent = {
  /**
   * `unavailable`: not accepted, but a retry may succeed. `unknown`: the message may have arrived. `refused`:
   * this message is permanently rejected. `gone`: the destination will never accept any message.
   */
  outcome: 'accepted' | 'unavailable' | 'unknown' | 'refused' | 'gone'
  /** The provider's response or what went wrong, without secrets. */
  said: string
  /** Why it failed, and thereby whose failure it was. Absent if the response does not tell. */
  cause?: Cause | undefined
  /** The key of the shared account that was used. For an SMS, `attempts` name the gateways instead. */
  carrier?: string
  providerId?: string | undefined
  /** The provider has agreed to report the delivery. */
  givesReceipt?: boolean | undefined
  retryAfterMs?: number | null | undefined
  /** For an SMS: the gateway that accepted it, those that were tried, and the text without its link. */
  gateway?: string
  attempts?: Attempt[]
  text?: string
  /** The gateways that `attempts` name. The settings may have changed since. */
  gateways?: readonly Gateway[]
  /** Part of this attempt may have arrived, although the `outcome` is not `unknown`. */
  inDoubt?: boolean
}

export type ChannelForm = {
  title: string
  fields: { address: Field } & Partial<Record<FieldName, Field>>
}

export type Channel = ChannelForm & {
  send(destination: Destination, outgoing: OutgoingMessage, way: SendOptions): Promise<Sent>
}

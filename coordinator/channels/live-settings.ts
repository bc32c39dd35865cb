/** Settings that can change while a coordinator runs. Read a field when it is needed, and keep no copy. */

import type { BlocklistSetting } from '../../common/deliverability/blocklists.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import type { ForwardMailbox, Reference } from '../../common/wire/assignment.ts'
import type { MailSetting } from '../../common/wire/probe-mail.ts'
import type { AddressChange } from '../core/fleet/address-change.ts'
import type { ChannelKind } from '../core/notifications/channels.ts'
import type { Destination, Outlets } from './channel.ts'
import type { AccountSecret } from './email/account.ts'

/** `address` is safe to display. */
export type OperatorDestination = {
  address: string
  destination: Destination
  options?: { monthly_test?: true }
}

/** `isGuarded`: it was entered through the API, so it may lead only where a contact's URL may. */
export type Heartbeat = { url: string; isGuarded: boolean }

export type LiveSettings = Outlets & {
  /** Recipients of alerts about Mailscout itself. If there are none, these alerts are only logged. */
  readonly operator: readonly OperatorDestination[]
  /** The contact from which this destination of the operator was copied. */
  contactBehind(address: string): string | null
  /** Whether an SMS reply gets an answer. */
  readonly answersReplies: boolean
  readonly references: readonly Reference[]
  /** Responders are given these domains even before a probe uses them. */
  readonly returnDomains: readonly string[]
  readonly forwardMailbox: ForwardMailbox | null
  /** Its password, or the source of its access tokens. */
  readonly forwardLogin: string | AccessTokens | undefined
  /** The built-in probe's central setting, and the account that it is made from. */
  readonly builtInMail: MailSetting
  readonly mailAccount: AccountSecret | null
  readonly blocklists: readonly BlocklistSetting[]
  /** Null while domain registrations are not checked. */
  readonly rdapBootstrapUrl: string | null
  /** Null if not set. */
  readonly publicUrl: string | null
  readonly addressChange: AddressChange | null
  readonly heartbeat: Heartbeat | null
  readonly declinesDeadHostAlert: boolean
  /** Undefined without OAuth. Everything that uses one account shares its tokens. */
  tokensOf(account: AccountSecret | null): AccessTokens | undefined
  /** Calls `listener` after each change. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
}

/** The number that gateways are tested with. */
export const operatorPhoneOf = ({ operator }: Pick<LiveSettings, 'operator'>): string | null =>
  operator.find(({ destination }) => destination.kind === 'sms')?.address ?? null

/** Channels that need an operator account which has not been set up. */
export const channelsWithoutAccount = ({ smtp, voice }: Outlets): ChannelKind[] => [
  ...(smtp === null ? (['email'] as const) : []),
  ...(voice === null ? (['voice'] as const) : []),
]

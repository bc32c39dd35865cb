/**
 * What the operator can change while a coordinator runs. Read a member when it is needed, and keep no copy.
 */

import type { BlocklistSetting } from '../../common/deliverability/blocklists.ts'
import type { Reference } from '../../common/wire/assignment.ts'
import type { ChannelKind } from '../core/alerts/channels.ts'
import type { Destination, Outlets } from './channel.ts'

/** `address`: as it may be shown. */
export type OperatorDestination = { address: string; destination: Destination }

export type LiveSettings = Outlets & {
  /** Who is told of our own trouble. If nobody is, it is only logged. */
  readonly operator: readonly OperatorDestination[]
  readonly references: readonly Reference[]
  readonly blocklists: readonly BlocklistSetting[]
  /** Null: none is set. */
  readonly publicUrl: string | null
  /** Calls `listener` after each change. Returns how to stop that. */
  subscribe(listener: () => void): () => void
}

/** The number that gateways are tested with. */
export const operatorPhoneOf = ({ operator }: Pick<LiveSettings, 'operator'>): string | null =>
  operator.find(({ destination }) => destination.kind === 'sms')?.address ?? null

/** Channels that need an account of the operator, and have none. */
export const channelsWithoutAccount = ({ smtp, voice }: Outlets): ChannelKind[] => [
  ...(smtp === null ? (['email'] as const) : []),
  ...(voice === null ? (['voice'] as const) : []),
]

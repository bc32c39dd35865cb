/** How many notifications one coordinator sends at a time, so a slow destination delays no other. */
import { isMinor, type NotificationKind } from './alert.ts'
import { type ChannelKind, isSystem } from './channels.ts'

type InFlight = {
  channel: ChannelKind
  customer_id: string | null
  recipient: string
  address: string
  kind?: NotificationKind
}

/**
 * These channels use the operator's accounts, which limit connections. Their capacity is reserved, so
 * customers' webhooks cannot use it up.
 */
export const perChannelMax: Partial<Record<ChannelKind, number>> = { sms: 8, email: 4, voice: 4 }
export const accountChannels = Object.keys(perChannelMax)
/** One at a time keeps a chat in order and within its rate limit. */
export const perDestinationMax = (channel: ChannelKind): number => (isSystem(channel) ? 8 : 1)
/** Minor notifications have places of their own, so that none that hangs is in an alert's way. */
const minorPerChannelMax = 2
export const perCustomerMax = 200
export const allCustomersMax = 2000
/** Claims are batched, because each needs a commit, which is expensive on a slow disk. */
const perClaimMax = 25

/** The limits that are currently reached. Only `destinations` applies to the operator's notifications. */
export type Saturated = {
  /** `owner`: the customer, or null for the operator. */
  destinations: { owner: string | null; address: string }[]
  channels: string[]
  customers: string[]
  allCustomers: boolean
  /** The size of the next claim that stays within the per-customer and overall limits. */
  room: number
  /** The further limits that minor notifications have reached. */
  minor?: { channels: string[]; addresses: string[] }
}

const ownerOf = ({ recipient, customer_id }: InFlight) => (recipient === 'operator' ? null : customer_id)

export function saturatedBy(all: readonly InFlight[]): Saturated {
  const inFlight = all.filter((notification) => !isMinor(notification))
  const minor = all.filter(isMinor)
  const ofCustomers = inFlight.filter((notification) => ownerOf(notification) !== null)
  const direct = ofCustomers.filter(({ channel }) => !accountChannels.includes(channel))
  const left = [...Map.groupBy(direct, ownerOf).values()].map(({ length }) => perCustomerMax - length)
  return {
    room: Math.min(perClaimMax, ...[...left, allCustomersMax - direct.length].filter((count) => count > 0)),
    destinations: saturatedGroups(
      inFlight,
      (notification) => `${ownerOf(notification)} ${notification.address}`,
      ({ channel }) => perDestinationMax(channel),
    ).map((notification) => ({ owner: ownerOf(notification), address: notification.address })),
    channels: saturatedGroups(
      ofCustomers,
      ({ channel }) => channel,
      ({ channel }) => perChannelMax[channel] ?? allCustomersMax,
    ).map(({ channel }) => channel),
    customers: saturatedGroups(direct, ownerOf, () => perCustomerMax).flatMap(
      (notification) => ownerOf(notification) ?? [],
    ),
    allCustomers: direct.length >= allCustomersMax,
    minor: {
      channels: accountChannels.filter(
        (name) => minor.filter(({ channel }) => channel === name).length >= minorPerChannelMax,
      ),
      addresses: minor.map(({ address }) => address),
    },
  }
}

const saturatedGroups = (
  notifications: readonly InFlight[],
  keyOf: (notification: InFlight) => string | null,
  maxOf: (notification: InFlight) => number,
): InFlight[] =>
  [...Map.groupBy(notifications, keyOf).values()].flatMap((same) =>
    same.slice(0, 1).filter((notification) => same.length >= maxOf(notification)),
  )

/**
 * How many notifications one coordinator sends at a time, so that a slow destination delays no other.
 */
import { type ChannelKind, isSystem } from './channels.ts'

type InFlight = { channel: ChannelKind; customer_id: string | null; recipient: string; address: string }

/** A silent gateway can hold an SMS for 10 s before the next gateway is tried; others must not wait. */
export const smsAtOnce = 8

/** These go through the operator's accounts, which limit connections. */
const perChannelMax: Partial<Record<ChannelKind, number>> = { email: 4, voice: 4 }
/** One at a time keeps a chat in order and within its rate limit. */
const perDestinationMax = (channel: ChannelKind): number => (isSystem(channel) ? 8 : 1)
const perCustomerMax = 200
const allCustomersMax = 2000

/** What may not be claimed now. The operator's notifications are limited only by `destinations`. */
export type Saturated = {
  /** `CUSTOMER_ID ADDRESS`, with no id for the operator. */
  destinations: string[]
  channels: string[]
  customers: string[]
  allCustomers: boolean
}

export function saturatedBy(inFlight: readonly InFlight[]): Saturated {
  const ofCustomers = inFlight.filter(({ recipient }) => recipient !== 'operator')
  return {
    destinations: full(
      inFlight,
      ({ recipient, customer_id, address }) => `${recipient === 'operator' ? '' : customer_id} ${address}`,
      ({ channel }) => perDestinationMax(channel),
    ),
    channels: full(
      ofCustomers,
      ({ channel }) => channel,
      ({ channel }) => perChannelMax[channel] ?? allCustomersMax,
    ),
    customers: full(
      ofCustomers,
      ({ customer_id }) => String(customer_id),
      () => perCustomerMax,
    ),
    allCustomers: ofCustomers.length >= allCustomersMax,
  }
}

const full = (
  pages: readonly InFlight[],
  keyOf: (page: InFlight) => string,
  maxOf: (page: InFlight) => number,
): string[] =>
  [...Map.groupBy(pages, keyOf)].flatMap(([key, same]) =>
    same.some((page) => same.length >= maxOf(page)) ? [key] : [],
  )

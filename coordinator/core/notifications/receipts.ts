import { minuteMs } from '../../../common/durations.ts'
import type { Cause } from './blame.ts'
import type { ChannelKind } from './channels.ts'
import { type GatewayName, isConsole } from './sms/delivery.ts'

/** `unanswered` is for calls only. `cause`: why it failed, if the provider says so. */
export type Receipt = { delivery: 'delivered' | 'failed' | 'unanswered'; said: string; cause?: Cause }
/** Keyed by gateway name. */
export type Receipts = Partial<Record<string, Receipt>>

export const deliveryStates = ['awaited', 'delivered', 'failed', 'unanswered', 'missing'] as const
export type DeliveryState = (typeof deliveryStates)[number]

/** How long to wait before a receipt is `missing`. One that arrives later still counts. */
export const receiptMsMax = 5 * minuteMs

export type AcceptedNotification = {
  channel: ChannelKind
  gateway: string
  receipts: Receipts
  queued_by: readonly string[]
  delivery: DeliveryState | null
  /** The time since the gateway accepted the notification. */
  waited_ms: number
  /** The notification is an alert whose incidents are all acknowledged or over. */
  is_handled: boolean
}

export type DeliveryChange = Pick<Receipt, 'cause'> & {
  delivery: Exclude<DeliveryState, 'awaited'>
  gateway: string
  said: string | null
  /** Send the notification again, through a gateway that has not been tried. */
  failsOver: boolean
}

/** Null if nothing has changed. */
export function evaluateReceipts(
  notification: AcceptedNotification,
  gateways: readonly GatewayName[],
): DeliveryChange | null {
  const { receipts, channel, queued_by, is_handled } = notification
  // An earlier attempt with an unknown outcome may be the one that arrived.
  const gateway =
    Object.keys(receipts).find((name) => receipts[name]?.delivery === 'delivered') ?? notification.gateway
  const receipt = Object.hasOwn(receipts, gateway) ? receipts[gateway] : undefined
  if (receipt === undefined) {
    const isMissing = notification.delivery === 'awaited' && notification.waited_ms >= receiptMsMax
    return isMissing ? { delivery: 'missing', gateway, said: null, failsOver: false } : null
  }
  if (receipt.delivery === notification.delivery) return null
  const isAnyLeft = untried(gateways, receipts).some(
    (one) => !isConsole(one) && !queued_by.includes(one.name),
  )
  const isWanted = !is_handled && receipt.cause !== 'opt_out'
  return {
    ...receipt,
    gateway,
    failsOver: receipt.delivery === 'failed' && channel === 'sms' && isWanted && isAnyLeft,
  }
}

/**
 * The gateways for the next attempt: those that have not failed to deliver this message, or all if none is
 * left. Those in `undeliveredBy`, which is oldest first, come after the others.
 */
export function usableGateways<G extends GatewayName>(
  gateways: readonly G[],
  receipts: Receipts,
  undeliveredBy: readonly string[] = [],
): readonly G[] {
  const left = untried(gateways, receipts)
  const usable = left.every(isConsole) ? gateways : left
  if (undeliveredBy.length === 0) return usable
  // The console delivers nothing, so it must not move ahead of a real gateway.
  const rank = (one: G) => (isConsole(one) ? undeliveredBy.length : undeliveredBy.lastIndexOf(one.name))
  return usable.toSorted((a, b) => rank(a) - rank(b))
}

const untried = <G extends GatewayName>(gateways: readonly G[], receipts: Receipts): G[] =>
  gateways.filter(({ name }) => receipts[name]?.delivery !== 'failed')

/** How many messages monitoring causes while tests pass, and the interval at which they fit a quota. */

import { formatDuration, secondMs } from '../../../../common/durations.ts'
import {
  arrivalOf,
  checksRoutes,
  type Kind,
  senderOf,
  sendsMail,
} from '../../../../common/monitor-types/kinds.ts'
import type { Arrival } from '../../../../common/monitor-types/monitor-type.ts'
import type { Direction, Quota } from './providers.ts'

export type Volume = Record<Direction, number>

export type Traffic = {
  kind: Kind
  period_s: number
  vantages: number
  /** A mailbox check that also sends from the account. */
  is_two_way: boolean
  /** The pairs of MX host and IP version that are checked every hour; 0 if there is only one. */
  routes: number
}

export const dayS = 86_400
/** The rest is left for re-tests and confirmations. */
export const quotaShare = 0.9

const leavesCustomer: Record<Arrival, boolean> = {
  inbox: true,
  forward_mailbox: true,
  mailbox: false,
  nowhere: false,
}

/** As seen from the customer's mailbox. Both parts are fractions, so that they can be added up. */
export function trafficOf({ kind, period_s, vantages, is_two_way, routes }: Traffic, direction: Direction) {
  const counts: Record<Direction, boolean> = {
    received: senderOf(kind) === 'probe',
    sent: leavesCustomer[arrivalOf(kind)] || is_two_way,
  }
  return {
    scheduled: counts[direction] ? (dayS * vantages) / period_s : 0,
    hourly: sendsMail(kind) && checksRoutes(kind) ? 24 * routes : 0,
  }
}

/** Whether each test brings a message to the probe's return address. */
export const reachesReturnAddress = ({ kind, is_two_way }: Traffic): boolean =>
  arrivalOf(kind) === 'inbox' || is_two_way

export function volumeOf(traffic: Traffic): Volume {
  const total = (direction: Direction) => {
    const { scheduled, hourly } = trafficOf(traffic, direction)
    return Math.ceil(scheduled + hourly)
  }
  return { received: total('received'), sent: total('sent') }
}

export const exceeded = (quotas: readonly Quota[], direction: Direction, perDay: number): Quota | undefined =>
  quotas.find((quota) => quota.direction === direction && perDay > quota.per_day)

/**
 * The shortest rounded interval at which `scheduled` messages a day, now sent every `periodS`, fit the quota
 * together with `fixed` others. Null if none does.
 */
export function fittingPeriodS(
  quota: Quota,
  periodS: number,
  scheduled: number,
  fixed: number,
): number | null {
  const room = quota.per_day * quotaShare - fixed
  const exactS = Math.ceil(Math.round((periodS * scheduled * 1000) / room) / 1000)
  if (room <= 0 || exactS > dayS) return null
  return exactS <= 60 ? exactS : Math.ceil(exactS / 60) * 60
}

export const count = (messages: number): string => Math.ceil(messages).toLocaleString('en-US')
export const interval = (periodS: number): string => formatDuration(periodS * secondMs)

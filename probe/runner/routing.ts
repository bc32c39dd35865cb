/** How the messages of this probe leave: directly, through its relay, or not at all. */

import { isRelayable, isReturnAddress } from '../../common/wire/abilities.ts'
import type { Reference } from '../../common/wire/assignment.ts'
import { relayCapReason } from '../../common/wire/relay-cap.ts'
import { Allowance } from '../relay/allowance.ts'
import type { RelayConfig } from '../relay/setting.ts'
import {
  holderOf,
  isMailOrder,
  type MonitorOrder,
  type RunningTest,
  type SelfCheckOrder,
} from './test-order.ts'

export type Routing = {
  /** The order as it is to be run, and why it cannot be, if so. */
  test(order: MonitorOrder, nowMs: number): { order: MonitorOrder; refusal?: string }
  control(order: SelfCheckOrder): SelfCheckOrder
  /** Where control messages go, given the coordinator's reference servers. */
  references(given: readonly Reference[]): readonly Reference[]
  /** Whether control messages are also sent while there is nothing to test. */
  readonly controlsWhenIdle: boolean
  /** Whether a control message is sent for this trip, which has asked for one. */
  grantsControl(test: RunningTest, given: readonly Reference[], nowMs: number): boolean
}

export const direct: Routing = {
  test: (order) => ({ order }),
  control: (order) => order,
  references: (given) => given,
  controlsWhenIdle: true,
  grantsControl: () => true,
}

const withoutMail: Routing = {
  ...direct,
  test: (order) =>
    isMailOrder(order)
      ? { order, refusal: 'This probe has no return address, so it runs service checks only.' }
      : { order },
  references: () => [],
}

/**
 * The control message goes to the probe's own return address, so it passes the same relay and the same inbox
 * as a test. Every message counts against the account's quota, so none is sent before something has gone
 * wrong.
 */
function relayed({ host: relay, perHour }: RelayConfig, returnAddress: string): Routing {
  const allowance = new Allowance(perHour)
  return {
    test(order, nowMs) {
      if (!isMailOrder(order) || !isRelayable(order.plan.target)) return { order }
      const isRoutine = order.cause === 'slot' || order.cause === 'open'
      if (allowance.take(holderOf(order), { isRoutine }, nowMs)) return { order: { ...order, relay } }
      return { order, refusal: relayCapReason(perHour) }
    },
    control: (order) => ({ ...order, relay }),
    references: () => [{ address: returnAddress }],
    controlsWhenIdle: false,
    grantsControl({ order, state }, given, nowMs) {
      if (order.kind !== 'test') return false
      if (order.relay !== undefined) return true
      // The coordinator expects proof for other tests only if it has reference servers.
      const isInTrouble = state.phase === 'over' || state.told.slow
      return given.length > 0 && isInTrouble && allowance.take(holderOf(order), { isRoutine: false }, nowMs)
    },
  }
}

export function createRouting(returnAddress: string, relay: RelayConfig | undefined): Routing {
  if (!isReturnAddress(returnAddress)) return withoutMail
  return relay === undefined ? direct : relayed(relay, returnAddress)
}

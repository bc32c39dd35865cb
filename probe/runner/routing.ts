/** How this probe sends its messages: directly, through its relay, or not at all. */

import { usesInbox } from '../../common/monitor-types/peer-steps.ts'
import { isRelayable } from '../../common/wire/abilities.ts'
import type { Reference } from '../../common/wire/assignment.ts'
import type { MailConfig } from '../config.ts'
import type { CurrentAssignments } from '../link/assignments.ts'
import { Allowance } from '../relay/allowance.ts'
import type { RelayConfig } from '../relay/setting.ts'
import type { Refusal } from './round-trip-state.ts'
import {
  isMailOrder,
  type MonitorOrder,
  type RunningTest,
  type SelfCheckOrder,
  shareKeyOf,
} from './test-order.ts'

type Given = Pick<CurrentAssignments, 'references' | 'peers'>

/** `obstacle`: why no message can be sent with these settings at present. */
export type MailInUse = MailConfig & { obstacle?: string | undefined }

export type Routing = {
  /** Returns the order as it should be run, with a reason if it cannot be. */
  test(order: MonitorOrder, nowMs: number): { order: MonitorOrder; refusal?: Refusal }
  control(order: SelfCheckOrder): SelfCheckOrder
  /** Where self-checks are sent, given the coordinator's reference servers. */
  references(given: readonly Reference[]): readonly Reference[]
  /** Whether self-checks also run while there is nothing to test. */
  readonly controlsWhenIdle: boolean
  /** Whether to grant this test's request for a self-check. */
  grantsControl(test: RunningTest, given: Given, nowMs: number): boolean
}

export const direct: Routing = {
  test: (order) => ({ order }),
  control: (order) => order,
  references: (given) => given,
  controlsWhenIdle: true,
  grantsControl: () => true,
}

const withoutMail = (routing: Routing, reason: string): Routing => ({
  ...routing,
  test: (order) => (isMailOrder(order) ? { order, refusal: { reason } } : { order }),
  references: () => [],
})

const atRelayCap = (perHour: number): Refusal => ({
  reason: `This customer has used its ${perHour} relayed messages an hour. Use longer intervals.`,
  reason_code: 'relay_cap',
  relay_per_hour: perHour,
})

/**
 * Self-checks go to the probe's own return address, so they pass through the same relay and inbox as a test.
 * Every message counts against the account's quota, so none is sent until something has gone wrong.
 */
function relayed({ host: relay, perHour }: RelayConfig, returnAddress: string): Routing {
  const allowance = new Allowance(perHour)
  return {
    test(order, nowMs) {
      if (!isMailOrder(order) || !isRelayable(order.plan.target)) return { order }
      const isRoutine = order.cause === 'slot' || order.cause === 'open'
      if (allowance.take(shareKeyOf(order), { isRoutine }, nowMs)) return { order: { ...order, relay } }
      return { order, refusal: atRelayCap(perHour) }
    },
    control: (order) => ({ ...order, relay }),
    references: () => [{ address: returnAddress }],
    controlsWhenIdle: false,
    grantsControl({ order, state }, { references, peers = [] }, nowMs) {
      if (order.kind !== 'test') return false
      if (order.relay !== undefined) return true
      // Without reference servers, other tests need them only to show a quorum that the inbox works.
      const awaitsReply = state.sent !== null && usesInbox(order.plan)
      const isExpected = references.length > 0 || (peers.length > 0 && awaitsReply)
      const isInTrouble = state.phase === 'over' || state.told.slow
      return isExpected && isInTrouble && allowance.take(shareKeyOf(order), { isRoutine: false }, nowMs)
    },
  }
}

export function createRouting(
  returnAddress: string | undefined,
  relay: RelayConfig | undefined,
  obstacle?: string,
): Routing {
  if (returnAddress === undefined)
    return withoutMail(direct, 'This probe has no return address, so it runs service checks only.')
  const routing = relay === undefined ? direct : relayed(relay, returnAddress)
  return obstacle === undefined ? routing : withoutMail(routing, obstacle)
}

/** For the parts that outlast a change of the mail settings. */
export const followRouting = (current: () => Routing): Routing => ({
  test: (order, nowMs) => current().test(order, nowMs),
  control: (order) => current().control(order),
  references: (given) => current().references(given),
  get controlsWhenIdle() {
    return current().controlsWhenIdle
  },
  grantsControl: (test, given, nowMs) => current().grantsControl(test, given, nowMs),
})

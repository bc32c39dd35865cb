/** The steps of a test that only another server can show to work. A control look-up covers the rest. */

import { isRelayable } from '../wire/abilities.ts'
import type { TestPlan } from '../wire/assignment.ts'
import { arrivalOf, senderOf, sendsMail } from './kinds.ts'

export type PeerStep = 'port_25' | 'inbox'
type Plan = Pick<TestPlan, 'kind' | 'target'>

/** The port of the test's first connection, if the probe makes that itself. */
export const firstPortOf = ({ kind, target }: Plan): number =>
  target.port ?? (senderOf(kind) === 'customer' ? 587 : 25)

/** Whether the test waits for a message at the probe's return address. */
export const usesInbox = ({ kind, target }: Plan): boolean =>
  arrivalOf(kind) === 'inbox' || 'submission' in target

export const usesRelay = ({ kind, target }: Plan, hasRelay: boolean): boolean =>
  hasRelay && sendsMail(kind) && isRelayable(target)

export function usesPort25(plan: Plan, hasRelay: boolean): boolean {
  const { target } = plan
  if (usesRelay(plan, hasRelay)) return false
  return !('dns_only' in target && target.dns_only) && firstPortOf(plan) === 25
}

/** A probe with a relay checks its inbox alone, with a control message to itself. */
export function peerStepsOf(plan: Plan, hasRelay: boolean): PeerStep[] {
  const steps: PeerStep[] = []
  if (usesPort25(plan, hasRelay)) steps.push('port_25')
  if (!hasRelay && usesInbox(plan)) steps.push('inbox')
  return steps
}

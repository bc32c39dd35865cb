/** Says beforehand what core/fleet/fleet-proof.ts will find in a failed test. */
import { type PeerStep, peerStepsOf, usesRelay } from '../../../common/monitor-types/peer-steps.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { PeerChecks } from '../../../common/wire/peers.ts'

/** The steps of this test that the probe could not show to work, if it has no reference server. */
export const uncheckedSteps = (
  plan: Pick<TestPlan, 'kind' | 'target'>,
  hasRelay: boolean,
  checks: Pick<PeerChecks, PeerStep> | null | undefined,
): PeerStep[] => peerStepsOf(plan, hasRelay).filter((step) => checks?.[step] !== 'passed')

type Probe = { hasRelay: boolean; makesOwnChecks: boolean; checks: Pick<PeerChecks, PeerStep> | null }

/** Whether a failure at this probe would count without a self-check against a reference server. */
export function checksItself(
  monitor: Pick<TestPlan, 'kind' | 'target'> & { quorum: number },
  { hasRelay, makesOwnChecks, checks }: Probe,
  hasReferences: boolean,
): boolean {
  // A probe with a relay sends a control message to its own address.
  if ((hasRelay && hasReferences) || usesRelay(monitor, hasRelay)) return true
  return monitor.quorum > 1 && makesOwnChecks && uncheckedSteps(monitor, hasRelay, checks).length === 0
}

/** Says beforehand what core/fleet/fleet-proof.ts will find in a failed test. */
import { type PeerStep, peerStepsOf } from '../../../common/monitor-types/peer-steps.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { PeerChecks } from '../../../common/wire/peers.ts'

/** The steps of this test that the probe could not show to work, if it has no reference server. */
export const uncheckedSteps = (
  plan: Pick<TestPlan, 'kind' | 'target'>,
  hasRelay: boolean,
  checks: Pick<PeerChecks, PeerStep> | null | undefined,
): PeerStep[] => peerStepsOf(plan, hasRelay).filter((step) => checks?.[step] !== 'passed')

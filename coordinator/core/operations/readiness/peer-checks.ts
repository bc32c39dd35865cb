/** Finds where probes without a reference server cannot check themselves well enough for a quorum. */
import type { PeerStep } from '../../../../common/monitor-types/peer-steps.ts'
import { expectedSteps } from '../../evaluation/self-checks/outlook.ts'
import { canRun, type Fitness } from '../../fleet/can-run.ts'
import type { ProbeFact } from '../../fleet/probe-fact.ts'
import type { MonitorGroup } from '../../fleet/quorum-loss.ts'

export type ProofGaps = { monitors: number; probes: Record<PeerStep, ProbeFact[]> }

/** It assumes the worst choice of locations. Having too few of them is another item's concern. */
export function findProofGaps(groups: readonly MonitorGroup[], online: readonly ProbeFact[]): ProofGaps {
  const gaps = groups.flatMap((group) => {
    const able = online
      .filter((probe) => canRun(fitnessOf(probe), group) === 'yes')
      .map((probe) => ({
        probe,
        steps: uncheckedSteps(group, probe),
      }))
    const unproven = able.filter(({ steps }) => steps.length > 0)
    const spare = Math.min(group.vantages, able.length) - group.quorum
    return spare >= 0 && unproven.length > spare ? { monitors: group.monitors, unproven } : []
  })
  const lacking = (step: PeerStep) => [
    ...new Set(
      gaps.flatMap(({ unproven }) =>
        unproven.flatMap(({ probe, steps }) => (steps.includes(step) ? probe : [])),
      ),
    ),
  ]
  return {
    monitors: gaps.reduce((sum, { monitors }) => sum + monitors, 0),
    probes: { port_25: lacking('port_25'), inbox: lacking('inbox') },
  }
}

const uncheckedSteps = (group: MonitorGroup, { abilities, peer_checks }: ProbeFact) =>
  expectedSteps(group, {
    impairments: [],
    has_relay: Boolean(abilities?.relay),
    peer_checks,
    other_source: null,
  }).flatMap(({ step, state }) => (state === 'works' ? [] : step))

const fitnessOf = ({ abilities, return_domain, impairments }: ProbeFact): Fitness => ({
  impairments,
  abilities: {
    return_mail: return_domain !== null,
    relay: abilities?.relay ?? null,
    port_25: abilities?.port_25 === 'blocked' ? 'blocked' : 'unknown',
  },
})

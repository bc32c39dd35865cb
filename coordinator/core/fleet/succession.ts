/**
 * Decides which assignments of a monitor begin and end. New ones start before old ones end, so two probes may
 * overlap for a while, but there is never a gap.
 */

import { firstSlotFrom } from '../../../common/timetable.ts'
import { ableToRun, type KnownAbilities } from '../../../common/wire/abilities.ts'
import type { Assignment, TestPlan } from '../../../common/wire/assignment.ts'
import { knowsPlan } from '../../../common/wire/knows.ts'
import { type FailureDomain, independentCount } from '../evaluation/failure-domain.ts'
import { fillPositions, type Holder, isInService, type ProbeState, phaseMs } from './placement.ts'

export type ProbeCandidate = {
  probe_id: string
  version: string
  abilities?: KnownAbilities | null
} & ProbeState &
  FailureDomain

/** An assignment without an end. */
export type CurrentAssignment = {
  id: string
  probe_id: string
  generation: number
  phase_ms: number
  epoch_ms: number
  period_s: number
}

export type MonitorToAssign = {
  customer_id: string
  generation: number
  target_generation: number
  epoch_ms: number
  vantages: number
  /** No probe should test the monitor. */
  idle: boolean
  plan: TestPlan
  now_ms: number
}

export type Succession = {
  given: (Omit<Assignment, 'id'> & { probe_id: string })[]
  ended: { id: string; probe_id: string; last_slot: number }[]
  /** A new monitor or target is tested at once, because it stays pending until its first pass. */
  testsAtOnce: boolean
  /** The monitor has fewer independent locations in service than it asks for. */
  isShort: boolean
}

export function succession(
  monitor: MonitorToAssign,
  current: readonly CurrentAssignment[],
  probes: readonly ProbeCandidate[],
): Succession {
  const { generation, epoch_ms, vantages, idle, plan, now_ms } = monitor
  const wanted = (idle ? [] : chooseHolders(monitor, current, probes)).map(({ probe_id, position }) => ({
    probe_id,
    phase_ms: phaseMs(plan.period_s, position, vantages),
  }))
  const holds = (held: CurrentAssignment, { probe_id, phase_ms }: (typeof wanted)[number]) =>
    held.probe_id === probe_id && held.generation === generation && held.phase_ms === phase_ms
  const isOfOldTarget = (held: CurrentAssignment) => held.generation < monitor.target_generation
  const firstSlot = (phase_ms: number) =>
    Math.max(0, firstSlotFrom({ epoch_ms, period_s: plan.period_s, phase_ms }, now_ms))
  // Overlap by the longer of the two intervals, so that the successor has started whatever its phase. Tests
  // of an old target stop at once.
  const lastSlot = (held: CurrentAssignment) =>
    idle || isOfOldTarget(held)
      ? firstSlotFrom(held, now_ms) - 1
      : firstSlotFrom(held, now_ms + Math.max(held.period_s, plan.period_s) * 1000)
  return {
    given: wanted
      .filter((placement) => !current.some((held) => holds(held, placement)))
      .map((placement) => ({
        ...placement,
        generation,
        epoch_ms,
        first_slot: firstSlot(placement.phase_ms),
        last_slot: null,
        plan,
      })),
    ended: current
      .filter((held) => !wanted.some((placement) => holds(held, placement)))
      .map((held) => ({ id: held.id, probe_id: held.probe_id, last_slot: lastSlot(held) })),
    testsAtOnce: current.every(isOfOldTarget),
    isShort: !idle && locationsInService(wanted, probes) < vantages,
  }
}

/** How many independent locations these holders are, without the offline and the drained. */
export const locationsInService = (
  holders: readonly { probe_id: string }[],
  probes: readonly ProbeCandidate[],
): number =>
  independentCount(
    probes
      .filter((probe) => isInService(probe) && holders.some(({ probe_id }) => probe_id === probe.probe_id))
      .map((domain) => ({ domain })),
  )

/** What the choice of a monitor's locations depends on. */
export type MonitorToPlace = { vantages: number; plan: Pick<TestPlan, 'monitor_id' | 'kind' | 'target'> }
export type HeldPhase = Pick<CurrentAssignment, 'probe_id' | 'phase_ms' | 'period_s'>

export function chooseHolders(
  { plan, vantages }: MonitorToPlace,
  current: readonly HeldPhase[],
  probes: readonly ProbeCandidate[],
): Holder[] {
  const compatible = probes.filter(({ version }) => knowsPlan(version, plan))
  const candidates = ableToRun(compatible, plan).map(
    ({ probe_id, healthy, drained = false, version: _, abilities: __, ...domain }) => ({
      probe_id,
      healthy,
      drained,
      domain,
    }),
  )
  const holders = current.map(({ probe_id, phase_ms, period_s }) => ({
    probe_id,
    position: Math.round((phase_ms * vantages) / (period_s * 1000)),
  }))
  // After the number of locations changes, two holders may round to one position. The first keeps it.
  const distinct = holders.filter((one) => holders.find((other) => other.position === one.position) === one)
  return fillPositions(plan.monitor_id, vantages, distinct, candidates)
}

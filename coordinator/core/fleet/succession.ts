/**
 * Decides which assignments of a monitor begin and end. New ones start before old ones end, so two probes may
 * overlap for a while, but there is never a gap. Only a monitor with a daily budget has no overlap.
 */

import { firstSlotFrom } from '../../../common/timetable.ts'
import type { Assignment, TestPlan } from '../../../common/wire/assignment.ts'
import { type FailureDomain, independentCount } from '../evaluation/failure-domain.ts'
import { ableToRun, canRun, type Fitness, runsNothing } from './can-run.ts'
import { type Contender, type Handover, handOver, isAmong, type TrackRecord } from './handover.ts'
import { isInService, type ProbeState, phaseMs } from './placement.ts'
import type { Trials } from './trial-states.ts'
import { planTrials, type Trying } from './trials.ts'

export type ProbeCandidate = { probe_id: string } & Fitness & ProbeState & FailureDomain

/** An assignment without an end. */
export type CurrentAssignment = {
  id: string
  probe_id: string
  generation: number
  phase_ms: number
  epoch_ms: number
  period_s: number
  first_slot: number
}

export type MonitorToAssign = {
  customer_id: string
  generation: number
  target_generation: number
  /** The first generation with the present login and TLS settings. */
  edit_generation?: number
  epoch_ms: number
  vantages: number
  quorum: number
  daily_budget?: number | null
  /** A test of its present target has passed. */
  is_watched: boolean
  /** The probes that have no usable results for it (evaluation/presence.ts). */
  stalled?: readonly string[] | null
  /** These four are for trials of further probes (trials.ts). */
  wanted: number
  is_troubled: boolean
  trials: Trials
  takeRoom?: NonNullable<Trying['takeRoom']>
  /** No probe should test the monitor. */
  idle: boolean
  plan: TestPlan
  now_ms: number
}

export type Succession = {
  given: (Omit<Assignment, 'id'> & { probe_id: string })[]
  ended: { id: string; probe_id: string; last_slot: number }[]
  /** A new monitor or target is pending until its first pass, and any other edit of it may be a repair. */
  testsAtOnce: boolean
  /** Its locations are not as it asks for, so any change among the probes may improve them. */
  isShort: boolean
  /** The probes that must show with a test that they can take over or join, and when to look again. */
  askedIds: string[]
  trials: Trials
  review_ms: number | null
}

export function succession(
  monitor: MonitorToAssign,
  current: readonly CurrentAssignment[],
  probes: readonly ProbeCandidate[],
  records?: TrackRecords,
): Succession {
  const { generation, epoch_ms, vantages, idle, plan, now_ms } = monitor
  const {
    holders = [],
    contenders = [],
    asked = [],
    hasUnproven = false,
    review_ms = null,
  } = idle ? {} : chooseHolders(monitor, current, probes, records)
  // A pending monitor has no test that another could be compared with.
  const joining =
    idle || records === undefined
      ? { asked: [], trials: {}, review_ms: null }
      : planTrials({ ...monitor, ...plan }, holders, contenders)
  const reviewsMs = [review_ms, joining.review_ms].filter((atMs) => atMs !== null)
  const wanted = holders.map(({ probe_id, position }) => ({
    probe_id,
    phase_ms: phaseMs(plan.period_s, position, vantages),
  }))
  const holds = (held: CurrentAssignment, { probe_id, phase_ms }: (typeof wanted)[number]) =>
    held.probe_id === probe_id && held.generation === generation && held.phase_ms === phase_ms
  const isOfOldTarget = (held: CurrentAssignment) => held.generation < monitor.target_generation
  const isOutdated = (held: CurrentAssignment) =>
    isOfOldTarget(held) || held.generation < (monitor.edit_generation ?? 0)
  // A probe re-tests under the assignment of the slot in progress. It would go on trying the old password, so
  // the corrected assignment takes that slot over.
  const firstSlot = ({ probe_id, phase_ms }: (typeof wanted)[number]) => {
    const next = firstSlotFrom({ epoch_ms, period_s: plan.period_s, phase_ms }, now_ms)
    const isCorrected = current.some(
      (held) =>
        held.probe_id === probe_id &&
        held.phase_ms === phase_ms &&
        held.period_s === plan.period_s &&
        held.first_slot < next &&
        isOutdated(held) &&
        !isOfOldTarget(held),
    )
    return Math.max(0, isCorrected ? next - 1 : next)
  }
  // Overlap by the longer of the two intervals, so that the successor has started whatever its phase. Tests
  // of an old target or login stop at once, and so do those under a budget, which pays for one timetable.
  const lastSlot = (held: CurrentAssignment) =>
    idle || isOutdated(held) || monitor.daily_budget
      ? firstSlotFrom(held, now_ms) - 1
      : firstSlotFrom(held, now_ms + Math.max(held.period_s, plan.period_s) * 1000)
  return {
    given: wanted
      .filter((placement) => !current.some((held) => holds(held, placement)))
      .map((placement) => ({
        ...placement,
        generation,
        epoch_ms,
        first_slot: firstSlot(placement),
        last_slot: null,
        plan,
      })),
    ended: current
      .filter((held) => !wanted.some((placement) => holds(held, placement)))
      .map((held) => ({ id: held.id, probe_id: held.probe_id, last_slot: lastSlot(held) })),
    testsAtOnce: current.every(isOutdated),
    isShort:
      !idle &&
      (review_ms !== null ||
        hasUnproven ||
        Boolean(monitor.stalled) ||
        locationsInService(wanted, probes) < vantages),
    askedIds: [...new Set([...asked, ...joining.asked].map(({ probe_id }) => probe_id))],
    trials: joining.trials,
    review_ms: reviewsMs.length === 0 ? null : Math.min(...reviewsMs),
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
export type MonitorToPlace = Pick<MonitorToAssign, 'vantages' | 'quorum' | 'now_ms' | 'stalled'> & {
  plan: Pick<TestPlan, 'monitor_id' | 'kind' | 'target' | 'period_s' | 'timeout_s'>
}
/** By probe. There are none for a monitor that is pending, which has no location to lose. */
export type TrackRecords = ReadonlyMap<string, TrackRecord> | undefined
export type HeldPhase = Pick<CurrentAssignment, 'probe_id' | 'phase_ms' | 'period_s'>

const noRecord: TrackRecord = { passed_ms: 0, failed_ms: 0, asked_ms: 0 }

export function chooseHolders(
  { plan, vantages, quorum, now_ms, stalled }: MonitorToPlace,
  current: readonly HeldPhase[],
  probes: readonly ProbeCandidate[],
  records?: TrackRecords,
): Handover & { contenders: Contender[] } {
  const recordOf = (probeId: string) => records?.get(probeId) ?? noRecord
  const isPending = records === undefined
  const isStalled = ({ probe_id }: { probe_id: string }) => stalled?.includes(probe_id) === true
  // An impaired probe is better than one that is offline.
  const online = probes.filter(({ healthy }) => healthy)
  const able = new Set([...ableToRun(probes, plan), ...ableToRun(online, plan)])
  // A spare with a fault that hinders this test would fare no better.
  const hasSpare = online.some(
    (probe) => !isAmong(current, probe) && !(isPending && isStalled(probe)) && canRun(probe, plan) === 'yes',
  )
  const contenders = probes.flatMap((probe): Contender[] => {
    const { probe_id, healthy, drained = false, region, asn, return_domain, relay = null } = probe
    const domain = { region, asn, return_domain, relay }
    const record = recordOf(probe_id)
    if (canRun(probe, plan) === 'no') return []
    // One that runs nothing counts as offline. Any other that has passed stays until a replacement has too.
    const isReplaced =
      isStalled(probe) &&
      (isPending
        ? hasSpare || !isAmong(current, probe)
        : hasSpare && isAmong(current, probe) && record.passed_ms > 0)
    const is_unsuited = (!able.has(probe) || isReplaced) && !runsNothing(probe)
    if (is_unsuited && record.passed_ms === 0) return []
    return [{ probe_id, healthy, drained, domain, is_unsuited, ...record }]
  })
  // After the number of locations changes, two holders may round to one position. The first keeps it.
  const holders = current.map(({ probe_id, phase_ms, period_s }) => ({
    probe_id,
    position: Math.round((phase_ms * vantages) / (period_s * 1000)),
  }))
  const distinct = holders.map((one) =>
    holders.find((other) => other.position === one.position) === one ? one : { ...one, position: vantages },
  )
  const { monitor_id, period_s, timeout_s } = plan
  const handover = handOver(
    { monitor_id, vantages, quorum, period_s, timeout_s, now_ms },
    distinct,
    contenders,
  )
  return { ...handover, contenders, ...(isPending && { trials: [], asked: [], review_ms: null }) }
}

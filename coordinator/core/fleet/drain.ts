/** Predicts what draining or losing a probe does to a monitor, by the rules of succession.ts. */

import { dayMs } from '../../../common/durations.ts'
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import { deriveSettings, type Level } from '../monitors/settings/derive.ts'
import { countLocations, type LocatedMonitor } from '../monitors/settings/locations.ts'
import type { Wish } from '../monitors/settings/wish.ts'
import { isAmong } from './handover.ts'
import {
  chooseHolders,
  type HeldPhase,
  locationsInService,
  type MonitorToPlace,
  type ProbeCandidate,
  type TrackRecords,
} from './succession.ts'

/** After a longer drain, nobody would remember that a probe is missing. */
export const drainMsMax = 7 * dayMs

export type DrainedMonitor = MonitorToPlace &
  Omit<LocatedMonitor, 'kind' | 'target'> & {
    is_watched: boolean
    current: readonly HeldPhase[]
    wish: Wish
    level: Level
    daily_budget: number | null
  }

export type DrainOutcome = {
  /** Null if the probe does not test the monitor. */
  place: 'moves' | 'stays' | null
  /** It moves only if a test from its next location passes. */
  is_untested: boolean
  /** It stays because tests from the other probes have failed. */
  fails_elsewhere: boolean
  /** The independent locations that are left while all drained probes are away. */
  locations: number
  /** Its quorum while they are away. It falls with its locations, unless it is set. */
  quorum: number
  loses_quorum: boolean
  /** The probes that are expected to test it. */
  holders: readonly { probe_id: string }[]
}

export const withDrained = (probes: readonly ProbeCandidate[], probeId: string): ProbeCandidate[] =>
  probes.map((probe) => (probe.probe_id === probeId ? { ...probe, drained: true } : probe))

/** In `probes`, the probe is drained already. */
export function drainOutcome(
  monitor: DrainedMonitor,
  probeId: string,
  probes: readonly ProbeCandidate[],
  records?: TrackRecords,
): DrainOutcome {
  const known = probes.map((probe) => ({ ...probe, enrolled: true }))
  const { locations: counted } = countLocations({ ...monitor, ...monitor.plan }, known)
  const { vantages, quorum } = deriveSettings(monitor.wish, {
    ...monitor,
    ...monitor.plan,
    locations: counted,
  })
  const placed = { ...monitor, vantages, quorum }
  const { holders, hoped, trials, isRefused } = chooseHolders(placed, monitor.current, probes, records)
  const has = (some: readonly { probe_id: string }[]) => isAmong(some, { probe_id: probeId })
  // A probe that has failed is tried again and again, but nobody should wait for that.
  const isHopeful = trials.length > 0 && trials.every(({ failed_ms }) => failed_ms < monitor.now_ms - dayMs)
  const expected = isHopeful ? hoped : holders
  const locations = locationsInService(expected, probes)
  return {
    place: has(expected) ? 'stays' : has(monitor.current) ? 'moves' : null,
    is_untested: has(holders) && !has(expected),
    fails_elsewhere: has(expected) && isRefused,
    locations,
    quorum,
    loses_quorum: locations < quorum,
    holders: expected,
  }
}

export type ProbeLoss =
  'untested_monitors' | 'unconfirmable_monitors' | 'lowered_quorums' | 'moved_monitors' | 'reduced_monitors'

/** `offline`: it waits for a new key. */
export type ProbeFate = 'retired' | 'offline' | 'without_mail'

export const withFate = (
  probes: readonly ProbeCandidate[],
  probeId: string,
  fate: ProbeFate,
): ProbeCandidate[] =>
  probes.flatMap((probe) => {
    if (probe.probe_id !== probeId) return probe
    if (fate === 'retired') return []
    if (fate === 'offline') return { ...probe, healthy: false }
    return {
      ...probe,
      abilities: { port_25: 'unknown', ...probe.abilities, return_mail: false, relay: null },
    }
  })

/** The worst that happens to one of the probe's monitors. `probes` are from `withFate`. */
export function lossOf(
  monitor: DrainedMonitor,
  { probeId, fate }: { probeId: string; fate: ProbeFate },
  probes: readonly ProbeCandidate[],
  records?: TrackRecords,
): ProbeLoss | null {
  if (fate === 'without_mail' && !sendsMail(monitor.plan.kind)) return null
  const { holders, quorum, loses_quorum } = drainOutcome(monitor, probeId, probes, records)
  if (!probes.some((probe) => probe.healthy && isAmong(holders, probe))) return 'untested_monitors'
  if (loses_quorum) return 'unconfirmable_monitors'
  if (quorum < monitor.quorum) return 'lowered_quorums'
  return holders.some((holder) => !isAmong(monitor.current, holder)) ? 'moved_monitors' : 'reduced_monitors'
}

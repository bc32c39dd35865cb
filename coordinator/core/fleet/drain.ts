/** Predicts what draining a probe does to a monitor, by the rules that then assign it (succession.ts). */
import { dayMs } from '../../../common/durations.ts'
import {
  chooseHolders,
  type HeldPhase,
  locationsInService,
  type MonitorToPlace,
  type ProbeCandidate,
} from './succession.ts'

/** After a longer drain, nobody would remember that a probe is missing. */
export const drainMsMax = 7 * dayMs

export type DrainedMonitor = MonitorToPlace & { quorum: number; current: readonly HeldPhase[] }

export type DrainOutcome = {
  /** Null if the probe does not test the monitor. */
  place: 'moves' | 'stays' | null
  /** The independent locations that are left while all drained probes are away. */
  locations: number
  loses_quorum: boolean
}

export const withDrained = (probes: readonly ProbeCandidate[], probeId: string): ProbeCandidate[] =>
  probes.map((probe) => (probe.probe_id === probeId ? { ...probe, drained: true } : probe))

/** In `probes`, the probe is drained already. */
export function drainOutcome(
  monitor: DrainedMonitor,
  probeId: string,
  probes: readonly ProbeCandidate[],
): DrainOutcome {
  const holders = chooseHolders(monitor, monitor.current, probes)
  const isAmong = (some: readonly { probe_id: string }[]) => some.some(({ probe_id }) => probe_id === probeId)
  const locations = locationsInService(holders, probes)
  return {
    place: isAmong(holders) ? 'stays' : isAmong(monitor.current) ? 'moves' : null,
    locations,
    loses_quorum: locations < monitor.quorum,
  }
}

/**
 * How many independent locations a monitor can count on. Its number of locations and its quorum follow.
 *
 * A new monitor counts every probe that is set up to run it. Later probes count once they have passed it. The
 * number falls only when a person retires a probe or takes it out of service.
 */
import { usesRelay } from '../../../../common/monitor-types/peer-steps.ts'
import { type FailureDomain, independentCount } from '../../evaluation/failure-domain.ts'
import { canRun, type Fitness, type Test } from '../../fleet/can-run.ts'
import type { Trials } from '../../fleet/trial-states.ts'

/** Not retired. `enrolled` is false until it has a host, and again while its host is replaced. */
export type KnownProbe = { probe_id: string; enrolled: boolean; drained?: boolean } & Fitness & FailureDomain

export type Locations = { counted_probes: string[]; locations: number }

export type LocatedMonitor = Test &
  Locations & {
    /** No test of any of its targets has passed yet. */
    is_new: boolean
    /** By probe, a pass of its present target. */
    joined: Readonly<Record<string, number>>
    trials: Trials
  }

export const newMonitor = { counted_probes: [], locations: 0, is_new: true, joined: {}, trials: {} }

/** A fault is expected to be repaired. A blocked port 25 is how the host is. */
const isSetUpFor = ({ abilities = null, impairments = [] }: KnownProbe, test: Test): boolean =>
  canRun({ abilities, impairments: impairments.filter((code) => code === 'port_25_blocked') }, test) === 'yes'

export function countLocations(monitor: LocatedMonitor, probes: readonly KnownProbe[]): Locations {
  const { counted_probes: before, is_new, joined, trials } = monitor
  const startsAfresh = is_new || (before.length === 0 && monitor.locations === 0)
  const counted = probes.filter(
    (probe) =>
      probe.probe_id in joined ||
      (trials[probe.probe_id] !== 'not_allowed' &&
        (startsAfresh ? probe.enrolled && isSetUpFor(probe, monitor) : before.includes(probe.probe_id))),
  )
  const inService = counted.filter(({ drained }) => !drained)
  const count = independentCount(inService.map((domain) => ({ domain })))
  const hasLost = before.some((id) => !inService.some(({ probe_id }) => probe_id === id))
  const locations = startsAfresh || hasLost ? count : Math.max(count, monitor.locations)
  // Only an installation without probes assumes the service level's locations.
  return {
    counted_probes: counted.map(({ probe_id }) => probe_id),
    locations: probes.some(({ enrolled }) => enrolled) || !is_new ? Math.max(1, locations) : 0,
  }
}

/** Whether all these probes would send the monitor's messages through a relay, which makes an alert later. */
export const areRelayed = (test: Test, probes: readonly Pick<FailureDomain, 'relay'>[]): boolean =>
  probes.length > 0 && probes.every(({ relay }) => usesRelay(test, Boolean(relay)))

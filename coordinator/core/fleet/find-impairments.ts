/** Decides what is wrong with each probe. What a probe does not report counts as working. */
import type { Impairment, ProbeCondition } from './impairments.ts'
import { inboxByPeers, isPort25Blocked, viewOf } from './reachability.ts'

/** By probe id. It takes the whole fleet, because probes are the evidence for each other. */
export function findImpairments(fleet: readonly ProbeCondition[]): Map<string, Impairment[]> {
  const view = viewOf(fleet)
  const impairmentsOf = (probe: ProbeCondition): Impairment[] => {
    const { storage_problem, inbox_ok, abilities } = probe.health ?? {}
    // Each of these also loses mail, and would be mistaken for one of the others.
    if (probe.clock_rejected) return ['clock_wrong']
    if (storage_problem !== undefined) return [storage_problem === 'full' ? 'disk_full' : 'disk_failing']
    if (probe.runs_twice) return ['runs_twice']
    const found: (Impairment | null)[] = [
      inbox_ok === false ? 'inbox_failing' : inboxByPeers(probe, view),
      abilities?.relay_problem ? 'relay_failing' : null,
      isPort25Blocked(probe, view) ? 'port_25_blocked' : null,
    ]
    return found.filter((code) => code !== null)
  }
  return new Map(fleet.map((probe) => [probe.id, impairmentsOf(probe)]))
}

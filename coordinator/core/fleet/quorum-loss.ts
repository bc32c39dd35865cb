/**
 * How many monitors a probe's failure takes below their quorum, once the other probes have taken over what
 * they can. It works on groups of monitors that need the same, so its cost does not grow with their number.
 */
import { independentLocations } from '../evaluation/failure-domain.ts'
import { canRun, lacksPort25, obstaclesTo, type Test } from './can-run.ts'
import type { Impairment } from './impairments.ts'
import type { ProbeCandidate } from './succession.ts'

/** `kind` and `target` are those of one member, and `timeout_s` is the shortest. */
export type MonitorGroup = Test & { vantages: number; quorum: number; monitors: number; timeout_s: number }

export type Cause = Impairment | 'offline'
export type QuorumLoss = Pick<MonitorGroup, 'monitors' | 'timeout_s'> & { cause: Cause }

export const countLocations = (probes: readonly ProbeCandidate[]): number =>
  new Set(independentLocations(probes)).size

export const runs = (probe: ProbeCandidate, test: Test): boolean =>
  probe.healthy && canRun(probe, test) === 'yes'

export const isFaultless = ({ healthy, impairments = [] }: ProbeCandidate): boolean =>
  healthy && impairments.length === 0

/** The locations that can run every test. A monitor with no higher quorum need not be looked at. */
export const assuredLocations = (probes: readonly ProbeCandidate[]): number =>
  countLocations(
    probes.filter((probe) => isFaultless(probe) && probe.abilities?.return_mail && !lacksPort25(probe)),
  )

export const repaired = ({ abilities = null, ...probe }: ProbeCandidate): ProbeCandidate => ({
  ...probe,
  healthy: true,
  impairments: [],
  abilities:
    abilities && probe.impairments?.includes('port_25_blocked')
      ? { ...abilities, port_25: 'open' }
      : abilities,
})

/** By probe id, the monitors that lack a quorum now, and would have one if all probes worked. */
export function quorumLosses(
  probes: readonly ProbeCandidate[],
  groups: readonly MonitorGroup[],
): Map<string, QuorumLoss[]> {
  const losses = groups.flatMap((group) => {
    const { quorum, monitors, timeout_s } = group
    const possible = probes.filter((probe) => runs(repaired(probe), group))
    const working = possible.filter((probe) => runs(probe, group))
    const left = countLocations(working)
    if (left >= quorum || countLocations(possible) < quorum) return []
    return possible
      .filter((probe) => !working.includes(probe) && countLocations([...working, probe]) > left)
      .flatMap((probe) => {
        const causes: Cause[] = probe.healthy ? obstaclesTo(probe, group) : ['offline']
        return causes.map((cause) => ({ probe_id: probe.probe_id, cause, monitors, timeout_s }))
      })
  })
  return Map.groupBy(losses, ({ probe_id }) => probe_id)
}

/** By probe id, how many monitors have a quorum now, and would have none without it. */
export function quorumRisks(
  probes: readonly ProbeCandidate[],
  groups: readonly MonitorGroup[],
): Map<string, number> {
  const risks = new Map<string, number>()
  for (const group of groups) {
    const working = probes.filter((probe) => runs(probe, group))
    const locations = independentLocations(working)
    const byLocation = Map.groupBy(working, (_, index) => locations[index])
    if (byLocation.size !== group.quorum) continue
    for (const [only, another] of byLocation.values())
      if (only && !another) risks.set(only.probe_id, (risks.get(only.probe_id) ?? 0) + group.monitors)
  }
  return risks
}

/** Which probes the quorum counts as one location, and why. */
import { type FailureDomain, independentLocations, regionsOf } from '../evaluation/failure-domain.ts'

export const traits = ['region', 'asn', 'return_domain', 'relay'] as const satisfies (keyof FailureDomain)[]

type Placed = FailureDomain & { id: string }
type Shared = { trait: (typeof traits)[number]; value: string; probe_ids: string[] }

/** Probes of one region are always one location, so no two locations have the same name. */
export type SharedLocation = { name: string; probes: number; shared: Shared[] }

/** By probe id. */
export function locationsOf(probes: readonly Placed[]): Map<string, SharedLocation> {
  const groups = independentLocations(probes)
  const locations = new Map<string, SharedLocation>()
  for (const members of Map.groupBy(probes, (_, index) => groups[index]).values()) {
    const name = regionsOf(members).join(' + ')
    for (const probe of members)
      locations.set(probe.id, { name, probes: members.length, shared: sharedWith(probe, members) })
  }
  return locations
}

const sharedWith = (probe: Placed, members: readonly Placed[]): Shared[] =>
  traits.flatMap((trait) => {
    const value = probe[trait]
    const others = members.filter((other) => other !== probe && other[trait] === value)
    if (value == null || others.length === 0) return []
    return { trait, value: String(value), probe_ids: others.map(({ id }) => id) }
  })

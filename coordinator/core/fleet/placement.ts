/**
 * Chooses the probes that test a monitor, and their start offsets (phases) within the interval. Distinct
 * failure domains come first, rendezvous hashing (Thaler and Ravishankar 1998) keeps the choice stable, and
 * the phases are spread evenly.
 */
import { createHash } from 'node:crypto'
import { type FailureDomain, shareFailureDomain } from '../evaluation/failure-domain.ts'

export type Candidate = { probe_id: string; domain: FailureDomain }

/**
 * The `count` best candidates for the monitor, in the order of their phases. A candidate that shares a
 * failure domain with one already chosen is taken only when nothing else is left. The order of the input does
 * not matter.
 */
export function chooseLocations(
  monitorId: string,
  candidates: readonly Candidate[],
  count: number,
): Candidate[] {
  const ranked = candidates
    .map((candidate) => ({ candidate, weight: rendezvousWeight(monitorId, candidate.probe_id) }))
    .sort((a, b) => (a.weight < b.weight ? 1 : -1))
    .map(({ candidate }) => candidate)
  const chosen: Candidate[] = []
  for (const candidate of ranked) {
    if (chosen.length === count) break
    if (!chosen.some((other) => shareFailureDomain(other.domain, candidate.domain))) chosen.push(candidate)
  }
  for (const candidate of ranked) {
    if (chosen.length === count) break
    if (!chosen.includes(candidate)) chosen.push(candidate)
  }
  return chosen
}

/** The phase of location `index` of `count`, in ms, spread evenly over the interval. */
export const phaseMs = (periodS: number, index: number, count: number): number =>
  Math.floor((periodS * 1000 * index) / count)

const rendezvousWeight = (monitorId: string, probeId: string): string =>
  createHash('sha256').update(`${monitorId} ${probeId}`).digest('hex')

/** `healthy`: it is online and can test. `drained`: it is being serviced, and may go offline any time. */
export type ProbeState = { healthy: boolean; drained?: boolean }

export const isInService = ({ healthy, drained }: ProbeState): boolean => healthy && !drained

export type Holder = { probe_id: string; position: number }

/**
 * Assigns probes to the monitor's positions. Healthy holders in distinct failure domains stay. Next come
 * healthy candidates in other failure domains, then those that share one, with current holders first to avoid
 * needless moves. A drained probe is used only as an independent location that no other can be. An offline
 * holder keeps a position that nobody takes, because it may still be testing.
 */
export function fillPositions(
  monitorId: string,
  count: number,
  holders: readonly Holder[],
  candidates: readonly (Candidate & ProbeState)[],
): Holder[] {
  const byId = new Map(candidates.map((candidate) => [candidate.probe_id, candidate]))
  const filled = new Map<number, Candidate>()
  const isPlaced = ({ probe_id }: { probe_id: string }) =>
    [...filled.values()].some((placed) => placed.probe_id === probe_id)
  const clashes = ({ domain }: Candidate) =>
    [...filled.values()].some((placed) => shareFailureDomain(placed.domain, domain))
  const keepHolders = (isAllowed: (candidate: Candidate & ProbeState) => boolean) => {
    for (const { probe_id, position } of holders) {
      const candidate = byId.get(probe_id)
      if (candidate === undefined || position >= count || filled.has(position) || isPlaced(candidate))
        continue
      if (isAllowed(candidate)) filled.set(position, candidate)
    }
  }
  // Fill vacant positions first, then those of offline and drained holders, and those of the others last.
  const replacementCost = (position: number): number => {
    const holder = holders.find((candidate) => candidate.position === position)
    const candidate = byId.get(holder?.probe_id ?? '')
    if (candidate === undefined) return 0
    return isInService(candidate) ? 3 : candidate.healthy ? 2 : 1
  }
  const placeAll = (arriving: readonly Candidate[], isAllowed: (candidate: Candidate) => boolean) => {
    for (const candidate of arriving) {
      if (filled.size === count) return
      const free = Array.from({ length: count }, (_, position) => position).filter(
        (position) => !filled.has(position),
      )
      const [position] = free.toSorted((a, b) => replacementCost(a) - replacementCost(b))
      if (position !== undefined && !isPlaced(candidate) && isAllowed(candidate))
        filled.set(position, candidate)
    }
  }
  const ranked = chooseLocations(monitorId, candidates.filter(isInService), candidates.length)
  const drained = candidates.filter((candidate) => candidate.healthy && candidate.drained)
  keepHolders((holder) => isInService(holder) && !clashes(holder))
  placeAll(ranked, (candidate) => !clashes(candidate))
  keepHolders((holder) => holder.healthy && !clashes(holder))
  placeAll(chooseLocations(monitorId, drained, drained.length), (candidate) => !clashes(candidate))
  keepHolders(isInService)
  placeAll(ranked, () => true)
  keepHolders(() => true)
  placeAll(
    holders.flatMap(({ probe_id }) => byId.get(probe_id) ?? []),
    () => true,
  )
  return [...filled]
    .map(([position, { probe_id }]) => ({ probe_id, position }))
    .sort((a, b) => a.position - b.position)
}

/**
 * Counts the unrelated mail systems that are evidence against a probe. For one customer's monitors, each of
 * its own systems counts, and all systems of another customer count as one. Otherwise a customer whose
 * firewall blocks a probe would disqualify that probe for everybody.
 */
import { groupByMailSystem } from '../evaluation/self-checks/witnesses.ts'

/** Mail systems by customer. A system that several customers share is counted for the first. */
export type ByCustomer = Readonly<Record<string, number>>
export type CountsByCustomer = { contradicted?: ByCustomer; rejected_by?: ByCustomer }

type SystemFailure = { probe_id: string; customer_id: string; domain: string; address?: string | null }

export function countByProbe(failures: readonly SystemFailure[]): Map<string, ByCustomer> {
  const counts = [...Map.groupBy(failures, ({ probe_id }) => probe_id)].map(([probeId, ofProbe]) => {
    const systems = groupByMailSystem(ofProbe)
    const owners = systems.map((found) => found.map(({ customer_id }) => customer_id).sort()[0] ?? '')
    const byOwner = [...Map.groupBy(owners, (owner) => owner)].map(([owner, { length }]) => [owner, length])
    return [probeId, Object.fromEntries(byOwner)] as const
  })
  return new Map(counts)
}

export const total = (counts: ByCustomer = {}): number =>
  Object.values(counts).reduce((sum, count) => sum + count, 0)

/** `all` is the total, which is used until counts by customer are available. */
export const countFor = (customerId: string, all: number, counts: ByCustomer | undefined): number =>
  counts === undefined ? all : Object.keys(counts).length + Math.max(0, (counts[customerId] ?? 0) - 1)

/**
 * Server windows: the operator's maintenance across customers. Each customer gets an ordinary window with its
 * own monitors, so alerting, uptime and status pages need no special case, and reveal no other customer.
 */
import { secondMs } from '../../../common/durations.ts'
import { type Labels, labelPairs } from '../access/labels.ts'
import { several } from '../text/numbers.ts'

/** A monitor must match both. `server` is a host name in lower case, or an address. */
export type Selector = { labels: Labels; server: string | null }

/** Equal for selectors that mean the same. */
export const selectorKey = ({ labels, server }: Selector): string =>
  JSON.stringify([server, ...labelPairs(labels).map((pair) => pair.toLowerCase())])

/** `mx7.example with plan=gold, rack=4` */
export const selectorText = ({ labels, server }: Selector): string =>
  [server, labelPairs(labels).join(', ')].filter(Boolean).join(' with ')

export const coverageText = ({ monitors, customers }: { monitors: number; customers: number }): string =>
  `${several(monitors, 'monitor')} of ${several(customers, 'customer')}`

/** One customer's part of a server window. The ids are sorted. */
export type Share = { customer_id: string; monitor_ids: string[] }
export type StoredShare = Share & { id: string; version: number }

export type ShareChanges = {
  ended: StoredShare[]
  /** New windows, and the next versions of those in `ended` whose monitors have changed. */
  begun: StoredShare[]
  /** The monitors that enter or leave maintenance. */
  affected: Share[]
}

export function shareChanges(
  stored: readonly StoredShare[],
  wanted: readonly Share[],
  newId: () => string,
): ShareChanges {
  const storedOf = new Map(stored.map((share) => [share.customer_id, share]))
  const wantedOf = new Map(wanted.map((share) => [share.customer_id, share]))
  const changes: ShareChanges = { ended: [], begun: [], affected: [] }
  for (const customer_id of new Set([...storedOf.keys(), ...wantedOf.keys()])) {
    const before = storedOf.get(customer_id)
    const after = wantedOf.get(customer_id)
    const affected = new Set(before?.monitor_ids).symmetricDifference(new Set(after?.monitor_ids))
    if (affected.size === 0) continue
    changes.affected.push({ customer_id, monitor_ids: [...affected] })
    if (before) changes.ended.push(before)
    if (after)
      changes.begun.push({ ...after, id: before?.id ?? newId(), version: (before?.version ?? 0) + 1 })
  }
  return changes
}

/** Selecting reads all monitors, so a large installation spends at most a twentieth of its time on it. */
export const reviewDelayMs = (tookMs: number): number => Math.max(10 * secondMs, 20 * tookMs)

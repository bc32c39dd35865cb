import type { Hop } from '../../../common/wire/hops.ts'

/** `hops` is ordered oldest first, as the probe reports them. */
export function showHops(hops: readonly Hop[]) {
  return hops.map((hop, index) => {
    const beforeMs = hops.slice(0, index).findLast((earlier) => earlier.at !== null)?.at ?? null
    return {
      ...hop,
      at: hop.at === null ? null : new Date(hop.at).toISOString(),
      delay_ms: hop.at === null || beforeMs === null ? null : hop.at - beforeMs,
    }
  })
}

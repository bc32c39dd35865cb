/**
 * Groups probes into independent locations. Locations that share a region, a network (ASN), a return domain
 * or a relay can fail together for reasons unrelated to the customer, so they count as one independent
 * location.
 */

export type FailureDomain = {
  region: string
  asn: number | null
  return_domain: string
  /** The host through which the probe submits its test messages, if any. */
  relay?: string | null
}

export const shareFailureDomain = (a: FailureDomain, b: FailureDomain): boolean =>
  a.region === b.region ||
  (a.asn !== null && a.asn === b.asn) ||
  a.return_domain === b.return_domain ||
  (a.relay != null && a.relay === b.relay)

/** Groups locations transitively by shared failure domain. Returns each location's group number, in order. */
export function independentLocations(domains: readonly FailureDomain[]): number[] {
  const group = domains.map((_, index) => index)
  const rootOf = (index: number): number => {
    const parent = group[index] ?? index
    return parent === index ? index : rootOf(parent)
  }
  domains.forEach((a, i) => {
    domains.slice(0, i).forEach((b, j) => {
      if (shareFailureDomain(a, b)) group[rootOf(i)] = rootOf(j)
    })
  })
  return domains.map((_, index) => rootOf(index))
}

export const independentCount = (locations: readonly { domain: FailureDomain }[]): number =>
  new Set(independentLocations(locations.map(({ domain }) => domain))).size

/** The locations' regions, sorted and without duplicates. */
export const regionsOf = (locations: readonly { region: string }[]): string[] =>
  [...new Set(locations.map(({ region }) => region))].sort()

/**
 * What two vantages may share. Vantages that share a region, a network (ASN), a return-mail domain or a relay
 * fail together for reasons that are not the customer's, so they are one witness.
 */

export type FailureDomain = {
  region: string
  asn: number | null
  return_domain: string
  /** The host through which the probe submits its test messages, if any. */
  relay?: string | null
}

export const shareFate = (a: FailureDomain, b: FailureDomain): boolean =>
  a.region === b.region ||
  (a.asn !== null && a.asn === b.asn) ||
  a.return_domain === b.return_domain ||
  (a.relay != null && a.relay === b.relay)

/**
 * Groups vantages into witnesses. A vantage that shares something with one member belongs to the whole group.
 * Returns the number of its group for each vantage, in order.
 */
export function independentLocations(domains: readonly FailureDomain[]): number[] {
  const group = domains.map((_, index) => index)
  const rootOf = (index: number): number => {
    const parent = group[index] ?? index
    return parent === index ? index : rootOf(parent)
  }
  domains.forEach((a, i) => {
    domains.slice(0, i).forEach((b, j) => {
      if (shareFate(a, b)) group[rootOf(i)] = rootOf(j)
    })
  })
  return domains.map((_, index) => rootOf(index))
}

export const independentCount = (locations: readonly { domain: FailureDomain }[]): number =>
  new Set(independentLocations(locations.map(({ domain }) => domain))).size

import { isWithin } from '../../../../common/domains.ts'
import { withParents } from '../../domains/organization.ts'
import type { Place } from './facts.ts'

/** A free domain for the probe's inbox, below one that responders know. Null if none is named. */
export function suggestDomain(
  place: Place,
  others: readonly Place[],
  named: readonly string[],
): string | null {
  const taken = new Set(others.map(({ return_domain }) => return_domain))
  // A named domain that a probe uses as it is belongs to that probe, or to its mail provider.
  const parent = named.find((domain) => !taken.has(domain) && domain !== place.return_domain)
  if (parent === undefined) return null
  const labels = [place.region, place.name].flatMap(
    (text) =>
      text
        .toLowerCase()
        .match(/[a-z0-9]+/g)
        ?.join('-') ?? [],
  )
  return labels.map((label) => `${label}.${parent}`).find((domain) => !taken.has(domain)) ?? null
}

/** The domain to name so that responders also answer future probes beside this one. Never a registry's. */
export const parentToOffer = (domain: string, named: readonly string[]): string | null =>
  isWithin(domain, named) ? null : (withParents(domain)[1] ?? null)

import { getDomain } from 'tldts'

/** The registered domain of a host name, by the public suffix list. That includes registries like eu.org. */
export const organizationOf = (name: string): string =>
  getDomain(name, { extractHostname: false, allowPrivateDomains: true }) ?? name

/** The same without private registries, where anybody can get any number of names. */
export const registrantOf = (name: string): string => getDomain(name, { extractHostname: false }) ?? name

export const isInOrganization = (name: string, organization: string): boolean =>
  name === organization || (name.endsWith(organization) && name.at(-organization.length - 1) === '.')

/** The name and its parents within its organization, nearest first. */
export function withParents(name: string): string[] {
  const organization = organizationOf(name)
  const labels = name.split('.')
  return labels
    .map((_, index) => labels.slice(index).join('.'))
    .filter((one) => isInOrganization(one, organization))
}

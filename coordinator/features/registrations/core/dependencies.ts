/** The registered domains that a mail domain depends on. */
import { organizationOf, registrantOf } from '../../../core/domains/organization.ts'
import type { Dependency } from './registration.ts'

/** As many as the other checks cover. */
const mxHostsMax = 10

/** Large providers give out addresses at these, and renew them. */
const providerDomains = new Set([
  'aol.com',
  'fastmail.com',
  'gmail.com',
  'gmx.com',
  'gmx.net',
  'googlemail.com',
  'hotmail.com',
  'icloud.com',
  'live.com',
  'mailbox.org',
  'me.com',
  'onmicrosoft.com',
  'outlook.com',
  'proton.me',
  'protonmail.com',
  'yahoo.com',
  'zohomail.com',
])

/** `mx` has values like `10 mx.acme.example`. All names are in their ASCII form. */
export function dependenciesOf(domain: string, mx: readonly string[]): Dependency[] {
  const hosts = mx
    .toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
    .flatMap(
      (value) => /^\d+ ((?:[\w-]{1,63}\.)+[a-z][a-z\d-]{1,62})\.?$/.exec(value.toLowerCase())?.[1] ?? [],
    )
    .slice(0, mxHostsMax)
  const names = new Set([domain, ...hosts].map(registrantOf))
  // acme.eu.org depends on eu.org, which is not its own.
  return [...names].map((name) => ({
    name,
    is_own: name === organizationOf(domain) && !providerDomains.has(name),
  }))
}

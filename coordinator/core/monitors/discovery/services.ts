/** What the proposals of servers and of delivery tests both need to know about a discovered service. */

import { isVerified } from '../../../../common/dialogue/tls-policy.ts'
import { isoTime } from '../../../../common/durations.ts'
import type { DiscoveredService } from '../../../../common/wire/discovery.ts'
import { inUnicode } from '../../text/international-domains.ts'
import { isAtGoogle, isAtMicrosoft } from '../quotas/providers.ts'
import type { Proposal } from './proposal.ts'

export const answers = ({ state }: DiscoveredService): boolean => state === 'ok' || state === 'untrusted'

const nameLengthMax = 120

/** A host name may be longer than a monitor's name. */
export const nameOf = (title: string, what: string): string =>
  [...`${title} ${inUnicode(what)}`].slice(0, nameLengthMax).join('')

export const serverOf = ({ host, port, tls }: DiscoveredService) => ({ host, port, tls })

/** Nothing shows that such a server is the user's: the name may be a wildcard that leads to a stranger. */
export const isUnprovenGuess = ({ state, sources }: DiscoveredService): boolean =>
  state === 'untrusted' && sources.includes('guess')

export const takesPassword = (service: DiscoveredService): boolean =>
  service.role !== 'mx' && isVerified(service) && !isUnprovenGuess(service)

/** `field`: where the server is in the proposed monitor. */
export function untrustedAt(field: string, service: DiscoveredService): Proposal['untrusted'] {
  const { host, port, state, reason = '', certificate: found } = service
  if (state !== 'untrusted') return []
  const certificate = found && {
    subject: found.subject,
    issuer: found.issuer,
    valid_until: isoTime(found.valid_until),
    sha256: found.sha256,
    pem: found.pem ?? null,
  }
  return [{ field: `${field}.ca`, host, port, reason, certificate: certificate ?? null }]
}

/** Checks the host, because a domain whose MX is at Microsoft may still keep mailboxes on its own server. */
export const needsOAuth = ({ role, host }: DiscoveredService): boolean =>
  role !== 'mx' && isAtMicrosoft({ address: '', hosts: [host] })

export const needsAppPassword = ({ role, host }: DiscoveredService): boolean =>
  role !== 'mx' && isAtGoogle({ address: '', hosts: [host] })

export const loginAt = (field: string, { host, port, state }: DiscoveredService) => ({
  field,
  host,
  port,
  verified: state !== 'untrusted',
})

/** The best responding server with one of these roles. Earlier roles win a tie. */
export function bestOf(all: readonly DiscoveredService[], ...roles: DiscoveredService['role'][]) {
  const rank = (service: DiscoveredService) =>
    (service.state === 'ok' ? 0 : 2) + Number(!takesPassword(service))
  return roles
    .flatMap((role) => all.filter((service) => service.role === role && answers(service)))
    .toSorted((a, b) => rank(a) - rank(b))[0]
}

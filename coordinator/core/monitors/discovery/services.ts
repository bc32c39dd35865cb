/** What the proposals of servers and of delivery tests both need to know about a discovered service. */
import type { DiscoveredService } from '../../../../common/wire/discovery.ts'
import { inUnicode } from '../../text/international-domains.ts'
import { isAtGoogle, isAtMicrosoft } from '../quotas/providers.ts'

export const answers = ({ state }: DiscoveredService): boolean => state === 'ok' || state === 'untrusted'

const nameLengthMax = 120

/** A host name may be longer than a monitor's name. */
export const nameOf = (title: string, what: string): string =>
  [...`${title} ${inUnicode(what)}`].slice(0, nameLengthMax).join('')

export const serverOf = ({ host, port, tls, state }: DiscoveredService) => ({
  host,
  port,
  tls,
  ...(state === 'untrusted' && { verify_tls: false }),
})

export const takesPassword = ({ role, tls }: DiscoveredService): boolean =>
  role !== 'mx' && (tls === 'implicit' || tls === 'starttls')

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

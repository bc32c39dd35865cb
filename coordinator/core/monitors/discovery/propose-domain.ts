/** The check that follows a domain's MX records. */
import type { DiscoveredService } from '../../../../common/wire/discovery.ts'
import type { FleetProbe } from './fleet.ts'
import type { Proposal } from './proposal.ts'
import { answers, nameOf } from './services.ts'

/**
 * Whether to connect is decided here, once, and stored with the monitor. A probe that decided it for each
 * test would take a long outage for a blocked port, and report the domain as up.
 */
export function proposeDomainCheck(
  subject: string,
  ofServers: readonly Proposal[],
  services: readonly DiscoveredService[],
  fleet: readonly FleetProbe[],
): Proposal | undefined {
  const mx = services.filter(({ role }) => role === 'mx')
  const ofMx = ofServers.filter(({ role }) => role === 'mx')
  const best = ofMx.find(({ status }) => status === 'ok') ?? ofMx[0]
  if (best === undefined || fleet.length === 0) return undefined
  const domain = subject.slice(subject.lastIndexOf('@') + 1)
  const isImplicit = best.sources.includes('implicit_mx')
  // Nearly every domain without mail has the address of a web server.
  if (isImplicit && !services.some(answers)) return undefined
  const isSilent =
    mx.some(({ state }) => state === 'timeout') && !mx.some(({ state }) => ['ok', 'refused'].includes(state))
  const dns_only = isSilent && !fleet.some(({ port_25_open }) => port_25_open)
  const target = {
    domain,
    port: 25,
    tls: 'opportunistic',
    ...(dns_only && { dns_only }),
    ...(isImplicit && { implicit_mx: true }),
  }
  const status = dns_only ? 'ok' : best.status
  const follows = 'Fails if the MX records vanish or no server answers, and follows a change of provider.'
  return {
    role: 'domain',
    monitor: { name: nameOf(dns_only ? 'DNS of' : 'Mail servers of', domain), kind: 'smtp', target },
    recommended: status === 'ok',
    status,
    needs: [],
    detail: dns_only ? withoutPort25 : status === 'ok' ? follows : best.detail,
    sources: best.sources,
    logins: [],
    untrusted: [],
  }
}

const withoutPort25 =
  'Checks DNS only, because port 25 seems to be blocked for the probe. Fails if the MX records vanish, but ' +
  'not if the servers stop answering.'

/** The I/O of one run of the domain checks. Every connection goes to an address that the policy allows. */
import { createDnsClient, type DnsClient } from '../../../common/dns/client.ts'
import type { Proxies } from '../../../common/http/proxies.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { AddressPolicy } from '../../../common/smtp/address-policy.ts'
import { smtpPort } from '../../../common/smtp/mx.ts'
import type { Host } from './mail-hosts.ts'
import { fetchPolicy } from './mta-sts-fetch.ts'
import { type Visit, type VisitOptions, visitHost } from './starttls.ts'
import type { Verdict } from './verdict.ts'

export type DomainCheckOptions = {
  runtime: Runtime
  /** Empty means the system's. */
  dnsServers: readonly string[]
  policy: AddressPolicy
  proxies: Proxies
  heloName?: string | undefined
  port25Blocked: boolean
  signal: AbortSignal
}

export type DomainNetwork = {
  dns: DnsClient
  /** Has a separate lookup budget, which the domain's records cannot exhaust. */
  blocklistDns: DnsClient
  fetchPolicy(url: URL): Promise<string | Verdict>
  /** Connects once to each host, however many checks ask. */
  visit(host: Host): Promise<Visit[]>
}

/** More than the checks need within their own limits. */
const lookupsMax = 150

/** `smtp` is for automated tests, which can neither listen on port 25 nor get a public certificate. */
export function createNetwork(
  options: DomainCheckOptions,
  smtp: Pick<VisitOptions, 'port' | 'ca'> = { port: smtpPort },
): DomainNetwork {
  const { runtime, dnsServers: servers, signal } = options
  const createClient = () => createDnsClient({ runtime, servers, signal, lookupsMax })
  const dns = createClient()
  const visits = new Map<string, Promise<Visit[]>>()
  return {
    dns,
    blocklistDns: createClient(),
    fetchPolicy: (url) => fetchPolicy(url, { ...options, dns }),
    visit(host) {
      const visit = visits.get(host.name) ?? visitHost(host, { ...options, ...smtp })
      visits.set(host.name, visit)
      return visit
    },
  }
}

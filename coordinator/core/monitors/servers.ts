/** Identifies the server of an outage. Incidents at the same server most likely have the same cause. */
import { isWithin } from '../../../common/domains.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import { providerDomains } from './quotas/providers.ts'

/** `port`: of the target, if it names one. `domain_mx`: the MX records of its domain, as `10 mx.example`. */
export type Contacted = Pick<ResultDetail, 'mx' | 'address' | 'relay'> & {
  port: number | null
  domain_mx?: string[] | null
}
export type Server = { server: string | null; server_name: string | null }

/** For relayed tests: the probe contacts only its relay, which delivers to the preferred MX. */
const preferredMx = (records: readonly string[]): string | undefined =>
  records
    .map((record) => record.split(' '))
    .toSorted(
      ([a, aHost = ''], [b, bHost = '']) => Number(a) - Number(b) || aHost.localeCompare(bHost),
    )[0]?.[1]

/**
 * Servers are identified by address, because each customer of a hosting company may have its own name for the
 * same machine. A large provider counts as one server, and each loopback port as a separate one.
 */
function serverOfTest({ mx, address, relay, port, domain_mx }: Contacted): Server {
  const host =
    (relay === undefined ? mx : preferredMx(domain_mx ?? []))?.toLowerCase().replace(/\.$/, '') || null
  const provider = providerDomains.find((domain) => isWithin(host ?? '', [domain]))
  if (provider !== undefined || relay !== undefined)
    return { server: provider ?? host, server_name: provider ?? host }
  const isLoopback = address === '::1' || address?.startsWith('127.')
  return {
    server: isLoopback ? `${address} port ${port ?? 25}` : (address ?? null),
    server_name: host === address || host === 'localhost' ? null : host,
  }
}

/** Null if the failed tests reached no server, as after a DNS failure. Locations may differ. */
export function serverOf(failedTests: readonly Contacted[]): Server {
  const servers = failedTests
    .map(serverOfTest)
    .filter((one): one is Server & { server: string } => one.server !== null)
  const isIpv6 = ({ server }: { server: string }) => Number(server.includes(':'))
  const [first] = servers.toSorted((a, b) => isIpv6(a) - isIpv6(b) || a.server.localeCompare(b.server))
  return first ?? { server: null, server_name: null }
}

/** Which server an outage is at. Incidents at the same one most likely have the same cause. */
import { isWithin } from '../../common/domains.ts'
import type { ResultDetail } from '../../common/wire/results.ts'
import { providerDomains } from './quotas/providers.ts'

/** `port`: of the target, if it names one. */
export type Contacted = Pick<ResultDetail, 'mx' | 'address' | 'relay'> & { port: number | null }

/**
 * By address, because each customer of a hosting company may have a name of its own for the same machine. A
 * large provider is one server, and what runs on loopback are several.
 */
function serverOfTest({ mx, address, relay, port }: Contacted): string | undefined {
  // The probe spoke to its relay, which says nothing about the customer's server.
  if (relay !== undefined) return undefined
  const provider = providerDomains.find((domain) => isWithin(mx?.toLowerCase() ?? '', [domain]))
  const isLoopback = address === '::1' || address?.startsWith('127.')
  return provider ?? (isLoopback ? `${address} port ${port ?? 25}` : address)
}

/** Null if the failed tests reached none, as after a DNS failure. Locations may have tried different ones. */
export function serverOf(failedTests: readonly Contacted[]): string | null {
  const servers = failedTests.flatMap((test) => serverOfTest(test) ?? [])
  const isIpv6 = (server: string) => Number(server.includes(':'))
  return servers.toSorted((a, b) => isIpv6(a) - isIpv6(b) || a.localeCompare(b))[0] ?? null
}

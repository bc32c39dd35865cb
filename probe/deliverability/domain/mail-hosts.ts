/** A domain's mail hosts and their addresses, shared by the MX, MTA-STS and DANE checks. */
import type { DnsClient } from '../../../common/dns/client.ts'
import type { FailedAnswer, Mx } from '../../../common/dns/records.ts'
import { mailHostsMax } from '../../../common/smtp/mx.ts'

export type Host = {
  name: string
  /** The end of its CNAME chain. */
  canonicalName: string
  /** IPv4 first. */
  addresses: string[]
  /** The addresses were validated with DNSSEC. */
  secure: boolean
  /** Set if no address was found because the lookup failed. */
  failure?: FailedAnswer
}

export async function findHost(name: string, dns: DnsClient): Promise<Host> {
  const answers = await Promise.all([dns.ask(name, 'A'), dns.ask(name, 'AAAA')])
  const found = answers.flatMap((answer) => (answer.status === 'found' ? [answer] : []))
  const failure = found.length > 0 ? undefined : answers.find((answer) => answer.status === 'failed')
  return {
    name,
    canonicalName: found[0]?.canonicalName ?? name,
    addresses: found.flatMap(({ records }) => records.toSorted()),
    secure: found.length > 0 && found.every(({ secure }) => secure),
    ...(failure && { failure }),
  }
}

/** Sorted by priority, in a stable order. Without MX records the domain is its own host (RFC 5321 §5.1). */
export function findMailHosts(domain: string, records: readonly Mx[], dns: DnsClient): Promise<Host[]> {
  const names = records
    .toSorted((a, b) => a.priority - b.priority || (a.exchange < b.exchange ? -1 : 1))
    .map(({ exchange }) => exchange)
    .filter((name) => name !== '')
  const chosen = records.length === 0 ? [domain] : [...new Set(names)].slice(0, mailHostsMax)
  return Promise.all(chosen.map((name) => findHost(name, dns)))
}

export const hasNoAddress = ({ addresses, failure }: Host): boolean =>
  addresses.length === 0 && failure === undefined

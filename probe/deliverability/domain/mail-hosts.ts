/** The hosts that take a domain's mail, with their addresses. The MX, MTA-STS and DANE checks share them. */
import type { DnsClient } from '../../../common/dns/client.ts'
import type { FailedAnswer, Mx } from '../../../common/dns/records.ts'
import { mailHostsMax } from '../../../common/smtp/mx.ts'

export type Host = {
  name: string
  /** Where its aliases end. */
  canonicalName: string
  /** IPv4 first. */
  addresses: string[]
  /** The addresses were validated with DNSSEC. */
  secure: boolean
  /** No address was found, but DNS did not say that there is none. */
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

/** Best first, in a stable order. Without MX records the domain itself takes its mail (RFC 5321 §5.1). */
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

/** Forward-confirmed reverse DNS of a sending address (RFC 8601 §3). */

import { isIPv6 } from 'node:net'
import type { DnsClient } from '../../../common/dns/client.ts'
import { ipv6Groups } from '../../../common/smtp/address-policy.ts'
import { lookupFailed } from '../domain/verdict.ts'
import { absent, bad, good, unknown, type Verdict } from './result.ts'

/** `name` resolves back to the address only if the verdict is good. */
export type ReverseOutcome = { verdict: Verdict; name: string | null }

const namesMax = 10

export async function checkReverseDns(address: string, dns: DnsClient): Promise<ReverseOutcome> {
  const pointers = await dns.ask(reverseNameOf(address), 'PTR')
  if (pointers.status === 'failed')
    return { verdict: lookupFailed('reverse DNS', address, pointers), name: null }
  const names = pointers.records.toSorted().slice(0, namesMax)
  const [first] = names
  if (first === undefined)
    return { verdict: absent('reverse_dns_missing', `${address} has no PTR record.`), name: null }

  const answers = await Promise.all(names.map((name) => dns.ask(name, isIPv6(address) ? 'AAAA' : 'A')))
  const isOurs = (other: string) => reverseNameOf(other) === reverseNameOf(address)
  const name = names[answers.findIndex((answer) => answer.status === 'found' && answer.records.some(isOurs))]
  if (name !== undefined)
    return { verdict: good(`${address} has the name ${name}, which resolves back to it.`), name }
  const failure = answers.find((answer) => answer.status === 'failed')
  if (failure !== undefined)
    return { verdict: lookupFailed('address', `the name of ${address}`, failure), name: first }
  const verdict =
    pointers.records.length > namesMax
      ? unknown(`${address} has the name ${first}, whose address could not be looked up.`)
      : bad('reverse_dns_mismatch', `${address} has the name ${first}, which does not resolve back to it.`)
  return { verdict, name: first }
}

function reverseNameOf(address: string): string {
  if (!isIPv6(address)) return `${address.split('.').reverse().join('.')}.in-addr.arpa`
  const nibbles = ipv6Groups(address).flatMap((group) => [...group.toString(16).padStart(4, '0')])
  return `${nibbles.reverse().join('.')}.ip6.arpa`
}

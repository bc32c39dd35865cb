/** Forward-confirmed reverse DNS (RFC 8601 §3). */
import { isIPv6 } from 'node:net'
import { ipv6Groups } from '../smtp/address-policy.ts'
import type { DnsClient } from './client.ts'
import type { FailedAnswer } from './records.ts'

/** `name` resolves back to the address only if it is `confirmed`. `too_many`: not all names were tried. */
export type ReverseName =
  | { status: 'confirmed' | 'mismatch' | 'too_many'; name: string }
  | { status: 'missing'; name: null }
  | { status: 'failed'; name: string | null; failure: FailedAnswer }

const namesMax = 10

export async function lookUpReverse(address: string, dns: DnsClient): Promise<ReverseName> {
  const pointers = await dns.ask(reverseNameOf(address), 'PTR')
  if (pointers.status === 'failed') return { status: 'failed', name: null, failure: pointers }
  const names = pointers.records.toSorted().slice(0, namesMax)
  const [first] = names
  if (first === undefined) return { status: 'missing', name: null }

  const answers = await Promise.all(names.map((name) => dns.ask(name, isIPv6(address) ? 'AAAA' : 'A')))
  const isOurs = (other: string) => reverseNameOf(other) === reverseNameOf(address)
  const name = names[answers.findIndex((answer) => answer.status === 'found' && answer.records.some(isOurs))]
  if (name !== undefined) return { status: 'confirmed', name }
  const failure = answers.find((answer) => answer.status === 'failed')
  if (failure !== undefined) return { status: 'failed', name: first, failure }
  return { status: pointers.records.length > namesMax ? 'too_many' : 'mismatch', name: first }
}

function reverseNameOf(address: string): string {
  if (!isIPv6(address)) return `${address.split('.').reverse().join('.')}.in-addr.arpa`
  const nibbles = ipv6Groups(address).flatMap((group) => [...group.toString(16).padStart(4, '0')])
  return `${nibbles.reverse().join('.')}.ip6.arpa`
}

/** The verdict on the reverse DNS name of a sending address. */

import type { DnsClient } from '../../../common/dns/client.ts'
import { lookUpReverse, type ReverseName } from '../../../common/dns/reverse.ts'
import { lookupFailed } from '../domain/verdict.ts'
import { absent, bad, good, unknown, type Verdict } from './result.ts'

/** `name` resolves back to the address only if the verdict is good. */
export type ReverseOutcome = { verdict: Verdict; name: string | null }

export async function checkReverseDns(address: string, dns: DnsClient): Promise<ReverseOutcome> {
  const found = await lookUpReverse(address, dns)
  return { verdict: verdictOf(address, found), name: found.name }
}

function verdictOf(address: string, found: ReverseName): Verdict {
  const hasName = `${address} has the name ${found.name}`
  switch (found.status) {
    case 'confirmed':
      return good(`${hasName}, which resolves back to it.`)
    case 'missing':
      return absent('reverse_dns_missing', `${address} has no PTR record.`)
    case 'mismatch':
      return bad('reverse_dns_mismatch', `${hasName}, which does not resolve back to it.`)
    case 'too_many':
      return unknown(`${hasName}, whose address could not be looked up.`)
    case 'failed':
      return found.name === null
        ? lookupFailed('reverse DNS', address, found.failure)
        : lookupFailed('address', `the name of ${address}`, found.failure)
  }
}

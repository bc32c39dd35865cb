/** Our DNS client in the shape of Node's `resolve`, which mailauth expects. */
import type { DnsClient } from './client.ts'
import type { DnsFailure, RecordType } from './records.ts'

/** mailauth declares only strings, but reads MX records as objects, as Node gives them. */
export type MailauthResolver = (name: string, type: string) => Promise<string[] | string[][]>

const types: readonly string[] = ['A', 'AAAA', 'CNAME', 'PTR', 'TXT', 'MX'] satisfies RecordType[]

const failureCodes: Record<DnsFailure, string> = {
  servfail: 'ESERVFAIL',
  refused: 'EREFUSED',
  timeout: 'ETIMEOUT',
  unreachable: 'ECONNREFUSED',
  malformed: 'EBADRESP',
  budget: 'ECANCELLED',
  aborted: 'ECANCELLED',
}

const dnsError = (code: string): Error => Object.assign(new Error(`DNS look-up failed (${code})`), { code })

/** Only ENOTFOUND and ENODATA mean "no record" to mailauth. Every other code gives `temperror`. */
export const mailauthResolver =
  (dns: DnsClient): MailauthResolver =>
  async (name, type) => {
    if (!types.includes(type)) throw dnsError('ENOTIMP')
    const answer = await dns.ask(name, type as RecordType)
    if (answer.status === 'failed') throw dnsError(failureCodes[answer.reason])
    if (answer.status !== 'found') throw dnsError(answer.status === 'no_name' ? 'ENOTFOUND' : 'ENODATA')
    const records = answer.records as string[]
    return type === 'TXT' ? records.map((text) => [text]) : records
  }

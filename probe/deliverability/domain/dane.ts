/** Whether senders that check DANE can deliver to the domain's MX hosts (RFC 7672). */

import type { DnsClient } from '../../../common/dns/client.ts'
import type { Tlsa } from '../../../common/dns/records.ts'
import { askValidated, type DnsContext } from './dnssec.ts'
import type { Host } from './mail-hosts.ts'
import type { DomainNetwork } from './network.ts'
import { recordOf } from './records.ts'
import { evaluateVisits, type TlsSession, visitedHostsMax } from './starttls.ts'
import { formatTlsa, isUsable, matchTlsa, type Presented, recommendedTlsa, usedRecords } from './tlsa.ts'
import {
  absent,
  bad,
  excused,
  good,
  lookupFailed,
  outcome,
  quoted,
  unknown,
  type Verdict,
  type VerdictWithRecords,
  withRemarks,
  worstVerdict,
} from './verdict.ts'

/** `domains`: the domain, and the end of its CNAME chain. */
type Context = DnsContext & Pick<DomainNetwork, 'visit'> & { domains: string[] }

/** Each record may cost several signature checks. Real hosts have only a handful. */
const recordsMax = 32

/** Call only if the resolver validates DNSSEC. */
export async function checkDane(hosts: readonly Host[], context: Context): Promise<VerdictWithRecords> {
  const outcomes = await Promise.all(hosts.slice(0, visitedHostsMax).map((host) => checkHost(host, context)))
  const verdict =
    worstVerdict(outcomes.map(({ verdict }) => verdict)) ?? absent('dane_missing', 'There is no MX host.')
  return outcome(verdict, ...outcomes.flatMap(({ records }) => records))
}

async function checkHost(host: Host, context: Context): Promise<VerdictWithRecords> {
  if (host.failure !== undefined) return outcome(excused(lookupFailed('address', host.name, host.failure)))
  let result = outcome(absent('dane_missing', `The zone of ${host.name} is not signed.`))
  for (const name of await baseDomains(host, context.dns)) {
    result = await checkBase({ ...host, name }, context)
    if (result.verdict.status !== 'absent') break
  }
  return result
}

/**
 * Where to look for TLSA records, in order (§2.2.2). Senders skip unsigned zones, whose name servers often
 * mishandle such queries.
 */
async function baseDomains({ name, canonicalName, secure }: Host, dns: DnsClient): Promise<string[]> {
  if (secure) return [...new Set([canonicalName, name])]
  if (canonicalName === name) return []
  const alias = await dns.ask(name, 'CNAME')
  return alias.status === 'failed' || alias.secure ? [name] : []
}

/** `host.name` is the base domain, which senders also use for SNI (§8.1). */
async function checkBase(host: Host, context: Context): Promise<VerdictWithRecords> {
  const name = `_25._tcp.${host.name}`
  const { answer, isBogus } = await askValidated(name, 'TLSA', context)
  if (isBogus) return outcome(bad('dane_bogus', `The TLSA answer for ${name} has no valid DNSSEC signature.`))
  if (answer.status === 'failed') return outcome(lookupFailed('TLSA', name, answer, 'dane_lookup_failing'))
  const { records, secure } = answer
  const record = recordOf('tlsa', name, records.map(formatTlsa))
  if (records.length === 0 || !secure)
    return outcome(absent('dane_missing', `There is no signed TLSA record at ${name}.`), record)
  if (records.length > recordsMax)
    return outcome(unknown(`${name} has more than ${recordsMax} TLSA records, and was not checked.`), record)
  const expected = { names: [host.name, ...context.domains], nowMs: context.runtime.wallMs() }
  const visits = await context.visit(host)
  return outcome(
    evaluateVisits(visits, 'dane_no_tls', (session) => evaluate(name, records, { ...session, ...expected })),
    record,
  )
}

function evaluate(name: string, records: readonly Tlsa[], presented: Presented & TlsSession): Verdict {
  const used = usedRecords(records)
  if (used.length === 0)
    return bad('dane_unusable', `No TLSA record at ${name} has the usage 2 or 3 and valid parameters.`)
  const { chain, server } = presented
  const matches = used.map((record) => matchTlsa(record, presented))
  const ignored = records
    .filter((record) => !isUsable(record))
    .map((record) => `Senders cannot use the TLSA record ${quoted(formatTlsa(record))}.`)
  if (matches.includes('match'))
    return withRemarks(good(`The certificate of ${server} matches a TLSA record.`), ignored)
  const anchored = `The certificate of ${server} comes from the trust anchor at ${name}, but`
  if (matches.includes('expired')) return bad('dane_certificate', `${anchored} is expired or not yet valid.`)
  if (matches.includes('wrong_name')) return bad('dane_certificate', `${anchored} is for another name.`)
  if (records.some((record) => isUsable(record) && matchTlsa(record, presented) === 'match'))
    return bad(
      'dane_mismatch',
      `No SHA-512 record at ${name} matches ${server}. Beside one, senders ignore SHA-256 records.`,
    )
  const needed = chain[0] === undefined ? '' : ` A matching record is "${recommendedTlsa(chain[0])}".`
  return bad('dane_mismatch', `No TLSA record at ${name} matches the certificate of ${server}.${needed}`)
}

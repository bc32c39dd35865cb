/** Whether senders that check DANE can deliver to the domain's MX hosts (RFC 7672). */
import type { DnsClient } from '../../../common/dns/client.ts'
import type { Tlsa } from '../../../common/dns/records.ts'
import type { Host } from './mail-hosts.ts'
import type { DomainNetwork } from './network.ts'
import { recordOf } from './records.ts'
import { type Visit, visitedHostsMax } from './starttls.ts'
import { formatTlsa, isUsable, matchTlsa, recommendedTlsa } from './tlsa.ts'
import {
  absent,
  bad,
  good,
  lookupFailed,
  type Outcome,
  outcome,
  unknown,
  type Verdict,
  worstVerdict,
} from './verdict.ts'

type Context = { domain: string; network: DomainNetwork; nowMs: number }

/** Each record may cost several signature checks. Real hosts have only a handful. */
const recordsMax = 32

/** Call only if the domain's MX answer was validated with DNSSEC. */
export async function checkDane(hosts: readonly Host[], context: Context): Promise<Outcome> {
  const outcomes = await Promise.all(hosts.slice(0, visitedHostsMax).map((host) => checkHost(host, context)))
  const verdicts = outcomes.map(({ verdict }) => verdict)
  // A host with unusable records still receives mail, so it must not hide a host that receives none.
  const rejecting = verdicts.filter(({ status, code }) => status === 'bad' && code !== 'dane_unusable')
  const verdict =
    worstVerdict(rejecting) ?? worstVerdict(verdicts) ?? absent('dane_missing', 'There is no MX host.')
  return outcome(verdict, ...outcomes.flatMap(({ records }) => records))
}

async function checkHost(host: Host, context: Context): Promise<Outcome> {
  if (host.failure !== undefined) return outcome(lookupFailed('address', host.name, host.failure))
  // §2.2.2: senders skip the lookup, since name servers of unsigned zones often mishandle TLSA queries.
  if (!host.secure) return outcome(absent('dane_missing', `The zone of ${host.name} is not signed.`))
  const { name, answer } = await findTlsa(host, context.network.dns)
  if (answer.status === 'failed') return outcome(lookupFailed('TLSA', name, answer))
  const { records, secure } = answer
  const record = recordOf('tlsa', name, records.map(formatTlsa))
  if (records.length === 0 || !secure)
    return outcome(absent('dane_missing', `There is no signed TLSA record at ${name}.`), record)
  if (records.length > recordsMax)
    return outcome(unknown(`${name} has more than ${recordsMax} TLSA records, and was not checked.`), record)
  return outcome(evaluate(host, name, records, await context.network.visit(host), context), record)
}

/** §2.2.3: for an alias, the canonical name is tried first. */
async function findTlsa({ name, canonicalName }: Host, dns: DnsClient) {
  const ask = async (base: string) => {
    const name = `_25._tcp.${base}`
    return { name, answer: await dns.ask(name, 'TLSA') }
  }
  const first = await ask(canonicalName)
  const { answer } = first
  return answer.status === 'failed' || (answer.status === 'found' && answer.secure) ? first : await ask(name)
}

function evaluate(
  host: Host,
  name: string,
  records: readonly Tlsa[],
  visit: Visit,
  context: Context,
): Verdict {
  if (visit.kind !== 'tls')
    return visit.kind === 'plain' ? bad('dane_no_tls', visit.detail) : unknown(visit.detail)
  const usable = records.filter(isUsable)
  if (usable.length === 0)
    return bad('dane_unusable', `No TLSA record at ${name} has the usage 2 or 3 and valid parameters.`)
  const { chain } = visit
  const presented = { chain, names: [host.name, host.canonicalName, context.domain], nowMs: context.nowMs }
  const matches = usable.map((record) => matchTlsa(record, presented))
  if (matches.includes('match')) return good(`The certificate of ${host.name} matches a TLSA record.`)
  const anchored = `The certificate of ${host.name} comes from the trust anchor at ${name}, but`
  if (matches.includes('expired')) return bad('dane_certificate', `${anchored} is expired or not yet valid.`)
  if (matches.includes('wrong_name')) return bad('dane_certificate', `${anchored} is for another name.`)
  const needed = chain[0] === undefined ? '' : ` A matching record is "${recommendedTlsa(chain[0])}".`
  return bad('dane_mismatch', `No TLSA record at ${name} matches the certificate of ${host.name}.${needed}`)
}

/** Runs all checks of what a domain publishes, and of its sending addresses. */

import { setMaxListeners } from 'node:events'
import type { CheckName } from '../../../common/deliverability/checks.ts'
import { domainCheckLimits as limits } from '../../../common/deliverability/limits.ts'
import { problemOf } from '../../../common/deliverability/problems.ts'
import { normalName } from '../../../common/dns/records.ts'
import { isWithin } from '../../../common/domains.ts'
import type {
  CheckResult,
  DomainCheckRequest,
  DomainCheckResults,
} from '../../../common/wire/deliverability.ts'
import { checkBlocklist } from './blocklist.ts'
import { checkDane } from './dane.ts'
import { checkDkimKey } from './dkim.ts'
import { checkDmarc } from './dmarc.ts'
import { checkDnssec, type DnssecOutcome } from './dnssec.ts'
import { findMailHosts, hasNoAddress } from './mail-hosts.ts'
import { checkMtaSts } from './mta-sts.ts'
import { checkMx } from './mx.ts'
import { createNetwork, type DomainCheckOptions, type DomainNetwork } from './network.ts'
import { ascii, nameCharsMax, recordOf } from './records.ts'
import { checkSpf } from './spf.ts'
import { checkTlsRpt } from './tls-rpt.ts'
import {
  absent,
  excused,
  lookupFailed,
  outcome,
  unknown,
  type Verdict,
  type VerdictWithRecords,
} from './verdict.ts'

export type { DomainCheckOptions }

type Checked = VerdictWithRecords & { check: CheckName; subject: string }
type Context = DomainCheckOptions & DomainNetwork
type OwnOutcomes = Record<'mx' | 'spf' | 'dmarc' | 'mta_sts' | 'tls_rpt' | 'dane', VerdictWithRecords>

/** Time reserved after I/O is aborted, for the checks to report what is unfinished. */
const wrapUpMs = 1000

/** Never rejects. What is unfinished at the time limit, or when `signal` aborts, is `unknown`. */
export async function checkDomain(
  request: DomainCheckRequest,
  options: DomainCheckOptions,
  connect: (options: DomainCheckOptions) => DomainNetwork = createNetwork,
): Promise<DomainCheckResults> {
  const deadline = new AbortController()
  const cancel = options.runtime.setTimer(limits.ms - wrapUpMs, () => deadline.abort())
  const bounded = { ...options, signal: AbortSignal.any([options.signal, deadline.signal]) }
  setMaxListeners(0, bounded.signal)
  const context = { ...bounded, ...connect(bounded) }
  const parts = await Promise.all([
    request.customer_id === null ? [] : checkPublished(request, context),
    checkBlocklists(request, context),
  ]).finally(cancel)
  const checked = distinct(parts.flat(), ({ check, subject }) => `${check} ${subject}`)
  const records = distinct(
    checked.flatMap(({ records }) => records),
    ({ kind, name }) => `${kind} ${name}`,
  )
  return {
    domain_id: request.domain_id,
    results: checked.slice(0, limits.results).map(resultOf),
    records: records.slice(0, limits.records),
  }
}

async function checkPublished(request: DomainCheckRequest, context: Context): Promise<Checked[]> {
  const domain = normalName(request.domain)
  const dnssec = await checkDnssec(domain, context)
  const checkKey = async ({ selector, domain: signer }: DomainCheckRequest['selectors'][number]) => {
    const name = normalName(`${selector}._domainkey.${signer}`)
    const isHidden = dnssec.verdict.status === 'bad' && isWithin(name, [domain])
    const result = isHidden ? behindBrokenDnssec(domain) : await safely(checkDkimKey(name, context.dns))
    return checked('dkim', result, name)
  }
  const [own, keys] = await Promise.all([
    checkOwnRecords(domain, dnssec, context),
    Promise.all(request.selectors.slice(0, limits.selectors).map(checkKey)),
  ])
  const all = [
    checked('dnssec', outcome(dnssec.verdict)),
    ...(['mx', 'spf'] as const).map((check) => checked(check, own[check])),
    ...keys,
    ...(['dmarc', 'mta_sts', 'tls_rpt', 'dane'] as const).map((check) => checked(check, own[check])),
  ]
  if (dnssec.mx.status !== 'failed') return all
  // A zone that does not answer is one problem, which the MX check reports.
  return all.map((one) =>
    one.check === 'mx' && dnssec.resolverWorks ? one : { ...one, verdict: excused(one.verdict) },
  )
}

async function checkOwnRecords(
  domain: string,
  dnssec: DnssecOutcome,
  context: Context,
): Promise<OwnOutcomes> {
  if (dnssec.verdict.status === 'bad') {
    const hidden = behindBrokenDnssec(domain)
    return { mx: hidden, spf: hidden, dmarc: hidden, mta_sts: hidden, tls_rpt: hidden, dane: hidden }
  }
  if (dnssec.mx.status === 'no_name') return missingDomain(domain)
  const [spf, dmarc, tls_rpt, delivery] = await Promise.all([
    safely(checkSpf(domain, context.dns)),
    safely(checkDmarc(domain, context.dns)),
    safely(checkTlsRpt(domain, context.dns)),
    checkDelivery(domain, dnssec, context),
  ])
  return { spf, dmarc, tls_rpt, ...delivery }
}

async function checkDelivery(domain: string, { mx, verdict: dnssec }: DnssecOutcome, network: Context) {
  if (mx.status === 'failed') {
    const failure = lookupFailed('MX', domain, mx, 'mx_lookup_failing')
    const mta_sts = await safely(checkMtaSts(domain, failure, network))
    return { mx: outcome(failure), mta_sts, dane: outcome(failure) }
  }
  const all = await findMailHosts(domain, mx.records, network.dns)
  // Only the MX check reports a host without an address.
  const hosts = all.filter((host) => !hasNoAddress(host))
  const [mta_sts, dane] = await Promise.all([
    safely(checkMtaSts(domain, hosts, network)),
    dnssec.status === 'unknown'
      ? outcome(dnssec)
      : safely(checkDane(hosts, { ...network, domains: [domain, mx.canonicalName] })),
  ])
  if (dnssec.status === 'absent') dane.verdict = daneWithoutDnssec(domain, dane.verdict)
  // A host without working TLS fails both checks for the same reason, so report it once.
  const codes = `${dane.verdict.code} ${mta_sts.verdict.code}`
  const isSameCause = ['dane_no_tls mta_sts_tls', 'handshake_failing handshake_failing'].includes(codes)
  const deferred = unknown(`${dane.verdict.detail} The MTA-STS check reports that.`)
  return {
    mx: checkMx(domain, mx.records, all),
    mta_sts,
    dane: isSameCause ? { ...dane, verdict: deferred } : dane,
  }
}

/** DANE does not protect such a domain. Postfix still follows the TLSA records of its hosts by default. */
const daneWithoutDnssec = (domain: string, ofHosts: Verdict): Verdict =>
  problemOf(ofHosts.code)?.severity === 'severe'
    ? ofHosts
    : absent('dane_missing', `DANE needs DNSSEC, which ${domain} does not have.`)

const behindBrokenDnssec = (domain: string): VerdictWithRecords =>
  outcome(unknown(`This cannot be checked while DNSSEC is broken for ${domain}.`))

/** The outcomes for a domain that is not in DNS, such as an internal name. */
function missingDomain(domain: string): OwnOutcomes {
  const detail = `${domain} does not exist in DNS.`
  return {
    mx: outcome(absent('mx_missing', detail), recordOf('mx', domain, [])),
    spf: outcome(absent('spf_missing', detail), recordOf('spf', domain, [])),
    dmarc: outcome(absent('dmarc_missing', detail), recordOf('dmarc', `_dmarc.${domain}`, [])),
    mta_sts: outcome(absent('mta_sts_missing', detail), recordOf('mta_sts', `_mta-sts.${domain}`, [])),
    tls_rpt: outcome(absent('tls_rpt_missing', detail), recordOf('tls_rpt', `_smtp._tls.${domain}`, [])),
    dane: outcome(absent('dane_missing', detail)),
  }
}

function checkBlocklists(
  { addresses, blocklists }: DomainCheckRequest,
  context: Context,
): Promise<Checked[]> {
  const options = { ...context, dns: context.blocklistDns }
  return Promise.all(
    addresses.slice(0, limits.addresses).flatMap((sender) =>
      blocklists.slice(0, limits.blocklists).map(async (list) => {
        const result = await safely(checkBlocklist(sender, list, options).then((verdict) => outcome(verdict)))
        return checked('blocklist', result, `${sender.address} ${list.name}`)
      }),
    ),
  )
}

/** Unexpected input fails one check, not the whole report. The error is dropped as it may quote a key. */
const safely = (check: Promise<VerdictWithRecords>): Promise<VerdictWithRecords> =>
  check.catch(() => outcome(unknown('The check ended with an unexpected error.')))

const checked = (check: CheckName, result: VerdictWithRecords, subject = ''): Checked => ({
  ...result,
  check,
  subject: subject.slice(0, nameCharsMax),
})

const distinct = <T>(items: readonly T[], keyOf: (item: T) => string): T[] => [
  ...new Map(items.map((item) => [keyOf(item), item])).values(),
]

function resultOf({ check, subject, verdict }: Checked): CheckResult {
  // Blocklist names come from the operator. All other details quote untrusted text.
  const text = check === 'blocklist' ? verdict.detail : ascii(verdict.detail)
  if (text.length <= limits.detailChars) return { check, subject, ...verdict, detail: text }
  const start = text.slice(0, limits.detailChars - 3)
  const end = start.lastIndexOf('. ')
  return { check, subject, ...verdict, detail: end > 0 ? start.slice(0, end + 1) : `${start}...` }
}

/** Whether the domain is signed, and whether a validating resolver accepts its signatures. */
import type { DnsClient } from '../../../common/dns/client.ts'
import type { DnsAnswer, Mx } from '../../../common/dns/records.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'
import { absent, bad, good, lookupFailed, unknown, type Verdict } from './verdict.ts'

/** `mx`: the latest MX answer, as a sending mail server would see it. */
export type DnssecOutcome = { verdict: Verdict; mx: DnsAnswer<Mx> }
type Context = { dns: DnsClient; runtime: Runtime; signal: AbortSignal }

const repeatAfterMs = 1000

export async function checkDnssec(domain: string, context: Context): Promise<DnssecOutcome> {
  const { dns } = context
  const [root, first] = await Promise.all([dns.ask('', 'SOA'), dns.ask(domain, 'MX')])
  // The root zone is signed, so its AD bit shows whether a resolver validates.
  const validator = root.status !== 'failed' && root.secure ? root.server : undefined
  const { mx, isBroken } =
    validator === undefined ? { mx: first, isBroken: false } : await confirmBroken(domain, first, context)
  return { mx, verdict: evaluate(domain, mx, isBroken, validator) }
}

/**
 * Broken signatures give SERVFAIL, but an answer with the CD bit set. A name server that has just recovered
 * looks the same, so the test is repeated.
 */
async function confirmBroken(domain: string, first: DnsAnswer<Mx>, { dns, runtime, signal }: Context) {
  const failsValidation = async (answer: DnsAnswer<Mx>) =>
    answer.status === 'failed' &&
    answer.reason === 'servfail' &&
    (await dns.ask(domain, 'MX', { checkingDisabled: true, fresh: true })).status !== 'failed'
  if (!(await failsValidation(first))) return { mx: first, isBroken: false }
  await sleep(runtime, repeatAfterMs, signal).catch(() => {})
  const mx = await dns.ask(domain, 'MX', { fresh: true })
  return { mx, isBroken: await failsValidation(mx) }
}

function evaluate(
  domain: string,
  mx: DnsAnswer<Mx>,
  isBroken: boolean,
  validator: string | undefined,
): Verdict {
  if (isBroken) {
    const seen = `A validating resolver answers SERVFAIL for ${domain}, unless validation is switched off.`
    return bad('dnssec_broken', `${seen} The signatures have expired, or do not match the DS record.`)
  }
  if (mx.status === 'failed') return lookupFailed('MX', domain, mx)
  if (mx.status === 'no_name') return absent('dnssec_missing', `${domain} does not exist in DNS.`)
  if (mx.secure) return good(`${domain} is signed, and its signatures are valid.`)
  if (validator === undefined || mx.server !== validator)
    return unknown('The DNS resolver in use was not seen to validate DNSSEC.')
  return absent('dnssec_missing', `${domain} is not signed, or its parent zone has no DS record for it.`)
}

/** Whether the domain is signed, and whether a validating resolver accepts its signatures. */
import type { DnsClient } from '../../../common/dns/client.ts'
import type { DnsAnswer, Mx, RecordType } from '../../../common/dns/records.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'
import { absent, bad, good, lookupFailed, unknown, type Verdict } from './verdict.ts'

export type DnssecOutcome = {
  verdict: Verdict
  /** The latest MX answer, as a sending mail server would see it. */
  mx: DnsAnswer<Mx>
  /** If not, failed look-ups say nothing about the domain. */
  resolverWorks: boolean
}
export type DnsContext = { dns: DnsClient; runtime: Runtime; signal: AbortSignal }

const repeatAfterMs = 1000

export async function checkDnssec(domain: string, context: DnsContext): Promise<DnssecOutcome> {
  const [root, { answer: mx, isBogus }] = await Promise.all([
    context.dns.ask('', 'SOA'),
    askValidated(domain, 'MX', context),
  ])
  // The root zone is signed, so its AD bit shows whether a resolver validates.
  const validator = root.status !== 'failed' && root.secure ? root.server : undefined
  const verdict = evaluate(domain, mx, isBogus && validator !== undefined, validator)
  return { mx, verdict, resolverWorks: root.status !== 'failed' || mx.status !== 'failed' }
}

/**
 * Broken signatures give SERVFAIL, but an answer with the CD bit set. A name server that has just recovered
 * looks the same, so the test is repeated.
 */
export async function askValidated<T extends RecordType>(
  name: string,
  type: T,
  { dns, runtime, signal }: DnsContext,
) {
  const failsValidation = async (answer: DnsAnswer<unknown>) =>
    answer.status === 'failed' &&
    answer.reason === 'servfail' &&
    (await dns.ask(name, type, { checkingDisabled: true, fresh: true })).status !== 'failed'
  const first = await dns.ask(name, type)
  if (!(await failsValidation(first))) return { answer: first, isBogus: false }
  await sleep(runtime, repeatAfterMs, signal).catch(() => {})
  const answer = await dns.ask(name, type, { fresh: true })
  return { answer, isBogus: await failsValidation(answer) }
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

/** Whether senders that follow the domain's MTA-STS policy can deliver to its MX hosts (RFC 8461). */

import { resolvePolicy, validateMx } from 'mailauth/lib/mta-sts.js'
import type { Host } from './mail-hosts.ts'
import { type Policy, readPolicy, skippedLines } from './mta-sts-policy.ts'
import { findMisplaced, formats, type Selection, selectRecords } from './near-misses.ts'
import type { DomainNetwork } from './network.ts'
import { recordOf } from './records.ts'
import { evaluateVisits, visitedHostsMax } from './starttls.ts'
import {
  absent,
  bad,
  excused,
  good,
  listed,
  lookupFailed,
  outcome,
  parsedCharsMax,
  tooLong,
  type Verdict,
  type VerdictWithRecords,
  withRemarks,
} from './verdict.ts'

const invalid = (detail: string): Verdict => bad('mta_sts_invalid', detail)

/** `hosts` is a verdict if the MX records could not be read. */
export async function checkMtaSts(
  domain: string,
  hosts: readonly Host[] | Verdict,
  network: DomainNetwork,
): Promise<VerdictWithRecords> {
  const name = `_mta-sts.${domain}`
  const answer = await network.dns.ask(name, 'TXT')
  if (answer.status === 'failed') return outcome(lookupFailed('TXT', name, answer))
  const selection = selectRecords(name, answer.records, formats.mta_sts)
  const record = recordOf('mta_sts', name, selection.values)
  if (selection.values.length === 0) {
    const missing = absent('mta_sts_missing', `There is no MTA-STS record at ${name}.`)
    return outcome(
      withRemarks(missing, await findMisplaced(name, domain, formats.mta_sts, network.dns)),
      record,
    )
  }
  const problem = await recordProblem(domain, selection)
  if (problem !== undefined) return outcome(problem, record)

  const url = new URL(`https://mta-sts.${domain}/.well-known/mta-sts.txt`)
  const text = await network.fetchPolicy(url)
  if (typeof text !== 'string') return outcome(text, record)
  const policy = readPolicy(url, text)
  const remarks = [...skippedLines(text), ...selection.remarks]
  if ('status' in policy) return outcome(withRemarks(policy, remarks), record)
  const { mode, maxAge, mx = [] } = policy
  const values = [`mode: ${mode}`, `max_age: ${maxAge}`, ...mx.map((pattern) => `mx: ${pattern}`)]
  const verdict = 'status' in hosts ? hosts : await checkHosts(policy, hosts, network)
  return outcome(withRemarks(verdict, remarks), record, recordOf('mta_sts_policy', url.href, values))
}

async function recordProblem(
  domain: string,
  { records: texts, remarks }: Selection,
): Promise<Verdict | undefined> {
  const name = `_mta-sts.${domain}`
  if (texts.length === 0) return invalid(remarks.join(' '))
  if (texts.some((text) => text.length > parsedCharsMax)) return tooLong(`The record at ${name}`)
  try {
    const resolver = async () => texts.map((text) => [text])
    if ((await resolvePolicy(domain, { strict: true, resolver })) !== false) return undefined
    return invalid(`The record at ${name} is not "v=STSv1; id=" with 1 to 32 letters and digits.`)
  } catch {
    return invalid(`${name} has ${texts.length} MTA-STS records, so senders ignore all of them.`)
  }
}

async function checkHosts(policy: Policy, hosts: readonly Host[], network: DomainNetwork): Promise<Verdict> {
  if (policy.mode === 'none') return absent('mta_sts_missing', 'The MTA-STS policy has the mode none.')
  const uncovered = hosts.map(({ name }) => name).filter((name) => !validateMx(name, policy).valid)
  const allows = `The policy allows ${listed((policy.mx ?? []).toSorted())}, but not`
  const verdict =
    uncovered.length > 0
      ? bad('mta_sts_mx_missing', `${allows} the MX host ${listed(uncovered)}.`)
      : await checkCertificates(hosts.slice(0, visitedHostsMax), network)
  const detail = `The MTA-STS mode is ${policy.mode}. ${verdict.detail}`
  if (policy.mode !== 'testing') return { ...verdict, detail }
  return verdict.status === 'bad' ? bad('mta_sts_testing_fails', detail) : excused({ ...verdict, detail })
}

async function checkCertificates(hosts: readonly Host[], network: DomainNetwork): Promise<Verdict> {
  const visits = (await Promise.all(hosts.map(network.visit))).flat()
  const verdict = evaluateVisits(visits, 'mta_sts_tls', ({ server, problem }) =>
    problem === undefined ? good('') : bad('mta_sts_tls', `The certificate of ${server} ${problem}.`),
  )
  if (verdict.status !== 'good') return verdict
  return good(`The policy allows ${listed(hosts.map(({ name }) => name))}, with a valid certificate.`)
}

/** Whether senders that follow the domain's MTA-STS policy can deliver to its MX hosts (RFC 8461). */
import { parsePolicy, resolvePolicy, validateMx } from 'mailauth/lib/mta-sts.js'
import type { Host } from './mail-hosts.ts'
import type { DomainNetwork } from './network.ts'
import { normalTags, recordOf } from './records.ts'
import { type Visit, visitedHostsMax } from './starttls.ts'
import {
  absent,
  bad,
  good,
  listed,
  lookupFailed,
  type Outcome,
  outcome,
  parsedCharsMax,
  tooLong,
  unknown,
  type Verdict,
  worstVerdict,
} from './verdict.ts'

type Policy = ReturnType<typeof parsePolicy>

const invalid = (detail: string): Verdict => bad('mta_sts_invalid', detail)

const invalidFields: Record<string, string> = {
  invalid_sts_version: 'version',
  invalid_sts_mode: 'mode',
  invalid_sts_max_age: 'max_age',
  invalid_sts_mx: 'mx',
}

/** `hosts` is a verdict if the MX records could not be read. */
export async function checkMtaSts(
  domain: string,
  hosts: readonly Host[] | Verdict,
  network: DomainNetwork,
): Promise<Outcome> {
  const name = `_mta-sts.${domain}`
  const answer = await network.dns.ask(name, 'TXT')
  if (answer.status === 'failed') return outcome(lookupFailed('TXT', name, answer))
  const texts = answer.records.filter((text) => /^\s*v=STSv1/i.test(text))
  const record = recordOf(
    'mta_sts',
    name,
    texts.map((text) => normalTags(text)),
  )
  const problem = await recordProblem(domain, texts)
  if (problem !== undefined) return outcome(problem, record)

  const url = new URL(`https://mta-sts.${domain}/.well-known/mta-sts.txt`)
  const text = await network.fetchPolicy(url)
  const policy = typeof text === 'string' ? readPolicy(url, text) : text
  if ('status' in policy) return outcome(policy, record)
  const { mode, maxAge, mx = [] } = policy
  const values = [`mode: ${mode}`, `max_age: ${maxAge}`, ...mx.map((pattern) => `mx: ${pattern}`)]
  const verdict = 'status' in hosts ? hosts : await checkHosts(policy, hosts, network)
  return outcome(verdict, record, recordOf('mta_sts_policy', url.href, values))
}

async function recordProblem(domain: string, texts: readonly string[]): Promise<Verdict | undefined> {
  const name = `_mta-sts.${domain}`
  if (texts.length === 0) return absent('mta_sts_missing', `There is no MTA-STS record at ${name}.`)
  if (texts.some((text) => text.length > parsedCharsMax)) return tooLong(`The record at ${name}`)
  try {
    const resolver = async () => texts.map((text) => [text])
    if ((await resolvePolicy(domain, { strict: true, resolver })) !== false) return undefined
    return invalid(`The record at ${name} is not "v=STSv1; id=" with 1 to 32 letters and digits.`)
  } catch {
    return invalid(`${name} has ${texts.length} MTA-STS records, so senders ignore all of them.`)
  }
}

function readPolicy(url: URL, text: string): Policy | Verdict {
  if (text.split('\n').some((line) => line.length > parsedCharsMax)) return tooLong(`A line of ${url}`)
  try {
    return parsePolicy(text, { strict: true })
  } catch (error) {
    const field = invalidFields[String((error as { code?: string }).code)]
    return invalid(`The policy at ${url} ${field ? `has a missing or invalid ${field} line` : 'is invalid'}.`)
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
  const failsInTestingMode = verdict.status === 'bad' && policy.mode === 'testing'
  return failsInTestingMode ? bad('mta_sts_testing_fails', detail) : { ...verdict, detail }
}

async function checkCertificates(hosts: readonly Host[], network: DomainNetwork): Promise<Verdict> {
  const verdicts = await Promise.all(
    hosts.map(async (host) => evaluateVisit(host.name, await network.visit(host))),
  )
  return worstVerdict(verdicts) ?? unknown('There is no MX host to compare with the policy.')
}

function evaluateVisit(host: string, visit: Visit): Verdict {
  if (visit.kind !== 'tls')
    return visit.kind === 'plain' ? bad('mta_sts_tls', visit.detail) : unknown(visit.detail)
  if (visit.problem !== undefined) return bad('mta_sts_tls', `The certificate of ${host} ${visit.problem}.`)
  return good(`${host} is in the policy and has a valid certificate.`)
}

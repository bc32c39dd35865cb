/** The parts of a DMARC record that receivers ignore (RFC 9989 §4.7). */
import type { DnsClient } from '../../../common/dns/client.ts'
import { isSameOrganization } from '../organization.ts'
import { formats } from './near-misses.ts'
import { badTagRemark, badUriRemark, mailtoDomain, type Tag, tagsOf, urisOf } from './report-tags.ts'

/** The known tags, with their values. Policies and addresses are checked separately. */
const values = new Map<string, RegExp>([
  ...['p', 'sp', 'np', 'rua', 'ruf'].map((name) => [name, /^/] as const),
  ['adkim', /^[rs]$/i],
  ['aspf', /^[rs]$/i],
  ['fo', /^[01ds](?: *: *[01ds])*$/i],
  ['psd', /^[ynu]$/i],
  ['t', /^[yn]$/i],
  // Obsolete, and harmless with their defaults, which most generators still write.
  ['pct', /^(?:100|\d\d?)$/],
  ['rf', /^afrf$/i],
  ['ri', /^\d+$/],
])

const outsideDomainsMax = 4

export const oneLevelLower = (policy: string): string => (policy === 'reject' ? 'quarantine' : 'none')

/** `owner`: the domain that publishes the record. */
export async function dmarcRemarks(
  record: string,
  owner: string,
  policy: string,
  dns: DnsClient,
): Promise<string[]> {
  const tags = tagsOf(record)
  const uris = urisOf(tags, 'rua', 'ruf')
  const outside = [...new Set(uris.flatMap((uri) => mailtoDomain(uri) ?? []))]
    .filter((domain) => !isSameOrganization(domain, owner))
    .slice(0, outsideDomainsMax)
  return [
    ...tags.flatMap((tag) => tagRemark(tag, policy) ?? []),
    ...uris.filter((uri) => mailtoDomain(uri) === undefined).map(badUriRemark),
    ...(await Promise.all(outside.map((domain) => missingConsent(owner, domain, dns)))).flat(),
  ]
}

function tagRemark(tag: Tag, policy: string): string | undefined {
  const { name, value } = tag
  if (!values.get(name)?.test(value)) return badTagRemark(tag)
  if (name !== 'pct' || value === '100') return undefined
  const obsolete = `"pct=${value}" is obsolete: receivers that follow RFC 9989 ignore it.`
  if (policy === 'none') return obsolete
  const older = `${policy} to ${value} % of failing mail, and ${oneLevelLower(policy)} to the rest`
  return `${obsolete} Older ones apply ${older}.`
}

/** Another organization must agree to receive the reports (RFC 7489 §7.1). */
async function missingConsent(owner: string, domain: string, dns: DnsClient): Promise<string[]> {
  const name = `${owner}._report._dmarc.${domain}`
  const answer = await dns.ask(name, 'TXT')
  if (answer.status === 'failed' || answer.records.some((text) => formats.dmarc.exact.test(text))) return []
  return [`Receivers may send no report to ${domain} until it publishes "v=DMARC1" at ${name}.`]
}

/** The DNS records that send a domain's reports to the report mailbox, compared with what is published. */
import { organizationOf } from '../../../core/domains/organization.ts'
import type { recordPurposes } from './report.ts'

export type ReportRecord = {
  purpose: (typeof recordPurposes)[number]
  name: string
  value: string
  status: 'ok' | 'missing' | 'wrong' | 'unknown'
  detail: string
  published: string[]
}

/** The TXT records at a name, or null if DNS gave no answer. */
export type ReadTexts = (name: string) => Promise<string[] | null>

/** The first of `addresses` is the one to publish. Any of them works. */
export async function recordsFor(domain: string, addresses: readonly string[], read: ReadTexts) {
  const [address = ''] = addresses
  const [{ owner, published }, tls] = await Promise.all([
    findDmarc(domain, read),
    readVersion(`_smtp._tls.${domain}`, 'TLSRPTv1', read),
  ])
  const host = address.slice(address.lastIndexOf('@') + 1).toLowerCase()
  const needsConsent = organizationOf(host) !== organizationOf(owner)
  return [
    { purpose: 'dmarc', name: `_dmarc.${owner}`, ...compare(published, 'v=DMARC1; p=none', addresses) },
    ...(needsConsent ? [await consentFor(owner, host, read)] : []),
    { purpose: 'tls', name: `_smtp._tls.${domain}`, ...compare(tls, 'v=TLSRPTv1', addresses) },
  ] satisfies ReportRecord[]
}

async function readVersion(name: string, version: string, read: ReadTexts): Promise<string[] | null> {
  const pattern = new RegExp(`^v[ \\t]*=[ \\t]*${version}[ \\t]*(;|$)`)
  return (await read(name))?.filter((text) => pattern.test(text)) ?? null
}

/** An inherited record is extended where it is, because a new one would replace its policy. */
async function findDmarc(domain: string, read: ReadTexts) {
  const organization = organizationOf(domain)
  for (let owner = domain; ; owner = owner.slice(owner.indexOf('.') + 1)) {
    const published = await readVersion(`_dmarc.${owner}`, 'DMARC1', read)
    if (published === null || published.length > 0) return { owner, published }
    if (owner === organization || !owner.includes('.')) return { owner: domain, published }
  }
}

const noAnswer = 'DNS gave no answer. If a record exists, add the address to its rua tag instead.'

const isRua = (tag: string): boolean => /^rua\s*=/i.test(tag)

const tagsOf = (record: string): string[] => record.split(';').flatMap((tag) => tag.trim() || [])

const urisOf = (record: string): string[] =>
  tagsOf(record)
    .filter(isRua)
    .flatMap((tag) => tag.slice(tag.indexOf('=') + 1).split(','))
    .flatMap((uri) => uri.trim() || [])

function compare(found: string[] | null, blank: string, addresses: readonly string[]) {
  const published = found ?? []
  const [record = blank] = published
  const uris = [...new Set(published.flatMap(urisOf))]
  const isListed = uris.some((uri) =>
    addresses.some((address) => plainUri(uri) === `mailto:${address.toLowerCase()}`),
  )
  const rua = `rua=${[...uris, ...(isListed ? [] : [`mailto:${addresses[0]}`])].join(',')}`
  const value = [...tagsOf(record).filter((tag) => !isRua(tag)), rua].join('; ')
  const result = (status: ReportRecord['status'], detail: string) => ({ value, status, detail, published })
  if (found === null) return result('unknown', noAnswer)
  if (published.length === 0) return result('missing', 'There is no record yet.')
  if (published.length > 1) return result('wrong', 'Several records are published, so none counts. Keep one.')
  if (isListed) return { ...result('ok', 'It lists the report address.'), value: record }
  return result('wrong', 'The published record lacks the report address. This one keeps everything else.')
}

/** Without the obsolete size limit. */
const plainUri = (uri: string): string =>
  uri
    .toLowerCase()
    .replace(/!\d+[kmgt]?$/, '')
    .replaceAll('%2b', '+')

async function consentFor(owner: string, host: string, read: ReadTexts): Promise<ReportRecord> {
  const name = `${owner}._report._dmarc.${host}`
  const published = await readVersion(name, 'DMARC1', read)
  const record = { purpose: 'consent', name, value: 'v=DMARC1', published: published ?? [] } as const
  if (published === null) return { ...record, status: 'unknown', detail: 'DNS gave no answer.' }
  if (published.length > 0) return { ...record, status: 'ok', detail: `${host} accepts these reports.` }
  const wildcard = `One record at *._report._dmarc.${host} covers all domains.`
  const detail = `Receivers send no DMARC reports to ${host} until its owner publishes this. ${wildcard}`
  return { ...record, status: 'missing', detail }
}

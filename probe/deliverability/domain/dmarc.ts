/** The DMARC record that applies to the domain: its own, or one that it inherits (RFC 9989 §4.10). */

import {
  type DmarcRecord,
  discoverPolicy,
  getPolicyTags,
  parseDmarcRecord,
} from 'mailauth/lib/dmarc/get-dmarc-record.js'
import type { DnsClient } from '../../../common/dns/client.ts'
import { isSameOrganization } from '../organization.ts'
import { dmarcRemarks, oneLevelLower } from './dmarc-remarks.ts'
import { findMisplaced, formats, type Selection, selectRecords } from './near-misses.ts'
import { recordOf } from './records.ts'
import { strictText } from './report-tags.ts'
import {
  absent,
  bad,
  excused,
  good,
  lookupFailed,
  outcome,
  parsedCharsMax,
  quoted,
  tooLong,
  type Verdict,
  type VerdictWithRecords,
  withRemarks,
} from './verdict.ts'

/** What one `_dmarc` name holds. Only `problem` is set if DNS gave no answer. */
type Reading = Partial<Selection> & { tags?: DmarcRecord; problem?: Verdict }

const policies = ['none', 'quarantine', 'reject']

export async function checkDmarc(domain: string, dns: DnsClient): Promise<VerdictWithRecords> {
  const readings = new Map<string, Reading>()
  const found = await discoverPolicy(domain, async (owner) => {
    const name = `_dmarc.${owner}`
    const answer = await dns.ask(name, 'TXT')
    const reading: Reading =
      answer.status === 'failed' ? { problem: lookupFailed('TXT', name, answer) } : read(name, answer.records)
    readings.set(owner, reading)
    if (reading.problem?.status === 'unknown') throw new Error('The tree walk cannot go on.')
    return reading.tags ?? false
  }).catch(() => undefined)
  const owner = found?.recordDomain ?? domain
  const records = [...new Set([domain, owner])].flatMap((name) => {
    const values = readings.get(name)?.values
    return values === undefined ? [] : [recordOf('dmarc', `_dmarc.${name}`, values)]
  })
  // The domain's own broken record is an error even if a parent's record applies instead.
  const problem = readings.get(domain)?.problem
  if (problem !== undefined) return outcome(problem, ...records)
  if (found?.record) {
    const { rr, p = 'none', sp = p } = found.record
    const remarks = await dmarcRemarks(rr, owner, owner === domain ? p : sp, dns)
    const verdict = evaluatePolicy(domain, owner, found.record)
    return outcome(withRemarks(verdict, [...remarks, ...(readings.get(owner)?.remarks ?? [])]), ...records)
  }
  // The domain's owner can do nothing about the name servers of its registry.
  const above = [...readings].flatMap(([name, { problem }]) => {
    if (problem === undefined) return []
    return isSameOrganization(name, domain) ? problem : excused(problem)
  })
  const inherited = above.find(({ status }) => status === 'unknown') ?? above[0]
  return outcome(inherited ?? (await missing(domain, dns)), ...records)
}

async function missing(domain: string, dns: DnsClient): Promise<Verdict> {
  const name = `_dmarc.${domain}`
  const verdict = absent('dmarc_missing', `There is no DMARC record at ${name}, and none to inherit.`)
  return withRemarks(verdict, await findMisplaced(name, domain, formats.dmarc, dns))
}

function read(name: string, texts: readonly string[]): Reading {
  const selection = selectRecords(name, texts, formats.dmarc)
  const { records, remarks } = selection
  const invalid = (problem: string) => ({ ...selection, problem: bad('dmarc_invalid', problem) })
  const [text] = records
  if (text === undefined) return remarks.length === 0 ? selection : invalid(remarks.join(' '))
  if (records.length > 1)
    return invalid(`${name} has ${records.length} DMARC records, so receivers ignore all of them.`)
  if (text.length > parsedCharsMax) return { ...selection, problem: tooLong(`The record at ${name}`) }
  const tags = parseDmarcRecord(strictText(text), { strict: true })
  return tags === null ? invalid(`The record at ${name} has the same tag twice.`) : { ...selection, tags }
}

function evaluatePolicy(domain: string, owner: string, tags: DmarcRecord): Verdict {
  const invalid = (problem: string) => bad('dmarc_invalid', `The record at _dmarc.${owner} ${problem}.`)
  const wrong = (['p', 'sp', 'np'] as const).find((tag) => !policies.includes(tags[tag] ?? 'none'))
  if (wrong !== undefined)
    return invalid(`has ${quoted(`${wrong}=${tags[wrong]}`)}, but a policy is none, quarantine or reject`)
  const policy = getPolicyTags(tags)
  if (policy === null) return invalid('has no p tag')
  const [asked, from] =
    owner === domain ? [policy.p, ''] : [policy.sp ?? policy.p, `, inherited from ${owner}`]
  if (tags.t !== 'y' || asked === 'none') return good(`The DMARC policy is ${asked}${from}.`)
  const why = `test mode (t=y) lowers it from ${asked}, except at receivers that predate RFC 9989`
  return good(`The DMARC policy is ${oneLevelLower(asked)}${from}: ${why}.`)
}

/** The DMARC record that applies to the domain: its own, or one that it inherits (RFC 9989 §4.10). */
import {
  type DmarcTags,
  discoverPolicy,
  getPolicyTags,
  parseDmarcRecord,
} from 'mailauth/lib/dmarc/get-dmarc-record.js'
import type { DnsClient } from '../../../common/dns/client.ts'
import { normalTags, recordOf } from './records.ts'
import {
  absent,
  bad,
  good,
  lookupFailed,
  type Outcome,
  outcome,
  parsedCharsMax,
  quoted,
  tooLong,
  type Verdict,
} from './verdict.ts'

/** What one `_dmarc` name holds. `texts` is absent if DNS gave no answer. */
type Reading = { texts?: string[]; tags?: DmarcTags; problem?: Verdict }

const policies = ['none', 'quarantine', 'reject']

export async function checkDmarc(domain: string, dns: DnsClient): Promise<Outcome> {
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
    const values = readings.get(name)?.texts?.map((text) => normalTags(text, 'p'))
    return values === undefined ? [] : [recordOf('dmarc', `_dmarc.${name}`, values)]
  })
  // The domain's own broken record is an error even if a parent's record applies instead.
  const problem = readings.get(domain)?.problem
  if (problem !== undefined) return outcome(problem, ...records)
  if (found?.record) return outcome(evaluatePolicy(domain, owner, found.record), ...records)
  const above = [...readings.values()].flatMap((reading) => reading.problem ?? [])
  const missing = absent(
    'dmarc_missing',
    `There is no DMARC record at _dmarc.${domain}, and none to inherit.`,
  )
  return outcome(above.find(({ status }) => status === 'unknown') ?? above[0] ?? missing, ...records)
}

function read(name: string, all: readonly string[]): Reading {
  // Near misses are kept, to say what is wrong with them.
  const texts = all.filter((text) => /v[ \t]?=[ \t]?dmarc|^v[ \t]*=[ \t]*dmarc/i.test(text))
  const invalid = (problem: string) => ({ texts, problem: bad('dmarc_invalid', problem) })
  if (texts.length === 0) return { texts }
  const [text, ...others] = texts.filter((text) => /^[vV][ \t]*=[ \t]*DMARC1[ \t]*(?:;|$)/.test(text.trim()))
  if (text === undefined) return invalid(`The record at ${name} does not start with "v=DMARC1;".`)
  if (others.length > 0)
    return invalid(`${name} has ${others.length + 1} DMARC records, so receivers ignore all of them.`)
  if (text.length > parsedCharsMax) return { texts, problem: tooLong(`The record at ${name}`) }
  const tags = parseDmarcRecord(text, { strict: true })
  return tags === null ? invalid(`The record at ${name} has the same tag twice.`) : { texts, tags }
}

function evaluatePolicy(domain: string, owner: string, tags: DmarcTags): Verdict {
  const invalid = (problem: string) => bad('dmarc_invalid', `The record at _dmarc.${owner} ${problem}.`)
  const wrong = (['p', 'sp', 'np'] as const).find((tag) => !policies.includes(tags[tag] ?? 'none'))
  if (wrong !== undefined)
    return invalid(`has ${quoted(`${wrong}=${tags[wrong]}`)}, but a policy is none, quarantine or reject`)
  const policy = getPolicyTags(tags)
  if (policy === null) return invalid('has no p tag')
  if (owner === domain) return good(`The DMARC policy is ${policy.p}.`)
  return good(`The DMARC policy is ${policy.sp ?? policy.p}, inherited from ${owner}.`)
}

/**
 * Lints the SPF record. An evaluation stops at the first match, and would miss what breaks SPF for senders
 * that are listed later, so this follows every term.
 */

import type { DnsClient } from '../../../common/dns/client.ts'
import { findHost, hasNoAddress } from './mail-hosts.ts'
import { formats, selectRecords } from './near-misses.ts'
import { recordOf } from './records.ts'
import { evaluatedTerms, ignoredTermRemarks, type SpfTerm, syntaxError } from './spf-record.ts'
import {
  absent,
  bad,
  good,
  listed,
  lookupFailed,
  outcome,
  parsedCharsMax,
  quoted,
  tooLong,
  type Verdict,
  type VerdictWithRecords,
  withRemarks,
} from './verdict.ts'

/** RFC 7208 §4.6.4 */
const lookupsMax = 10
const voidLookupsMax = 2
const mxHostsMax = 10
/** Counting continues past the limit, to report by how much it is exceeded. */
const countedMax = 30

type Tally = {
  lookups: number
  /** The terms whose look-up finds nothing. */
  voids: string[]
  hasMacros: boolean
  /** The first term that gives a permanent error. */
  broken?: Verdict
  /** The first part that could not be read. */
  unread?: Verdict
}
/** `path`: the domain of the current record, followed by those that led to it. */
type Walk = { dns: DnsClient; tally: Tally; path: readonly [string, ...string[]] }

export async function checkSpf(domain: string, dns: DnsClient): Promise<VerdictWithRecords> {
  const answer = await dns.ask(domain, 'TXT')
  if (answer.status === 'failed') return outcome(lookupFailed('TXT', domain, answer))
  const { records, remarks } = selectRecords(domain, answer.records, formats.spf)
  return outcome(withRemarks(await lint(domain, records, dns), remarks), recordOf('spf', domain, records))
}

async function lint(domain: string, records: readonly string[], dns: DnsClient): Promise<Verdict> {
  const [record] = records
  if (record === undefined) return absent('spf_missing', `${domain} has no SPF record.`)
  if (records.length > 1)
    return bad('spf_duplicate', `${domain} has ${records.length} SPF records, and only one is allowed.`)
  if (record.length > parsedCharsMax) return tooLong(`The SPF record of ${domain}`)
  const error = syntaxError(record)
  if (error !== undefined) return bad('spf_invalid', `The SPF record of ${domain} ${error}.`)
  const tally: Tally = { lookups: 0, voids: [], hasMacros: false }
  const openTerm = await walkRecord(record, { dns, tally, path: [domain] })
  return withRemarks(evaluate(tally, openTerm), ignoredTermRemarks(record))
}

function evaluate(
  { lookups, voids, hasMacros, broken, unread }: Tally,
  openTerm: string | undefined,
): Verdict {
  if (broken !== undefined) return broken
  if (lookups > lookupsMax) {
    const count = lookups > countedMax ? `more than ${countedMax}` : `${unread ? 'at least ' : ''}${lookups}`
    return bad('spf_too_many_lookups', `SPF needs ${count} look-ups, and the limit is ${lookupsMax}.`)
  }
  if (voids.length > voidLookupsMax) {
    const count = `${voids.length} look-ups find nothing, and the limit is ${voidLookupsMax}`
    return bad('spf_void_lookups', `In SPF, ${count}: ${listed(voids.map(quoted))}.`)
  }
  if (openTerm !== undefined)
    return bad('spf_allows_all', `The term ${quoted(openTerm)} lets every address pass SPF.`)
  const macros = hasMacros ? ' Terms with macros depend on the message, and were not followed.' : ''
  return unread ?? good(`SPF needs ${lookups} of ${lookupsMax} look-ups.${macros}`)
}

/** Returns the term that lets every address pass, if there is one. */
async function walkRecord(record: string, walk: Walk): Promise<string | undefined> {
  const { tally } = walk
  let hasExceptions = false
  for (const term of evaluatedTerms(record)) {
    if (tally.lookups > countedMax) break
    const matchesAll = await walkTerm(term, walk)
    // An included record such as "-ip4:… +all" does not match every address.
    if (matchesAll && term.passes && !(hasExceptions && walk.path.length > 1)) return term.text
    hasExceptions ||= !term.passes
  }
  return undefined
}

/** Whether the term matches every address. */
async function walkTerm(term: SpfTerm, walk: Walk): Promise<boolean> {
  const { kind, target = walk.path[0] } = term
  if (kind === 'all') return true
  if (kind === 'ip4' || kind === 'ip6') return term.text.endsWith('/0')
  walk.tally.lookups += 1
  if (target.includes('%')) walk.tally.hasMacros = true
  else if (kind === 'include' || kind === 'redirect') return await follow(term, target, walk)
  else if (kind !== 'ptr' && (await isVoid(term, target, walk))) walk.tally.voids.push(term.text)
  return false
}

async function follow(term: SpfTerm, target: string, walk: Walk): Promise<boolean> {
  const { dns, tally, path } = walk
  if (path.includes(target)) return noteBroken(term, 'leads back to a record that includes it', walk)
  const answer = await dns.ask(target, 'TXT')
  if (answer.status === 'failed') return noteUnread(lookupFailed('TXT', target, answer), tally)
  const [record, second] = selectRecords(target, answer.records, formats.spf).records
  if (record === undefined) return noteBroken(term, 'leads to no SPF record', walk)
  if (second !== undefined) return noteBroken(term, 'leads to more than one SPF record', walk)
  if (record.length > parsedCharsMax) return noteUnread(tooLong(`The SPF record of ${target}`), tally)
  const error = syntaxError(record)
  if (error !== undefined) return noteBroken(term, `leads to a record that ${error}`, walk)
  return (await walkRecord(record, { dns, tally, path: [target, ...path] })) !== undefined
}

async function isVoid(term: SpfTerm, target: string, walk: Walk): Promise<boolean> {
  const { dns, tally } = walk
  if (term.kind === 'a') {
    // A host with only IPv4 or only IPv6 is void just for senders of the other family, which may not exist.
    const host = await findHost(target, dns)
    return host.failure
      ? noteUnread(lookupFailed('address', target, host.failure), tally)
      : hasNoAddress(host)
  }
  const type = term.kind === 'mx' ? 'MX' : 'A'
  const answer = await dns.ask(target, type)
  if (answer.status === 'failed') return noteUnread(lookupFailed(type, target, answer), tally)
  const { length } = answer.records
  if (type === 'MX' && length > mxHostsMax)
    return noteBroken(term, `leads to ${length} MX hosts, and the limit is ${mxHostsMax}`, walk)
  return length === 0
}

function noteBroken({ text }: SpfTerm, problem: string, { tally, path }: Walk): false {
  tally.broken ??= bad('spf_broken_term', `In the SPF record of ${path[0]}, ${quoted(text)} ${problem}.`)
  return false
}

function noteUnread(verdict: Verdict, tally: Tally): false {
  tally.unread ??= verdict
  return false
}

/** Reads SMTP TLS reports (RFC 8460 §4.4). */
import { jsonError } from '../../../../../common/json.ts'
import { isTlsReason, otherTlsReason } from '../../core/advice.ts'
import { limitFailures } from '../../core/day.ts'
import { type AggregateReport, sumOf, type TlsFailure } from '../../core/report.ts'
import { addressOf, countOf, domainIn, headOf, nameOf, requireDomain, textOf, wordOf } from './fields.ts'
import { nestingMax, notAReport, Refused, tooDeep } from './refuse.ts'

type Fields = Record<string, unknown>

/** Names are compared in lower case, and with hyphens for underscores. */
function fieldsOf(value: unknown): Fields {
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : []
  return Object.fromEntries(entries.map(([name, inner]) => [name.toLowerCase().replaceAll('_', '-'), inner]))
}

const listOf = (value: unknown): Fields[] => [value ?? []].flat().map(fieldsOf)

/** One report for each domain that gets the mail. `domainHint` is from the file's name or its message. */
export function readTls(json: string, domainHint: string): AggregateReport[] {
  const reports = listOf(parse(json))
  if (reports.length === 0 || !reports.every((report) => 'policies' in report)) throw notAReport()
  return reports.flatMap((report) => {
    const policies = listOf(report.policies)
    const byDomain = Map.groupBy(policies, domainFinder(policies, domainIn(domainHint), reports.length > 1))
    if (policies.length === 0) byDomain.set(requireDomain(domainHint), [])
    return [...byDomain].map(([domain, entries]) => reportOf(report, domain, entries))
  })
}

const nameIn = (entry: Fields): string => domainIn(fieldsOf(entry.policy)['policy-domain'])
const typeOf = (entry: Fields): string => wordOf(fieldsOf(entry.policy)['policy-type'])

const hostsIn = (entry: Fields): string[] =>
  [
    ...[fieldsOf(entry.policy)['mx-host']].flat().map((host) => textOf(host).replace(/^mx:\s*/i, '')),
    ...listOf(entry['failure-details']).map((details) => details['receiving-mx-hostname']),
  ].map(nameOf)

/**
 * A DANE policy belongs to an MX, and has its name (RFC 8460 §1.1). Some senders name the MX also where they
 * found no policy. The hint of a file with several reports cannot be meant for all of them.
 */
function domainFinder(policies: readonly Fields[], hint: string, isOneOfMany: boolean) {
  const hosts = new Set(policies.flatMap(hostsIn))
  const namesHost = (entry: Fields) =>
    typeOf(entry) === 'tlsa' || (typeOf(entry) !== 'sts' && hosts.has(nameIn(entry)))
  const domains = policies.flatMap((entry) => (namesHost(entry) ? [] : nameIn(entry) || []))
  const main = (!isOneOfMany && domains.includes(hint) ? hint : domains[0]) ?? (isOneOfMany ? '' : hint)
  return (entry: Fields): string =>
    requireDomain(namesHost(entry) ? '' : nameIn(entry), main, nameIn(entry), ...policies.map(nameIn), hint)
}

function parse(json: string): unknown {
  refuseDeepJson(json)
  try {
    return JSON.parse(json)
  } catch {
    if (!/"(policies|organization-name|date-range)"/i.test(json)) throw notAReport()
    const count = (mark: string) => json.split(mark).length
    if (count('{') > count('}'))
      throw new Refused('truncated', 'is truncated: it ends in the middle of the report')
    throw new Refused('damaged', `is not valid JSON: ${textOf(jsonError(json))}`)
  }
}

/** The parser would take gigabytes for a small file of nothing but brackets. */
function refuseDeepJson(json: string): void {
  let depth = 0
  let isInString = false
  for (let at = 0; at < json.length; at += 1) {
    const mark = json[at]
    if (mark === '"') isInString = !isInString
    else if (isInString) at += Number(mark === '\\')
    else if (mark === ']' || mark === '}') depth -= 1
    else if ((mark === '[' || mark === '{') && ++depth > nestingMax) throw tooDeep()
  }
}

function reportOf(report: Fields, domain: string, policies: readonly Fields[]): AggregateReport {
  const range = fieldsOf(report['date-range'])
  const head = {
    organization: report['organization-name'],
    contact: report['contact-info'],
    id: report['report-id'],
    begin: range['start-datetime'],
    end: range['end-datetime'],
  }
  const counted = policies.flatMap((entry) => {
    const summary = fieldsOf(entry.summary)
    const counts = [summary['total-successful-session-count'], summary['total-failure-session-count']]
    // Some reporting organizations leave out a count of zero.
    const [passed = null, failed = null] = counts.map((count) => (count === undefined ? 0 : countOf(count)))
    const isMissing = counts.every((count) => count === undefined)
    return isMissing || passed === null || failed === null ? [] : { passed, failed }
  })
  return {
    kind: 'tls',
    domain,
    ...headOf(head, policies),
    policy: null,
    records: policies.length,
    skipped_records: policies.length - counted.length,
    total: sumOf(counted, ({ passed, failed }) => passed + failed),
    passed: sumOf(counted, ({ passed }) => passed),
    // Quotas count policies, so the failures of one report must be bounded here.
    rows: limitFailures(policies.flatMap((entry) => listOf(entry['failure-details']).flatMap(failureOf))),
  }
}

function failureOf(details: Fields): TlsFailure | [] {
  const sessions = countOf(details['failed-session-count'])
  if (!sessions) return []
  const type = wordOf(details['result-type'])
  return {
    mx: nameOf(details['receiving-mx-hostname']) || addressOf(details['receiving-ip']),
    reason: isTlsReason(type) ? type : otherTlsReason,
    detail: textOf(details['failure-reason-code']) || (isTlsReason(type) ? '' : type),
    sessions,
  }
}

/** Reads SMTP TLS reports (RFC 8460 §4.4). */
import { jsonError } from '../../../../common/json.ts'
import { isTlsReason, otherTlsReason } from '../../../core/aggregate-reports/advice.ts'
import { limitFailures } from '../../../core/aggregate-reports/day.ts'
import { type AggregateReport, sumOf, type TlsFailure } from '../../../core/aggregate-reports/report.ts'
import { addressOf, countOf, headOf, nameOf, requireDomain, textOf, wordOf } from './fields.ts'
import { notAReport, Refused } from './refuse.ts'

type Fields = Record<string, unknown>

/** Names are compared in lower case, and with hyphens for underscores. */
function fieldsOf(value: unknown): Fields {
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : []
  return Object.fromEntries(entries.map(([name, inner]) => [name.toLowerCase().replaceAll('_', '-'), inner]))
}

const listOf = (value: unknown): Fields[] => [value ?? []].flat().map(fieldsOf)

/** One report for each policy domain. `domainHint` is for a policy that names none. */
export function readTls(json: string, domainHint: string): AggregateReport[] {
  const reports = listOf(parse(json))
  if (reports.length === 0 || !reports.every((report) => 'policies' in report)) throw notAReport()
  return reports.flatMap((report) => {
    const policies = listOf(report.policies)
    const named = (entry: Fields) => fieldsOf(entry.policy)['policy-domain']
    const fallback = policies.map(named).find(nameOf) ?? domainHint
    const byDomain = Map.groupBy(policies, (entry) => requireDomain(named(entry), fallback))
    if (policies.length === 0) byDomain.set(requireDomain(domainHint), [])
    return [...byDomain].map(([domain, entries]) => reportOf(report, domain, entries))
  })
}

function parse(json: string): unknown {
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

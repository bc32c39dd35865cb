/** Reads DMARC aggregate reports: RFC 7489 appendix C, RFC 9990, and what their senders make of them. */

import { isInOrganization, organizationOf } from '../../../../core/domains/organization.ts'
import { type AggregateReport, type DmarcOutcome, type DmarcRow, passes, sumOf } from '../../core/report.ts'
import { addressOf, countOf, domainIn, headOf, nameOf, requireDomain, wordOf } from './fields.ts'
import { readSections, type Section, sectionAt, sectionsIn } from './xml-sections.ts'

const policies = ['none', 'quarantine', 'reject']
const forwardingReasons = ['forwarded', 'trusted_forwarder', 'mailing_list']

export function readDmarc(xml: string): AggregateReport[] {
  const reports: AggregateReport[] = []
  let rows: DmarcRow[] = []
  let records = 0
  readSections(xml, {
    record(record, report) {
      records += 1
      const row = rowOf(record, domainIn(sectionAt(report, 'policy_published').values.domain))
      if (row !== null) rows.push(row)
    },
    report(report) {
      reports.push(reportOf(report, rows, records))
      rows = []
      records = 0
    },
  })
  return reports
}

function reportOf(report: Section, rows: DmarcRow[], records: number): AggregateReport {
  const { org_name, email, report_id } = sectionAt(report, 'report_metadata').values
  const { begin, end } = sectionAt(report, 'report_metadata', 'date_range').values
  const { domain, p } = sectionAt(report, 'policy_published').values
  return {
    kind: 'dmarc',
    domain: requireDomain(domain),
    ...headOf({ organization: org_name, contact: email, id: report_id, begin, end }, rows),
    policy: policies.find((policy) => policy === wordOf(p)) ?? null,
    records,
    skipped_records: records - rows.length,
    total: sumOf(rows, ({ messages }) => messages),
    passed: sumOf(rows.filter(passes), ({ messages }) => messages),
    rows: rows.filter(({ messages }) => messages > 0),
  }
}

function rowOf(record: Section, domain: string): DmarcRow | null {
  const { source_ip, count } = sectionAt(record, 'row').values
  const messages = countOf(count)
  if (messages === null) return null
  const evaluated = sectionAt(record, 'row', 'policy_evaluated')
  const { header_from, envelope_from } = sectionAt(record, 'identifiers').values
  const own = organizationOf(domain || nameOf(header_from))
  const results = sectionAt(record, 'auth_results')
  const spf = mainResult(sectionsIn(results, 'spf'), own)
  const dkim = mainResult(sectionsIn(results, 'dkim'), own)
  const outcomeOf = (check: 'spf' | 'dkim', { outcome }: Result): DmarcOutcome =>
    wordOf(evaluated.values[check]) === 'pass' ? 'aligned' : outcome
  return {
    address: addressOf(source_ip),
    messages,
    blocked: ['quarantine', 'reject'].includes(wordOf(evaluated.values.disposition)) ? messages : 0,
    spf: outcomeOf('spf', spf),
    spf_domain: shortened(spf.domain || nameOf(envelope_from), own),
    dkim: outcomeOf('dkim', dkim),
    dkim_domain: shortened(dkim.domain, own),
    selector: dkim.isOwn ? dkim.selector : '',
    forwarded: sectionsIn(evaluated, 'reason').some(
      ({ values }) =>
        forwardingReasons.includes(wordOf(values.type)) || /arc=pass/i.test(values.comment ?? ''),
    ),
  }
}

/** Services use countless subdomains, which would split one flow into many. */
const shortened = (name: string, own: string): string =>
  name === '' || isInOrganization(name, own) ? name : organizationOf(name)

type Result = { domain: string; selector: string; outcome: DmarcOutcome; isOwn: boolean; isHelo: boolean }
const noResult: Result = { domain: '', selector: '', outcome: 'none', isOwn: false, isHelo: false }

/** The result that explains most: one for the domain itself comes before one that passed for another. */
function mainResult(sections: readonly Section[], own: string): Result {
  const results = sections.flatMap(({ values }): Result | [] => {
    const domain = nameOf(values.domain)
    const result = wordOf(values.result)
    if (!domain.includes('.')) return []
    return {
      domain,
      selector: nameOf(values.selector),
      outcome: result === 'pass' ? 'passed' : result === 'none' || result === '' ? 'none' : 'failed',
      isOwn: isInOrganization(domain, own),
      isHelo: wordOf(values.scope) === 'helo',
    }
  })
  const rank = ({ isHelo, isOwn, outcome }: Result) =>
    (isHelo ? 0 : 4) + (isOwn ? 2 : 0) + (outcome === 'passed' ? 1 : 0)
  return results.sort((a, b) => rank(b) - rank(a))[0] ?? noResult
}

/** Exports the deliverability checks for a customer's own Prometheus. */
import { mergeSummaries } from '../../../core/domains/status.ts'
import type { DomainRow } from '../../../store/domains/domains.ts'
import { formatLabels, gaugesText } from './prometheus.ts'

/** One series per check, with the status as a label. One per status would be 65 series per domain. */
export function domainMetricsOf(domains: readonly DomainRow[]): string {
  const statuses: string[] = []
  const times: string[] = []
  for (const { id, name, customer_name, summaries, checked_ms } of domains) {
    const own = formatLabels({ customer: customer_name, domain: name, domain_id: id })
    for (const [check, status] of Object.entries(mergeSummaries(summaries)))
      statuses.push(`mailscout_domain_check{${own},check="${check}",status="${status}"} 1`)
    if (checked_ms !== null)
      times.push(`mailscout_domain_last_check_timestamp_seconds{${own}} ${checked_ms / 1000}`)
  }
  return gaugesText([
    { name: 'mailscout_domain_check', help: 'The deliverability check has this status (1)', lines: statuses },
    {
      name: 'mailscout_domain_last_check_timestamp_seconds',
      help: "When the domain's records were last checked, in Unix time",
      lines: times,
    },
  ])
}

import type { Static } from 'typebox'
import { checkNames, summaryChecks } from '../../../common/deliverability/checks.ts'
import { gapsOf } from '../../../common/deliverability/gaps.ts'
import { problemOf } from '../../../common/deliverability/problems.ts'
import { isoTime } from '../../../common/durations.ts'
import type * as contract from '../../contract/domains/domains.ts'
import { expectedChecks, whyNotChecked } from '../../core/domains/not-checked.ts'
import { mergeSummaries, overallStatus, statusOf } from '../../core/domains/status.ts'
import type { Tally } from '../../core/domains/tally.ts'
import { showHops } from '../../core/history/hops.ts'
import { showRegistration } from '../../features/registrations/api/registration-view.ts'
import type { DomainDetail, DomainRow } from '../../store/domains/domains.ts'
import type { StoredSample } from '../../store/domains/results.ts'
import { isoOrNull } from '../views.ts'

export function showDomain(row: DomainRow): Static<typeof contract.Domain> {
  const { id, customer_id, customer_name, name } = row
  const summary = mergeSummaries(row.summaries)
  const results = summaryChecks.flatMap((check) => (summary[check] ? { check, status: summary[check] } : []))
  return {
    id,
    customer_id,
    customer_name,
    name,
    status: overallStatus(summary),
    summary: results,
    ...gapsOf(results, expectedChecks),
    checked_at: isoOrNull(row.checked_ms),
    next_check_at: isoTime(row.due_ms),
  }
}

export const showDomainDetail = (
  row: DomainDetail,
  rdap_enabled: boolean,
): Static<typeof contract.DomainDetail> => ({
  ...withReasons(showDomain(row), row),
  regions: [...new Set(row.locations.map(({ region }) => region))].sort(),
  checks: showChecks(row.tallies),
  rdap_enabled,
  registrations: rdap_enabled ? row.registrations.map(showRegistration) : [],
  records: row.records
    .filter(({ values }) => values.length > 0)
    .map(({ kind, name, values, seen_ms }) => ({ kind, name, values, seen_at: isoTime(seen_ms) })),
  monitors: row.monitors.map(({ id, name, tallies, sample }) => ({
    id,
    name,
    checks: showChecks(tallies),
    message: sample && showMessage(sample),
  })),
})

function withReasons(domain: Static<typeof contract.Domain>, { tallies, monitors }: DomainDetail) {
  const all = [...tallies, ...monitors.flatMap((monitor) => monitor.tallies)]
  const run = domain.summary.map(({ check }) => check)
  return { ...domain, not_checked_reasons: whyNotChecked(domain.not_checked, all, run) }
}

const showChecks = (tallies: readonly Tally[]) =>
  checkNames.flatMap((name) => tallies.filter(({ check }) => check === name)).map(showCheck)

function showCheck(tally: Tally) {
  const { status, seen } = statusOf(tally)
  const problem = problemOf(seen?.code)
  return {
    check: tally.check,
    subject: tally.subject,
    status,
    code: seen?.code ?? null,
    detail: seen?.detail ?? '',
    impact: problem?.impact ?? null,
    fix: problem?.fix ?? null,
    since: isoOrNull(tally.problem?.since_ms ?? null),
    locations: tally.observations
      .map(({ region, status, detail, at_ms }) => ({ region, status, detail, checked_at: isoTime(at_ms) }))
      .toSorted((a, b) => a.region.localeCompare(b.region)),
  }
}

const showMessage = ({ probe_id: _, sender, selectors, received_at, hops, ...message }: StoredSample) => ({
  ...message,
  received_at: isoTime(received_at),
  address: sender?.address ?? null,
  hops: showHops(hops),
  shared: sender?.shared ?? false,
  selectors: selectors.map(({ selector, domain }) => `${selector}._domainkey.${domain}`),
})

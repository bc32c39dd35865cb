/** Reads and renews the evidence of warnings that were held back (core/warnings/recheck.ts). */
import { type Rechecked, type Source, sourcesOf } from '../../core/warnings/recheck.ts'
import type { Sql } from '../../store/db/connection.ts'
import { findLink } from '../../store/domains/links.ts'
import { expediteLookUps } from '../../store/domains/registrations.ts'
import { expediteCheck } from '../../store/domains/schedule.ts'
import { assignedProbes } from '../../store/monitors/monitors.ts'
import { expediteRouteCheck } from '../../store/monitors/route-checks.ts'
import { loadReviewedMonitors } from '../../store/warnings/evidence.ts'
import type { QueuedRow } from '../../store/warnings/outage-hold.ts'
import type { OfMonitor } from '../../store/warnings/reviews.ts'
import type { Transaction } from '../context.ts'
import { requestTests } from '../monitors/request-tests.ts'

export async function withEvidence(sql: Sql, warnings: readonly QueuedRow[]): Promise<Rechecked[]> {
  const monitors = await loadReviewedMonitors(
    sql,
    warnings.map(({ id }) => id),
  )
  const evidenceOf = new Map(monitors.map(({ monitor_id, evidence }) => [monitor_id, evidence]))
  return warnings.map((warning) => ({ ...warning, evidence: evidenceOf.get(warning.id) ?? null }))
}

/** As a user would, because probes run such tests after those that confirm an outage. */
async function askForTests(tx: Transaction, monitor: OfMonitor): Promise<void> {
  const probeIds = await assignedProbes(tx.sql, monitor.customer_id, monitor.monitor_id)
  await requestTests(
    tx,
    'test_now',
    probeIds.map((probe_id) => ({ ...monitor, probe_id })),
  )
}

/** Each goes through the queue of its regular checks, which keeps to its rate limits. */
const askFor: Record<Source, (tx: Transaction, monitor: OfMonitor) => Promise<void>> = {
  async domain(tx, monitor) {
    const link = await findLink(tx.sql, monitor.monitor_id)
    if (link) await expediteCheck(tx.sql, link.domain_id)
    // After a domain check, a probe also checks the next reply.
    if (link?.is_bad) await askForTests(tx, monitor)
  },
  async registration({ sql }, { monitor_id }) {
    const link = await findLink(sql, monitor_id)
    if (link) await expediteLookUps(sql, link.domain_id)
  },
  routes: ({ sql }, monitor) => expediteRouteCheck(sql, monitor),
  tests: askForTests,
}

export async function askForChecks(tx: Transaction, warnings: readonly QueuedRow[]): Promise<void> {
  for (const { kind, customer_id, id } of warnings)
    for (const source of sourcesOf(kind)) await askFor[source](tx, { customer_id, monitor_id: id })
}

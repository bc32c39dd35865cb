/**
 * Reviews the warnings of due monitors, many in one transaction:
 *
 *   claim and lock ─► load evidence ─► core reconciles ─► warnings, notifications, next review ─► commit
 */

import { uuidv7 } from '../../../common/runtime.ts'
import { reconcile, reviewTimes } from '../../core/warnings/reconcile.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { loadReviewedMonitors, type ReviewedMonitor } from '../../store/warnings/evidence.ts'
import {
  claimDueReviews,
  type OfMonitor,
  scheduleReviews,
  warningReviews,
} from '../../store/warnings/reviews.ts'
import { announceWarnings, warningsToReview } from '../../store/warnings/warnings.ts'
import type { Transaction } from '../context.ts'
import type { Queue } from '../queues/queue.ts'
import { applyReview } from './apply.ts'
import { escalate, policyAudience, shouldEscalate } from './policy-audience.ts'
import type { Subject } from './send.ts'

/** Large enough to amortize the commit, and small enough that an edit to a monitor does not wait long. */
const reviewsAtOnce = 100

export const warningQueue = (): Queue<OfMonitor> => ({
  rows: warningReviews,
  title: 'Review of warnings',
  share: 500,
  claim: (sql, selection) => claimDueReviews(sql, selection, reviewsAtOnce),
  keyOf: ({ monitor_id }) => monitor_id,
  handle: reviewAll,
  // After a partial batch, new requests accumulate until the next poll and share a transaction.
  goesOn: (batch) => batch.length === reviewsAtOnce,
})

async function reviewAll(tx: Transaction, due: readonly OfMonitor[]): Promise<void> {
  const { sql } = tx
  const ids = [...new Set(due.map(({ monitor_id }) => monitor_id))]
  const [monitors, known] = await Promise.all([
    loadReviewedMonitors(sql, ids),
    warningsToReview(sql, 'monitor', ids),
  ])
  const reviewed = []
  for (const monitor of monitors)
    reviewed.push(await review(tx, monitor, known.get(monitor.monitor_id) ?? []))
  await scheduleReviews(
    sql,
    reviewed.flatMap(({ next }) => next),
  )
  await announceWarnings(
    sql,
    reviewed.flatMap(({ changed }) => changed),
  )
}

async function review(tx: Transaction, monitor: ReviewedMonitor, known: Warning<'monitor'>[]) {
  const { sql, runtime } = tx
  const { customer_id, monitor_id, name, evidence, policy, now_ms } = monitor
  const reconciled = evidence === null ? known : reconcile('monitor', known, evidence, () => uuidv7(runtime))
  const warnings: Warning[] = []
  for (const warning of reconciled)
    warnings.push({ ...warning, escalates: await shouldEscalate(sql, monitor, warning) })
  const subject: Subject = {
    type: 'monitor',
    id: monitor_id,
    name,
    domain: monitor.domain,
    owner_id: customer_id,
    customer: { id: customer_id, name: monitor.customer_name },
    situation: evidence ?? { now_ms, mail_arrives: false },
    audienceOf: (warning) => policyAudience(tx, monitor, warning),
  }
  const { changed, waits } = await applyReview(tx, {
    subject,
    known,
    warnings,
    escalate: policy === null ? undefined : (warning) => escalate(sql, monitor, policy, warning),
  })
  const times = [...waits, ...(evidence === null ? [] : reviewTimes(warnings, evidence))]
  return {
    changed,
    next: times.length === 0 ? [] : [{ customer_id, monitor_id, due_ms: Math.min(...times) }],
  }
}

/**
 * Reviews the warnings of due monitors, many in one transaction:
 *
 *   claim and lock ─► load evidence ─► core reconciles ─► warnings, notifications, next review ─► commit
 */

import { isDeepStrictEqual } from 'node:util'
import { uuidv7 } from '../../../common/runtime.ts'
import { escalatesBy } from '../../core/warnings/notify.ts'
import { reconcile, reviewTimes } from '../../core/warnings/reconcile.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { loadReviewedMonitors, type ReviewedMonitor } from '../../store/warnings/evidence.ts'
import {
  claimDueReviews,
  type OfMonitor,
  scheduleReviews,
  warningReviews,
} from '../../store/warnings/reviews.ts'
import { announceWarnings, saveWarning, warningsToReview } from '../../store/warnings/warnings.ts'
import type { Transaction } from '../context.ts'
import type { Queue } from '../queues/queue.ts'
import { notifyOf } from './notify.ts'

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
  const [monitors, known] = await Promise.all([loadReviewedMonitors(sql, ids), warningsToReview(sql, ids)])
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

async function review(tx: Transaction, monitor: ReviewedMonitor, known: Warning[]) {
  const { sql, runtime, logger } = tx
  const { customer_id, monitor_id, evidence } = monitor
  const warnings = evidence === null ? known : reconcile(known, evidence, () => uuidv7(runtime))
  const times = evidence === null ? [] : reviewTimes(warnings, evidence)
  const changed = []
  for (const reconciled of warnings) {
    const warning = { ...reconciled, escalates: escalatesBy(monitor.policy, reconciled) }
    const before = known.find(({ id }) => id === warning.id)
    const needsSaving = !isDeepStrictEqual(before, warning)
    if (needsSaving) await saveWarning(sql, { ...warning, customer_id, monitor_id })
    const { is_changed, wait_ms } = await notifyOf(tx, monitor, warning)
    if (wait_ms !== undefined) times.push(wait_ms)
    if (needsSaving || is_changed) changed.push({ customer_id, monitor_id, id: warning.id })
    if (before?.closed_ms !== warning.closed_ms)
      logger.info(
        { monitor: monitor_id, finding: warning.id, kind: warning.kind },
        warning.closed_ms === null ? 'a warning opened' : 'a warning closed',
      )
  }
  return {
    changed,
    next: times.length === 0 ? [] : [{ customer_id, monitor_id, due_ms: Math.min(...times) }],
  }
}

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
import type { Sql } from '../../store/db/connection.ts'
import { isConnectionError, isLostRace } from '../../store/db/errors.ts'
import type { Turns } from '../../store/db/turns.ts'
import { loadReviewedMonitors, type ReviewedMonitor } from '../../store/warnings/evidence.ts'
import {
  claimDueReviews,
  type OfMonitor,
  postponeReviews,
  scheduleReviews,
} from '../../store/warnings/reviews.ts'
import { announceWarnings, saveWarning, warningsToReview } from '../../store/warnings/warnings.ts'
import type { DatabaseContext } from '../context.ts'
import { notifyOf } from './notify.ts'

/** Large enough to amortize the commit, and small enough that an edit to a monitor does not wait long. */
const reviewsAtOnce = 100
const pauseAfterErrorMsMax = 60_000

/** Reviews the next due monitors; true if more may be waiting. */
export async function reviewWarningsNext(context: DatabaseContext, turns?: Turns): Promise<boolean> {
  const { system } = context.database
  let claimed: OfMonitor[] = []
  try {
    await system.begin(async (sql) => {
      claimed = await claimDueReviews(sql, reviewsAtOnce, turns)
      if (claimed.length > 0) await reviewAll(context, sql, claimed)
    })
  } catch (error) {
    if (claimed.length > 0 && !isConnectionError(error) && !isLostRace(error))
      await postponeReviews(system, claimed, pauseAfterErrorMsMax)
    throw error
  }
  // After a partial batch, new requests accumulate until the next poll and share a transaction.
  return claimed.length === reviewsAtOnce
}

async function reviewAll(context: DatabaseContext, sql: Sql, due: readonly OfMonitor[]): Promise<void> {
  const ids = [...new Set(due.map(({ monitor_id }) => monitor_id))]
  const [monitors, known] = await Promise.all([loadReviewedMonitors(sql, ids), warningsToReview(sql, ids)])
  const reviewed = []
  for (const monitor of monitors)
    reviewed.push(await review(context, sql, monitor, known.get(monitor.monitor_id) ?? []))
  await scheduleReviews(
    sql,
    reviewed.flatMap(({ next }) => next),
  )
  await announceWarnings(
    sql,
    reviewed.flatMap(({ changed }) => changed),
  )
}

async function review(context: DatabaseContext, sql: Sql, monitor: ReviewedMonitor, known: Warning[]) {
  const { customer_id, monitor_id, evidence } = monitor
  const warnings = evidence === null ? known : reconcile(known, evidence, () => uuidv7(context.runtime))
  const times = evidence === null ? [] : reviewTimes(warnings, evidence)
  const changed = []
  for (const reconciled of warnings) {
    const warning = { ...reconciled, escalates: escalatesBy(monitor.policy, reconciled) }
    const before = known.find(({ id }) => id === warning.id)
    const needsSaving = !isDeepStrictEqual(before, warning)
    if (needsSaving) await saveWarning(sql, { ...warning, customer_id, monitor_id })
    const { is_changed, wait_ms } = await notifyOf({ ...context, sql }, monitor, warning)
    if (wait_ms !== undefined) times.push(wait_ms)
    if (needsSaving || is_changed) changed.push({ customer_id, monitor_id, id: warning.id })
    if (before?.closed_ms !== warning.closed_ms)
      context.logger.info(
        { monitor: monitor_id, finding: warning.id, kind: warning.kind },
        warning.closed_ms === null ? 'a warning opened' : 'a warning closed',
      )
  }
  return {
    changed,
    next: times.length === 0 ? [] : [{ customer_id, monitor_id, due_ms: Math.min(...times) }],
  }
}

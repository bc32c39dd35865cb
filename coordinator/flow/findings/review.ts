/**
 * Reviewing the findings of due monitors, many in one transaction:
 *
 *   claim and lock ─► load evidence ─► core reconciles ─► findings, notifications, next review ─► commit
 */

import { isDeepStrictEqual } from 'node:util'
import { uuidv7 } from '../../../common/runtime.ts'
import type { Finding } from '../../core/findings/finding.ts'
import { reconcile, reviewTimes } from '../../core/findings/reconcile.ts'
import type { Sql } from '../../store/db/connection.ts'
import { isConnectionError, isLostRace } from '../../store/db/errors.ts'
import type { Turns } from '../../store/db/turns.ts'
import { loadReviewedMonitors, type ReviewedMonitor } from '../../store/findings/evidence.ts'
import { announceFindings, findingsToReview, saveFinding } from '../../store/findings/findings.ts'
import {
  claimDueReviews,
  type OfMonitor,
  postponeReviews,
  scheduleReviews,
} from '../../store/findings/reviews.ts'
import type { DatabaseContext } from '../context.ts'
import { notifyOf } from './notify.ts'

/** Enough to share a commit, and few enough that a change to one of the monitors does not wait long. */
const reviewsAtOnce = 100
const pauseAfterErrorMsMax = 60_000

/** Reviews the next due monitors; true if more may be waiting. */
export async function reviewFindingsNext(context: DatabaseContext, turns?: Turns): Promise<boolean> {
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
  // Otherwise the next requests gather until the next poll, and share a transaction.
  return claimed.length === reviewsAtOnce
}

async function reviewAll(context: DatabaseContext, sql: Sql, due: readonly OfMonitor[]): Promise<void> {
  const ids = [...new Set(due.map(({ monitor_id }) => monitor_id))]
  const [monitors, known] = await Promise.all([loadReviewedMonitors(sql, ids), findingsToReview(sql, ids)])
  const reviewed = []
  for (const monitor of monitors)
    reviewed.push(await review(context, sql, monitor, known.get(monitor.monitor_id) ?? []))
  await scheduleReviews(
    sql,
    reviewed.flatMap(({ next }) => next),
  )
  await announceFindings(
    sql,
    reviewed.flatMap(({ changed }) => changed),
  )
}

async function review(context: DatabaseContext, sql: Sql, monitor: ReviewedMonitor, known: Finding[]) {
  const { customer_id, monitor_id, evidence } = monitor
  const findings = evidence === null ? known : reconcile(known, evidence, () => uuidv7(context.runtime))
  const times = evidence === null ? [] : reviewTimes(findings, evidence)
  const changed = []
  for (const reconciled of findings) {
    const { wait_ms, ...sent } = await notifyOf(context, sql, monitor, reconciled)
    if (wait_ms !== undefined) times.push(wait_ms)
    const finding = { ...reconciled, ...sent }
    const before = known.find(({ id }) => id === finding.id)
    if (isDeepStrictEqual(before, finding)) continue
    await saveFinding(sql, { ...finding, customer_id, monitor_id })
    changed.push({ customer_id, monitor_id, id: finding.id })
    if (before?.closed_ms !== finding.closed_ms)
      context.logger.info(
        { monitor: monitor_id, finding: finding.id, kind: finding.kind },
        finding.closed_ms === null ? 'a warning opened' : 'a warning closed',
      )
  }
  return {
    changed,
    next: times.length === 0 ? [] : [{ customer_id, monitor_id, due_ms: Math.min(...times) }],
  }
}

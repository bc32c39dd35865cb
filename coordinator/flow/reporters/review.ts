/** Opens and clears the warnings about one due reporter's server, and sends them. */
import { isDeepStrictEqual } from 'node:util'
import { minuteMs } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import { reconcileServer } from '../../core/warnings/reconcile.ts'
import { isConnectionError } from '../../store/db/errors.ts'
import {
  claimDueReporter,
  type ReviewedReporter,
  scheduleReporterReview,
} from '../../store/reporters/reviews.ts'
import { announceWarnings, saveWarning, serverWarningsToReview } from '../../store/warnings/warnings.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { notifyOwner } from './notify.ts'

/** Each report asks for a review at once. This one notices silence, and sends what had to wait. */
const reviewMs = minuteMs

/** False if no reporter is due. */
export async function reviewReporterNext(context: DatabaseContext): Promise<boolean> {
  let claimed: ReviewedReporter | undefined
  try {
    await inTransaction(context, async (tx) => {
      claimed = await claimDueReporter(tx.sql)
      if (claimed !== undefined) await review(tx, claimed)
    })
  } catch (error) {
    // Otherwise it would stay first in the queue, and block all others.
    if (claimed !== undefined && !isConnectionError(error))
      await scheduleReporterReview(context.database.system, claimed.id, reviewMs)
    throw error
  }
  return claimed !== undefined
}

async function review(tx: Transaction, reporter: ReviewedReporter): Promise<void> {
  const { sql, runtime, logger } = tx
  const subject = { customer_id: reporter.customer_id ?? teamId, monitor_id: null, reporter_id: reporter.id }
  const known = await serverWarningsToReview(sql, reporter.id)
  const warnings = reporter.state === null ? known : reconcileServer(known, reporter, () => uuidv7(runtime))
  let isWaiting = false
  for (const warning of warnings) {
    const { id, kind, closed_ms } = warning
    const before = known.find((one) => one.id === id)
    const needsSaving = !isDeepStrictEqual(before, warning)
    if (needsSaving) await saveWarning(sql, { ...warning, ...subject })
    if ((await notifyOwner(tx, reporter, warning)) === 'waits') isWaiting = true
    if (needsSaving) await announceWarnings(sql, [{ ...subject, id }])
    if (before?.closed_ms !== closed_ms)
      logger.info(
        { reporter: reporter.id, finding: id, kind },
        closed_ms === null ? 'a warning opened' : 'a warning closed',
      )
  }
  await scheduleReporterReview(sql, reporter.id, reporter.state !== null || isWaiting ? reviewMs : null)
}

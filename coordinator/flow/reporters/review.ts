/** Opens and clears the warnings about one due reporter's server, and sends them. */
import { isDeepStrictEqual } from 'node:util'
import { minuteMs } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import { reconcileServer } from '../../core/warnings/reconcile.ts'
import {
  claimDueReporters,
  type ReviewedReporter,
  reportersToReview,
  scheduleReporterReview,
} from '../../store/reporters/reviews.ts'
import { announceWarnings, saveWarning, serverWarningsToReview } from '../../store/warnings/warnings.ts'
import type { Transaction } from '../context.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'
import { notifyOwner } from './notify.ts'

/** Each report asks for a review at once. This one notices silence, and sends what had to wait. */
const reviewMs = minuteMs

export const reporterQueue = (): Queue<ReviewedReporter> => ({
  rows: reportersToReview,
  title: 'Review of server reports',
  claim: claimDueReporters,
  keyOf: ({ id }) => id,
  handle: oneByOne(review),
})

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

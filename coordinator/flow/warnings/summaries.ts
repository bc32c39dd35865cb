/** Sends the warnings that have gathered for a destination as one message (core/warnings/summary.ts). */
import { hourMs } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { summaryDueMs, summaryOf } from '../../core/warnings/summary.ts'
import { insertNotifications, mergeGatheredWarnings } from '../../store/notifications/outbox.ts'
import { smsLeftForWarnings } from '../../store/notifications/sms-allowance.ts'
import {
  claimDueSummary,
  type DueSummary,
  dropOutdated,
  postponeSummary,
  readWaiting,
  summariesToSend,
  takeWaiting,
} from '../../store/warnings/gathered.ts'
import type { Transaction } from '../context.ts'
import { buildNotification } from '../notifications/write-notifications.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'

export const summaryQueue = (): Queue<DueSummary> => ({
  rows: summariesToSend,
  title: 'Summary of warnings',
  share: 20,
  claim: claimDueSummary,
  keyOf: ({ recipient }) => recipient,
  handle: oneByOne(sendSummary),
})

async function sendSummary(tx: Transaction, to: DueSummary): Promise<void> {
  const { sql, runtime } = tx
  await dropOutdated(sql, to)
  const waiting = await readWaiting(sql, to)
  if (waiting === undefined) return
  const { now_ms, needs_allowance } = waiting
  const dueMs = summaryDueMs(waiting)
  if (now_ms < dueMs) return await postponeSummary(sql, to, dueMs)
  if (needs_allowance && (await smsLeftForWarnings(sql, to.customer_id)) === 0)
    return await postponeSummary(sql, to, now_ms + hourMs)
  const id = uuidv7(runtime)
  const { count, named } = await takeWaiting(sql, to, id)
  const [first, ...others] = named
  if (first === undefined) return
  const alert = summaryOf(first, others, count)
  const message = buildNotification(
    tx,
    { customer_id: to.customer_id, id: null },
    { kind: 'warning', alert },
    to,
  )
  await insertNotifications(sql, [{ ...message, id, first_due_ms: Math.max(dueMs, to.due_at) }], now_ms)
  await mergeGatheredWarnings(sql, id)
}

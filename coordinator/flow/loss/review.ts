/**
 * Reviews the losses of one monitor, in one transaction. Only timeouts and late replies request this.
 *
 *   claim ─► read recent messages ─► core decides ─► lost messages, extra test, warning review ─► commit
 */

import { isDeepStrictEqual } from 'node:util'
import { minuteMs } from '../../../common/durations.ts'
import { applyVerdicts } from '../../core/evaluation/counting.ts'
import { isPaused } from '../../core/evaluation/evaluate.ts'
import {
  excludedSpans,
  lossWaitMsDefault,
  type SentMessage,
  statusOfTimeout,
} from '../../core/loss/messages.ts'
import { messagesToRead, reviewLoss } from '../../core/loss/review.ts'
import { only } from '../../store/db/listing.ts'
import { type ClaimedMonitor, readMonitor } from '../../store/evaluation/evaluation.ts'
import { loadEvidence } from '../../store/evaluation/evidence.ts'
import { readPasts } from '../../store/history/past.ts'
import { readSentMessages, type StoredMessage, saveMissingMessages } from '../../store/loss/messages.ts'
import {
  claimDueLossStates,
  type DueLossState,
  lossesToReview,
  postponeLossReview,
  saveLossState,
} from '../../store/loss/states.ts'
import { requestReview } from '../../store/warnings/reviews.ts'
import type { Transaction } from '../context.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'
import { runExtraTests } from './extra-tests.ts'

const retryMs = minuteMs
const duringIncidentMs = 5 * minuteMs

export type LossContext = { lossWaitMs?: number }

export const lossQueue = ({ lossWaitMs = lossWaitMsDefault }: LossContext): Queue<DueLossState> => ({
  rows: lossesToReview,
  title: 'Review of lost mail',
  share: 20,
  claim: claimDueLossStates,
  keyOf: ({ monitor_id }) => monitor_id,
  handle: oneByOne((tx, state) => review(tx, state, lossWaitMs)),
})

async function review(tx: Transaction, before: DueLossState, loss_wait_ms: number): Promise<void> {
  const { sql } = tx
  const { customer_id, monitor_id } = before
  if (before.has_backlog) return await postponeLossReview(sql, before, retryMs)
  const monitor = await readMonitor(sql, customer_id, monitor_id)
  if (monitor === null || !monitor.state.watched || isPaused(monitor.state) || monitor.incident_id !== null) {
    const dueMs = monitor !== null && before.loss !== null ? monitor.now_ms + duringIncidentMs : null
    return await saveLossState(sql, { ...before, extra_tests: { ...before.extra_tests, left: 0 } }, dueMs)
  }
  const { now_ms } = monitor
  const rules = { ...monitor.rules, loss_wait_ms }
  const stored = await readSentMessages(sql, monitor, messagesToRead(rules))
  const period = { start_ms: stored[0]?.sent_ms ?? now_ms, end_ms: now_ms }
  const pasts = await readPasts(sql, [{ customer_id, id: monitor_id }], period)
  const evidence = {
    messages: await withVerdicts(tx, monitor, stored, before.sees_late_mail),
    excluded: [...pasts.values()].flatMap(excludedSpans),
  }
  const reviewed = reviewLoss(before, rules, evidence, now_ms)
  const changed = reviewed.messages.filter(({ status }, index) => status !== stored[index]?.status)
  await saveMissingMessages(sql, monitor, changed)
  const { extra, wake_ms } = await runExtraTests(tx, monitor, before.extra_tests, reviewed)
  const wakesMs = [reviewed.wake_ms, wake_ms].filter((atMs) => atMs !== null)
  const dueMs = wakesMs.length === 0 ? null : Math.min(...wakesMs)
  await saveLossState(sql, { ...before, ...reviewed.state, extra_tests: extra }, dueMs)
  if (!isDeepStrictEqual(before.loss, reviewed.state.loss)) await requestReview(sql, monitor)
}

async function withVerdicts(
  tx: Transaction,
  monitor: ClaimedMonitor,
  messages: readonly StoredMessage[],
  seesLateMail: boolean,
): Promise<readonly SentMessage[]> {
  const oldest = messages.find(({ status }) => status === 'unverified')
  if (oldest === undefined) return messages
  const loaded = await loadEvidence(tx.sql, [monitor], {
    withoutReferences: tx.settings.references.length === 0,
    testsSinceMs: oldest.sent_ms,
  })
  const { evidence } = only(loaded)
  const { locations } = applyVerdicts(monitor.state, monitor.rules, evidence, monitor.now_ms).evidence
  const verdicts = new Map(locations.flatMap(({ tests }) => tests).map(({ id, verdict }) => [id, verdict]))
  return messages.map((message) =>
    message.status === 'unverified'
      ? {
          ...message,
          status: statusOfTimeout(verdicts.get(message.test_id), message.detail, { seesLateMail }),
        }
      : message,
  )
}

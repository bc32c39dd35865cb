/** Applies core/warnings/outage-hold.ts, and then recheck.ts there, to a claimed notification. */
import { isPaid, isSystem } from '../../core/notifications/channels.ts'
import {
  decideHold,
  type HoldDecision,
  isNews,
  needsTest,
  waitUntil,
} from '../../core/warnings/outage-hold.ts'
import { awaitedUntilMs, canRecheck, isWrittenLate, recheckedMax } from '../../core/warnings/recheck.ts'
import { sharedCauseOf } from '../../core/warnings/shared-cause.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { lockRestedLocations } from '../../store/early-tests/early-tests.ts'
import { type ClaimedNotification, releaseUnsent } from '../../store/notifications/outbox.ts'
import {
  isOpeningCancelled,
  isPhoneRemoved,
  markUnsent,
  type QueuedRow,
  readQueuedWarnings,
  wasHeld,
} from '../../store/warnings/outage-hold.ts'
import { askedMsOf, forgetAsked, markAsked } from '../../store/warnings/recheck.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { requestTests } from '../monitors/request-tests.ts'
import { askForChecks, withEvidence } from '../warnings/recheck.ts'

/**
 * `redirect`: the destination was removed during the wait. `toTest`: the monitors to test now. `toConfirm`:
 * the warnings whose check it waits for.
 */
type Hold = (HoldDecision | { action: 'redirect' }) & { toTest?: QueuedRow[]; toConfirm?: QueuedRow[] }

const reasons = {
  wait: 'it waits, because an alert may cover the same problem',
  confirm: 'it was held back, and waits for a check that confirms it',
  drop: 'the warning ended before it was sent to this destination',
  redirect: 'the destination has been removed',
}

export async function holdOf(sql: Sql, notification: ClaimedNotification): Promise<Hold> {
  const { channel, facts, attempts, created_ms } = notification
  if (isSystem(channel)) return { action: 'send' }
  // The outbox keeps an end behind its opening, so that has been decided by now.
  if (facts.type === 'warning_cleared')
    return { action: (await isOpeningCancelled(sql, notification)) ? 'drop' : 'send' }
  if (facts.type !== 'warning') return { action: 'send' }
  const mayBeCovered = isPaid(channel) && sharedCauseOf(facts.finding_kind) !== null
  if (!mayBeCovered && !canRecheck(facts.finding_kind)) return { action: 'send' }
  const [warnings, hasWaited, nowMs] = await Promise.all([
    readQueuedWarnings(sql, notification),
    wasHeld(sql, notification),
    databaseNowMs(sql),
  ])
  if (hasWaited && (await isPhoneRemoved(sql, notification))) return { action: 'redirect' }
  // After a failed attempt it must not wait again, which would renew its retries.
  const isLate = hasWaited || (attempts <= 1 && warnings.some((one) => isWrittenLate(one, created_ms)))
  const hold = decideHold(warnings, isLate, nowMs)
  if (hold.action !== 'send' || !isLate)
    return { ...hold, toTest: hasWaited ? [] : warnings.filter(needsTest) }
  const news = warnings.filter((warning) => isNews(warning, nowMs))
  if (!news.every(({ kind }) => canRecheck(kind))) return hold
  const toConfirm = news.slice(0, recheckedMax)
  const askedMs = askedMsOf(notification)
  const untilMs = awaitedUntilMs(await withEvidence(sql, toConfirm), askedMs, nowMs)
  return { ...waitUntil(untilMs, askedMs ?? nowMs, nowMs), toConfirm }
}

export async function recordHold(
  context: DatabaseContext,
  notification: ClaimedNotification,
  hold: Exclude<Hold, { action: 'send' }>,
): Promise<void> {
  const { action, toTest = [], toConfirm } = hold
  const release = {
    dueMs: action === 'wait' ? hold.until_ms : null,
    reason: reasons[toConfirm ? 'confirm' : action],
  }
  const hasAsked = askedMsOf(notification) !== null
  await inTransaction(context, async (tx) => {
    const monitors = toTest.map(({ customer_id, id }) => ({ customer_id, monitor_id: id }))
    if (monitors.length > 0) await requestTests(tx, 'confirm', await lockRestedLocations(tx.sql, monitors))
    if (toConfirm && !hasAsked && (await markAsked(tx.sql, notification))) await askForChecks(tx, toConfirm)
    if (!toConfirm && hasAsked) await forgetAsked(tx.sql, notification)
    await releaseUnsent(tx.sql, notification, context.coordinatorId, release)
    if (action === 'redirect') await markUnsent(tx.sql, notification)
  })
}

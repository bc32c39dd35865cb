/** Applies core/warnings/outage-hold.ts to a claimed notification. */
import { isPaid } from '../../core/notifications/channels.ts'
import { decideHold, type HoldDecision, needsTest } from '../../core/warnings/outage-hold.ts'
import { sharedCauseOf } from '../../core/warnings/shared-cause.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { type ClaimedNotification, releaseUnsent } from '../../store/notifications/outbox.ts'
import {
  isOpeningCancelled,
  isPhoneRemoved,
  markUnsent,
  readQueuedWarnings,
  wasHeld,
} from '../../store/warnings/outage-hold.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { testEarly } from '../monitors/follow-ups.ts'

/** `redirect`: the phone was removed during the wait. `toTest`: the monitors to test now. */
type Hold = (HoldDecision | { action: 'redirect' }) & { toTest?: { customer_id: string; id: string }[] }

const reasons = {
  wait: 'it waits, because an alert may cover the same problem',
  drop: 'the warning ended before it was sent to this phone',
  redirect: 'the destination has been removed',
}

export async function holdOf(sql: Sql, notification: ClaimedNotification): Promise<Hold> {
  const { channel, facts } = notification
  if (!isPaid(channel)) return { action: 'send' }
  // The outbox keeps an end behind its opening, so that has been decided by now.
  if (facts?.type === 'warning_cleared')
    return { action: (await isOpeningCancelled(sql, notification)) ? 'drop' : 'send' }
  if (facts?.type !== 'warning' || sharedCauseOf(facts.finding_kind) === null) return { action: 'send' }
  const [warnings, hasWaited, nowMs] = await Promise.all([
    readQueuedWarnings(sql, notification),
    wasHeld(sql, notification),
    databaseNowMs(sql),
  ])
  if (hasWaited && (await isPhoneRemoved(sql, notification))) return { action: 'redirect' }
  return { ...decideHold(warnings, hasWaited, nowMs), toTest: hasWaited ? [] : warnings.filter(needsTest) }
}

export async function recordHold(
  context: DatabaseContext,
  notification: ClaimedNotification,
  hold: Exclude<Hold, { action: 'send' }>,
): Promise<void> {
  const release = { dueMs: hold.action === 'wait' ? hold.until_ms : null, reason: reasons[hold.action] }
  await inTransaction(context, async (tx) => {
    for (const { customer_id, id } of hold.toTest ?? []) await testEarly(tx, { customer_id, monitor_id: id })
    await releaseUnsent(tx.sql, notification, context.coordinatorId, release)
    if (hold.action === 'redirect') await markUnsent(tx.sql, notification)
  })
}

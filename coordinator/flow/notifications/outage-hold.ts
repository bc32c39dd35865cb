/** Applies core/warnings/outage-hold.ts to a claimed notification. */
import { isPaid } from '../../core/notifications/channels.ts'
import { decideHold, type HoldDecision } from '../../core/warnings/outage-hold.ts'
import { sharedCauseOf } from '../../core/warnings/shared-cause.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { type ClaimedNotification, releaseUnsent } from '../../store/notifications/outbox.ts'
import { isOpeningCancelled, readQueuedWarnings, wasHeld } from '../../store/warnings/outage-hold.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'

export async function holdOf(sql: Sql, notification: ClaimedNotification): Promise<HoldDecision> {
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
  return decideHold(warnings, hasWaited, nowMs)
}

export async function recordHold(
  context: DatabaseContext,
  notification: ClaimedNotification,
  hold: HoldDecision,
): Promise<void> {
  const release =
    hold.action === 'wait'
      ? { dueMs: hold.until_ms, reason: 'it waits, because an alert may cover the same problem' }
      : { dueMs: null, reason: 'the warning ended before it was sent to this phone' }
  await inTransaction(context, ({ sql }) => releaseUnsent(sql, notification, context.coordinatorId, release))
}

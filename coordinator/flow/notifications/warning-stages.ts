/** The stages before a warning is sent to a person. Their rules are in core/warnings. */
import { isPaid, isSystem } from '../../core/notifications/channels.ts'
import { decideHold, isNews, needsTest, waitUntil } from '../../core/warnings/outage-hold.ts'
import { awaitedUntilMs, canRecheck, isWrittenLate, recheckedMax } from '../../core/warnings/recheck.ts'
import { sharedCauseOf } from '../../core/warnings/shared-cause.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { lockRestedLocations } from '../../store/early-tests/early-tests.ts'
import type { ClaimedNotification } from '../../store/notifications/outbox.ts'
import {
  isOpeningCancelled,
  isPhoneRemoved,
  markUnsent,
  type QueuedRow,
  readQueuedWarnings,
} from '../../store/warnings/outage-hold.ts'
import { askedMsOf, forgetAsked, markAsked } from '../../store/warnings/recheck.ts'
import type { Transaction } from '../context.ts'
import { requestTests } from '../monitors/request-tests.ts'
import { askForChecks, withEvidence } from '../warnings/recheck.ts'
import type { Stop } from './stage.ts'

/** `isLate`: it was held, or written long after the warning opened. */
export type Queued = { warnings: QueuedRow[]; isLate: boolean; nowMs: number }
type Candidate = { sql: Sql; notification: ClaimedNotification; queued: Queued | null }

/** Null unless the notification is a warning that can be held. */
export async function readQueued(sql: Sql, notification: ClaimedNotification): Promise<Queued | null> {
  const { channel, facts, attempts, created_ms, hold } = notification
  if (isSystem(channel) || facts.type !== 'warning') return null
  const mayBeCovered = isPaid(channel) && sharedCauseOf(facts.finding_kind) !== null
  if (!mayBeCovered && !canRecheck(facts.finding_kind)) return null
  const [warnings, nowMs] = await Promise.all([readQueuedWarnings(sql, notification), databaseNowMs(sql)])
  // After a failed attempt it must not wait again, which would renew its retries.
  const isLate = hold !== null || (attempts <= 1 && warnings.some((one) => isWrittenLate(one, created_ms)))
  return { warnings, isLate, nowMs }
}

const ended: Stop = { action: 'cancel', said: 'the warning ended before it was sent to this destination' }

/** The outbox keeps an end behind its opening, so the opening has been decided by now. */
export async function endWithoutOpening({ sql, notification }: Candidate): Promise<Stop | null> {
  if (isSystem(notification.channel) || notification.facts.type !== 'warning_cleared') return null
  return (await isOpeningCancelled(sql, notification)) ? ended : null
}

export async function removedWhileHeld({ sql, notification }: Candidate): Promise<Stop | null> {
  if (notification.hold === null || !(await isPhoneRemoved(sql, notification))) return null
  const also = (tx: Transaction) => markUnsent(tx.sql, notification)
  return { action: 'cancel', said: 'the destination has been removed', also }
}

export function coveredByAlert({ notification, queued }: Candidate): Stop | null {
  if (queued === null) return null
  const decision = decideHold(queued.warnings, queued.isLate, queued.nowMs)
  if (decision.action !== 'wait') return decision.action === 'drop' ? ended : null
  const toTest = notification.hold === null ? queued.warnings.filter(needsTest) : []
  const monitors = toTest.map(({ customer_id, id }) => ({ customer_id, monitor_id: id }))
  const also = async (tx: Transaction) => {
    if (monitors.length > 0) await requestTests(tx, 'confirm', await lockRestedLocations(tx.sql, monitors))
    if (notification.hold === 'check') await forgetAsked(tx.sql, notification)
  }
  return { action: 'hold', reason: 'outage', until_ms: decision.until_ms, also }
}

export async function awaitsCheck({ sql, notification, queued }: Candidate): Promise<Stop | null> {
  if (!queued?.isLate) return null
  const { warnings, nowMs } = queued
  const news = warnings.filter((warning) => isNews(warning, nowMs))
  if (!news.every(({ kind }) => canRecheck(kind))) return null
  const toConfirm = news.slice(0, recheckedMax)
  const askedMs = askedMsOf(notification)
  const untilMs = awaitedUntilMs(await withEvidence(sql, toConfirm), askedMs, nowMs)
  const decision = waitUntil(untilMs, askedMs ?? nowMs, nowMs)
  if (decision.action !== 'wait') return null
  const also = async (tx: Transaction) => {
    if (askedMs === null && (await markAsked(tx.sql, notification))) await askForChecks(tx, toConfirm)
  }
  return { action: 'hold', reason: 'check', until_ms: decision.until_ms, also }
}

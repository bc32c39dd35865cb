/**
 * Holds the operator's UNCONFIRMED and BLIND back from a person who has got the faults that explain them.
 * They stay in the outbox, so they go out once that cover ends, and need no end if they never do.
 */

import { secondMs } from '../../../common/durations.ts'
import { unevaluatedMonitorsMin } from '../../core/alerting/many-at-once.ts'
import { notificationFactsOf } from '../../core/alerting/wording.ts'
import { isRelayCap } from '../../core/incidents/cause.ts'
import type { Alert } from '../../core/notifications/alert.ts'
import { isSystem } from '../../core/notifications/channels.ts'
import { listLive } from '../../store/alerting/subjects.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { withRetry } from '../../store/db/retry.ts'
import { lockMonitoringOutage } from '../../store/incidents/monitoring-outage.ts'
import {
  type ClaimedNotification,
  cancelClaimed,
  endHold,
  holdClaimed,
} from '../../store/notifications/outbox.ts'
import {
  listCoveringFaults,
  listUnevaluatedAt,
  readCoverState,
  type Unevaluated,
} from '../../store/warnings/cover.ts'
import { readInputs } from '../alerting/read-inputs.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'
import { coverIncidents } from '../warnings/cover.ts'

const recheckMs = 30 * secondMs
/** How many incidents are explained anew at a time. If more have lost their cover, BLIND is sent. */
const batchSize = 1000

type Decision = 'wait' | 'drop' | Alert
type Held = ClaimedNotification & { customer_id: string; incident_id: string }

const canBeHeld = (one: ClaimedNotification): one is Held =>
  one.recipient === 'operator' &&
  (one.kind === 'unconfirmed' || one.kind === 'blind') &&
  !isSystem(one.channel) &&
  one.doubts === 0

/** Returns the notification to send, with current facts. Null if it is held or dropped, which is stored. */
export async function unlessCovered(
  context: DatabaseContext,
  notification: ClaimedNotification,
): Promise<ClaimedNotification | null> {
  if (!canBeHeld(notification)) return notification
  return await hold(context, notification).catch((error: unknown) => {
    // A message too many is better than none.
    context.logger.error({ err: error, page: notification.id }, 'cannot tell whether a fault covers an alert')
    return notification
  })
}

async function hold(context: DatabaseContext, notification: Held): Promise<ClaimedNotification | null> {
  const hasWaited = notification.hold !== null
  if (!hasWaited && (await listCoveringFaults(context.database.system)).length === 0) return notification
  const inOwn = <T>(work: (tx: Transaction, nowMs: number) => Promise<T>) =>
    withRetry(context.runtime, () =>
      inTransaction(context, async (tx) => work(tx, await databaseNowMs(tx.sql))),
    )
  // Another fault may have taken the place of the one that explained an incident. This is a transaction of
  // its own, because an acknowledgement locks the monitoring outage first, and then the incidents.
  await inOwn(async (tx, nowMs) => coverIncidents(tx, await uncoveredIds(tx.sql, notification), nowMs))
  return await inOwn(async (tx, nowMs) => {
    const decide = notification.kind === 'blind' ? decideBlind : decideUnconfirmed
    const decision = await decide(tx, notification, hasWaited, nowMs)
    if (typeof decision !== 'string') {
      if (hasWaited) await endHold(tx.sql, notification, decision)
      return { ...notification, facts: decision, hold: null }
    }
    const hold = { reason: 'fault', until_ms: nowMs + recheckMs } as const
    if (decision === 'wait') await holdClaimed(tx.sql, notification, context.coordinatorId, hold)
    else await cancelClaimed(tx.sql, notification, context.coordinatorId, 'a fault was reported in its place')
    return null
  })
}

async function uncoveredIds(sql: Sql, { kind, incident_id, address }: Held): Promise<string[]> {
  if (kind === 'blind') return (await listUnevaluatedAt(sql, address, true, batchSize)).map(({ id }) => id)
  return (await readCoverState(sql, incident_id, address)).is_covered ? [] : [incident_id]
}

async function decideUnconfirmed(
  tx: Transaction,
  held: Held,
  hasWaited: boolean,
  nowMs: number,
): Promise<Decision> {
  const { customer_id, incident_id: id, address, facts } = held
  const { is_unconfirmed, is_covered, in_maintenance } = await readCoverState(tx.sql, id, address)
  if (!is_unconfirmed) return hasWaited ? 'drop' : facts
  if (is_covered || (hasWaited && in_maintenance)) return 'wait'
  return (hasWaited && (await unconfirmedAlertOf(tx.sql, { customer_id, id }, nowMs))) || facts
}

async function decideBlind(
  tx: Transaction,
  held: Held,
  hasWaited: boolean,
  nowMs: number,
): Promise<Decision> {
  const { sql } = tx
  const uncovered = await listUnevaluatedAt(sql, held.address, true, unevaluatedMonitorsMin)
  const { outage, unjudged } = await lockMonitoringOutage(sql)
  if (outage?.incident_id === held.incident_id && outage.round === held.round) {
    const isUnexplained = !hasWaited && uncovered.length === unjudged
    if (uncovered.length === unevaluatedMonitorsMin || isUnexplained) return held.facts
    await reportSingly(tx, held, uncovered, nowMs)
    return 'wait'
  }
  if (!hasWaited) return held.facts
  // No BLIND OVER will mention the few that are left.
  const left =
    outage === null ? await listUnevaluatedAt(sql, held.address, false, unevaluatedMonitorsMin) : []
  await reportSingly(tx, held, left, nowMs)
  return 'drop'
}

/** Writes the UNCONFIRMED that this BLIND would have stood for. */
async function reportSingly(tx: Transaction, to: Held, incidents: readonly Unevaluated[], nowMs: number) {
  for (const incident of incidents.filter(({ has_own }) => !has_own)) {
    const alert = await unconfirmedAlertOf(tx.sql, incident, nowMs)
    if (alert !== undefined) await writeNotifications(tx, incident, { kind: 'unconfirmed', alert }, [to])
  }
}

async function unconfirmedAlertOf(
  sql: Sql,
  { customer_id, id }: { customer_id: string; id: string },
  now_ms: number,
): Promise<Alert | undefined> {
  const live = await listLive(sql, customer_id, [id], 1, 0)
  const [subject] = (await readInputs(sql, customer_id, live, { now_ms })).subjects
  if (subject?.incident == null || isRelayCap(subject.incident.cause)) return undefined
  return { type: 'unconfirmed', ...notificationFactsOf(subject) }
}

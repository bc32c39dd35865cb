/**
 * One run of the alerting engine, in one transaction:
 *
 *   lock an owner ─► read its due groups ─► safeguards ─► core/alerting decides ─► save ─► commit
 *
 * The safeguards write the operator's UNCONFIRMED, BLIND and FLEET, because they count across all owners.
 * Every other message is written when the decision is saved, with the log and the time of the next run.
 */

import { mapInTurns } from '../../../common/in-turns.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import { firstDueMs } from '../../core/alerting/first-due.ts'
import { type AlertPlan, planAlerts } from '../../core/alerting/plan.ts'
import type { PlannedMessage } from '../../core/alerting/run-output.ts'
import { type SystemFacts, systemFacts } from '../../core/monitors/mail-system.ts'
import { clearAcknowledgements, saveEscalations } from '../../store/alerting/escalations.ts'
import { alertReviews, lockOwner, takeDueReviews } from '../../store/alerting/reviews.ts'
import { announceAll } from '../../store/db/announce.ts'
import { preferIndexes } from '../../store/db/batch.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { insertIncidentEvents } from '../../store/incidents/incident-log.ts'
import { readMembers } from '../../store/incidents/mail-systems.ts'
import {
  cancelNotifications,
  carryNotifications,
  insertNotifications,
} from '../../store/notifications/outbox.ts'
import { selectionOf } from '../../store/queues/due-rows.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { buildNotification } from '../notifications/write-notifications.ts'
import { type LoadedRun, loadRun, type RunLimits, type RunRequests, subjectsPerRun } from './load-run.ts'
import { applySafeguards } from './safeguards.ts'

/** A run of this size takes a few seconds and fits into a worker's memory. Larger groups are split. */
const workerSizeMax = 100_000

/**
 * The owner must be locked. Returns whether somebody gets a first alert about an outage.
 * @throws RunTooLarge if the run exceeds `limits`
 */
export async function runEngine(tx: Transaction, due: RunRequests, limits: RunLimits): Promise<boolean> {
  const loaded = await loadRun(tx, due, limits)
  const review = { ...loaded, ...(await applySafeguards(tx, due.owner_id, loaded)) }
  const plan = planAlerts(review)
  await save(tx, due, review, plan)
  return plan.messages.some(({ lines: [{ kind }], is_update }) => kind === 'down' && !is_update)
}

/** `only`: the keys of the requests to handle, instead of all that are due. */
export type LargeRun = { owner_id: string; only?: readonly string[]; isIsolated?: boolean; size?: number }

export const runEngineInWorker = (
  context: DatabaseContext,
  { owner_id, only, isIsolated = false, size = workerSizeMax }: LargeRun,
): Promise<void> =>
  inTransaction(context, async (tx) => {
    const { sql } = tx
    await Promise.all([preferIndexes(sql), lockOwner(sql, owner_id)])
    const subjectsMax = await subjectsPerRun(sql, owner_id, size)
    const now_ms = await databaseNowMs(sql)
    const reviews = await takeDueReviews(
      sql,
      selectionOf(sql, alertReviews, { only: only ?? null }),
      owner_id,
    )
    await runEngine(tx, { owner_id, now_ms, reviews, isIsolated }, { subjectsMax })
  })

export const engineTask = { module: import.meta.url, run: runEngineInWorker }

async function save(tx: Transaction, due: RunRequests, review: LoadedRun, plan: AlertPlan): Promise<void> {
  const { sql, runtime } = tx
  const { owner_id: ownerId, now_ms } = due
  const run = { ...plan, now_ms, due_ms: due.reviews[0]?.due_ms ?? now_ms }
  const { messages, events, subjects, nextRuns } = plan
  const cancelled = await cancelNotifications(sql, [...plan.cancelled])
  const withdrawn = subjects.flatMap((subject) =>
    subject.log.flatMap((entry) => (plan.cancelled.has(entry.message_id) ? { subject, ...entry } : [])),
  )
  // A message that was claimed in the meantime is still sent. Its outcome triggers another run.
  const busy = new Set(
    withdrawn.flatMap(({ message_id, address }) => (cancelled.has(message_id) ? [] : address)),
  )
  const sent = await withMailSystems(
    tx,
    review,
    messages.filter(({ to }) => !busy.has(to.address)),
  )
  const notifications = await mapInTurns(sent, ({ to, alert, lines, listed = null, is_update = false }) => {
    const first = {
      ...buildNotification(tx, { customer_id: ownerId, id: null }, { kind: lines[0].kind, alert }, to),
      listed,
      is_update,
    }
    return lines.map(({ subject, kind, step = 0, round = 0 }, index) => ({
      ...first,
      kind,
      step,
      round,
      first_due_ms: firstDueMs({ subject, kind }, to.address, run),
      about_id: subject.customer.id,
      incident_id: subject.incident && subject.id,
      drill_id: subject.drill ? subject.id : null,
      ...(index > 0 && { id: uuidv7(runtime), merged_into: first.id, facts: null, listed: null }),
    }))
  })
  const cancellations = withdrawn.flatMap(({ subject, message_id, kind, address, channel }) =>
    cancelled.has(message_id) && subject.incident !== null && ownerId !== teamId
      ? {
          subject,
          type: 'page_cancelled' as const,
          detail: { page_id: message_id, kind, to: address, ...(channel !== 'sms' && { channel }) },
        }
      : [],
  )
  const logged = [...events, ...cancellations].map(({ subject, type, detail }) => ({
    id: uuidv7(runtime),
    customer_id: subject.customer.id,
    incident_id: subject.id,
    at_ms: review.now_ms,
    type,
    detail,
  }))
  // An unconfirmed incident shows the operator's acknowledgement only until the customer has to acknowledge
  // it.
  const unacknowledged = subjects.filter(
    ({ id, incident, end, acknowledged, progress }) =>
      review.shownAcknowledged.has(id) &&
      end === null &&
      acknowledged === null &&
      (incident?.status === 'down' || progress.last),
  )
  const before = new Map(review.subjects.map(({ id, progress }) => [id, progress]))
  const wasAcknowledged = new Set(review.subjects.flatMap(({ id, acknowledged }) => (acknowledged ? id : [])))
  const changed = [
    ...[...events.map(({ subject }) => subject), ...unacknowledged],
    ...subjects.filter(
      ({ id, progress }) =>
        progress.alerted_ms !== before.get(id)?.alerted_ms || progress.joined !== before.get(id)?.joined,
    ),
  ].filter(({ drill }) => !drill)
  await Promise.all([
    insertNotifications(sql, notifications.flat(), review.now_ms),
    carryNotifications(
      sql,
      plan.carried.map(({ subject, message_id }) => ({
        id: uuidv7(runtime),
        about_id: subject.customer.id,
        incident_id: subject.id,
        merged_into: message_id,
      })),
    ),
    insertIncidentEvents(sql, logged),
    clearAcknowledgements(
      sql,
      unacknowledged.map(({ id }) => id),
    ),
    saveEscalations(
      sql,
      ownerId,
      subjects.map(({ id, progress, acknowledged }) => ({
        id,
        progress,
        is_withdrawn: acknowledged === null && wasAcknowledged.has(id),
        wake_ms: nextRuns.get(id) ?? null,
      })),
    ),
    announceAll(
      sql,
      'live',
      [...new Set(changed)].map(({ id, customer, incident }) => ({
        kind: incident ? 'incident' : 'finding',
        customer_id: customer.id,
        id,
      })),
    ),
  ])
  for (const { subject } of events.filter(({ type }) => type === 'no_policy'))
    tx.logger.error(
      { incident: subject.id },
      'an incident opened, but the monitor has no escalation policy: nobody is alerted',
    )
}

/** Adds the status of the rest of the mail system to a customer's message about one monitor. */
async function withMailSystems(
  { sql }: Transaction,
  { is_team }: LoadedRun,
  messages: PlannedMessage[],
): Promise<PlannedMessage[]> {
  const systemOf = ({ alert, lines }: PlannedMessage) => {
    const { mail_system_id: id, mail_system_name: name, incident } = lines[0].subject
    if (alert.type !== 'down' && alert.type !== 'resolved') return null
    return is_team || incident === null || id === null || name === null ? null : { id, name, alert, incident }
  }
  const membersOf = await readMembers(
    sql,
    messages.flatMap((message) => systemOf(message)?.id ?? []),
  )
  // One incident can have hundreds of recipients.
  const known = new Map<string, SystemFacts>()
  return messages.map((message) => {
    const found = systemOf(message)
    if (found === null) return message
    const { id, name, alert, incident } = found
    const { monitor_id, monitor_name } = message.lines[0].subject
    const own = { monitor_id, name: monitor_name, kind: incident.monitor_kind }
    const suspects = alert.type === 'down' ? alert.diagnosis?.suspects : []
    const key = JSON.stringify([id, own, suspects])
    const system = known.get(key) ?? systemFacts(name, own, membersOf(id), suspects)
    known.set(key, system)
    return { ...message, alert: { ...alert, system } }
  })
}

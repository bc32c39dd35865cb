/**
 * One run of the alerting engine, in one transaction:
 *
 *   lock an owner ─► read its due groups ─► core/alerting decides ─► messages, log, next run ─► commit
 */
import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import type { RunInput } from '../../core/alerting/inputs.ts'
import type { Message } from '../../core/alerting/outcome.ts'
import { type Plan, planAlerts } from '../../core/alerting/plan.ts'
import { systemFacts } from '../../core/monitors/mail-system.ts'
import { clearAcknowledgements, saveEscalations } from '../../store/alerting/escalations.ts'
import { claimDueOwner, lockOwner, postponeReviews } from '../../store/alerting/reviews.ts'
import { announceAll } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { isConnectionError, isLostRace } from '../../store/db/errors.ts'
import type { Turns } from '../../store/db/turns.ts'
import { insertIncidentEvents } from '../../store/incidents/incident-log.ts'
import { readMembers } from '../../store/incidents/mail-systems.ts'
import {
  cancelNotifications,
  carryNotifications,
  insertNotifications,
} from '../../store/notifications/outbox.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { buildNotification } from '../notifications/write-notifications.ts'
import { type LoadedReview, loadReview, ReviewTooLarge, subjectsIn } from './load-review.ts'

const pauseAfterErrorMsMax = 30_000

/** A run of this size takes some tens of milliseconds. */
const sizeMax = 2000
/** A run of this size takes a few seconds and fits into a worker's memory. Larger groups are split. */
const workerSizeMax = 100_000

/** Takes over runs that are too large for this process. `isLikely`: this owner recently had a large run. */
export type LargeReviews = {
  owners(): string[]
  isLikely(ownerId: string): boolean
  start(ownerId: string): void
}

/** Returns false if nothing is due. Without `large`, the size of a run is unlimited. */
export async function reviewAlertsNext(
  context: DatabaseContext,
  turns?: Turns,
  large?: LargeReviews,
): Promise<boolean> {
  let ownerId: string | undefined
  try {
    return await inTransaction(context, async (tx) => {
      const due = await claimDueOwner(tx.sql, turns, large?.owners())
      if (due === undefined) return false
      ownerId = due.owner_id
      if (large?.isLikely(ownerId)) throw new ReviewTooLarge()
      const review = await loadReview(tx, ownerId, due.now_ms, large ? { sizeMax } : {})
      await save(tx, ownerId, review, planAlerts(review))
      return true
    })
  } catch (error) {
    if (ownerId === undefined) throw error
    if (!(error instanceof ReviewTooLarge)) return await postponeAfter(error, context, ownerId)
    large?.start(ownerId)
    return true
  }
}

export const reviewOwner = (context: DatabaseContext, ownerId: string, size = workerSizeMax): Promise<void> =>
  inTransaction(context, async (tx) => {
    await lockOwner(tx.sql, ownerId)
    const subjectsMax = await subjectsIn(tx.sql, ownerId, size)
    const review = await loadReview(tx, ownerId, await databaseNowMs(tx.sql), { subjectsMax })
    await save(tx, ownerId, review, planAlerts(review))
  })

export const reviewTask = { module: import.meta.url, run: reviewOwner }

/** Always rethrows the error. */
export async function postponeAfter(
  error: unknown,
  { database }: DatabaseContext,
  ownerId: string,
): Promise<never> {
  if (!isConnectionError(error) && !isLostRace(error))
    await postponeReviews(database.system, ownerId, pauseAfterErrorMsMax)
  throw error
}

async function save(tx: Transaction, ownerId: string, review: LoadedReview, plan: Plan): Promise<void> {
  const { sql, runtime } = tx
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
  const notifications = sent.flatMap(({ to, alert, lines, listed = null, is_update = false }) => {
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
      about_id: subject.customer.id,
      incident_id: subject.incident && subject.id,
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
  const changed = [
    ...[...events.map(({ subject }) => subject), ...unacknowledged],
    ...subjects.filter(
      ({ id, progress }) =>
        progress.alerted_ms !== before.get(id)?.alerted_ms || progress.joined !== before.get(id)?.joined,
    ),
  ]
  await Promise.all([
    insertNotifications(sql, notifications, review.now_ms),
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
        is_acknowledged: acknowledged !== null,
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
  { is_team }: RunInput,
  messages: Message[],
): Promise<Message[]> {
  const systemOf = ({ alert, lines }: Message) => {
    const { mail_system_id: id, mail_system_name: name, incident } = lines[0].subject
    if (alert.type !== 'down' && alert.type !== 'resolved') return null
    return is_team || incident === null || id === null || name === null ? null : { id, name, alert, incident }
  }
  const membersOf = await readMembers(
    sql,
    messages.flatMap((message) => systemOf(message)?.id ?? []),
  )
  return messages.map((message) => {
    const found = systemOf(message)
    if (found === null) return message
    const { id, name, alert, incident } = found
    const { monitor_id, monitor_name } = message.lines[0].subject
    const own = { monitor_id, name: monitor_name, kind: incident.monitor_kind }
    const suspects = alert.type === 'down' ? alert.diagnosis?.suspects : []
    return { ...message, alert: { ...alert, system: systemFacts(name, own, membersOf(id), suspects) } }
  })
}

/**
 * The outbox, which is also the notification log. A message about several subjects has a row for each: the
 * first is sent, and the others are `merged_into` it and share its outcome.
 */

import { isoTime } from '../../../common/durations.ts'
import { storable } from '../../../common/storable.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import { type Alert, minorKinds, type NotificationKind } from '../../core/notifications/alert.ts'
import { systemChannels } from '../../core/notifications/channels.ts'
import type { HoldReason } from '../../core/notifications/held.ts'
import { type Receipts, receiptMsMax } from '../../core/notifications/receipts.ts'
import { announce, announceAll } from '../db/announce.ts'
import { type Key, keyTable } from '../db/batch.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'

export type NewNotification = Destination &
  Pick<Tables['pages'], 'id' | 'about_id' | 'incident_id' | 'finding_id' | 'step' | 'round' | 'text'> &
  Narrowed<
    Tables['pages'],
    {
      kind: NotificationKind
      /** Null in merged rows. */
      facts: Alert | null
    }
  > & {
    /** The owner. Null: for the operator, and about no customer. */
    customer_id: Tables['pages']['customer_id']
    drill_id?: Tables['pages']['drill_id']
    operator_contact_id?: Tables['pages']['operator_contact_id']
    merged_into?: Tables['pages']['merged_into']
    listed?: Tables['pages']['listed']
    is_update?: Tables['pages']['is_update']
    /** If it was due before it is written. */
    first_due_ms?: number
  }

type Changed = Pick<Tables['pages'], 'id' | 'customer_id' | 'incident_id'>

const announceNotifications = (sql: Sql, notifications: readonly Changed[]): Promise<void> =>
  announceAll(
    sql,
    'live',
    notifications.flatMap(({ id, customer_id, incident_id }) =>
      incident_id === null ? [] : { kind: 'page' as const, customer_id, id },
    ),
  )

/** With their facts, more would hold up the thread while they are turned into JSON. */
const notificationsPerStatement = 200

/** The notifications are due immediately. */
export async function insertNotifications(
  sql: Sql,
  notifications: NewNotification[],
  nowMs: number,
): Promise<void> {
  for (let first = 0; first < notifications.length; first += notificationsPerStatement)
    await insertSome(sql, notifications.slice(first, first + notificationsPerStatement), nowMs)
}

async function insertSome(sql: Sql, notifications: NewNotification[], nowMs: number): Promise<void> {
  const columns = sql`id, customer_id, about_id, incident_id, finding_id, kind, step, round, recipient,
    contact_method_id, channel, address, facts, text, merged_into, listed, drill_id, operator_contact_id`
  const rows = notifications.map(({ first_due_ms = nowMs, ...row }) => ({
    ...row,
    first_due_at: first_due_ms < nowMs ? isoTime(first_due_ms) : null,
  }))
  await Promise.all([
    sql`
      insert into pages (${columns}, first_due_at, contact_id, is_update, created_at, due_at)
      select ${columns}, first_due_at, ${contactOfNew(sql)}, is_update is true, ${nowMs}, now()
      from jsonb_populate_recordset(null::pages, ${sql.json(storable(rows) as never)}) n`,
    announceNotifications(sql, notifications),
    announce(sql, 'pages'),
  ])
}

/** Of a message `n`. The end of an incident also goes to a method that has been removed since the alert. */
const contactOfNew = (sql: Sql) => sql`
  case when n.merged_into is null and n.contact_method_id is not null then coalesce(
    (select contact_id from contact_methods where customer_id = n.customer_id and id = n.contact_method_id),
    (select contact_id from pages
      where incident_id = n.incident_id and contact_method_id = n.contact_method_id and contact_id is not null
      limit 1)) end`

/** Logs messages that were sent earlier as the alerts of further incidents. Nothing is sent. */
export async function carryNotifications(
  sql: Sql,
  rows: { id: string; about_id: string; incident_id: string; merged_into: string }[],
): Promise<void> {
  if (rows.length === 0) return
  const copied = sql`customer_id, step, round, recipient, contact_method_id, channel, address, text, state,
    created_at, first_due_at, due_at, accepted_at, gateway, delivery, doubts`
  const added = await sql<Changed[]>`
    insert into pages (id, about_id, incident_id, merged_into, kind, ${copied})
    select r.*, 'down', ${copied}
    from jsonb_to_recordset(${sql.json(rows)})
      as r (id uuid, about_id uuid, incident_id uuid, merged_into uuid)
    join pages on pages.id = r.merged_into
    returning id, customer_id, incident_id`
  await announceNotifications(sql, added)
}

/** Logs a summary that has just been inserted for each of its other warnings. */
export async function mergeGatheredWarnings(sql: Sql, messageId: string): Promise<void> {
  await sql`
    insert into pages (id, about_id, finding_id, merged_into, customer_id, kind, step, round, recipient,
      contact_method_id, channel, address, text, created_at, first_due_at, due_at)
    select g.id, g.about_id, g.finding_id, p.id, p.customer_id, p.kind, p.step, p.round, p.recipient,
      p.contact_method_id, p.channel, p.address, p.text, p.created_at, p.first_due_at, p.due_at
    from pages p join gathered_warnings g on g.message_id = p.id and g.finding_id <> p.finding_id
    where p.id = ${messageId}`
}

export type ClaimedNotification = NewNotification &
  Pick<Tables['pages'], 'attempts'> &
  Narrowed<
    Tables['pages'],
    {
      facts: Alert
      /** Receipts for earlier attempts. */
      receipts: Receipts
      /** Why it has waited until this claim. */
      hold: HoldReason | null
    }
  > & {
    /** Attempts that may have been delivered: the provider did not respond, or the coordinator died. */
    doubts: Tables['pages']['doubts']
    /** The gateways that have queued the message but cannot send it. */
    queued_by: Tables['pages']['queued_by']
    created_ms: number
    age_ms: number
  }

/** Updates notifications and the rows merged into them, and queues their subjects for the alerting engine. */
export async function changeNotifications(sql: Sql, set: Part, where: Part): Promise<Changed[]> {
  const changed = await sql<Changed[]>`
    with own as (update pages set ${set} where ${where} returning *),
    merged as (
      update pages p set state = own.state, accepted_at = own.accepted_at, gateway = own.gateway,
        delivery = own.delivery, last_error = own.last_error, doubts = own.doubts
      from own where p.merged_into = own.id and (own.state <> 'pending' or p.state <> 'pending')
      returning p.*),
    -- An engine run for one subject covers its whole group, but the group may have split since.
    every as (select * from own union all select * from merged),
    reviews as (
      insert into alert_reviews (customer_id, owner_id, subject_id)
      select e.customer_id, e.owner_id, e.subject_id from every p
      join escalations e on e.subject_id = coalesce(p.incident_id, p.finding_id, p.drill_id)
        and e.owner_id = p.customer_id)
    select id, customer_id, incident_id from every`
  await announceNotifications(sql, changed)
  return changed
}

/** Does nothing if another coordinator holds the claim by now. */
const endAttempt = (
  sql: Sql,
  { id }: ClaimedNotification,
  coordinatorId: string,
  set: Part,
  hold: HoldReason | null = null,
) =>
  changeNotifications(
    sql,
    sql`${set}, hold = ${hold}, claimed_by = null, claimed_until = null`,
    sql`id = ${id} and state = 'sending' and claimed_by = ${coordinatorId}`,
  )

type Accepted = {
  gateway: string
  /** The fingerprint of an SMS gateway's settings, which a later answer or receipt counts for. */
  carrier: string | null
  providerId: string | null
  text: string
  givesReceipt: boolean
  /** Of the gateways that were tried first. */
  failure: string | null
}

export const acceptNotification = (
  sql: Sql,
  notification: ClaimedNotification,
  coordinatorId: string,
  accepted: Accepted,
) =>
  endAttempt(
    sql,
    notification,
    coordinatorId,
    sql`state = 'accepted', accepted_at = clock_timestamp(), gateway = ${accepted.gateway},
      gateway_fingerprint = coalesce(${accepted.carrier}, gateway_fingerprint),
      provider_id = ${accepted.providerId}, text = ${accepted.text}, last_error = null,
      last_failure = coalesce(${accepted.failure}, last_failure),
      delivery = ${accepted.givesReceipt ? 'awaited' : null},
      receipt_due_at = case when receipts <> '{}' then now() when ${accepted.givesReceipt}::boolean
        then clock_timestamp() + ${receiptMsMax} * interval '1 millisecond' end`,
  )

/** Retries after `delayMs`, or gives up if that is null. */
export const failAttempt = (
  sql: Sql,
  notification: ClaimedNotification,
  coordinatorId: string,
  { delayMs, error, inDoubt }: { delayMs: number | null; error: string; inDoubt: boolean },
) =>
  endAttempt(
    sql,
    notification,
    coordinatorId,
    sql`state = ${delayMs === null ? 'failed' : 'pending'}, last_error = ${error}, last_failure = ${error},
      due_at = now() + ${delayMs ?? 0} * interval '1 millisecond', doubts = doubts + ${inDoubt ? 1 : 0}`,
  )

/** Ends a claim that made no attempt. After its hold, the notification has all its retries again. */
export const holdClaimed = (
  sql: Sql,
  notification: ClaimedNotification,
  coordinatorId: string,
  { reason, until_ms }: { reason: HoldReason; until_ms: number },
) =>
  endAttempt(
    sql,
    notification,
    coordinatorId,
    sql`state = 'pending', due_at = ${until_ms}, attempts = 0, last_error = null`,
    reason,
  )

export const cancelClaimed = (
  sql: Sql,
  notification: ClaimedNotification,
  coordinatorId: string,
  said: string,
) =>
  endAttempt(sql, notification, coordinatorId, sql`state = 'cancelled', attempts = 0, last_error = ${said}`)

/** The gateway queued it but cannot send it yet. It may go out at any time, so skip that gateway. */
export async function noteQueued(
  sql: Sql,
  { id }: ClaimedNotification,
  coordinatorId: string,
  gateway: string,
) {
  await sql`
    update pages set queued_by = array_append(queued_by, ${gateway}), doubts = doubts + 1
    where id = ${id} and state = 'sending' and claimed_by = ${coordinatorId}`
}

/** Returns the cancelled ids, which exclude any that a dispatcher has claimed meanwhile. */
export async function cancelNotifications(sql: Sql, ids: readonly string[]): Promise<Set<string>> {
  if (ids.length === 0) return new Set()
  const changed = await changeNotifications(
    sql,
    sql`state = 'cancelled', hold = null`,
    sql`id = any(${ids}::uuid[]) and state = 'pending'`,
  )
  // A large group's message may be replaced many times while its destination is down.
  await sql`delete from pages where merged_into = any(${ids}::uuid[]) and state = 'cancelled' and doubts = 0`
  return new Set(changed.map(({ id }) => id))
}

/** Channels for other software get every event, so their notifications are never withdrawn. */
export const isToPerson = (sql: Sql) => sql`channel <> all(${systemChannels as string[]}::text[])`

/** A drill's message, or the answer to a reply about a drill. */
export function isOfDrill(sql: Sql, table = 'pages'): Part {
  const row = sql(table)
  return sql`(${row}.drill_id is not null
    or ${row}.kind = 'reply_answer' and ${row}.facts @> '{"is_drill": true}')`
}

/** No problem is behind it. */
export const isMinor = (sql: Sql) => sql`kind = any(${minorKinds as string[]}::text[])`

/** The row's recipient has been notified, may have been, or is being notified right now. */
export const mayBeDelivered = (sql: Sql) => sql`(state in ('accepted', 'sending') or doubts > 0)`

/** Counts the customer's queued alerts for each incident, which will be cancelled once it is handled. */
export async function countQueued(sql: Sql, incidents: readonly Key[]): Promise<(id: string) => number> {
  const rows = await sql<{ id: string; count: number }[]>`
    select w.id, (
      select count(*) from pages
      where customer_id = w.customer_id and incident_id = w.id and state = 'pending'
        and kind in ('down', 'unconfirmed') and ${isToPerson(sql)}) as count
    from ${keyTable(sql, incidents)}`
  const counts = new Map(rows.map(({ id, count }) => [id, count]))
  return (id) => counts.get(id) ?? 0
}

/** Cancels queued alerts about an ended monitoring outage. Returns who needs a recovery notification. */
export async function withdrawMonitoringOutage(sql: Sql, incidentId: string): Promise<Destination[]> {
  const ofMonitoringOutage = sql`incident_id = ${incidentId} and kind = 'blind'`
  await changeNotifications(
    sql,
    sql`state = 'cancelled'`,
    sql`${ofMonitoringOutage} and state = 'pending' and ${isToPerson(sql)}`,
  )
  return await sql<Destination[]>`
    select distinct recipient, contact_method_id, channel, address from pages
    where ${ofMonitoringOutage} and (${mayBeDelivered(sql)} or state = 'pending') order by address`
}

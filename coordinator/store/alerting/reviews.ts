/** The alerting engine's queue. Code that changes an input of the engine only requests a run here. */
import { teamId } from '../../core/access/team.ts'
import { monitorsWithTeam, teamPolicyOf } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { type Due, type DueRows, readNextDue, type Selection } from '../queues/due-rows.ts'
import { customerName, monitorName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import { reviewsOfUnsent } from '../warnings/reviews.ts'

export type Review = Pick<Tables['alert_reviews'], 'customer_id' | 'owner_id' | 'subject_id'> & {
  due_ms?: number
}

/** An item is one owner's requests about one subject, or about one customer's edits. */
export const keyOfReview = ({ owner_id, subject_id, customer_id }: Review): string =>
  `${owner_id} ${subject_id ?? customer_id}`

export const alertReviews: DueRows = {
  queue: 'escalate',
  table: 'alert_reviews',
  alias: 'r',
  column: 'due_at',
  key: (sql) => sql`r.owner_id || ' ' || coalesce(r.subject_id, r.customer_id)`,
  nameOf(sql, key) {
    const [, id = ''] = key.split(' ')
    const monitorId = sql`(select monitor_id from escalations where subject_id = ${id} limit 1)`
    return sql`coalesce(${monitorName(sql, monitorId)}, ${customerName(sql, id)})`
  },
}

/** `rows` has the first three columns of `alert_reviews`. */
async function request(sql: Sql, rows: Part, before: Part = sql``): Promise<void> {
  await sql`
    with ${before} added as (
      insert into alert_reviews (customer_id, owner_id, subject_id) ${rows} returning 1)
    select pg_notify('alerts', '') from added limit 1`
}

/** For all owners of these incidents or warnings. */
export const reviewSubjects = (sql: Sql, ids: readonly string[]): Promise<void> =>
  request(
    sql,
    sql`select customer_id, owner_id, subject_id from escalations where subject_id = any(${ids}::uuid[])`,
  )

/** Call after a customer or the team has changed a setting that affects who is alerted, or when. */
export const reviewAfterEdit = (sql: Sql, id: string): Promise<void> =>
  request(
    sql,
    sql`select distinct customer_id, owner_id, null::uuid from escalations
      where is_live and (customer_id = ${id} or owner_id = ${id})`,
    sql`warnings as (${reviewsOfUnsent(sql, id)}),`,
  )

/** Call after the maintenance of these customers has changed. */
export const reviewCustomers = (sql: Sql, ids: readonly string[]): Promise<void> =>
  request(
    sql,
    sql`select distinct customer_id, owner_id, null::uuid from escalations
      where is_live and customer_id = any(${ids}::uuid[])`,
  )

const open = (sql: Sql, rows: Part): Promise<void> =>
  request(
    sql,
    sql`select * from opened`,
    sql`opened as (
      insert into escalations (customer_id, subject_id, owner_id, monitor_id) ${rows}
      on conflict do nothing returning customer_id, owner_id, subject_id),`,
  )

export const openEscalations = (sql: Sql, incidentIds: string[]): Promise<void> =>
  open(
    sql,
    sql`select i.customer_id, i.id, owner_id, i.monitor_id from incidents i
      cross join lateral (select * from monitors where id = i.monitor_id offset 0) m
      cross join unnest(array[i.customer_id, ${teamId}::uuid]) owner_id
      where i.id = any(${incidentIds}::uuid[])
        and (owner_id = i.customer_id or ${teamPolicyOf(sql)} is not null)`,
  )

/** For the open incidents whose monitor has since been given a team policy. */
export const involveTeam = (sql: Sql): Promise<void> =>
  open(
    sql,
    sql`select customer_id, id, ${teamId}::uuid, monitor_id from incidents i
      where resolved_at is null and monitor_id in ${monitorsWithTeam(sql)}
        and not exists (select from escalations where subject_id = i.id and owner_id = ${teamId})`,
  )

/** For a warning or a drill. */
export const openEscalation = (
  sql: Sql,
  { customer_id, id, monitor_id }: { customer_id: string; id: string; monitor_id: string | null },
  ownerId: string,
): Promise<void> =>
  open(sql, sql`values (${customer_id}::uuid, ${id}::uuid, ${ownerId}::uuid, ${monitor_id}::uuid)`)

const lockOf = (sql: Sql, ownerId: Part) => sql`hashtext('escalations'), hashtext(${ownerId}::text)`

/** Required for changing this owner's escalations. Held until the transaction ends. */
export async function lockOwner(sql: Sql, ownerId: string): Promise<void> {
  await sql`select pg_advisory_xact_lock(${lockOf(sql, sql`${ownerId}`)})`
}

/** Locks the owner that has been due longest. */
export async function claimDueOwner(sql: Sql, { inTurn }: Selection, except: string[]) {
  type Row = Pick<Tables['alert_reviews'], 'customer_id' | 'owner_id' | 'due_at'> & { now_ms: number }
  const [row] = await inTurn(
    // The offset keeps the planner from trying the lock on all rows before it sorts them.
    (isDue) => sql<Row[]>`
      select *, clock_timestamp() as now_ms from (
        select customer_id, owner_id, due_at from alert_reviews r
        where ${isDue} and owner_id <> all(${except}::uuid[])
        order by due_at offset 0) due
      where pg_try_advisory_xact_lock(${lockOf(sql, sql`owner_id`)}) limit 1`,
    ({ due_at }) => due_at,
  )
  return row
}

/** Requests per engine run. A run handles more only if they are in one group. */
const reviewsAtOnce = 100

/** Oldest first. Removes requests from edits, which have no subject. `dropReviews` removes the others. */
export const takeDueReviews = (sql: Sql, { isDue }: Selection, ownerId: string): Promise<Review[]> =>
  sql<Review[]>`
    with due as (
      -- The offset hides the due time, by whose index it would read the requests of all owners.
      select * from (select ctid as place, * from alert_reviews where owner_id = ${ownerId} offset 0) r
      where ${isDue} order by due_at limit ${reviewsAtOnce}),
    edits as (
      delete from alert_reviews where ctid = any(array(select place from due where subject_id is null)))
    select customer_id, owner_id, subject_id, due_at as due_ms from due order by due_at`

/** Leaves an edit for later engine runs to apply to these subjects. */
export async function deferEdit(sql: Sql, ownerId: string, ids: readonly string[]): Promise<void> {
  if (ids.length === 0) return
  await request(
    sql,
    sql`select * from deferred`,
    sql`deferred as (
      update escalations set progress = progress || '{"missed_edit": true}'
      where owner_id = ${ownerId} and subject_id = any(${ids}::uuid[])
      returning customer_id, owner_id, subject_id),`,
  )
}

/** Call before reading the inputs, so that a request caused by a later change stays in the queue. */
export async function dropReviews(sql: Sql, ownerId: string, ids: readonly string[]): Promise<void> {
  await sql`delete from alert_reviews where owner_id = ${ownerId} and subject_id = any(${ids}::uuid[])`
}

export const nextReviewDue = (sql: Sql, except: string[]): Promise<Due | null> =>
  readNextDue(sql, alertReviews, sql`owner_id <> all(${except}::uuid[])`)

/** The queue of monitors whose warnings must be reviewed. A monitor with nothing to report has no row. */

import { teamId } from '../../core/access/team.ts'
import { kindsAwaitingPass } from '../../core/warnings/kinds.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'

export type OfMonitor = Pick<Tables['finding_reviews'], 'customer_id' | 'monitor_id'>

export const warningReviews: DueRows = {
  queue: 'findings',
  table: 'finding_reviews',
  alias: 'r',
  column: 'due_at',
  key: (sql) => sql`r.monitor_id`,
  nameOf: monitorName,
}

const idsOf = (monitors: readonly OfMonitor[]): string[] => monitors.map(({ monitor_id }) => monitor_id)

export async function requestReview(sql: Sql, { customer_id, monitor_id }: OfMonitor): Promise<void> {
  await sql`insert into finding_reviews (customer_id, monitor_id) values (${customer_id}, ${monitor_id})`
}

/**
 * Requests a review of the `suspected` monitors, and of those in `ifOpen` that have an open warning which a
 * result can change. For healthy monitors it only reads one small index.
 */
export async function requestReviews(
  sql: Sql,
  { ifOpen, suspected = [] }: { ifOpen: readonly string[]; suspected?: readonly OfMonitor[] },
): Promise<void> {
  if (ifOpen.length + suspected.length === 0) return
  await sql`
    insert into finding_reviews (customer_id, monitor_id)
    select customer_id, monitor_id from findings
    where monitor_id = any(${`{${ifOpen.join(',')}}`}::uuid[]) and closed_at is null
      and kind <> all(${kindsAwaitingPass}::text[])
    union
    select * from unnest(${suspected.map(({ customer_id }) => customer_id)}::uuid[],
      ${idsOf(suspected)}::uuid[])`
}

/** For a change in who is notified, which concerns open warnings of any kind. */
export async function requestReviewsOfOpen(sql: Sql, monitorIds: readonly string[]): Promise<void> {
  await sql`
    insert into finding_reviews (customer_id, monitor_id)
    select distinct customer_id, monitor_id from findings
    where monitor_id = any(${[...monitorIds]}::uuid[]) and closed_at is null`
}

/**
 * Requests a review of an owner's warnings that wait for a summary, and of the urgent ones that have had no
 * recipient and that no result brings up again.
 */
export const reviewsOfUnsent = (sql: Sql, ownerId: string): Part => sql`
  insert into finding_reviews (customer_id, monitor_id)
  select distinct customer_id, monitor_id from findings f
  where ${ownerId === teamId ? sql`true` : sql`customer_id = ${ownerId}`}
    and monitor_id is not null and closed_at is null and muted_at is null
    and (kind = any(${kindsAwaitingPass}::text[]) and urgency <> 'normal' and not notified
      or exists (select from gathered_warnings g where g.finding_id = f.id and g.due_at is not null))
    and not exists (select from finding_reviews r where r.monitor_id = f.monitor_id and r.due_at <= now())`

/**
 * Dequeues the next due monitors. Their rows in `monitors` stay locked until the commit, which blocks other
 * coordinators and edits by users, but not results or evaluations.
 */
export async function claimDueReviews(sql: Sql, { inTurn }: Selection, limit: number): Promise<OfMonitor[]> {
  type Row = OfMonitor & Pick<Tables['finding_reviews'], 'due_at'>
  const due = await inTurn(
    (isDue) => sql<Row[]>`
      select r.customer_id, r.monitor_id, r.due_at
      from finding_reviews r join monitors m on m.customer_id = r.customer_id and m.id = r.monitor_id
      where ${isDue}
      order by r.due_at limit ${limit} for no key update of m skip locked`,
    (row) => row.due_at,
  )
  // Delete before the evidence is read, so that a request caused by a later change stays in the queue.
  if (due.length > 0) await sql`delete from finding_reviews where monitor_id = any(${idsOf(due)}::uuid[])`
  return due
}

export async function scheduleReviews(sql: Sql, reviews: (OfMonitor & { due_ms: number })[]): Promise<void> {
  if (reviews.length === 0) return
  await sql`
    insert into finding_reviews (customer_id, monitor_id, due_at)
    select customer_id, monitor_id, to_timestamp(due_ms / 1000)
    from jsonb_to_recordset(${sql.json(reviews)}) as r (customer_id uuid, monitor_id uuid, due_ms float8)`
}

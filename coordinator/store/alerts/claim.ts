/** Claiming due notifications, with the facts from which core/alerts/relevance.ts judges them. */

import type { PageKind } from '../../core/alerts/alert.ts'
import type { Saturated } from '../../core/alerts/capacity.ts'
import { troubleBefore } from '../../core/alerts/relevance.ts'
import { type Due, earliestDue } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { claimInTurn, type Turns } from '../db/turns.ts'
import { isAcknowledged, isHeard, isToldWith } from './heard.ts'
import type { ClaimedPage } from './outbox.ts'
import { incidentOf } from './summaries.ts'

/** Whose SMS to claim; or with what is saturated, the notifications of all other channels. */
export type Lane = 'all' | 'operator' | Saturated

/**
 * Claims up to `limit` due pages. A page that a vanished coordinator was sending may have reached the
 * gateway: it is claimed as well, with one more doubt. So is a page that carries our own claim but is not
 * `inHand`: the database went away before the claim reached us, or before the outcome reached the database.
 */
export function claimDuePages(
  sql: Sql,
  coordinatorId: string,
  limit: number,
  leaseMs: number,
  inHand: readonly string[],
  lane: Lane = 'all',
  turns?: Turns,
): Promise<ClaimedPage[]> {
  const claim = (wanted: Part) => claimPagesWhere(sql, wanted, { coordinatorId, limit, leaseMs, inHand })
  if (lane === 'operator') return claim(sql`channel = 'sms' and recipient = 'operator'`)
  const inLane = lane === 'all' ? sql`channel = 'sms'` : sql`channel <> 'sms' and ${isFree(sql, lane)}`
  // Every search starts at the head, so that a page that was committed late keeps its place for its phone.
  return claimInTurn(sql, turns, { table: 'pages', column: 'due_at', dueMsOf: () => 0 }, (inTurn) =>
    claim(sql`${inLane} and ${inTurn}`),
  )
}

/** By kind, because the times and ids of two transactions need not be in the order of their commits. */
const laterKinds: PageKind[] = [
  'acknowledged',
  'reminder',
  'resolved',
  'unconfirmed_resolved',
  'blind_resolved',
  'warning_cleared',
]
const placeOf = (sql: Sql, table: string) =>
  sql`(coalesce(array_position(${laterKinds}::text[], ${sql(table)}.kind), 0), ${sql(table)}.id)`

/** Stands for the operator's null, so that the backlog of a busy destination is skipped by a hash lookup. */
const operatorId = '00000000-0000-0000-0000-000000000000'

/** There is room for it, its destination has not asked us to wait, and nothing must reach that one first. */
function isFree(sql: Sql, { channels, customers, destinations, allCustomers }: Saturated): Part {
  const owner = sql`case recipient when 'operator' then ${operatorId}::uuid else customer_id end`
  const waitsFor = (subject: Part) => sql`exists (
    select from pages earlier
    where ${subject} and earlier.address = pages.address and earlier.state in ('pending', 'sending')
      and ${placeOf(sql, 'earlier')} < ${placeOf(sql, 'pages')})`
  return sql`
    (address, ${owner}) not in (
      select address, coalesce(customer_id, ${operatorId}::uuid) from destination_states
      where held_until > now()
      union all
      select address, coalesce(owner, ${operatorId}::uuid)
      from jsonb_to_recordset(${sql.json(destinations)}) as busy (address text, owner uuid))
    and (recipient = 'operator' or not ${allCustomers}::boolean
      and channel <> all(${channels}::text[]) and customer_id <> all(${customers}::uuid[]))
    and not ${waitsFor(sql`earlier.incident_id = pages.incident_id`)}
    and not ${waitsFor(sql`earlier.team_incident_id = pages.team_incident_id`)}
    and not ${waitsFor(sql`earlier.finding_id = pages.finding_id`)}`
}

/**
 * True for an all-clear in `pages`, of incident `i`, if its phone has a page about a later outage of the same
 * monitor. `condition` narrows which page counts; it is called `newer` there.
 */
const hasNewerTrouble = (sql: Sql, condition: Part) => sql`(
  pages.kind in ('resolved', 'unconfirmed_resolved')
  and exists (
    select from incidents later
    join pages newer on newer.customer_id = later.customer_id and newer.incident_id = later.id
    where later.customer_id = i.customer_id and later.monitor_id = i.monitor_id
      and later.opened_at > i.opened_at and newer.kind in ('down', 'unconfirmed')
      and newer.address = pages.address and ${condition}))`

const isTroubleHeard = (sql: Sql) => sql`(
  exists (
    select from pages trouble
    where (trouble.incident_id = pages.incident_id or trouble.finding_id = pages.finding_id
        or trouble.team_incident_id = pages.team_incident_id)
      and trouble.address = pages.address and ${isHeard(sql)}
      and (${sql.json(troubleBefore as never)}::jsonb -> pages.kind) @> to_jsonb(trouble.kind))
  or pages.kind = 'resolved' and exists (
    select from pages trouble
    where trouble.customer_id = pages.customer_id and trouble.address = pages.address
      and ${isToldWith(sql)} and ${isHeard(sql)}))`

type Claim = { coordinatorId: string; limit: number; leaseMs: number; inHand: readonly string[] }

function claimPagesWhere(
  sql: Sql,
  wanted: Part,
  { coordinatorId, limit, leaseMs, inHand }: Claim,
): Promise<ClaimedPage[]> {
  // Materialized, because the planner may run a plain subquery once per row. Each run would skip the rows
  // that are locked already, and so claim more pages than the caller learns of.
  return sql<ClaimedPage[]>`
    with due as materialized (
      select id, ${incidentOf(sql, 'pages')} as incident_id from pages
      where state in ('pending', 'sending') and due_at <= now() and ${wanted}
        and (state = 'pending'
          or claimed_until < now()
          or claimed_by = ${coordinatorId} and not id = any(${inHand}::uuid[])
          or claimed_by <> ${coordinatorId} and not exists (
            select 1 from coordinators c
            where c.id = claimed_by and c.seen_at > now() - interval '5 seconds'))
      order by due_at limit ${limit} for update skip locked)
    update pages set doubts = doubts + (state = 'sending')::int, state = 'sending', attempts = attempts + 1,
      claimed_by = ${coordinatorId}, claimed_until = now() + ${leaseMs} * interval '1 millisecond'
    from due
    left join incidents i on i.id = due.incident_id
    where pages.id = due.id
    returning pages.customer_id, pages.id, pages.incident_id, finding_id, pages.kind, step, round, recipient,
      contact_method_id, channel, address, facts, text, due_at, attempts, doubts, queued_by, receipts,
      team_incident_id, pages.server, is_held, pages.created_at as created_ms,
      (extract(epoch from now() - pages.created_at) * 1000)::float8 as age_ms,
      jsonb_build_object(
        'resolved', i.resolved_at is not null,
        'acknowledged', ${isAcknowledged(sql, 'pages')},
        'blind', exists (select from fleet where blind_spell->>'incident_id' = pages.incident_id::text),
        'trouble_heard', ${isTroubleHeard(sql)},
        'newer_heard', ${hasNewerTrouble(sql, sql`(newer.state = 'accepted' or newer.doubts > 0)`)},
        'newer_sending', ${hasNewerTrouble(sql, sql`newer.state = 'sending'`)}) as circumstances`
}

export const nextPageDue = (sql: Sql): Promise<Due | null> =>
  earliestDue(
    sql,
    sql`case state when 'pending' then due_at else claimed_until end`,
    sql`pages where state in ('pending', 'sending') and channel = 'sms'`,
  )

/** Of the other channels. What is due already but could not be claimed waits for the next poll. */
export const nextRetryDue = (sql: Sql): Promise<Due | null> =>
  earliestDue(sql, sql`due_at`, sql`pages where state = 'pending' and channel <> 'sms' and due_at > now()`)

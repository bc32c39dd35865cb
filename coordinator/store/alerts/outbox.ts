/** Pages to send: written with the state change that causes them, claimed by whoever sends them. */
import type { PageKind } from '../../contract/pages.ts'
import { type Due, earliestDue } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { claimInTurn, type Turns } from '../db/turns.ts'

export type NewPage = {
  id: string
  customer_id: string
  incident_id: string
  kind: PageKind
  step: number
  round: number
  /** The contact method's id, or `operator`. */
  recipient: string
  contact_method_id: string | null
  address: string
  text: string
  due_at: number
}

/** Adds the page unless it exists: (incident, kind, step, round, recipient) is unique. True if it is new. */
export async function insertPage(sql: Sql, page: NewPage): Promise<boolean> {
  const { count } = await sql`
    insert into pages (customer_id, id, incident_id, kind, step, round, recipient, contact_method_id, address,
      text, due_at)
    values (${page.customer_id}, ${page.id}, ${page.incident_id}, ${page.kind}, ${page.step}, ${page.round},
      ${page.recipient}, ${page.contact_method_id}, ${page.address}, ${page.text}, ${page.due_at})
    on conflict do nothing`
  return count > 0
}

export type ClaimedPage = NewPage & {
  attempts: number
  /** How often it may have reached the phone: a gateway gave no answer, or the sender died. */
  doubts: number
  /** The gateways that hold it but have no way to send it. */
  queued_by: string[]
  /**
   * Nobody needs it any more. A page about trouble: the trouble is over, or somebody acknowledged it before
   * any phone can have rung. An all-clear: the page about the trouble never reached this phone, or the phone
   * has heard of newer trouble and will get the all-clear for that.
   */
  outdated: boolean
  /** An all-clear whose phone is being sent newer trouble right now, which decides whether it is outdated. */
  premature: boolean
  /** The trouble it tells of lasts and nobody has acknowledged it: worth sending for that long. */
  awaited: boolean
  /** Where the phone can answer. Only the sender of the page knows it. */
  link?: string
}

/** The recipient of the page has been told, may have been told, or is being told right now. */
const isHeard = (sql: Sql) => sql`(state in ('accepted', 'sending') or doubts > 0)`

/**
 * True for a page `trouble` of an incident whose pages spoke for incident `i`, and said how it stood: they
 * did so since it opened.
 */
const isToldWith = (sql: Sql) => sql`
  trouble.incident_id = any(i.told_with) and trouble.kind in ('down', 'resolved')
    and trouble.created_at >= i.opened_at`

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
  whose: 'all' | 'operator' = 'all',
  turns?: Turns,
): Promise<ClaimedPage[]> {
  const claim = (wanted: Part) => claimPagesWhere(sql, wanted, { coordinatorId, limit, leaseMs, inHand })
  if (whose === 'operator') return claim(sql`recipient = 'operator'`)
  // Every search starts at the head, so that a page that was committed late keeps its place for its phone.
  return claimInTurn(sql, turns, { table: 'pages', column: 'due_at', dueMsOf: () => 0 }, claim)
}

type Claim = { coordinatorId: string; limit: number; leaseMs: number; inHand: readonly string[] }

function claimPagesWhere(
  sql: Sql,
  wanted: Part,
  { coordinatorId, limit, leaseMs, inHand }: Claim,
): Promise<ClaimedPage[]> {
  // A blind spell may outlast the incident that began it.
  const isBlind = sql`exists (select from fleet where blind_spell->>'incident_id' = pages.incident_id::text)`
  const isTroubleHeard = sql`(exists (
    select from pages trouble
    where trouble.customer_id = pages.customer_id and trouble.incident_id = pages.incident_id
      and trouble.address = pages.address and ${isHeard(sql)}
      and trouble.kind = case pages.kind
        when 'resolved' then 'down'
        else replace(pages.kind, '_resolved', '') end)
    or pages.kind = 'resolved' and exists (
      select from pages trouble
      where trouble.customer_id = pages.customer_id and trouble.address = pages.address
        and ${isToldWith(sql)} and ${isHeard(sql)}))`
  // A page that is still being sent does not count: if no gateway took it, nobody would hear that mail is
  // back.
  const isOvertaken = hasNewerTrouble(sql, sql`(newer.state = 'accepted' or newer.doubts > 0)`)
  // An acknowledgement does not stop the message that tells a customer his mail is not watched.
  const isAcknowledged = sql`(i.acknowledged_at is not null
    and (pages.kind = 'down' or recipient = 'operator'))`
  // Materialized, because the planner may run a plain subquery once per row. Each run would skip the rows
  // that are locked already, and so claim more pages than the caller learns of.
  return sql<ClaimedPage[]>`
    with due as materialized (
      select customer_id, id, incident_id from pages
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
    join incidents i on i.customer_id = due.customer_id and i.id = due.incident_id
    where pages.customer_id = due.customer_id and pages.id = due.id
    returning pages.customer_id, pages.id, pages.incident_id, pages.kind, step, round, recipient,
      contact_method_id, address, text, due_at, attempts, doubts, queued_by,
      case when pages.kind = 'blind' then not ${isBlind}
        when pages.kind in ('resolved', 'unconfirmed_resolved', 'blind_resolved')
          then not ${isTroubleHeard} or ${isOvertaken}
        else pages.kind in ('down', 'unconfirmed')
          and (i.resolved_at is not null or ${isAcknowledged} and doubts = 0)
      end as outdated,
      ${hasNewerTrouble(sql, sql`newer.state = 'sending'`)} as premature,
      case when pages.kind = 'blind' then ${isBlind}
        else pages.kind in ('down', 'unconfirmed') and i.resolved_at is null and not ${isAcknowledged} end
        as awaited`
}

/** The page while this coordinator holds the claim on it. */
const isClaimed = (sql: Sql, { customer_id, id }: ClaimedPage, coordinatorId: string) => sql`
  customer_id = ${customer_id} and id = ${id} and state = 'sending' and claimed_by = ${coordinatorId}`

/** Records that a gateway took the page; false if another coordinator holds the claim by now. */
export async function acceptPage(
  sql: Sql,
  page: ClaimedPage,
  coordinatorId: string,
  accepted: { gateway: string; providerId: string | null; text: string },
): Promise<boolean> {
  const { count } = await sql`
    update pages set state = 'accepted', accepted_at = clock_timestamp(), gateway = ${accepted.gateway},
      provider_id = ${accepted.providerId}, text = ${accepted.text}, last_error = null, claimed_by = null,
      claimed_until = null
    where ${isClaimed(sql, page, coordinatorId)}`
  return count > 0
}

/**
 * The gateway holds the page but cannot send it yet. It may go out at any time; that gateway is not asked
 * again.
 */
export async function noteQueued(
  sql: Sql,
  page: ClaimedPage,
  coordinatorId: string,
  gateway: string,
): Promise<void> {
  await sql`
    update pages set queued_by = array_append(queued_by, ${gateway}), doubts = doubts + 1
    where ${isClaimed(sql, page, coordinatorId)}`
}

/** Puts the page back for another attempt after `delayMs`. */
export async function postponePage(
  sql: Sql,
  page: ClaimedPage,
  coordinatorId: string,
  postponed: { delayMs: number; error: string; inDoubt: boolean },
): Promise<void> {
  await sql`
    update pages set state = 'pending', due_at = now() + ${postponed.delayMs} * interval '1 millisecond',
      last_error = ${postponed.error}, doubts = doubts + ${postponed.inDoubt ? 1 : 0}, claimed_by = null,
      claimed_until = null
    where ${isClaimed(sql, page, coordinatorId)}`
}

export async function failPage(
  sql: Sql,
  page: ClaimedPage,
  coordinatorId: string,
  error: string,
): Promise<void> {
  await sql`
    update pages set state = 'failed', last_error = ${error}, claimed_by = null, claimed_until = null
    where ${isClaimed(sql, page, coordinatorId)}`
}

/**
 * The incident is over: cancels its pages that nobody is sending yet. Pages about a mass failure or a blind
 * spell stay, as they are not about this incident alone. Returns the ids.
 */
export async function cancelPendingPages(
  sql: Sql,
  customerId: string,
  incidentId: string,
): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    update pages set state = 'cancelled'
    where customer_id = ${customerId} and incident_id = ${incidentId} and state = 'pending'
      and kind in ('down', 'unconfirmed')
    returning id`
  return rows.map((row) => row.id)
}

/**
 * Somebody acknowledged the incident: cancels the pages that cannot have reached a phone yet. A page in doubt
 * is still sent, because its recipient may know of it already. `whose` is `operator` when the operator
 * acknowledges an unconfirmed incident, which cancels no page to the customer. Returns the ids.
 */
export async function cancelUnheardPages(
  sql: Sql,
  customerId: string,
  incidentId: string,
  whose: 'all' | 'operator' = 'all',
): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    update pages set state = 'cancelled'
    where customer_id = ${customerId} and incident_id = ${incidentId} and state = 'pending'
      and kind in ('down', 'unconfirmed') and doubts = 0
      and (${whose === 'all'}::boolean or recipient = 'operator')
    returning id`
  return rows.map((row) => row.id)
}

export async function cancelPage(sql: Sql, page: ClaimedPage, coordinatorId: string): Promise<void> {
  await sql`
    update pages set state = 'cancelled', claimed_by = null, claimed_until = null
    where ${isClaimed(sql, page, coordinatorId)}`
}

/** `being_told`: the page is being sent right now. */
export type InformedRecipient = {
  recipient: string
  contact_method_id: string | null
  address: string
  being_told: boolean
}

/** Who was told of the incident, or may have been. They get the all-clear. */
export function readInformed(
  sql: Sql,
  customerId: string,
  incidentId: string,
  kind: PageKind,
): Promise<InformedRecipient[]> {
  return sql<InformedRecipient[]>`
    select recipient, contact_method_id, address, bool_or(state = 'sending') as being_told
    from incidents i
    join pages trouble on trouble.customer_id = i.customer_id
      and trouble.incident_id = any(i.told_with || i.id)
      and (trouble.incident_id = i.id and trouble.kind = ${kind}
        or ${kind === 'down'}::boolean and ${isToldWith(sql)})
    where i.customer_id = ${customerId} and i.id = ${incidentId} and ${isHeard(sql)}
    group by recipient, contact_method_id, address
    order by recipient`
}

export const nextPageDue = (sql: Sql): Promise<Due | null> =>
  earliestDue(
    sql,
    sql`case state when 'pending' then due_at else claimed_until end`,
    sql`pages where state in ('pending', 'sending')`,
  )

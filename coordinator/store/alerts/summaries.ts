/** Holding notifications about one server, and sending them as one (core/alerts/summary.ts). */
import type { Alert, PageKind } from '../../core/alerts/alert.ts'
import type { ChannelKind } from '../../core/alerts/channels.ts'
import { heldUntilMs, maySummarize, type Neighbours, summaryEveryMs } from '../../core/alerts/summary.ts'
import { announce, announceAll } from '../db/announce.ts'
import type { Part, Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'

/** Of the row `page` in `pages`, whether it goes to the customer or to the team. */
export const incidentOf = (sql: Sql, page: string): Part =>
  sql`coalesce(${sql(page)}.incident_id, ${sql(page)}.team_incident_id)`

type Addressed = { customer_id: string | null; address: string; kind: PageKind }
type NewPage = Addressed & {
  incident_id: string | null
  team_incident_id?: string | null
  channel: ChannelKind
  recipient: string
  facts: Alert | null
  due_at: number
}
type ClaimedPage = Addressed & { id: string; server?: string | null }
type Place = { server: string | null; is_held: boolean; due_at: number }

/** The row `p` is an alert that has gone out, and whose recovery notification is still to be written. */
const awaitsRecovery = (sql: Sql): Part => sql`p.kind = 'down' and p.state = 'accepted' and exists (
  select from incidents where id = ${incidentOf(sql, 'p')}
    -- The team's is written a moment after the incident ends.
    and (resolved_at is null or p.team_incident_id is not null and team_due_at is not null))`

/** When a new notification is due. One that is to wait for another reason stays by itself. */
export async function placeOf(sql: Sql, page: NewPage): Promise<Place> {
  const { customer_id, address, kind, due_at } = page
  const alone = { server: null, is_held: false, due_at }
  const incidentId = page.incident_id ?? page.team_incident_id ?? null
  if (incidentId === null || page.facts === null || !maySummarize(page)) return alone
  const theirs = sql`from pages p
    where p.customer_id = ${customer_id} and p.address = ${address} and p.server = i.server
      and ${incidentOf(sql, 'p')} <> i.id`
  const isWaiting = sql`p.is_held and p.state = 'pending' and p.attempts = 0 and p.merged_into is null`
  const recent = sql`p.kind = ${kind} and p.created_at > now() - ${3 * summaryEveryMs} * interval '1 ms'`
  const [found] = await sql<(Neighbours & { server: string; now_ms: number })[]>`
    select server, clock_timestamp() as now_ms,
      (select min(due_at) ${theirs} and ${recent} and ${isWaiting}) as held_until_ms,
      (select jsonb_build_object(
          'at_ms', (extract(epoch from coalesce(accepted_at, now())) * 1000)::bigint, 'was_summary', is_held)
        ${theirs} and ${recent} and not (${isWaiting}) and p.merged_into is null
          and p.state not in ('cancelled', 'failed')
          and exists (select from incidents o where o.id = ${incidentOf(sql, 'p')} and o.resolved_at is null)
        order by p.accepted_at desc nulls first limit 1) as last,
      ${kind === 'resolved'}::boolean and exists (select ${theirs} and ${awaitsRecovery(sql)}) as others_open
    from incidents i where id = ${incidentId} and server is not null`
  if (found === undefined) return alone
  const { server, now_ms } = found
  const untilMs = due_at > now_ms ? null : heldUntilMs(kind, found, now_ms)
  return { server, is_held: untilMs !== null, due_at: untilMs ?? due_at }
}

/** Of two incidents that end at the same moment, each sees the other as open, and waits for it. */
export async function releaseRecoveries(sql: Sql): Promise<void> {
  const { count } = await sql`
    update pages set due_at = now() where id = any(array(
      select id from pages held
      where state = 'pending' and due_at > now() and kind = 'resolved' and is_held and attempts = 0
        and merged_into is null and not exists (
          select from pages p
          where p.customer_id = held.customer_id and p.address = held.address and p.server = held.server
            and ${awaitsRecovery(sql)})
      for update skip locked))`
  if (count > 0) await announce(sql, 'pages')
}

const mergedMax = 1000

/**
 * Makes the claimed notification speak for those that wait behind it, and returns their facts. They stay
 * pending until it is accepted, so if it never is, they are due again after `leaseMs`.
 */
export async function mergeWaiting(sql: Sql, page: ClaimedPage, leaseMs: number): Promise<Alert[]> {
  const { id, customer_id, address, kind, server = null } = page
  await sql`update pages set merged_into = null where id = ${id} and merged_into is not null`
  await sql`
    update pages set merged_into = ${id}, due_at = now() + ${leaseMs} * interval '1 ms' where id = any(array(
      select p.id from pages p
      join incidents i on i.id = ${incidentOf(sql, 'p')}
      where p.customer_id = ${customer_id} and p.address = ${address} and p.server = ${server}
        and p.kind = ${kind} and p.state = 'pending'
        and (p.due_at <= now() or p.merged_into = ${id} or p.is_held and p.merged_into is null)
        -- Whether these still matter is decided one by one (core/alerts/relevance.ts).
        and case when p.kind = 'resolved' then not exists (
          select from incidents later
          where later.customer_id = i.customer_id and later.monitor_id = i.monitor_id
            and later.resolved_at is null) else i.resolved_at is null end
      limit ${mergedMax} for update of p skip locked))`
  const { facts } = only(
    await sql<{ facts: Alert[] }[]>`
      select coalesce(jsonb_agg(facts), '[]') as facts from pages
      where merged_into = ${id} and state in ('pending', 'accepted')`,
  )
  return facts
}

export async function acceptMerged(sql: Sql, id: string): Promise<void> {
  const merged = await sql<{ customer_id: string; id: string }[]>`
    update pages set state = 'accepted', accepted_at = sent.accepted_at, gateway = sent.gateway,
      text = sent.text, last_error = null
    from pages sent where sent.id = ${id} and pages.merged_into = ${id} and pages.state = 'pending'
    returning pages.customer_id, pages.id`
  const notices = merged.map((page) => ({ kind: 'page' as const, ...page }))
  await announceAll(sql, 'live', notices)
}

export type GroupMember = {
  customer_id: string
  id: string
  monitor_id: string
  kind: 'down' | 'unconfirmed'
  code: string
  monitor_name: string
  customer_name: string
  /** A message about it has gone out to this address. */
  is_told: boolean
}

/** As many as the page behind a link can show. */
export const groupMax = 500

/**
 * The open incidents at the server of this notification that its recipient is alerted to, and has yet to
 * acknowledge. They all have the same owner, so no customer sees another's.
 */
export const readGroupOf = (sql: Sql, pageId: string): Promise<GroupMember[]> =>
  sql<GroupMember[]>`
    select i.customer_id, i.id, i.monitor_id, i.kind, i.code, m.name as monitor_name, c.name as customer_name,
      told.is_told
    from (
      select ${incidentOf(sql, 'p')} as id, p.team_incident_id is not null as is_team,
        bool_or(p.state in ('accepted', 'sending') or p.doubts > 0) as is_told
      from pages own
      join pages p on p.customer_id = own.customer_id and p.address = own.address and p.server = own.server
      where own.id = ${pageId} and p.kind = 'down' and p.state not in ('cancelled', 'failed')
      group by 1, 2) told
    join incidents i on i.id = told.id
    join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id
    join customers c on c.id = i.customer_id
    where i.resolved_at is null
      and case when told.is_team then i.team_acknowledged_at else i.acknowledged_at end is null
    order by c.name, m.name, i.id limit ${groupMax}`

/** Storing what probes report about a domain, and about a monitor's messages. */
import type { MessageSample } from '../../../common/wire/deliverability.ts'
import type { KnownRecord, RecordChange } from '../../core/domains/records.ts'
import type { Schedule } from '../../core/domains/schedule.ts'
import type { Sender } from '../../core/domains/senders.ts'
import { summaryOf } from '../../core/domains/status.ts'
import type { Location, Tally } from '../../core/domains/tally.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'
import { probesOfDomain, probesOfMonitor } from './locations.ts'

export type StoredSample = Omit<MessageSample, 'results' | 'monitor_id' | 'domain'> & Location

type Observed = { tallies: Tally[]; locations: Location[]; now_ms: number }
export type LockedDomain = Observed &
  Pick<Tables['domains'], 'id' | 'customer_id'> &
  Narrowed<Tables['domains'], { records: KnownRecord[] }>
export type LockedLink = Observed &
  Pick<Tables['domain_monitors'], 'customer_id' | 'monitor_id' | 'domain_id'> &
  Narrowed<Tables['domain_monitors'], { senders: Sender[]; sample: StoredSample | null }> & { domain: string }

/** Records that change on every lookup must not fill the disk. */
const changesMax = 500

export async function lockDomain(sql: Sql, id: string): Promise<LockedDomain | undefined> {
  const [domain] = await sql<LockedDomain[]>`
    select id, customer_id, tallies, records, ${probesOfDomain(sql)} as locations, clock_timestamp() as now_ms
    from domains d where id = ${id} for no key update`
  return domain
}

export async function saveDomain(sql: Sql, { id, tallies, records, now_ms }: LockedDomain): Promise<void> {
  await sql`
    update domains set tallies = ${sql.json(tallies)}, summary = ${sql.json(summaryOf(tallies))},
      records = ${sql.json(records)}, checked_at = ${now_ms}
    where id = ${id}`
}

export async function insertChanges(
  sql: Sql,
  { id, customer_id }: LockedDomain,
  changes: (RecordChange & { id: string })[],
): Promise<void> {
  if (changes.length === 0) return
  await sql`
    insert into domain_changes (id, customer_id, domain_id, kind, name, before, after, last_seen_at,
      noticed_at)
    select id, ${customer_id}, ${id}, kind, name, before, after, to_timestamp(last_seen_ms / 1000),
      to_timestamp(noticed_ms / 1000)
    from jsonb_to_recordset(${sql.json(changes)})
      as n (id uuid, kind text, name text, before jsonb, after jsonb, last_seen_ms float8, noticed_ms float8)`
  await sql`
    delete from domain_changes where id in (
      select id from domain_changes where domain_id = ${id} order by id desc offset ${changesMax})`
}

export async function requestDomainReview(sql: Sql, id: string): Promise<void> {
  await sql`
    insert into finding_reviews (customer_id, monitor_id)
    select customer_id, monitor_id from domain_monitors where domain_id = ${id}`
}

export async function lockLink(sql: Sql, monitorId: string): Promise<LockedLink | undefined> {
  const [link] = await sql<LockedLink[]>`
    select l.customer_id, l.monitor_id, l.domain_id, d.name as domain, l.tallies, l.senders, l.sample,
      ${probesOfMonitor(sql)} as locations, clock_timestamp() as now_ms
    from domain_monitors l join domains d on d.id = l.domain_id
    where l.monitor_id = ${monitorId} for no key update of l`
  return link
}

export async function saveLink(sql: Sql, link: LockedLink): Promise<void> {
  await sql`
    update domain_monitors set tallies = ${sql.json(link.tallies)},
      summary = ${sql.json(summaryOf(link.tallies))}, senders = ${sql.json(link.senders)},
      sample = ${sql.json(link.sample)}, sampled_at = ${link.now_ms}
    where monitor_id = ${link.monitor_id}`
}

export async function changeSchedule(
  sql: Sql,
  id: string,
  change: (now: Schedule) => Schedule,
): Promise<void> {
  const { due_ms, ask_all } = change(
    only(
      await sql<Schedule[]>`
        select due_at as due_ms, ask_all, repeats from domains where id = ${id} for no key update`,
    ),
  )
  await sql`update domains set due_at = ${due_ms}, ask_all = ${ask_all} where id = ${id}`
}

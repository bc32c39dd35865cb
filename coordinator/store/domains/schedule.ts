/** The queue of domains that are due for a check, and the requests waiting to be sent to probes. */
import type { DkimSelector, DomainCheckRequest } from '../../../common/wire/deliverability.ts'
import { checkGapMs, type DueDomain, type Schedule } from '../../core/domains/schedule.ts'
import type { Sender } from '../../core/domains/senders.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { nameIn } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import { type CheckingProbe, probesOfDomain } from './locations.ts'

export type ClaimedDomain = Omit<DueDomain, 'probe_ids'> &
  Pick<Tables['domains'], 'id' | 'customer_id' | 'name'> & {
    /** False once its last monitor is deleted, or its probe is retired or has no address. */
    is_used: boolean
    probes: CheckingProbe[]
    /** From the latest messages of the domain's monitors. */
    messages: { senders: Sender[]; selectors: DkimSelector[] }[]
    probe_addresses: string[] | null
    now_ms: number
  }

/** The blocklists are omitted, because they and their keys are stored in the settings. */
export type StoredRequest = Omit<DomainCheckRequest, 'blocklists'>

/** For `domains d`. */
export const hasBadCheck = (sql: Sql): Part =>
  sql`(d.is_bad or exists (select from domain_monitors l where l.domain_id = d.id and l.is_bad))`

export const sendingAddresses = (sql: Sql): Part =>
  sql`case when p.retired_at is null then nullif(p.health#>'{sending,addresses}', '[]') end`

export const domainsToCheck: DueRows = {
  queue: 'domains',
  table: 'domains',
  alias: 'd',
  column: 'due_at',
  key: (sql) => sql`d.id`,
  nameOf: nameIn('domains'),
}

export async function claimDueDomains(
  sql: Sql,
  { inTurn }: Selection,
  limit: number,
): Promise<ClaimedDomain[]> {
  const due = await inTurn(
    (isDue) => sql<Pick<Tables['domains'], 'id' | 'customer_id' | 'due_at'>[]>`
      select id, customer_id, due_at from domains d where ${isDue}
      order by due_at limit ${limit} for update skip locked`,
    (row) => row.due_at,
  )
  if (due.length === 0) return []
  // A separate statement, so that it sees a monitor that was added just before the lock was taken.
  return await sql<ClaimedDomain[]>`
    select d.id, d.customer_id, d.name, d.due_at as due_ms, d.ask_all, d.repeats, d.last_probe_id,
      d.checked_at is not null as was_checked, ${hasBadCheck(sql)} as has_problem,
      ${probesOfDomain(sql)} as probes, ${sendingAddresses(sql)} as probe_addresses,
      ${sendingAddresses(sql)} is not null
        or exists (select from domain_monitors where domain_id = d.id) as is_used,
      (select coalesce(jsonb_agg(latest), '[]') from (
        select senders, sample->'selectors' as selectors from domain_monitors
        where domain_id = d.id and sample is not null
        order by sampled_at desc nulls last limit 10) latest) as messages,
      now() as now_ms
    from domains d left join probes p on p.id = d.probe_id
    where d.id = any(${due.map(({ id }) => id)}::uuid[])`
}

/** `last_probe_id` is null if no probe was asked. */
export async function saveSchedules(
  sql: Sql,
  schedules: (Schedule & { id: string; last_probe_id: string | null })[],
): Promise<void> {
  await sql`
    update domains d set due_at = to_timestamp(n.due_ms / 1000), ask_all = n.ask_all, repeats = n.repeats,
      last_probe_id = coalesce(n.last_probe_id, d.last_probe_id), asked_at = now()
    from jsonb_to_recordset(${sql.json(schedules)})
      as n (id uuid, due_ms float8, ask_all boolean, repeats int, last_probe_id uuid)
    where d.id = n.id`
}

export async function deleteDomains(sql: Sql, ids: string[]): Promise<void> {
  if (ids.length > 0) await sql`delete from domains where id = any(${ids}::uuid[])`
}

export async function insertRequests(
  sql: Sql,
  requests: { probe_id: string; request: StoredRequest }[],
): Promise<void> {
  await sql`
    insert into domain_requests (domain_id, probe_id, request)
    select (request->>'domain_id')::uuid, probe_id, request
    from jsonb_to_recordset(${sql.json(requests)}) as n (probe_id uuid, request jsonb)
    on conflict (domain_id, probe_id) do update set request = excluded.request, created_at = now()`
}

/** Each request is sent at most once. If it is lost, the next check makes up for it. */
export async function takeRequests(sql: Sql, probeId: string): Promise<StoredRequest[]> {
  const rows = await sql<Narrowed<Tables['domain_requests'], { request: StoredRequest }>[]>`
    delete from domain_requests where probe_id = ${probeId} returning request`
  return rows.map(({ request }) => request)
}

const checkSoon = (sql: Sql): Part => sql`ask_all = true, repeats = 0,
  due_at = least(due_at, greatest(now(), asked_at + ${checkGapMs} * interval '1 millisecond'))`

export async function expediteCheck(sql: Sql, id: string): Promise<void> {
  await sql`update domains set ${checkSoon(sql)} where id = ${id}`
}

/** A changed DNS record may be the cause of an outage, so do not wait an hour for the next check. */
export async function expediteChecksForIncidents(sql: Sql): Promise<void> {
  await sql`
    update domains set ${checkSoon(sql)} where id in (
      select d.id from incidents i
      join domain_monitors l on l.monitor_id = i.monitor_id
      join domains d on d.id = l.domain_id
      where i.resolved_at is null and i.opened_at > d.asked_at and d.due_at > now() + interval '1 minute'
      for no key update of d skip locked)`
}

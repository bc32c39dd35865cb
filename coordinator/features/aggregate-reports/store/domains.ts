/** The domains that reports are about, and whose they are. */

import { ensureTeamRow } from '../../../store/access/team.ts'
import type { Part, Sql } from '../../../store/db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../../../store/db/listing.ts'
import type { Tables } from '../../../store/tables.ts'
import type { Directory, Owner } from '../core/owners.ts'
import { unassigned } from '../core/owners.ts'

export type DomainKey = Pick<Tables['report_domains'], 'id' | 'customer_id' | 'name'>

export type ReportDomainRow = DomainKey &
  Pick<Tables['report_domains'], 'is_assigned' | 'are_trends_current'> & {
    customer_name: string
    first_day: string | null
    last_day: string | null
    has_monitor: boolean
    /** For a domain without a customer: some that monitor it, a parent or a subdomain. */
    suggested: { id: string; name: string }[]
  }

export type ReportDomainFilter = {
  search?: string[]
  unassigned?: boolean
  domain_id?: string
  related_to?: string
}

/** The monitored domains `d` that get the warnings of `r`: itself, and subdomains, which inherit DMARC. */
export const isCoveredBy = (sql: Sql): Part => sql`
  d.customer_id = r.customer_id and reverse(d.name) collate "C" >= reverse(r.name)
  and reverse(d.name) collate "C" < reverse(r.name) || '/'
  and (d.name = r.name or starts_with(reverse(d.name), reverse(r.name) || '.'))`

/** The same relation, for looking from `d`. */
export const covers = (sql: Sql): Part => sql`
  r.customer_id = d.customer_id and r.name = any(array(
    select array_to_string(labels[n:], '.')
    from string_to_array(d.name, '.') labels, generate_subscripts(labels, 1) n))`

const coversDomain = (sql: Sql, id: string): Part => sql`
  r.id = any(array(select r.id from domains d join report_domains r on ${covers(sql)} where d.id = ${id}))`

const hasMonitor = (sql: Sql): Part => sql`
  exists (select from domains d join domain_monitors l on l.domain_id = d.id where ${isCoveredBy(sql)})`

/** `name` is `other`, or one of its parents or subdomains. An index on the reversed `name` can serve it. */
const isRelated = (sql: Sql, name: Part, other: Part): Part => sql`(
  reverse(${name}) collate "C" = any(array(
    select reverse(array_to_string(labels[n:], '.'))
    from string_to_array(${other}, '.') labels, generate_subscripts(labels, 1) n))
  or reverse(${name}) collate "C" > reverse(${other}) || '.'
    and reverse(${name}) collate "C" < reverse(${other}) || '/')`

const suggestedMax = 3

const columns = (sql: Sql): Part => sql`
  r.id, r.customer_id, r.name, r.is_assigned, r.are_trends_current,
  (select name from customers where id = r.customer_id) as customer_name,
  (select min(day) from report_days where domain_id = r.id) as first_day,
  (select max(day) from report_days where domain_id = r.id) as last_day,
  ${hasMonitor(sql)} as has_monitor,
  case when r.customer_id = ${unassigned} then (
    select coalesce(jsonb_agg(c), '[]') from (
      select c.id, c.name from domains d join customers c on c.id = d.customer_id
      where ${isRelated(sql, sql`d.name`, sql`r.name`)} and c.deleted_at is null
        and exists (select from domain_monitors where domain_id = d.id)
      group by c.id order by bool_or(d.name = r.name) desc, c.name limit ${suggestedMax}) c)
  else '[]' end as suggested`

export const listReportDomains = (
  sql: Sql,
  whose: Whose,
  paging: Paging,
  { search = [], unassigned: isUnassigned, domain_id, related_to }: ReportDomainFilter,
): Promise<ReportDomainRow[]> =>
  sql<ReportDomainRow[]>`
    select ${columns(sql)} from report_domains r
    where ${ofCustomer(sql, whose, 'r.customer_id')} and ${olderThan(sql, paging, 'r.id')}
      ${search.length === 0 ? sql`` : sql`and 0 < all(select strpos(r.name, unnest(${search}::text[])))`}
      ${isUnassigned === undefined ? sql`` : sql`and (r.customer_id = ${unassigned}) = ${isUnassigned}`}
      ${domain_id === undefined ? sql`` : sql`and ${coversDomain(sql, domain_id)}`}
      ${related_to === undefined ? sql`` : sql`and ${isRelated(sql, sql`r.name`, sql`${related_to}::text`)}`}
    order by r.id desc limit ${paging.limit + 1}`

export async function findReportDomain(sql: Sql, whose: Whose, id: string) {
  const [row] = await sql<ReportDomainRow[]>`
    select ${columns(sql)} from report_domains r
    where r.id = ${id} and ${ofCustomer(sql, whose, 'r.customer_id')}`
  return row
}

/** It must see all customers. */
export async function readDirectory(sql: Sql, tags: string[], names: string[]): Promise<Directory> {
  type Customer = { id: string; tag: string; is_deleted: boolean }
  const customer = sql`id, report_tag as tag, deleted_at is not null as is_deleted`
  const [tagged, assigned, [first, second]] = await Promise.all([
    sql<Customer[]>`select ${customer} from customers where report_tag = any(${tags}::text[])`,
    sql<DomainKey[]>`
      select id, customer_id, name from report_domains where is_assigned and name = any(${names}::text[])`,
    sql<Customer[]>`select ${customer} from customers where id <> ${unassigned} limit 2`,
  ])
  const only = first !== undefined && second === undefined && !first.is_deleted ? first.id : null
  const monitored = await sql<{ name: string }[]>`
    select name from (select ${only}::uuid as customer_id, unnest(${names}::text[]) as name) r
    where ${hasMonitor(sql)}`
  return {
    byTag: new Map(tagged.map(({ id, tag, is_deleted }) => [tag, is_deleted ? null : id])),
    byDomain: new Map(assigned.map(({ name, customer_id }) => [name, customer_id])),
    only,
    monitored: new Set(monitored.map(({ name }) => name)),
  }
}

export async function reportTagOf(sql: Sql, customerId: string): Promise<string> {
  const [row] = await sql<Pick<Tables['customers'], 'report_tag'>[]>`
    select report_tag from customers where id = ${customerId}`
  return row?.report_tag ?? ''
}

/** Collects the reports of a burst for one review. */
const reviewDelayS = 2

/**
 * Creates the domains that are new, requests their review, and locks them until the commit. Those of deleted
 * customers are left out.
 */
export async function openReportDomains(
  sql: Sql,
  wanted: (Omit<Owner, 'is_own'> & { name: string })[],
): Promise<DomainKey[]> {
  if (wanted.some(({ customer_id }) => customer_id === unassigned)) await ensureTeamRow(sql)
  return await sql<DomainKey[]>`
    with wanted as (
      select * from jsonb_to_recordset(${sql.json(wanted)})
        as w (customer_id uuid, name text, is_assigned bool)),
    owner as (
      select id from customers
      where id in (select customer_id from wanted) and (deleted_at is null or id = ${unassigned})
      for key share)
    insert into report_domains as r (customer_id, name, is_assigned, review_at)
    select customer_id, name, bool_or(is_assigned), now() + ${reviewDelayS} * interval '1 s'
    from wanted join owner on owner.id = customer_id group by 1, 2 order by 1, 2
    on conflict (customer_id, name) do update set is_assigned = r.is_assigned or excluded.is_assigned,
      are_trends_current = false, review_at = least(r.review_at, excluded.review_at)
    returning id, customer_id, name`
}

/** Those of all customers that are assigned, or have reports that an assignment would move. */
export const lockSubdomains = (sql: Sql, name: string) => sql<(DomainKey & { is_assigned: boolean })[]>`
  select id, customer_id, name, is_assigned from report_domains r
  where starts_with(reverse(name), reverse(${name}) || '.')
    and (is_assigned or exists (select from aggregate_reports where domain_id = r.id and not is_own))
  order by customer_id, name for update`

export async function unassignName(sql: Sql, name: string): Promise<void> {
  await sql`update report_domains set is_assigned = false where name = ${name} and is_assigned`
}

/**
 * Moves the reports that are not the previous customer's own, and returns their days. Both domains must be
 * locked. Of a report that both have, the better copy stays.
 */
export async function moveReports(sql: Sql, from: DomainKey, to: DomainKey): Promise<string[]> {
  const isMoved = sql`a.domain_id = ${from.id} and (not a.is_own or a.customer_id = ${unassigned})`
  const days = await sql<{ day: string }[]>`select distinct day from aggregate_reports a where ${isMoved}`
  const isCopy = sql`
    ${isMoved} and b.domain_id = ${to.id}
    and (a.day, a.kind, a.reporter, a.report_id, a.begin_at, a.end_at)
      = (b.day, b.kind, b.reporter, b.report_id, b.begin_at, b.end_at)`
  await sql`delete from aggregate_reports a using aggregate_reports b where ${isCopy} and a.rank <= b.rank`
  await sql`delete from aggregate_reports b using aggregate_reports a where ${isCopy}`
  await sql`
    update aggregate_reports a set domain_id = ${to.id}, customer_id = ${to.customer_id}, is_own = false
    where ${isMoved}`
  return days.map(({ day }) => day)
}

/** Deletes the sums of the days that have no report any more, and returns the other days. */
export async function dropEmptyDays(sql: Sql, id: string): Promise<string[]> {
  await sql`
    delete from report_days s where domain_id = ${id}
      and not exists (select from aggregate_reports where domain_id = ${id} and day = s.day)`
  const left = await sql<{ day: string }[]>`select day from report_days where domain_id = ${id}`
  return left.map(({ day }) => day)
}

/** For a name that is no domain itself, but the MX of exactly one of its customer's domains: that one. */
export async function findServedDomains(sql: Sql, hosts: Omit<DomainKey, 'id'>[]) {
  if (hosts.length === 0) return []
  return await sql<(Omit<DomainKey, 'id'> & { domain: string })[]>`
    with host as (
      select distinct * from jsonb_to_recordset(${sql.json(hosts)}) as h (customer_id uuid, name text)
      where not exists (select from domains where customer_id = h.customer_id and name = h.name))
    select host.customer_id, host.name, min(d.name) as domain from domains d
    cross join jsonb_path_query(d.records, '$[*] ? (@.kind == "mx").values[*]') as mx
    join host on host.customer_id = d.customer_id and host.name = split_part(mx #>> '{}', ' ', 2)
    where d.customer_id in (select customer_id from host)
    group by 1, 2 having count(distinct d.id) = 1`
}

export async function deleteReportDomain(sql: Sql, id: string): Promise<void> {
  await sql`delete from report_domains where id = ${id}`
}

export async function emptyReportDomain(sql: Sql, id: string): Promise<void> {
  await sql`delete from aggregate_reports where domain_id = ${id}`
  await sql`delete from report_days where domain_id = ${id}`
  await sql`update report_domains set trends = null, pass_rate = null where id = ${id}`
}

const reportsPerStep = 10_000
const domainsPerStep = 100

/** Deletes a part of a customer's reports. False if none were left. */
export async function deleteSomeReports(sql: Sql, customerId: string): Promise<boolean> {
  const domains = sql`select id from report_domains where customer_id = ${customerId} order by name`
  const some = sql`any(array(${domains} limit ${domainsPerStep}))`
  const reports = await sql`
    delete from aggregate_reports
    where ctid = any(array(
      select ctid from aggregate_reports where domain_id = ${some} limit ${reportsPerStep}))`
  return (
    reports.count === reportsPerStep || (await sql`delete from report_domains where id = ${some}`).count > 0
  )
}

export const domainsWithReports = (sql: Sql, customerId: string) =>
  sql`select name from report_domains where customer_id = ${customerId}`

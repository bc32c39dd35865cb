import { teamId } from '../../../core/access/team.ts'
import type { Span } from '../../../core/time/spans.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../../../store/db/listing.ts'
import { monitorAt, nameAt } from '../../../store/history/former-versions.ts'
import { namedDomain, targetDomain } from '../../../store/monitors/monitor-columns.ts'
import type { MonitorKey } from '../../../store/monitors/pauses.ts'
import type { Tables } from '../../../store/tables.ts'

export type MonthlyReportCustomer = Pick<Tables['customers'], 'id' | 'name' | 'external_id' | 'time_zone'> &
  Pick<Tables['service_levels'], 'uptime_target_percent'> & {
    deleted: boolean
    /** Null for a deleted customer. */
    service_level: string | null
    now_ms: number
  }

const customers = (sql: Sql) => sql`
  select c.id, c.name, c.external_id, c.time_zone, c.deleted_at is not null as deleted,
    l.name as service_level, l.uptime_target_percent, clock_timestamp() as now_ms
  from customers c left join service_levels l on l.id = c.service_level_id
  where c.id <> ${teamId}`

export async function findReportCustomer(
  sql: Sql,
  whose: Whose,
  id: string,
): Promise<MonthlyReportCustomer | undefined> {
  const [row] = await sql<MonthlyReportCustomer[]>`
    ${customers(sql)} and c.id = ${id} and ${ofCustomer(sql, whose, 'c.id')}`
  return row
}

/** Omits customers that were deleted before `sinceMs`. */
export const listReportCustomers = (sql: Sql, paging: Paging, sinceMs: number, ids?: string[]) => sql<
  MonthlyReportCustomer[]
>`
  ${customers(sql)} and (c.deleted_at is null or c.deleted_at > ${sinceMs})
    and ${olderThan(sql, paging, 'c.id')}
    and ${ids === undefined ? sql`true` : sql`c.id = any(${ids}::uuid[])`}
  order by c.id desc limit ${paging.limit + 1}`

export type ReportMonitor = MonitorKey &
  Pick<Tables['monitors'], 'name' | 'kind' | 'mail_system_id'> & {
    domain: string | null
    /** Those that it tested before `domain` within the period, in alphabetical order. */
    earlier_domains: string[]
    mail_system_name: string | null
    created_ms: number
    deleted_ms: number | null
  }

/** For a row `m` of `monitors`. */
export const existedIn = (sql: Sql, { start_ms, end_ms }: Span) =>
  sql`m.created_at < ${end_ms} and (m.deleted_at is null or m.deleted_at > ${start_ms})`

/** Each as it was at the end of the period, or when it was deleted. */
export function monitorsDuring(sql: Sql, customerIds: string[], period: Span, limit: number) {
  const end = sql`${period.end_ms + 1}::timestamptz`
  const last = sql`least(${end}, own.deleted_at)`
  const domain = namedDomain(sql, targetDomain(sql))
  const system = { customer_id: sql`was.customer_id`, id: sql`was.mail_system_id` }
  return sql<ReportMonitor[]>`
    select own.customer_id, own.id, was.name, was.kind, own.created_at as created_ms,
      own.deleted_at as deleted_ms, was.mail_system_id, was.domain,
      ${nameAt(sql, 'mail_systems', system, end)} as mail_system_name,
      array(
        select distinct ${domain} from former_versions m
        where m.customer_id = own.customer_id and m.id = own.id and m.until_at > ${period.start_ms}
          and m.until_at < ${last} and m.target <> was.target and ${domain} <> was.domain
        order by 1) as earlier_domains
    from (
      select customer_id, id, created_at, deleted_at from monitors m
      where customer_id = any(${customerIds}::uuid[]) and ${existedIn(sql, period)}) own
    cross join lateral (
      select m.*, ${domain} as domain
      from ${monitorAt(sql, { customer_id: sql`own.customer_id`, id: sql`own.id` }, last)} m
      offset 0) was
    order by lower(was.name), own.id limit ${limit}`
}

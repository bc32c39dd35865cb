import { teamId } from '../../../core/access/team.ts'
import type { Span } from '../../../core/time/spans.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../../../store/db/listing.ts'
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
    mail_system_name: string | null
    created_ms: number
    deleted_ms: number | null
  }

/** For a row `m` of `monitors`. */
export const existedIn = (sql: Sql, { start_ms, end_ms }: Span) =>
  sql`m.created_at < ${end_ms} and (m.deleted_at is null or m.deleted_at > ${start_ms})`

export const monitorsDuring = (sql: Sql, customerIds: string[], period: Span, limit: number) =>
  sql<ReportMonitor[]>`
    select customer_id, id, name, kind, created_at as created_ms, deleted_at as deleted_ms, mail_system_id,
      (select name from mail_systems where customer_id = m.customer_id and id = m.mail_system_id)
        as mail_system_name
    from monitors m
    where customer_id = any(${customerIds}::uuid[]) and ${existedIn(sql, period)}
    order by lower(name), id limit ${limit}`

/** The queue of domains with new reports, and what their review leaves for the warnings. */

import type { Sql } from '../../../store/db/connection.ts'
import type { DueRows, Selection } from '../../../store/queues/due-rows.ts'
import { nameIn } from '../../../store/queues/names.ts'
import type { Trends } from '../core/trends.ts'
import type { AggregateReportEvidence } from '../core/warnings/evidence.ts'
import { covers, type DomainKey, isCoveredBy } from './domains.ts'
import { isShared } from './mailbox.ts'

export const reportDomainsToReview: DueRows = {
  queue: 'report review',
  table: 'report_domains',
  alias: 'r',
  column: 'review_at',
  key: (sql) => sql`r.id`,
  nameOf: nameIn('report_domains'),
}

/** If the review fails, or its coordinator dies, it is due again after this time. */
export const reviewLeaseMs = 300_000

export const claimReportDomains = (sql: Sql, { inTurn }: Selection): Promise<DomainKey[]> =>
  inTurn(
    (isDue) => sql<(DomainKey & { due_ms: number })[]>`
      with due as (
        select id, customer_id, name, review_at from report_domains r where ${isDue}
        order by review_at limit 1 for no key update skip locked)
      update report_domains set review_at = now() + ${reviewLeaseMs} * interval '1 ms' from due
      where report_domains.id = due.id
      returning due.id, due.customer_id, due.name, due.review_at as due_ms`,
    (row) => row.due_ms,
  )

/** It is due again with the first of its days. */
export async function scheduleReview(sql: Sql, id: string): Promise<void> {
  await sql`
    update report_domains set review_at = (
      select greatest(min(due_at), now()) from report_days where domain_id = ${id} having count(due_at) > 0)
    where id = ${id}`
}

export async function continueReview(sql: Sql, id: string): Promise<void> {
  await sql`update report_domains set review_at = now() where id = ${id}`
}

export async function saveTrends(sql: Sql, id: string, trends: Trends): Promise<void> {
  await sql`
    update report_domains set trends = ${sql.json(trends)}, are_trends_current = true where id = ${id}`
  await requestWarningReviews(sql, id)
}

export async function savePassRate(sql: Sql, id: string, passRate: number | null): Promise<void> {
  await sql`update report_domains set pass_rate = ${passRate} where id = ${id}`
}

export async function requestWarningReviews(sql: Sql, id: string): Promise<void> {
  await sql`
    insert into finding_reviews (customer_id, monitor_id)
    select l.customer_id, l.monitor_id from report_domains r
    join domains d on ${isCoveredBy(sql)} join domain_monitors l on l.domain_id = d.id
    where r.id = ${id}`
}

/**
 * With several customers, silence counts only while reports for others arrive. If none do, the mailbox is at
 * fault, and its operator is notified instead of every customer.
 */
export async function reportsOfMonitors(sql: Sql, monitorIds: string[]) {
  const rows = await sql<(AggregateReportEvidence & { monitor_id: string })[]>`
    select l.monitor_id, r.name as domain, r.trends, exists (select from report_mailbox) as has_mailbox,
      case when r.are_trends_current then (
        select case when ${isShared(sql)}
          then least(read_at, last_report_at + interval '1 day') else read_at end
        from report_mailbox where read_at is not null) end as listened_ms
    from domain_monitors l join domains d on d.id = l.domain_id join report_domains r on ${covers(sql)}
    where l.monitor_id = any(${monitorIds}::uuid[]) and r.trends is not null`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

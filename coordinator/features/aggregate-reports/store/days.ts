/** The sums of each domain's days. */

import type { Days } from '../../../core/time/days.ts'
import type { Sql } from '../../../store/db/connection.ts'
import type { Day, DaySum, Flow } from '../core/day.ts'
import type { DomainKey } from './domains.ts'
import type { DayKey } from './reports.ts'

export type SummedDay = DayKey & {
  sum: DaySum
  trusted_sum: DaySum | null
  volume: number
  stored_ms: number
  due_ms: number | null
}

/** Flows are stored as arrays. The names of their fields would be most of what a page has to read. */
const packFlow = (flow: Flow) =>
  [
    flow.sender,
    flow.addresses,
    flow.messages,
    flow.blocked,
    flow.spf,
    flow.spf_domain,
    flow.dkim,
    flow.dkim_domain,
    flow.selector,
    flow.forwarded,
  ] as const

type PackedSum = Omit<DaySum, 'flows'> & { flows: ReturnType<typeof packFlow>[] }

function unpackFlow(packed: PackedSum['flows'][number]): Flow {
  const [sender, addresses, messages, blocked, spf, spf_domain, dkim, dkim_domain, selector, forwarded] =
    packed
  return { sender, addresses, messages, blocked, spf, spf_domain, dkim, dkim_domain, selector, forwarded }
}

const pack = (sum: DaySum): PackedSum => ({ ...sum, flows: sum.flows.map(packFlow) })

export async function saveDays(sql: Sql, days: readonly SummedDay[]): Promise<void> {
  const packed = days.map((day) => ({
    ...day,
    sum: pack(day.sum),
    trusted_sum: day.trusted_sum && pack(day.trusted_sum),
  }))
  await sql`
    insert into report_days (customer_id, domain_id, day, sum, trusted_sum, volume, stored_at, due_at)
    select (select customer_id from report_domains where id = domain_id), domain_id, day, sum, trusted_sum,
      volume, to_timestamp(stored_ms / 1000), to_timestamp(due_ms / 1000)
    from json_to_recordset(${JSON.stringify(packed)}::text::json) as n (domain_id uuid, day date, sum json,
      trusted_sum json, volume float8, stored_ms float8, due_ms float8)
    on conflict (domain_id, day) do update set sum = excluded.sum, trusted_sum = excluded.trusted_sum,
      volume = excluded.volume, stored_at = excluded.stored_at, due_at = excluded.due_at`
}

/** Oldest first. */
export async function readDays(
  sql: Sql,
  domainId: string,
  days: Days,
  of: 'all' | 'trusted',
): Promise<Day[]> {
  const sum = sql(of === 'all' ? 'sum' : 'trusted_sum')
  const rows = await sql<{ date: string; sum: PackedSum }[]>`
    select day as date, ${sum} as sum from report_days
    where domain_id = ${domainId} and day between ${days.first_day} and ${days.last_day}
      and ${sum} is not null
    order by day`
  return rows.map(({ date, sum }) => ({ date, sum: { ...sum, flows: sum.flows.map(unpackFlow) } }))
}

/** The `count` days that end with the latest report. */
export async function readLatestDays(sql: Sql, domainId: string, count: number): Promise<Day[]> {
  const [days] = await sql<Days[]>`
    select max(day) - ${count - 1}::int as first_day, max(day) as last_day from report_days
    where domain_id = ${domainId} having count(*) > 0`
  return days === undefined ? [] : await readDays(sql, domainId, days, 'all')
}

/** Newest first, because warnings need those. */
export const readDueDays = (sql: Sql, domainId: string, limit: number): Promise<DayKey[]> =>
  sql<DayKey[]>`
    select domain_id, day from report_days where domain_id = ${domainId} and due_at <= clock_timestamp()
    order by day desc limit ${limit}`

/** `total`: how many of the customer's domains have reports in the period. */
export const busiestDomains = (sql: Sql, customerId: string, days: Days, limit: number) =>
  sql<(DomainKey & { total: number })[]>`
    select r.id, r.customer_id, r.name, count(*) over () as total
    from report_domains r join report_days s on s.domain_id = r.id
    where r.customer_id = ${customerId} and s.day between ${days.first_day} and ${days.last_day}
    group by r.id order by sum(s.volume) desc, r.name limit ${limit}`

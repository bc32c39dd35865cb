/** Domains with the state of their monitors and checks, worst first. */
import { essentials } from '../../../common/deliverability/gaps.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'
import { readMaintained } from '../monitors/maintenance.ts'
import type { WorstFirstCursor } from '../monitors/monitor-search.ts'
import { placeOf, troubledMonitors } from '../monitors/troubled.ts'
import { type DomainRow, domainColumns, hasWords } from './domains.ts'
import { hasBadRegistration } from './registrations.ts'

export type DomainSummaryRow = DomainRow & {
  /** The position of its status, or else of its worst check. It has a problem below `placeOfHealthy`. */
  place: number
  /** That of its worst monitor. */
  monitor_place: number
  pass_rate: number | null
  /** A list for each monitor that has any. */
  failing_regions: string[][] | null
}

export type DomainSummaryFilter = {
  search: string[]
  name?: string | undefined
  problem?: boolean | undefined
}

/** A monitor that fails comes before any check, and one that is only pending or paused after them. */
const placeOfBad = placeOf('slow') + 1
export const placeOfHealthy = placeOfBad + 3

/** Without DKIM keys: a key that is gone matters only while messages do not verify. */
const essentialChecks = Object.keys(essentials).filter((check) => check !== 'dkim')

/** `gapsOf` and `overallStatus` in SQL, for a row of `domains` or `domain_monitors`. */
const placeOfChecks = (sql: Sql, row: Part): Part => sql`case
  when ${row}.is_bad then ${placeOfBad}::int
  when ${row}.is_suspected then ${placeOfBad + 1}::int
  when ${row}.advised ?| ${essentialChecks}::text[] then ${placeOfBad + 2}::int end`

/** Returns up to `limit` + 1 rows. */
export async function listDomainSummaries(
  sql: Sql,
  whose: Whose,
  { search, name, problem }: DomainSummaryFilter,
  { after, limit }: { after: WorstFirstCursor | undefined; limit: number },
): Promise<DomainSummaryRow[]> {
  const maintained = await readMaintained(sql, whose)
  const paused = placeOf('paused')
  const isLater =
    after === undefined
      ? sql`true`
      : sql`(place, name collate "C", id)
        > (${after.place}, coalesce((select name from domains where id = ${after.id}), ''),
          ${after.id}::uuid)`
  return await sql<DomainSummaryRow[]>`
    with trouble as materialized (
      select customer_id, name, min(place) as place,
        jsonb_agg(failing_regions) filter (where failing_regions <> '[]') as failing_regions
      from (${troubledMonitors(sql, whose, maintained)}) m, unnest(array[group_name, domain]) as name
      where place <> ${paused} group by 1, 2),
    linked as (
      select domain_id, min(${placeOfChecks(sql, sql`l`)}) as place,
        bool_and(summary->>'message_dkim' = 'good') as is_signed
      from domain_monitors l where ${ofCustomer(sql, whose)} group by 1),
    placed as (
      select d.customer_id, d.id, d.name, t.place as monitor_place, t.failing_regions, least(
        case when t.place < ${placeOfBad} then t.place end, l.place, ${placeOfChecks(sql, sql`d`)},
        case when ${hasBadRegistration(sql)} then ${placeOfBad}::int end,
        case when d.advised ? 'dkim' and l.is_signed is not true then ${placeOfBad + 2}::int end,
        ${placeOfHealthy}::int) as place
      from domains d join linked l on l.domain_id = d.id
      left join trouble t on t.customer_id = d.customer_id and t.name = d.name
      where ${ofCustomer(sql, whose, 'd.customer_id')} and ${hasWords(sql, search)}
        ${name === undefined ? sql`` : sql`and d.name = ${name}`}),
    page as materialized (
      select * from placed
      where ${isLater} ${problem === undefined ? sql`` : sql`and (place < ${placeOfHealthy}) = ${problem}`}
      order by place, name collate "C", id limit ${limit + 1})
    select ${domainColumns(sql)}, page.place, page.failing_regions,
      coalesce(page.monitor_place, (
        select case when bool_and(m.pause is not null) then ${paused}::int else ${placeOf('up')}::int end
        from domain_monitors l join monitors m on m.customer_id = l.customer_id and m.id = l.monitor_id
        where l.domain_id = d.id)) as monitor_place,
      (select pass_rate from report_domains r where r.customer_id = d.customer_id and r.name = d.name)
        as pass_rate
    from page cross join lateral (
      select * from domains where customer_id = page.customer_id and id = page.id offset 0) d
    order by page.place, page.name collate "C", page.id`
}

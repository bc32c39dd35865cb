/** Customers with the state of their monitors, worst first. */
import type { Labels } from '../../core/access/labels.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'
import { customerHasLabels } from '../monitors/labels.ts'
import { readMaintained } from '../monitors/maintenance.ts'
import type { WorstFirstCursor } from '../monitors/monitor-search.ts'
import { placeOf, troubledMonitors } from '../monitors/troubled.ts'
import type { Tables } from '../tables.ts'

export type CustomerSummaryRow = Pick<
  Tables['customers'],
  'id' | 'name' | 'external_id' | 'time_zone' | 'suspended_at'
> & {
  monitors: number
  /** That of its worst monitor. One past the last status if it has no monitor. */
  place: number
  open_incidents: number
  open_warnings: number
}

export type CustomerSummaryFilter = { search: string; labels: Labels }

/** Returns up to `limit` + 1 rows. */
export async function listCustomerSummaries(
  sql: Sql,
  whose: Whose,
  { search, labels }: CustomerSummaryFilter,
  { after, limit }: { after: WorstFirstCursor | undefined; limit: number },
): Promise<CustomerSummaryRow[]> {
  const maintained = await readMaintained(sql, whose)
  const paused = placeOf('paused')
  const isLater =
    after === undefined
      ? sql`true`
      : sql`(place, lower(name), id)
        > (${after.place}, (select lower(name) from customers where id = ${after.id}), ${after.id}::uuid)`
  return await sql<CustomerSummaryRow[]>`
    with trouble as materialized (
      select customer_id, min(place) filter (where place <> ${paused}) as place,
        count(*) filter (where place = ${paused}) as paused, count(incident_id) as incidents
      from (${troubledMonitors(sql, whose, maintained)}) m group by 1),
    warned as materialized (
      select customer_id, count(*) as warnings from findings
      where closed_at is null and ${ofCustomer(sql, whose)} group by 1)
    select * from (
      select customers.id, name, external_id, time_zone, suspended_at, coalesce(n.monitors, 0) as monitors,
        coalesce(t.place, case when coalesce(n.monitors, 0) = 0 then ${placeOf('up') + 1}::int
          when t.paused = n.monitors then ${paused}::int else ${placeOf('up')}::int end) as place,
        coalesce(t.incidents, 0) as open_incidents, coalesce(w.warnings, 0) as open_warnings
      from customers left join monitor_counts n on n.customer_id = customers.id
      left join trouble t on t.customer_id = customers.id left join warned w on w.customer_id = customers.id
      where ${ofCustomer(sql, whose, 'customers.id')} and deleted_at is null
        and (strpos(lower(name), lower(${search})) > 0 or external_id = ${search})
        and ${customerHasLabels(sql, labels)}) c
    where ${isLater} order by place, lower(name), id limit ${limit + 1}`
}

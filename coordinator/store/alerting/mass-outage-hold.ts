/** How many mail systems fail at once, of how many, and the hold that follows from it. */
import { failingServersMin } from '../../core/alerting/many-at-once.ts'
import {
  type LargestCustomer,
  type MassOutageHold,
  manyOutages,
  type OutageCounts,
  outageCountsOf,
} from '../../core/alerting/mass-outage-hold.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { targetDomain } from '../monitors/monitor-columns.ts'

type StoredHold = Omit<MassOutageHold, 'customer_id'> & { customer_id: string | null }

const holdColumns = (sql: Sql) =>
  sql`since_at as since_ms, seen_at as seen_ms, held_customer_id as customer_id`
const holdOf = (hold: StoredHold): MassOutageHold => ({ ...hold, customer_id: hold.customer_id ?? undefined })

/** No maintenance holds `incidents i`. */
const isUnannounced = (sql: Sql) =>
  sql`exists (select from escalations e where e.subject_id = i.id and not e.held offset 0)`

/**
 * Locks the mass-outage hold until the transaction ends, so that concurrent outages are counted one at a
 * time. An outage that had ended before it was detected counts too (it is resolved as it opens). One during
 * maintenance does not, because it was announced and does not indicate a problem on our side. `outages`
 * is the size of the count, which also reads those that it leaves out.
 */
export async function lockMassOutageHold(
  sql: Sql,
  windowMs: number,
): Promise<{ hold: MassOutageHold; fleet: OutageCounts; outages: number; largest?: LargestCustomer }> {
  const { watched, ...hold } = only(
    await sql<
      (StoredHold & { watched: number })[]
    >`select ${holdColumns(sql)}, watched from fleet for update`,
  )
  const systems = sql`least(count(distinct domain), count(distinct server))::int`
  // Thousands of outages at a few servers cannot start a hold, whatever their domains are.
  const isWorthCounting = sql`(
    select ${hold.since_ms !== null} or count(*) < ${manyOutages}
      or count(distinct server) + count(*) filter (where server is null) >= ${failingServersMin}
    from recent)`
  const [count] = await sql<
    { outages: number; domains: number; servers: number; largest: LargestCustomer | null }[]
  >`
    with recent as (
      select id, customer_id, monitor_id, server from incidents
      where down_at > now() - ${windowMs} * interval '1 millisecond'
        and (resolved_at is null or resolved_at = opened_at)),
    failing as (
      select i.customer_id, ${targetDomain(sql)} as domain, coalesce(i.server, ${targetDomain(sql)}) as server
      from (select * from recent i where ${isWorthCounting} and ${isUnannounced(sql)} offset 0) i
      join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id),
    largest as (select customer_id from failing group by customer_id order by ${systems} desc, 1 limit 1)
    select (select count(*)::int from recent) as outages, count(distinct domain)::int as domains,
      count(distinct server)::int as servers, (
        select json_build_object('customer_id', l.customer_id, 'failing_as_one', 1 + (
          select ${systems} from failing where customer_id <> l.customer_id))
        from largest l) as largest
    from failing`
  const fleet = outageCountsOf(count ?? { domains: 0, servers: 0 }, watched)
  const largest = count?.largest && { largest: count.largest }
  return { hold: holdOf(hold), fleet, outages: count?.outages ?? 0, ...largest }
}

/** `fleet` holds the most recently saved counts. */
export async function readMassOutageHold(sql: Sql) {
  type More = { fleet: OutageCounts; recount_ms: number | null; has_passed: boolean | null }
  const { fleet, recount_ms, has_passed, ...hold } = only(
    await sql<(StoredHold & More)[]>`
      select ${holdColumns(sql)}, recount_at as recount_ms, has_passed,
        coalesce(counts, '{"failing": 0, "watched": 0}') as fleet
      from fleet`,
  )
  return { ...holdOf(hold), fleet, recount_ms, has_passed }
}

export async function saveMassOutageHold(
  sql: Sql,
  { since_ms, seen_ms, customer_id }: MassOutageHold,
  fleet: OutageCounts,
): Promise<void> {
  await sql`
    update fleet set since_at = ${since_ms}, seen_at = ${seen_ms}, held_customer_id = ${customer_id ?? null},
      counts = ${sql.json(fleet)}, has_passed = case when since_at = ${since_ms} then has_passed end`
}

/**
 * Records whether all outages that were confirmed in `span` had ended by its end. Returns null if that has
 * been recorded meanwhile.
 */
export async function recordWhetherPassed(sql: Sql, { start_ms, end_ms }: Span): Promise<boolean | null> {
  const [row] = await sql<{ has_passed: boolean }[]>`
    update fleet set has_passed = not exists (
      select from incidents i
      where down_at between ${start_ms} and ${end_ms} and (resolved_at is null or resolved_at > ${end_ms})
        and i.customer_id = coalesce(held_customer_id, i.customer_id) and ${isUnannounced(sql)})
    where has_passed is null returning has_passed`
  return row?.has_passed ?? null
}

export async function saveRecountTime(sql: Sql, atMs: number): Promise<void> {
  await sql`update fleet set recount_at = ${atMs}`
}

/** Up to this many monitors, a count costs so little that every review makes one. */
const fewMonitors = 1000
/** With this many domains, a count would keep the alerts waiting, and an import changes it little. */
const manyDomains = 10_000

/**
 * Recounts the monitored mail domains: for many monitors only every ten minutes or less often, unless a hold
 * is about to begin. Returns whether it has counted.
 */
export async function countWatchedDomains(sql: Sql, { isHoldDue = false } = {}): Promise<boolean> {
  const { count } = await sql`
    update fleet set counted_at = now(),
      watched = (
        select count(distinct ${targetDomain(sql)})
        from monitors m
        join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
        where m.deleted_at is null and m.pause is null and s.watched_since is not null)
    where counted_at is null or counted_at < now() - interval '1 second' * case
      when (${isHoldDue} and watched < ${manyDomains})
        or not exists (select from monitors offset ${fewMonitors})
      then 0 else greatest(600, watched / 20) end`
  return count > 0
}

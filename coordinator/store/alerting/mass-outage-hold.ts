/** How many mail systems fail at once, of how many, and the hold that follows from it. */
import {
  type MassOutageHold,
  type OutageCounts,
  outageCountsOf,
} from '../../core/alerting/mass-outage-hold.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { targetDomain } from '../monitors/monitor-columns.ts'

/**
 * Locks the mass-outage hold until the transaction ends, so that concurrent outages are counted one at a
 * time. An outage that had ended before it was detected counts too (it is resolved as it opens). One during
 * maintenance does not, because it was announced and does not indicate a problem on our side.
 */
export async function lockMassOutageHold(
  sql: Sql,
  windowMs: number,
): Promise<{ hold: MassOutageHold; fleet: OutageCounts; outages: number }> {
  const [row] = await sql<(MassOutageHold & { watched: number })[]>`
    select since_at as since_ms, seen_at as seen_ms, watched from fleet for update`
  const [count] = await sql<{ outages: number; domains: number; servers: number }[]>`
    select count(*)::int as outages, count(distinct ${targetDomain(sql)})::int as domains,
      count(distinct coalesce(i.server, ${targetDomain(sql)}))::int as servers
    from incidents i
    join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id
    where i.down_at > now() - ${windowMs} * interval '1 millisecond'
      and (i.resolved_at is null or i.resolved_at = i.opened_at)
      and exists (select from escalations e where e.subject_id = i.id and not e.held)`
  const { since_ms = null, seen_ms = null, watched = 0 } = row ?? {}
  const fleet = outageCountsOf(count ?? { domains: 0, servers: 0 }, watched)
  return { hold: { since_ms, seen_ms }, fleet, outages: count?.outages ?? 0 }
}

/** `fleet` holds the most recently saved counts. */
export const readMassOutageHold = async (sql: Sql) =>
  only(
    await sql<(MassOutageHold & { fleet: OutageCounts; recount_ms: number | null })[]>`
      select since_at as since_ms, seen_at as seen_ms, recount_at as recount_ms,
        coalesce(counts, '{"failing": 0, "watched": 0}') as fleet
      from fleet`,
  )

export async function saveMassOutageHold(
  sql: Sql,
  { since_ms, seen_ms }: MassOutageHold,
  fleet: OutageCounts,
): Promise<void> {
  await sql`update fleet set since_at = ${since_ms}, seen_at = ${seen_ms}, counts = ${sql.json(fleet)}`
}

export async function saveRecountTime(sql: Sql, atMs: number): Promise<void> {
  await sql`update fleet set recount_at = ${atMs}`
}

/** Recounts the monitored mail domains every ten minutes, or less often if there are very many. */
export async function countWatchedDomains(sql: Sql): Promise<void> {
  await sql`
    update fleet set counted_at = now(),
      watched = (
        select count(distinct ${targetDomain(sql)})
        from monitors m
        join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
        where m.deleted_at is null and m.pause is null and s.watched_since is not null)
    where counted_at is null or counted_at < now() - greatest(600, watched / 20) * interval '1 second'`
}

/**
 * Finds the monitors whose probes or service level have changed since their last assignment. A digest makes
 * that one comparison, whatever has changed, and however the change was made.
 */
import type { Part, Sql } from '../db/connection.ts'
import { isDrained, relayOf } from './probes.ts'

/** What people change. A probe that goes offline or gets a fault is left to the review of assignments. */
export const fleetDigest = (sql: Sql): Part => sql`(
  select left(md5(concat(array_agg(row(id, region, asn, return_address, host_since, ${isDrained(sql)},
    ${relayOf(sql)}, health#>'{abilities,return_mail}', health->'inbox_source', health->'relay_per_hour',
    'port_25_blocked' = any(impairments)) order by id))), 12)
  from probes p where enrolled_at is not null and retired_at is null)`

/** Of `service_levels l`. */
const levelDigest = (sql: Sql): Part =>
  sql`left(md5(row(l.id, l.vantages, l.quorum, l.period_min_s, l.mode, l.preset)::text), 12)`

/** For `monitors m`. */
export const reviewDigest = (sql: Sql, fleet: Part): Part => sql`concat(${fleet}, (
  select ${levelDigest(sql)} from customers c join service_levels l on l.id = c.service_level_id
  where c.id = m.customer_id))`

/** With a review every 10 seconds, that is half of the first tests that a probe takes. */
const perReview = 500

/** Requeues the next of them. The pace leaves the queue and the probes free for outages. */
export async function reassignOutdated(sql: Sql): Promise<number> {
  const { count } = await sql`
    with recursive digests (digest) as (
      select min(reviewed_for) from monitors where deleted_at is null
      union all
      select (select min(reviewed_for) from monitors where deleted_at is null and reviewed_for > digest)
      from digests where digest is not null)
    update monitors set assign_at = now() where id = any(array(
      select m.id from digests cross join lateral (
        select id from monitors
        where reviewed_for = digest and deleted_at is null and (assign_at > now()) is not false
        limit ${perReview} for no key update skip locked) m
      where digest not in (select ${fleetDigest(sql)} || ${levelDigest(sql)} from service_levels l)
      limit ${perReview}))`
  return count
}

/**
 * The old level's digest stays valid, so a customer's move is marked. That includes monitors that are marked
 * already, because their assignment may be under way.
 */
export async function outdateMonitorsOf(sql: Sql, customerId: string): Promise<void> {
  await sql`update monitors set reviewed_for = '' where customer_id = ${customerId} and deleted_at is null`
}

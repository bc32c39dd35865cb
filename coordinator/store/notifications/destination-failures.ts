/** The attempts that have failed since a destination's last success, and the reports about them. */
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { Failures } from '../../core/notifications/destination-health.ts'
import type { FailingDestination } from '../../core/readiness/facts.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { type DestinationKey, isState } from './destinations.ts'

export const countFailure = async (
  sql: Sql,
  key: DestinationKey,
  channel: ChannelKind,
  isUndelivered: boolean,
) =>
  only(
    await sql<(Failures & { is_reported: boolean })[]>`
      insert into destination_states as d (customer_id, address, channel, failures, failing_since,
        is_undelivered)
      values (${key.customer_id}, ${key.address}, ${channel}, 1, now(), ${isUndelivered})
      on conflict (address, customer_id) do update set channel = excluded.channel, failures = d.failures + 1,
        failing_since = coalesce(d.failing_since, now()), is_undelivered = excluded.is_undelivered
      returning failures as count, is_reported or disabled_reason is not null as is_reported,
        (extract(epoch from now() - failing_since) * 1000)::float8 as span_ms`,
  )

export async function markFailing(sql: Sql, key: DestinationKey, reason: string): Promise<void> {
  await sql`update destination_states set failing_reason = ${reason} where ${isState(sql, key)}`
}

const isRecentReport = (sql: Sql) =>
  sql`kind in ('destination_disabled', 'destination_failing') and created_at > now() - interval '24 hours'`

/** False if it was reported within a day, as happens to a destination that works now and then. */
export async function claimReport(sql: Sql, key: DestinationKey): Promise<boolean> {
  const { count } = await sql`
    update destination_states d set is_reported = true
    where ${isState(sql, key)} and not exists (
      select from pages p
      where ${isRecentReport(sql)} and p.customer_id is not distinct from d.customer_id
        and facts->>'address' = d.address)`
  return count > 0
}

/** Whether the operator had a report about a contact on this channel within a day. Locks until the commit. */
export async function wasReportedToOperator(sql: Sql, channel: ChannelKind): Promise<boolean> {
  await sql`select pg_advisory_xact_lock(hashtext('destination reports'))`
  const rows = await sql`
    select from pages
    where ${isRecentReport(sql)} and recipient = 'operator' and customer_id is not null
      and facts->>'channel' = ${channel}
    limit 1`
  return rows.length > 0
}

/** For one destination, or for all of a channel whose account has changed. */
export async function clearFailures(
  sql: Sql,
  which: DestinationKey | ChannelKind,
  { unlessUndelivered = false } = {},
): Promise<void> {
  await sql`
    update destination_states
    set failures = 0, failing_since = null, failing_reason = null, is_reported = false
    where failures > 0 and not (is_undelivered and ${unlessUndelivered})
      and ${typeof which === 'string' ? sql`channel = ${which}` : isState(sql, which)}`
}

export const listFailingMethods = (sql: Sql): Promise<FailingDestination[]> =>
  sql<FailingDestination[]>`
    select c.id, c.name, m.kind as channel, d.failing_reason as reason
    from destination_states d
    join contact_methods m using (customer_id, address)
    join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
    where d.failing_reason is not null and d.disabled_reason is null
    order by d.failing_since desc, m.id`

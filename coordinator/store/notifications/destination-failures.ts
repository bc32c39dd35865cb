/** The attempts that have failed since a destination's last success. */
import type { Cause } from '../../core/notifications/blame.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { FailingDestination } from '../../core/operations/readiness/facts.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { type DestinationKey, isState, withoutFailures } from './destinations.ts'

export type FailedAttempt = {
  channel: ChannelKind
  isRejected: boolean
  isUndelivered: boolean
  cause: Cause | null
}

/** Returns how many attempts have failed. */
export async function countFailure(sql: Sql, key: DestinationKey, attempt: FailedAttempt): Promise<number> {
  const { channel, isRejected, isUndelivered, cause } = attempt
  const { failures } = only(
    await sql<{ failures: number }[]>`
      insert into destination_states as d (customer_id, address, channel, failures, failing_since, failed_at,
        is_rejected, is_undelivered, cause)
      values (${key.customer_id}, ${key.address}, ${channel}, 1, now(), now(),
        ${isRejected}, ${isUndelivered}, ${cause})
      on conflict (address, customer_id) do update set channel = excluded.channel, failures = d.failures + 1,
        failing_since = coalesce(d.failing_since, now()), failed_at = now(),
        is_rejected = excluded.is_rejected, is_undelivered = excluded.is_undelivered, cause = excluded.cause
      returning failures`,
  )
  return failures
}

export async function markFailing(sql: Sql, key: DestinationKey, reason: string): Promise<void> {
  await sql`
    update destination_states set failing_reason = ${reason}, review_at = least(review_at, now())
    where ${isState(sql, key)}`
}

/** For one destination, or for all of a channel whose account has changed. Returns those that are enabled. */
export async function clearFailures(
  sql: Sql,
  which: DestinationKey | ChannelKind,
  { unlessUndelivered = false, untilMs }: { unlessUndelivered?: boolean; untilMs?: number } = {},
): Promise<string[]> {
  const cleared = await sql<{ id: string; disabled_reason: string | null }[]>`
    update destination_states set ${withoutFailures(sql)}
    where failures > 0 and not (is_undelivered and ${unlessUndelivered})
      and ${untilMs === undefined ? sql`true` : sql`failed_at <= ${untilMs}`}
      and ${typeof which === 'string' ? sql`channel = ${which}` : isState(sql, which)}
    returning id, disabled_reason`
  return cleared.flatMap(({ id, disabled_reason }) => (disabled_reason === null ? id : []))
}

/** Also the numbers that have opted out. */
export const listFailingMethods = (sql: Sql): Promise<FailingDestination[]> =>
  sql<FailingDestination[]>`
    select c.id, c.name, m.kind as channel, coalesce(d.disabled_reason, d.failing_reason) as reason,
      d.disabled_reason is not null as has_opted_out
    from destination_states d
    join contact_methods m using (customer_id, address)
    join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
    where d.failing_reason is not null and d.disabled_reason is null
      or d.disabled_reason is not null and m.kind = 'sms'
    order by d.failing_since desc, m.id`

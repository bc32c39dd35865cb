/** The queue of destinations whose warnings must be reviewed. The lock on a state's row guards them. */
import type { Cause } from '../../core/notifications/blame.ts'
import type { DestinationEvidence, NamedDestination } from '../../core/warnings/evidence.ts'
import type { Sql } from '../db/connection.ts'
import type { DestinationKey } from '../notifications/destinations.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { addressIn } from '../queues/names.ts'

export type ReviewedDestination = DestinationKey &
  Omit<DestinationEvidence, 'destination'> & {
    id: string
    /** Of its latest failure. */
    cause: Cause | null
    /** The first contact that has it. Null for the operator's, and if it has been removed. */
    method: Omit<NamedDestination, 'address'> | null
  }

export const destinationsToReview: DueRows = {
  queue: 'destinations',
  table: 'destination_states',
  alias: 'd',
  column: 'review_at',
  key: (sql) => sql`d.id`,
  nameOf: addressIn('destination_states'),
}

export const claimDueDestinations = (sql: Sql, { isDue }: Selection, limit: number) =>
  sql<ReviewedDestination[]>`
    select id, customer_id, address, disabled_reason, failing_reason, failing_since as failing_since_ms,
      failed_at as failed_ms, is_rejected, cause, clock_timestamp() as now_ms, (
        select jsonb_build_object('owner', c.name, 'contact_id', c.id, 'channel', m.kind)
        from contact_methods m
        join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
        where m.customer_id = d.customer_id and m.address = d.address order by m.id limit 1) as method
    from destination_states d where ${isDue}
    order by review_at limit ${limit} for no key update skip locked`

/** Null: no further review. */
export async function scheduleDestinationReviews(
  sql: Sql,
  ids: string[],
  inMs: number | null,
): Promise<void> {
  if (ids.length === 0) return
  await sql`
    update destination_states set review_at = now() + ${inMs}::float8 * interval '1 millisecond'
    where id = any(${ids}::uuid[])`
}

export async function lockDestination(sql: Sql, id: string): Promise<void> {
  await sql`select from destination_states where id = ${id} for no key update`
}

/** Whether the operator was warned of a contact on this channel within a day. Locks until the commit. */
export async function wasOperatorWarned(sql: Sql, channel: string): Promise<boolean> {
  await sql`select pg_advisory_xact_lock(hashtext('destination warnings'))`
  const rows = await sql`
    select from pages
    where kind in ('destination_disabled', 'destination_failing') and created_at > now() - interval '24 hours'
      and recipient = 'operator' and customer_id is not null and facts->>'channel' = ${channel}
    limit 1`
  return rows.length > 0
}

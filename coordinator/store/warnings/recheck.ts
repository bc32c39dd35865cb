/**
 * When a waiting message asked for its check (core/warnings/recheck.ts). That is stored in its facts, as its
 * age at the time.
 */
import { sharedCheckMs } from '../../core/warnings/recheck.ts'
import type { Sql } from '../db/connection.ts'
import type { ClaimedNotification } from '../notifications/outbox.ts'

export const askedMsOf = ({ facts, created_ms }: ClaimedNotification): number | null =>
  'rechecked_after_ms' in facts ? created_ms + Number(facts.rechecked_after_ms) : null

/** Returns false if another message about the warning has just asked, whose check then serves both. */
export async function markAsked(sql: Sql, { id, finding_id }: ClaimedNotification): Promise<boolean> {
  // The messages to different destinations are claimed at the same time.
  await sql`select pg_advisory_xact_lock(hashtext('rechecks'), hashtext(${finding_id}::text))`
  const [marked] = await sql<{ is_first: boolean }[]>`
    update pages set facts = facts || jsonb_build_object('rechecked_after_ms',
      floor(extract(epoch from coalesce(shared.at, now()) - created_at) * 1000))
    from (
      select max(at) as at from (
        select created_at + (facts->'rechecked_after_ms')::float8 * interval '1 ms' as at
        from pages where finding_id = ${finding_id}) asked
      where at > now() - ${sharedCheckMs} * interval '1 ms') shared
    where id = ${id} returning shared.at is null as is_first`
  return marked?.is_first === true
}

/** For a message that is held again, and needs another check after that. */
export async function forgetAsked(sql: Sql, { id }: ClaimedNotification): Promise<void> {
  await sql`update pages set facts = facts - 'rechecked_after_ms' where id = ${id}`
}

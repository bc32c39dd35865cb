/** Remembers which notices were sent. */
import { type NoticeKey, type QuietTime, quietTimes } from '../../core/notifications/once.ts'
import type { Sql } from '../db/connection.ts'

/**
 * Marks the notice as sent, and returns false if it already was. Of several coordinators that claim one key,
 * only one succeeds. Write the notice in the same transaction, so that a crash loses neither alone.
 */
export function claimNotice(sql: Sql, key: NoticeKey): Promise<boolean> {
  const { type, subject_id } = key
  return type === 'warning' || type === 'warning_cleared'
    ? setNotified(sql, subject_id, type === 'warning')
    : startQuietTime(sql, key, quietTimes[type])
}

/** A warning's mark is in its own row, where an index finds the notified warnings of a server or domain. */
async function setNotified(sql: Sql, warningId: string, notified: boolean): Promise<boolean> {
  const { count } = await sql`
    update findings set notified = ${notified} where id = ${warningId} and notified <> ${notified}`
  return count > 0
}

async function startQuietTime(sql: Sql, { type, subject_id }: NoticeKey, quiet: QuietTime): Promise<boolean> {
  const until = sql`now() + ${quiet.ms} * interval '1 millisecond'`
  const { count } = await sql`
    insert into notice_keys (type, subject_id, quiet_until) values (${type}, ${subject_id}, ${until})
    on conflict (type, subject_id) do update set quiet_until = excluded.quiet_until
    where notice_keys.quiet_until <= now()`
  if (count === 0 && quiet.restarts)
    await sql`
      update notice_keys set quiet_until = ${until} where type = ${type} and subject_id = ${subject_id}`
  return count > 0
}

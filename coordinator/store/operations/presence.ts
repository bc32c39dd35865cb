/** When any coordinator last ran, and what went on without them. */
import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { Sql } from '../db/connection.ts'

/** Renewing it at every heartbeat would double their writes. A time ahead is from before a clock step. */
export async function isPresenceFresh(sql: Sql): Promise<boolean> {
  const fresh = await sql`select from presence where seen_at between now() - interval '5 seconds' and now()`
  return fresh.length > 0
}

/**
 * Returns what it was before. The lock lets only one of several coordinators see an absence. Those of the
 * previous release write only their heartbeat, and the time since a restored backup has its own checklist.
 */
export async function renewPresence(sql: Sql, coordinatorId: string) {
  const [row] = await sql<{ seen_ms: number | null; now_ms: number }[]>`
    select now() as now_ms, case when not exists (select from restores where restored_at > p.seen_at)
      then greatest(seen_at, (select max(seen_at) from coordinators where id <> ${coordinatorId}))
      end as seen_ms
    from presence p for update`
  await sql`update presence set seen_at = now()`
  return row
}

/** `remote`: those assigned to a probe that runs without a coordinator, and was there until `sinceMs`. */
export async function countWatched(sql: Sql, sinceMs: number): Promise<{ all: number; remote: number }> {
  const [row] = await sql<{ all: number; remote: number }[]>`
    select count(*)::int as all, count(remote.monitor_id)::int as remote
    from monitors m left join (
      select distinct monitor_id from assignments a join probes p on p.id = a.probe_id
      where a.withdrawn_at is null and p.id <> ${builtInProbeId}
        and p.last_seen_at > ${sinceMs}::timestamptz - interval '2 minutes') remote
      on remote.monitor_id = m.id
    where m.deleted_at is null and m.pause is null`
  return row ?? { all: 0, remote: 0 }
}

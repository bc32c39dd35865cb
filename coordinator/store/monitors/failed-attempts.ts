/** Why tests that are still running cannot send their message. */
import type { AttemptNote } from '../../../common/wire/results.ts'
import type { Part, Sql } from '../db/connection.ts'

export async function saveAttempts(
  sql: Sql,
  probeId: string,
  notes: readonly (AttemptNote & { customer_id: string })[],
): Promise<void> {
  if (notes.length === 0) return
  const newest = [...new Map(notes.map((note) => [note.test_id, note])).values()]
  await sql`
    with notes as (
      select * from jsonb_to_recordset(${sql.json(newest)})
        as n (customer_id uuid, monitor_id uuid, test_id uuid, started_at float8, failure jsonb)),
    ended as (
      delete from failed_attempts a using notes n
      where (a.customer_id, a.monitor_id, a.test_id) = (n.customer_id, n.monitor_id, n.test_id)
        and a.probe_id = ${probeId} and n.failure is null)
    insert into failed_attempts (customer_id, monitor_id, probe_id, test_id, started_at, failure)
    select customer_id, monitor_id, ${probeId}, test_id, to_timestamp(started_at / 1000), failure
    from notes where failure is not null
    on conflict (customer_id, monitor_id, probe_id, test_id) do update set failure = excluded.failure`
}

/** Those of `monitors m`, as a list of `FailedAttempt`. */
export const failedAttemptsOf = (sql: Sql): Part => sql`(
  select coalesce(jsonb_agg(a.failure || jsonb_build_object(
    'probe_id', a.probe_id, 'started_ms', extract(epoch from a.started_at) * 1000)), '[]')
  from failed_attempts a where a.customer_id = m.customer_id and a.monitor_id = m.id)`

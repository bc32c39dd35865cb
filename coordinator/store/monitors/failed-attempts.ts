/** Why tests that are still running cannot send their message. */

import type { AttemptNote } from '../../../common/wire/results.ts'
import { monitorTable, type OfMonitor, rowsFor } from '../db/batch.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isSinceEdit } from './monitor-columns.ts'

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
  from failed_attempts a where a.customer_id = m.customer_id and a.monitor_id = m.id and ${isSinceEdit(sql)})`

/** A test goes on after these only if the response was a 4xx. */
export const deferralOutcomes = ['deferred', 'blocked']

/** For each probe, the start of its newest running test that the server defers. */
export const loadDeferred = <Monitor extends OfMonitor>(sql: Sql, monitors: readonly Monitor[]) =>
  rowsFor(
    monitors,
    () => sql<{ place: number; probe_id: string; started_ms: number }[]>`
      select w.place, a.probe_id, least(a.started_at + ${clockCorrection(sql, 'p')}, now()) as started_ms
      from ${monitorTable(sql, monitors)}
      cross join lateral (
        select probe_id, max(started_at) as started_at from failed_attempts
        where customer_id = w.customer_id and monitor_id = w.monitor_id
          and failure->>'outcome' = any(${deferralOutcomes}::text[])
        group by probe_id) a
      join probes p on p.id = a.probe_id`,
  )

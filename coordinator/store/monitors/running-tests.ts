/** The running tests that probes have reported: those that cannot send their message, and overdue ones. */

import type { Outcome } from '../../../common/wire/results.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isLost } from '../fleet/probes.ts'
import { resultById } from '../history/result-rows.ts'
import { isSinceEdit } from './monitor-columns.ts'

/** `started_ms` is by the probe's clock, like a result's. */
export type RunningTest = { id: string; probe_id: string; started_ms: number; failure: Outcome | null }
type Reported = { customer_id: string; reported_tests: readonly RunningTest[] }

/** Those of `monitors m`, oldest first. Some may have ended, which `readRunningIds` tells. */
export const reportedTestsOf = (sql: Sql): Part => sql`(
  select coalesce(jsonb_agg(t order by t.started_ms, t.id), '[]') from (
    select test_id as id, probe_id, extract(epoch from min(started_at)) * 1000 as started_ms,
      max(failure) as failure
    from (
      select test_id, probe_id, started_at, failure->>'outcome' as failure from failed_attempts
      where customer_id = m.customer_id and monitor_id = m.id
      union all
      select test_id, probe_id, started_at, null from overdues
      where customer_id = m.customer_id and monitor_id = m.id
        and at > now() - m.timeout_s * interval '1 second') notes
    where started_at > now() - m.timeout_s * interval '1 second' and ${isSinceEdit(sql)}
    group by test_id, probe_id) t)`

/**
 * The reported tests that have no result, and whose probe still reports. This is a statement of its own,
 * because one on the weeks of results is slow to plan, and most lists do not need it.
 */
export async function readRunningIds(sql: Sql, monitors: readonly Reported[]): Promise<Set<string>> {
  const tests = monitors.flatMap(({ customer_id, reported_tests }) =>
    reported_tests.map(({ id, probe_id }) => ({ customer_id, id, probe_id })),
  )
  if (tests.length === 0) return new Set()
  const rows = await sql<{ id: string }[]>`
    select t.id from jsonb_to_recordset(${sql.json(tests)}) as t (customer_id uuid, id uuid, probe_id uuid)
    join probes p on p.id = t.probe_id
    left join lateral ${resultById(sql, sql`t.customer_id`, sql`t.id`)} ended on true
    where ended.id is null and p.retired_at is null and not (${isLost(sql)})`
  return new Set(rows.map(({ id }) => id))
}

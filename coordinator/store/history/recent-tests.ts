import { isoTime } from '../../../common/durations.ts'
import type { FailedAttempt } from '../../../common/wire/results.ts'
import type { Summary } from '../../contract/monitors/summary.ts'
import { recentTestsMax } from '../../core/history/history.ts'
import type { Sql } from '../db/connection.ts'
import { eachMonitor } from '../db/listing.ts'
import type { BareMonitor } from '../monitors/monitor-rows.ts'
import { locationOf, outcomesOf, startedSince } from './result-rows.ts'

type Tests = Summary['recent_tests']
type StoredTest = Omit<Tests[number], 'last_failed_attempt'> & { attempt: FailedAttempt | null }

/**
 * By monitor id, oldest first. Only the time in which that many tests were due is read, so that the cost does
 * not grow with the number of locations.
 */
export async function readRecentTests(
  sql: Sql,
  monitors: readonly BareMonitor[],
): Promise<Map<string, Tests>> {
  const earliestMs = Math.min(
    ...monitors.map(
      ({ now_ms, period_s, timeout_s }) => now_ms - (recentTestsMax * period_s + timeout_s) * 1000,
    ),
  )
  const isRecent = sql`r.started_at >= p.since and ${startedSince(sql, sql`${earliestMs}::timestamptz`)}`
  const recent = outcomesOf(sql, locationOf(sql, 'm', 'p'), earliestMs, isRecent, { withDetail: true })
  const rows = await sql<{ id: string; tests: StoredTest[] }[]>`
    select m.id, array_to_json(array(
      select t from (
        select r.id, to_char(r.started_at, 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') as started_at, r.outcome,
          p.id as probe_id, r.detail->'last_failed_attempt' as attempt
        from (
          select probe_id as id, now() - interval '1 second'
            * (ceil(${recentTestsMax}::float8 / count(*) over ()) * own.period_s + own.timeout_s) as since
          from assignments
          where customer_id = m.customer_id and monitor_id = m.id
            and withdrawn_at is null and last_slot is null) p
        cross join lateral ${recent} r
        order by r.started_at desc, r.id desc limit ${recentTestsMax}) t)) as tests
    from ${eachMonitor(sql, monitors)} join monitors own using (customer_id, id)`
  return new Map(rows.map(({ id, tests }) => [id, tests.reverse().map(shown)]))
}

const shown = ({ attempt, ...test }: StoredTest): Tests[number] => ({
  ...test,
  last_failed_attempt: attempt && { outcome: attempt.outcome, started_at: isoTime(attempt.started_at) },
})

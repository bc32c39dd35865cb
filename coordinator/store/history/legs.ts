/** Loads the tests from which a monitor's delivery and return times are computed. */
import type { StampedTest } from '../../core/history/legs.ts'
import type { Sql } from '../db/connection.ts'
import { ofTarget } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'
import { latestOfMonitor, startedSince } from './result-rows.ts'

export type StampedTestRow = StampedTest & Pick<Tables['full_results'], 'probe_id' | 'region'>

/** One day of tests every 20 minutes from 20 locations. */
const testsMax = 2000

/**
 * The current target's tests since `sinceMs` whose reply, on time or late, had a responder timestamp. Newest
 * first. Like results, they are read per probe through the index.
 */
export function listStampedTests(
  sql: Sql,
  monitor: { customer_id: string; id: string },
  sinceMs: number,
): Promise<StampedTestRow[]> {
  const generation = sql`(
    select target_generation from monitors
    where customer_id = ${monitor.customer_id} and id = ${monitor.id})`
  const recent = sql`${startedSince(sql, sql`${sinceMs}::timestamptz`)}
    and ${ofTarget(sql, sql`r`, generation)}`
  return sql<StampedTestRow[]>`
    select r.id, r.probe_id, r.region, r.started_at, r.sent_at, r.clock_offset_ms,
      (r.detail->>'clock_error_ms')::float8 as clock_error_ms,
      case when r.stamp_at is null then late.returned_at else r.returned_at end as returned_at,
      case when r.stamp_at is null then late.rtt_ms else r.rtt_ms end as rtt_ms,
      coalesce(r.stamp_at, late.stamp_at) as stamp_at,
      -- Computed over all tests, because a late return does not say which responder set its timestamp.
      bool_or(r.detail ? 'mailbox_wait_ms' or r.detail @> '{"responder_version": "sh"}') over ()
        as may_be_in_seconds
    from ${latestOfMonitor(sql, monitor, testsMax, recent)} r
    left join late_returns late on late.customer_id = r.customer_id and late.test_id = r.id
    where r.sent_at is not null
      and ((r.stamp_at is not null and r.returned_at is not null and r.rtt_ms is not null)
        or late.stamp_at is not null)
    order by r.started_at desc, r.id desc`
}

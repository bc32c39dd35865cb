/** The tests that show when an outage ended. */

import type { OutageEnd, OutageFacts, TimedTest } from '../../core/history/outage-end.ts'
import { type Key, rowsFor, tableOf } from '../db/batch.ts'
import type { Part, Sql } from '../db/connection.ts'
import { testCorrection } from '../evaluation/tests.ts'
import { inWeeksSince, newestResults, resultsOf } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { attemptStart } from './failed-sends.ts'

export type EndedOutage = Key & {
  /** The locations that have recovered. If there are none, those that opened the incident are read. */
  passing: readonly string[]
  /** For an outage that was reported afterwards: when a test had passed. Later failures are another one's. */
  back_ms?: number
}

/** Of each location: so many failures, passes before the last failure, and passes after it. */
const testsRead = 3

/** An unconfirmed incident has no rows, and an outage without tests has one whose `started_ms` is null. */
export function readEndTests(sql: Sql, ended: readonly EndedOutage[]) {
  const asked = tableOf(sql, ended, {
    customer_id: ['uuid', ({ customer_id }) => customer_id],
    id: ['uuid', ({ id }) => id],
    passing: ['text', ({ passing }) => passing.join('_')],
    back_ms: ['float8', ({ back_ms }) => back_ms ?? null],
  })
  const at = { customer_id: sql`w.customer_id`, monitor_id: sql`o.monitor_id`, probe_id: sql`v.probe_id` }
  const correction = testCorrection(sql)
  const start = sql`(r.started_at + ${correction})`
  // The index has the start by the probe's clock. This margin covers its error.
  const margin = sql`interval '15 minutes'`
  // After the clock was set back, earlier results lie in the future.
  const isPast = sql`r.ingested_at <= clock_timestamp()`
  const inWeeks = inWeeksSince(sql, sql`o.since_at - ${testsRead + 1} * o.period`)
  const failed = sql`r.outcome not in ('ok', 'slow', 'not_run') and ${isPast} and ${inWeeks}
    and r.started_at >= o.since_at - ${margin} and ${start} >= o.since_at - interval '1 ms'
    and (${start} > to_timestamp(w.back_ms / 1000)) is not true`
  const passed = sql`${isPassed(sql, 'r')} and ${isPast} and ${inWeeks}`
  const lastFail = sql`(select coalesce(max(started_ms) filter (where outcome <> 'blocked'), max(started_ms),
    o.since_at) from failures)`
  const before = sql`${passed} and ${start} <= ${lastFail}
    and r.started_at between o.since_at - ${testsRead + 1} * o.period and ${lastFail} + ${margin}`
  const after = sql`${passed} and r.started_at >= ${lastFail} - ${margin} and ${start} > ${lastFail}`
  const attempt = sql`coalesce(r.detail->'other_failed_attempt', r.detail->'last_failed_attempt')`
  const timed = (results: Part, arrival: Part = sql`r.returned_at`) => sql`
    select v.probe_id, r.outcome, ${start} as started_ms, ${arrival} + ${correction} as arrived_ms,
      case when not r.detail ? 'relay' then r.sent_at + ${correction} end as accepted_ms,
      r.detail ? 'port' as is_access_failure,
      case when attempt.at <= coalesce(to_timestamp(w.back_ms / 1000), 'infinity') then jsonb_build_object(
        'outcome', ${attempt}->>'outcome', 'started_ms', round(extract(epoch from attempt.at) * 1000))
        end as failed_attempt
    from unnest(o.probe_ids) as v (probe_id) cross join lateral ${results} r
    cross join lateral (select ${attemptStart(sql, attempt)} + ${correction} as at) attempt`
  const lateArrival = sql`(select r.started_at + rtt_ms * interval '1 ms' from late_returns
    where customer_id = w.customer_id and test_id = r.id)`
  type Row = { place: number } & OutageFacts & (TimedTest | { started_ms: null })
  return rowsFor(
    ended,
    () => sql<Row[]>`
      select w.place, o.since_at as since_ms, o.slow_s, o.cause_outcome, tests.* from ${asked}
      cross join lateral (
        select i.monitor_id, i.since_at, m.slow_s, m.period_s * interval '1 s' as period,
          i.cause->>'outcome' as cause_outcome,
          case when w.passing <> '' then string_to_array(w.passing, '_')::uuid[]
            else array(select distinct (vote->>'probe_id')::uuid from jsonb_array_elements(i.vantages) vote)
            end as probe_ids
        from incidents i join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id
        where i.customer_id = w.customer_id and i.id = w.id and i.kind = 'down' offset 0) o
      left join lateral (
        with failures as materialized (${timed(newestResults(sql, at, testsRead, failed), lateArrival)})
        select * from failures
        union all ${timed(newestResults(sql, at, testsRead, before))}
        union all ${timed(resultsOf(sql, at, after, { order: sql`started_at`, count: testsRead }))}
      ) tests on true`,
  )
}

export async function saveOutageEnds(sql: Sql, ends: readonly (Key & OutageEnd)[]): Promise<void> {
  if (ends.length === 0) return
  const asked = tableOf(sql, ends, {
    customer_id: ['uuid', ({ customer_id }) => customer_id],
    id: ['uuid', ({ id }) => id],
    last_fail_ms: ['float8', ({ last_fail_ms }) => last_fail_ms],
    first_pass_ms: ['float8', ({ first_pass_ms }) => first_pass_ms],
  })
  await sql`
    update incidents i set last_fail_at = to_timestamp(w.last_fail_ms / 1000),
      first_pass_at = to_timestamp(w.first_pass_ms / 1000)
    from ${asked} where i.customer_id = w.customer_id and i.id = w.id`
}

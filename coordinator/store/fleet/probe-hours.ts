/** Counts the tests of all probes by the hour. An hour is always recomputed, never incremented. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { type HourCount, hoursCounted } from '../../core/fleet/probe-tests.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isPassed } from '../history/results.ts'
import { binOf, passedMs } from '../history/rollups.ts'

/**
 * Failures are compared with other probes this far beyond the hour, because an outage may straddle its edge.
 * The hour is recounted until then. That exceeds `lateAfterMs`, after which a result reopens it by a trigger.
 */
const marginMs = 30 * minuteMs

type Counts = Record<string, HourCount>
export type ProbeHour = { start_ms: number; counts: Counts; is_counted: boolean }

const firstHour = (sql: Sql): Part => sql`date_trunc('hour', now()) - ${hoursCounted - 1} * interval '1 hour'`

/** For a row that was counted or postponed a moment ago. A clock that is set back ends the wait. */
export const isRecent = (sql: Sql): Part =>
  sql`(now() between coalesce(counted_at, now()) and recount_at) is true`

export async function addHours(sql: Sql): Promise<void> {
  await sql`
    insert into probe_hours (start_at, complete_at)
    select hour, hour + ${hourMs + marginMs} * interval '1 millisecond'
    from generate_series(${firstHour(sql)}, now(), interval '1 hour') hour
    where not exists (select from probe_hours where start_at = hour)
    order by hour
    on conflict do nothing`
}

/** The start of the hour that has waited longest for a count. */
export async function findHourToCount(sql: Sql): Promise<number | undefined> {
  const [row] = await sql<{ start_at: number }[]>`
    select start_at from probe_hours
    where start_at between ${firstHour(sql)} and now() and not ${isRecent(sql)}
      and (counted_at between complete_at and now()) is not true
    order by counted_at nulls first, start_at desc limit 1`
  return row?.start_at
}

/** A test belongs to the hour in its id, by which both forms of results are indexed. */
export async function countHour(sql: Sql, startMs: number): Promise<Counts> {
  const isWithin = (beyondMs: number) =>
    sql`r.id >= first_id_at(${startMs - beyondMs}) and r.id < first_id_at(${startMs + hourMs + beyondMs})`
  const isFailed = sql`not ${isPassed(sql, 'r')} and r.outcome <> 'not_run'`
  const rows = await sql<(HourCount & { probe_id: string })[]>`
    with compact as (
      select s.monitor_id, s.probe_id, c.first_at, c.passed_at, c.times_us
      from (
        select customer_id, vantage, min(started_at) as first_at, max(started_at) as passed_at,
          array_agg(rtt_us) as times_us
        from compact_results r where ${isWithin(0)} group by 1, 2) c
      cross join lateral (
        select monitor_id, probe_id from result_shapes
        where customer_id = c.customer_id and vantage = c.vantage limit 1) s),
    other as (
      select monitor_id, probe_id, started_at, outcome, ${passedMs(sql)} as rtt_ms,
        ${isWithin(0)} as is_counted
      from full_results r where customer_id = any(array(select id from customers)) and ${isWithin(marginMs)}),
    bins as (
      select probe_id, ${binOf(sql)} as bin, count(*), max(rtt_ms) as slowest_ms
      from (
        select probe_id, outcome, rtt_ms from other where is_counted
        union all select probe_id, 'ok', unnest(times_us) / 1000::float8 from compact) r
      group by 1, 2),
    locations as (
      select monitor_id, probe_id, min(first_at) as first_at,
        array_agg(started_at) filter (where is_counted and ${isFailed}) as failures,
        min(started_at) filter (where ${isFailed}) as failed_at,
        max(started_at) filter (where ${isPassed(sql, 'r')}) as passed_at
      from (
        select monitor_id, probe_id, started_at as first_at, started_at, outcome, is_counted from other
        union all select monitor_id, probe_id, first_at, passed_at, 'ok', true from compact) r
      group by 1, 2),
    own_failures as materialized (
      select probe_id, count(*)::int as failed_here
      from (
        select l.*, max(passed_at) filter (where is_clean) over monitor as elsewhere_at,
          min(first_at) filter (where is_clean) over monitor as elsewhere_since,
          min(p.enrolled_at) filter (where is_clean) over monitor as others_enrolled_at
        from (select *, failed_at is null and passed_at is not null as is_clean from locations) l
        left join probes p on p.id = l.probe_id
        window monitor as (partition by monitor_id)) compared
      cross join lateral (
        select make_interval(secs => period_s) as span from monitors where id = monitor_id offset 0) period
      cross join unnest(failures) as failure (at)
      -- A failure says nothing about a probe unless another one was testing the monitor at the time.
      where elsewhere_at > failed_at
        and at between greatest(elsewhere_since - span, others_enrolled_at) and elsewhere_at + span
      group by 1)
    select probe_id, jsonb_object_agg(bin, count) as histogram, max(slowest_ms) as slowest_ms,
      coalesce(max(failed_here), 0) as failed_here
    from bins left join own_failures using (probe_id) group by 1`
  return Object.fromEntries(rows.map(({ probe_id, ...count }) => [probe_id, count]))
}

/** Call it in the transaction of the count, whose start is stored. */
export async function saveHour(sql: Sql, startMs: number, counts: Counts, waitMs: number): Promise<void> {
  await sql`
    update probe_hours set counts = ${sql.json(counts)}, counted_at = now(),
      recount_at = clock_timestamp() + ${waitMs} * interval '1 millisecond'
    where start_at = ${startMs}`
}

export async function postponeHour(sql: Sql, startMs: number, waitMs: number): Promise<void> {
  await sql`
    update probe_hours set recount_at = now() + ${waitMs} * interval '1 millisecond'
    where start_at = ${startMs}`
}

/** Oldest first. */
export const listHours = (sql: Sql): Promise<ProbeHour[]> => sql<ProbeHour[]>`
  select start_at as start_ms, counts, counted_at is not null as is_counted from probe_hours
  where start_at between ${firstHour(sql)} and now() order by start_at`

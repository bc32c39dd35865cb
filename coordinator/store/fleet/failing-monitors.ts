/** The monitors that fail from one region only. */
import { dayMs } from '../../../common/durations.ts'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { Sql } from '../db/connection.ts'
import { olderThan, type Paging } from '../db/listing.ts'
import { locationOf, outcomesOf, startedSince } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import type { Tables } from '../tables.ts'

/**
 * By probe, the monitors that another probe has passed since they began to fail there, and that fail in no
 * other region. Evaluation's own list omits the failures that point to the probe, which matter most here.
 */
export async function findFailingMonitors(sql: Sql, nowMs: number): Promise<Map<string, string[]>> {
  const lookBack = sql`(2 * (m.period_s + m.timeout_s) + 60) * interval '1 second'`
  const earliestMs = nowMs - 2 * dayMs
  const isRecent = sql`r.started_at >= m.since and ${startedSince(sql, sql`${earliestMs}::timestamptz`)}`
  const rows = await sql<{ probe_id: string; monitor_ids: string[] }[]>`
    with suspects as (
      select m.customer_id, m.id, least(min(f.started_at), now() - ${lookBack}) as since
      from probe_failures f
      join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
      join monitor_states s on s.customer_id = f.customer_id and s.monitor_id = f.monitor_id
      where m.deleted_at is null and m.pause is null and s.decision <> 'down'
        -- After a failed login, the next ones are skipped for a while.
        and (f.started_at > now() - ${lookBack} or f.outcome = 'auth')
      group by m.customer_id, m.id),
    locations as materialized (
      select m.id as monitor_id, p.id as probe_id, p.region, t.passed_at,
        (select min(at) from unnest(t.failures) at where at > coalesce(t.passed_at, '-infinity'))
          as failing_since
      from suspects m
      join assignments a on a.customer_id = m.customer_id and a.monitor_id = m.id
        and a.withdrawn_at is null and a.last_slot is null
      join probes p on p.id = a.probe_id and p.retired_at is null
      cross join lateral (
        select max(started_at) filter (where ${isPassed(sql, 'r')}) as passed_at,
          array_agg(started_at) filter (where not ${isPassed(sql, 'r')} and outcome <> 'not_run') as failures
        from ${outcomesOf(sql, locationOf(sql, 'm', 'p'), earliestMs, isRecent)} r) t),
    compared as (
      select *, max(passed_at) filter (where failing_since is null) over monitor as elsewhere_at,
        array_agg(region) filter (where failing_since is not null) over monitor as failing_regions
      from locations window monitor as (partition by monitor_id))
    select probe_id, jsonb_agg(monitor_id) as monitor_ids from compared
    where elsewhere_at > failing_since and region = all(failing_regions) group by 1`
  return new Map(rows.map(({ probe_id, monitor_ids }) => [probe_id, monitor_ids]))
}

type FailingMonitorRow = Pick<Tables['monitors'], 'id' | 'name' | 'kind' | 'customer_id'> & {
  customer_name: string
  failed_ms: number
  outcome: Outcome
  detail: ResultDetail
}

/** Those that the last count found, each with its latest failure. */
export const listFailingMonitors = (sql: Sql, probeId: string, paging: Paging) => sql<FailingMonitorRow[]>`
  select its.*
  from (
    select id from probe_figures, unnest(failing_monitor_ids) id
    where probe_id = ${probeId} and ${olderThan(sql, paging)} order by id desc offset 0) listed
  cross join lateral (
    select m.id, m.name, m.kind, m.customer_id, r.started_at as failed_ms, r.outcome, r.detail,
      (select name from customers where id = m.customer_id) as customer_name
    from monitors m cross join lateral (
      select started_at, outcome, detail from full_results r
      where r.customer_id = m.customer_id and r.monitor_id = m.id and r.probe_id = ${probeId}
        and not ${isPassed(sql, 'r')} and outcome <> 'not_run'
        and ${startedSince(sql, sql`now() - interval '2 days'`)}
      order by started_at desc limit 1) r
    where m.id = listed.id and m.deleted_at is null and m.pause is null offset 0) its
  order by listed.id desc limit ${paging.limit + 1}`

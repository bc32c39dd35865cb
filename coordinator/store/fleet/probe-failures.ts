/** Probes that fail where others pass, or that mail systems reject. */

import type { Outcome } from '../../../common/wire/results.ts'
import type { ProbeFailure } from '../../core/evaluation/contradiction.ts'
import type { CountsByCustomer } from '../../core/fleet/system-counts.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { inWeeksSince, newestResults } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { ofTarget } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'
import { isIgnoredNewcomer } from './joining.ts'

/** How many of a probe's newest failures are read: enough for core/evaluation/self-checks/fails-widely.ts. */
const failuresMax = 100

type FailureOfCustomer = ProbeFailure & { customer_id: string; address: string | null }

/** The monitor of `probe_failures f`, as tested by this row of `probes`. */
const failedMonitorAt = (sql: Sql, probe: string) => ({
  customer_id: sql`f.customer_id`,
  monitor_id: sql`f.monitor_id`,
  probe_id: sql`${sql(probe)}.id`,
})

/** Only tests that are newer than a failure in the window can contradict it. */
const inWeeksOf = (sql: Sql, windowMs: number) =>
  inWeeksSince(sql, sql`now() - ${windowMs} * interval '1 millisecond'`)

/** True if a test by `probes q` has passed since `probe_failures f`. */
function hasPassedSince(sql: Sql, windowMs: number) {
  const passed = sql`r.started_at > f.started_at and ${isPassed(sql, 'r')} and ${inWeeksOf(sql, windowMs)}`
  return sql`exists (select from ${newestResults(sql, failedMonitorAt(sql, 'q'), 1, passed)} r)`
}

/** Cheap, unlike planning the statements below over all weeks of results. */
export async function hasRecentFailures(sql: Sql, windowMs: number): Promise<boolean> {
  const found = await sql`
    select from probes q where exists (
      select from probe_failures
      where probe_id = q.id and started_at > now() - ${windowMs} * interval '1 millisecond')
    limit 1`
  return found.length > 0
}

/** Each probe's newest failures within the window, with every location's latest result for those monitors. */
export async function loadFailures(sql: Sql, windowMs: number): Promise<FailureOfCustomer[]> {
  const correctedStart = (test: string, probe: string) =>
    sql`${sql(test)}.started_at + ${clockCorrection(sql, probe)}`
  return await sql<FailureOfCustomer[]>`
    select q.id as probe_id, q.region, f.customer_id, f.domain, f.address,
      ${correctedStart('f', 'q')} as started_ms,
      ${hasPassedSince(sql, windowMs)} as returned_since,
      coalesce((
        select jsonb_agg(jsonb_build_object('region', o.region, 'outcome', n.outcome, 'started_ms',
          (extract(epoch from ${correctedStart('n', 'o')}) * 1000)::float8))
        from assignments a
        join probes o on o.id = a.probe_id
        cross join lateral ${newestResults(sql, failedMonitorAt(sql, 'o'), 1, inWeeksOf(sql, windowMs))} n
        where a.customer_id = f.customer_id and a.monitor_id = f.monitor_id and a.withdrawn_at is null), '[]')
        as others
    from probes q
    cross join lateral (
      select * from probe_failures f
      where probe_id = q.id and started_at > now() - ${windowMs} * interval '1 millisecond'
        and outcome is distinct from 'blocked' and ${isIgnoredNewcomer(sql, 'q')} is not true
      order by started_at desc limit ${failuresMax}) f
    where q.retired_at is null`
}

/**
 * The monitors whose server last responded to a probe, within the window, by rejecting the sender. A monitor
 * that has never passed is omitted, because its server may accept no mail at all.
 */
export function loadRejections(
  sql: Sql,
  windowMs: number,
): Promise<{ probe_id: string; customer_id: string; domain: string; address: string | null }[]> {
  return sql`
    select q.id as probe_id, f.customer_id, f.domain, coalesce(f.address, (
      -- A relay does not say which server rejected the message, but another location may have seen it.
      select min(o.address) from probes p
      join probe_failures o on o.probe_id = p.id and o.monitor_id = f.monitor_id)) as address
    from probes q
    cross join lateral (
      select f.* from probe_failures f
      join monitor_states s on s.customer_id = f.customer_id and s.monitor_id = f.monitor_id
      where f.probe_id = q.id and f.started_at > now() - ${windowMs} * interval '1 millisecond'
        and f.outcome = 'blocked' and s.decision <> 'pending'
      order by f.started_at desc limit ${failuresMax}) f
    where q.retired_at is null and not ${hasPassedSince(sql, windowMs)}`
}

type Counts = Pick<Tables['probes'], 'contradicted' | 'rejected_by' | 'monitors_held'>
export type ProbeCounts = Pick<Counts, 'contradicted' | 'rejected_by'> &
  Pick<Tables['probes'], 'id'> &
  Narrowed<Tables['probes'], { counts_by_customer: CountsByCustomer }>

/**
 * Saves for every probe how many mail systems fail only from it, how many reject it, and how many monitors it
 * has. Returns the probes whose counts changed, with their previous counts.
 */
export function saveProbeCounts(
  sql: Sql,
  counts: readonly ProbeCounts[],
): Promise<(Counts & { id: string; name: string; before: Counts })[]> {
  return sql`
    with counted as (
      select q.id, coalesce(c.contradicted, 0) as contradicted, coalesce(c.rejected_by, 0) as rejected_by,
        coalesce(c.counts_by_customer, '{}') as counts_by_customer,
        case when c.id is null then 0
          else (
            select count(*)::int from assignments a
            where a.probe_id = q.id and a.withdrawn_at is null and a.last_slot is null) end as monitors_held,
        jsonb_build_object('contradicted', q.contradicted, 'rejected_by', q.rejected_by,
          'monitors_held', q.monitors_held) as before
      from probes q
      left join jsonb_to_recordset(${sql.json([...counts])})
        as c (id uuid, contradicted int, rejected_by int, counts_by_customer jsonb) on c.id = q.id
      where q.retired_at is null)
    update probes p set contradicted = c.contradicted, rejected_by = c.rejected_by,
      counts_by_customer = c.counts_by_customer, monitors_held = c.monitors_held
    from counted c
    where c.id = p.id and (p.contradicted, p.rejected_by, p.counts_by_customer, p.monitors_held)
      is distinct from (c.contradicted, c.rejected_by, c.counts_by_customer, c.monitors_held)
    returning p.id, p.name, p.contradicted, p.rejected_by, p.monitors_held, c.before`
}

/** Keeps the probe's newest failure for each monitor. Tests of an earlier target are ignored. */
export async function recordFailures(
  sql: Sql,
  probeId: string,
  failures: readonly {
    customer_id: string
    monitor_id: string
    /** null: the test went to another target. */
    mail_system: string | null
    generation: number | null
    started_at: number
    outcome: Outcome
    boot_id: string
    started_uptime_ms: number
    port: number | null
    detail: { address?: string }
  }[],
): Promise<void> {
  const newest = new Map(
    failures.toSorted((a, b) => a.started_at - b.started_at).map((failure) => [failure.monitor_id, failure]),
  )
  if (newest.size === 0) return
  const rows = [...newest.values()]
  await sql`
    insert into probe_failures (probe_id, customer_id, monitor_id, domain, started_at, outcome, boot_id,
      started_uptime_ms, port, address)
    select ${probeId}, told.customer_id, told.monitor_id, told.domain, to_timestamp(told.started_at / 1000),
      told.outcome, told.boot_id, told.started_uptime_ms, told.port, told.address
    from unnest(${rows.map((row) => row.customer_id)}::uuid[], ${rows.map((row) => row.monitor_id)}::uuid[],
      ${rows.map((row) => row.mail_system)}::text[], ${rows.map((row) => row.started_at)}::float8[],
      ${rows.map((row) => row.generation)}::int[], ${rows.map((row) => row.outcome)}::text[],
      ${rows.map((row) => row.boot_id)}::text[], ${rows.map((row) => row.started_uptime_ms)}::float8[],
      ${rows.map((row) => row.port)}::int[], ${rows.map((row) => row.detail.address ?? null)}::text[])
      as told (customer_id, monitor_id, domain, started_at, generation, outcome, boot_id, started_uptime_ms,
        port, address)
    join monitors m on m.customer_id = told.customer_id and m.id = told.monitor_id
    where told.domain is not null and ${ofTarget(sql, sql`told`, sql`m.target_generation`)}
    order by told.monitor_id
    on conflict (probe_id, monitor_id) do update set started_at = excluded.started_at,
      domain = excluded.domain, outcome = excluded.outcome, boot_id = excluded.boot_id,
      started_uptime_ms = excluded.started_uptime_ms, port = excluded.port, address = excluded.address
    where probe_failures.started_at < excluded.started_at`
}

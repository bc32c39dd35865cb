/** What each probe has shown about its ability to test a monitor (core/fleet/handover.ts). */
import { dayMs } from '../../../common/durations.ts'
import type { TrackRecord } from '../../core/fleet/handover.ts'
import type { TrackRecords } from '../../core/fleet/succession.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { locationOf, resultsOf } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { isForCurrentTarget, passesHoldSince } from './joining.ts'

/** Longer than a pass counts as proof. */
const recentMs = 8 * dayMs

type Asked = { customer_id: string; is_watched: boolean; now_ms: number; plan: { monitor_id: string } }

/**
 * Reads the recent results of the probes that were recently assigned or asked. `isPlaced` is false for a
 * monitor without locations, whose pause may have been long: all its results are searched.
 */
export async function readTrackRecords<Monitor extends Asked>(
  sql: Sql,
  monitors: readonly Monitor[],
  isPlaced: (monitor: Monitor) => boolean,
): Promise<(monitor: Monitor) => TrackRecords> {
  const watched = monitors.filter(({ is_watched }) => is_watched)
  const records = new Map(watched.map(({ plan }) => [plan.monitor_id, new Map<string, TrackRecord>()]))
  for (const [isRecent, some] of Map.groupBy(watched, isPlaced))
    for (const { monitor_id, probe_id, ...record } of await read(sql, some, isRecent))
      records.get(monitor_id)?.set(probe_id, record)
  return ({ plan }) => records.get(plan.monitor_id)
}

function read(sql: Sql, monitors: readonly Asked[], isRecent: boolean) {
  const fromMs = isRecent ? (monitors[0]?.now_ms ?? 0) - recentMs : 0
  const first = (where: Part, order: Part) => sql`(
    select least(started_at + ${clockCorrection(sql, 'p')}, now()) as at, started_at, outcome,
      detail->>'reason_code' as reason_code
    from ${resultsOf(
      sql,
      locationOf(sql, 'm', 'p'),
      sql`r.id >= (select first_id_at(${fromMs})) and ${isForCurrentTarget(sql, 'p')} and ${where}`,
      { order, count: 1, columns: sql`started_at, outcome, detail` },
    )} r)`
  // A test that is not run counts as failed, because a probe refuses targets that it may not contact.
  const failed = sql`not ${isPassed(sql, 'r')} and r.detail->>'login_skipped' is distinct from 'delay'`
  const sincePass = sql`fail.at > coalesce(pass.at, '-infinity')
    and r.started_at > coalesce(pass.started_at, '-infinity')`
  return sql<(TrackRecord & { monitor_id: string; probe_id: string })[]>`
    select m.id as monitor_id, p.id as probe_id, coalesce(asked.at, 'epoch') as asked_ms,
      coalesce(pass.at, joined.at, 'epoch') as passed_ms, coalesce(joined.at, pass.at) as joined_ms,
      coalesce(fail.at, 'epoch') as failed_ms, coalesce(first_fail.at, fail.at, 'epoch') as first_failed_ms,
      case when fail.at is not null
        then jsonb_build_object('outcome', fail.outcome, 'reason_code', fail.reason_code) end as failure
    from unnest(${monitors.map(({ customer_id }) => customer_id)}::uuid[],
      ${monitors.map(({ plan }) => plan.monitor_id)}::uuid[]) as w (customer_id, id)
    cross join lateral (select * from monitors where customer_id = w.customer_id and id = w.id offset 0) m
    cross join lateral (
      select p.* from probes p
      where p.retired_at is null and (${!isRecent} or m.joined ? p.id::text
        or (select true from jobs where probe_id = p.id and monitor_id = m.id and cause <> 'routes' limit 1)
        or (select true from assignments where probe_id = p.id and monitor_id = m.id limit 1)) offset 0) p
    cross join lateral (
      select max(created_at) as at from jobs
      where probe_id = p.id and monitor_id = m.id and cause <> 'routes' and generation >= m.target_generation
        and created_at >= ${passesHoldSince(sql, 'p')}) asked
    left join lateral (
      select at from to_timestamp((m.joined->>p.id::text)::float8 / 1000) at
      where at >= ${passesHoldSince(sql, 'p')}) joined on true
    left join lateral ${first(isPassed(sql, 'r'), sql`started_at desc`)} pass on true
    left join lateral ${first(failed, sql`started_at desc`)} fail on true
    left join lateral ${first(sql`${failed} and ${sincePass}`, sql`started_at`)} first_fail on true`
}

/**
 * Brings forward the review of monitors that a probe may have joined. One that is locked has its deadline.
 */
export async function wakeForTrials(sql: Sql, monitorIds: readonly string[]): Promise<number> {
  if (monitorIds.length === 0) return 0
  const { count } = await sql`
    update monitors set assign_at = now() where id = any(array(
      select id from monitors where id = any(${[...monitorIds]}::uuid[]) and (assign_at > now()) is not false
      for no key update skip locked))`
  return count
}

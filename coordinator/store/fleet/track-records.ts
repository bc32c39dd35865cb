/** What each probe has shown about its ability to test a monitor (core/fleet/handover.ts). */
import { dayMs } from '../../../common/durations.ts'
import type { TrackRecord } from '../../core/fleet/handover.ts'
import type { TrackRecords } from '../../core/fleet/succession.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isForCurrentTarget } from '../evaluation/unanswered.ts'
import { locationOf, resultsOf } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'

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
  const newestMs = (where: Part, order = sql`started_at desc`) => sql`coalesce((
    select least(started_at + ${clockCorrection(sql, 'p')}, now()) from ${resultsOf(
      sql,
      locationOf(sql, 'm', 'p'),
      sql`r.id >= (select first_id_at(${fromMs})) and ${isForCurrentTarget(sql, 'p')} and ${where}`,
      { order, count: 1, columns: sql`started_at` },
    )} r), 'epoch')`
  // A test that is not run counts as failed, because a probe refuses targets that it may not contact.
  const failed = sql`not ${isPassed(sql, 'r')} and r.detail->>'login_skipped' is distinct from 'delay'`
  const ranAndFailed = sql`not ${isPassed(sql, 'r')} and r.outcome <> 'not_run'`
  const msOf = (time: Part) => sql`extract(epoch from ${time}) * 1000`
  return sql<(TrackRecord & { monitor_id: string; probe_id: string })[]>`
    select m.id as monitor_id, p.id as probe_id, coalesce(asked.at, 'epoch') as asked_ms,
      ${newestMs(isPassed(sql, 'r'))} as passed_ms, ${newestMs(failed)} as failed_ms,
      case when asked.at is not null then jsonb_build_object(
        'first_ms', ${msOf(newestMs(ranAndFailed, sql`started_at`))},
        'last_ms', ${msOf(newestMs(ranAndFailed))}) end as failures
    from unnest(${monitors.map(({ customer_id }) => customer_id)}::uuid[],
      ${monitors.map(({ plan }) => plan.monitor_id)}::uuid[]) as w (customer_id, id)
    cross join lateral (select * from monitors where customer_id = w.customer_id and id = w.id offset 0) m
    cross join probes p
    cross join lateral (
      select max(created_at) as at from jobs
      where probe_id = p.id and monitor_id = m.id and cause <> 'routes' and generation >= m.target_generation
      ) asked
    where p.retired_at is null and (${!isRecent} or asked.at is not null
      or (select true from assignments where probe_id = p.id and monitor_id = m.id limit 1))`
}

/** Brings forward the review of monitors that wait for a trial test. One that is locked has its deadline. */
export async function wakeForTrials(sql: Sql, monitorIds: readonly string[]): Promise<number> {
  if (monitorIds.length === 0) return 0
  const { count } = await sql`
    update monitors set assign_at = now() where id = any(array(
      select id from monitors where id = any(${[...monitorIds]}::uuid[]) and assign_at > now()
      for no key update skip locked))`
  return count
}

import type { Assignment } from '../../../common/wire/assignment.ts'
import type { CurrentAssignment, MonitorToAssign, ProbeCandidate } from '../../core/fleet/succession.ts'
import type { Trials } from '../../core/fleet/trial-states.ts'
import { type Level, wantedLocations } from '../../core/monitors/settings/derive.ts'
import type { Wish } from '../../core/monitors/settings/wish.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { isTroubled, levelOfMonitor } from '../monitors/derivation.ts'
import { planColumns } from '../monitors/monitor-columns.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import { isDisabled } from './impairments.ts'
import { fitnessColumns, isConnected, isDrained, isLost, relayOf } from './probes.ts'
import { fleetDigest, reviewDigest } from './reviews.ts'

export type DueMonitor = MonitorToAssign & {
  assign_at: number
  wish: Wish
  level: Level
  daily_budget: number | null
}

export const monitorsToAssign: DueRows = {
  queue: 'assign',
  table: 'monitors',
  alias: 'm',
  column: 'assign_at',
  key: (sql) => sql`m.id`,
  nameOf: monitorName,
}

/** A test of the present target of `monitors m` has passed. */
export const isWatched = (sql: Sql) => sql`exists (
  select from monitor_states s
  where s.customer_id = m.customer_id and s.monitor_id = m.id and s.decision <> 'pending' offset 0)`

/** Locks the next monitors whose assignments are out of date. */
export async function claimMonitorsToAssign(
  sql: Sql,
  { inTurn }: Selection,
  limit: number,
): Promise<DueMonitor[]> {
  const rows = await inTurn(
    (isDue) => sql<Omit<DueMonitor, 'wanted'>[]>`
      select customer_id, generation, target_generation, edit_generation, vantages, quorum, daily_budget,
        assign_at, wish, trials, ${isWatched(sql)} as is_watched, ${levelOfMonitor(sql)} as level,
        (select state->'stalled' from monitor_states s
          where s.customer_id = m.customer_id and s.monitor_id = m.id) as stalled,
        (select ${isTroubled(sql)} from monitor_states s
          where s.customer_id = m.customer_id and s.monitor_id = m.id) is true as is_troubled,
        deleted_at is not null or pause is not null as idle,
        (extract(epoch from epoch_at) * 1000)::int8 as epoch_ms, clock_timestamp() as now_ms,
        (select json_strip_nulls(to_json(plan))
          from (select m.id as monitor_id, ${planColumns(sql)}) plan) as plan
      -- Locked first, or these columns would also be computed for each of the rows that are skipped.
      from (
        select * from monitors m where ${isDue} order by assign_at limit ${limit} for update skip locked) m
      order by assign_at`,
    (row) => row.assign_at,
  )
  return rows.map((row) => ({ ...row, wanted: wantedLocations(row.wish, row) }))
}

type Assigned = {
  monitor_id: string
  isShort: boolean
  review_ms: number | null
  trials: Trials
  /** Null leaves them as they are. */
  joined: Record<string, number> | null
}

/** `mark` and `fleet` are from `readCandidates`. The settings follow, because they depend on the probes. */
export async function setAssigned(
  sql: Sql,
  monitors: readonly Assigned[],
  { mark, fleet }: { mark: string; fleet: string },
): Promise<void> {
  const rows = monitors.map(({ monitor_id, isShort, review_ms, trials, joined }) => ({
    monitor_id,
    is_short: isShort,
    review_ms,
    trials,
    joined,
  }))
  await sql`
    update monitors m
    set assign_at = to_timestamp(r.review_ms / 1000), short_among = case when r.is_short then ${mark} end,
      trials = r.trials, joined = coalesce(r.joined, m.joined), derive_at = least(m.derive_at, now()),
      reviewed_for = ${reviewDigest(sql, sql`${fleet}::text`)}
    from jsonb_to_recordset(${sql.json(rows)})
      as r (monitor_id uuid, is_short boolean, review_ms float8, trials jsonb, joined jsonb)
    where m.id = any(${rows.map(({ monitor_id }) => monitor_id)}::uuid[]) and m.id = r.monitor_id`
}

/** Every probe that has enrolled and is not retired; healthy: seen within a minute, and able to test. */
export const candidates = (sql: Sql) => sql`(
  select id as probe_id, region, asn, split_part(return_address, '@', 2) as return_domain,
    ${relayOf(sql)} as relay, ${fitnessColumns(sql)},
    coalesce(last_seen_at > now() - interval '60 seconds', false) and not ${isDisabled(sql)} as healthy,
    ${isDrained(sql)} as drained
  from probes p where enrolled_at is not null and retired_at is null) c`

/** A fingerprint that changes whenever different locations could be chosen. */
const fingerprintOf = (sql: Sql) => sql`md5(concat(array_agg(c order by probe_id) filter (where healthy)))`

export const readCandidates = async (sql: Sql) =>
  only(
    await sql<{ probes: ProbeCandidate[]; mark: string; fleet: string }[]>`
      select coalesce(json_agg(c order by probe_id), '[]') as probes, ${fingerprintOf(sql)} as mark,
        ${fleetDigest(sql)} as fleet
      from ${candidates(sql)}`,
  )

export async function readCurrentAssignments(
  sql: Sql,
  monitors: readonly MonitorToAssign[],
): Promise<Map<string, CurrentAssignment[]>> {
  const rows = await sql<(CurrentAssignment & { monitor_id: string })[]>`
    select a.*
    from unnest(${monitors.map(({ customer_id }) => customer_id)}::uuid[],
      ${monitors.map(({ plan }) => plan.monitor_id)}::uuid[]) as m (customer_id, id)
    cross join lateral (
      select id, monitor_id, probe_id, generation, phase_ms, epoch_ms, first_slot,
        (plan->>'period_s')::int as period_s
      from assignments
      where customer_id = m.customer_id and monitor_id = m.id and last_slot is null and withdrawn_at is null
      order by phase_ms, id) a`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

export type AssignmentChange = Pick<Tables['assignments'], 'probe_id'> &
  Narrowed<Tables['assignments'], { spot: number }>

export const endAssignments = (
  sql: Sql,
  ends: { customer_id: string; id: string; last_slot: number }[],
): Promise<AssignmentChange[]> =>
  sql<AssignmentChange[]>`
    update assignments a set last_slot = greatest(e.last_slot, a.first_slot - 1)
    from jsonb_populate_recordset(null::assignments, ${sql.json(ends)}) e
    where a.customer_id = e.customer_id and a.id = e.id
    returning a.probe_id, a.spot`

export const insertAssignments = (
  sql: Sql,
  assignments: (Assignment & { customer_id: string; probe_id: string })[],
): Promise<AssignmentChange[]> =>
  sql<AssignmentChange[]>`
    insert into assignments (customer_id, id, monitor_id, probe_id, generation, phase_ms, first_slot,
      last_slot, epoch_ms, plan)
    select customer_id, id, (plan->>'monitor_id')::uuid, probe_id, generation, phase_ms, first_slot,
      last_slot, epoch_ms, plan
    from jsonb_populate_recordset(null::assignments, ${sql.json(assignments)})
    returning probe_id, spot`

/** The most rows that one pass handles. The next pass continues with the rest. */
const reviewedMax = 20_000

/** Removes assignments from the manifests an hour after their last scheduled test. */
export const withdrawEnded = (sql: Sql): Promise<AssignmentChange[]> =>
  sql<AssignmentChange[]>`
    update assignments set withdrawn_at = now()
    where ctid = any(array(
      select ctid from assignments
      where withdrawn_at is null and last_slot is not null
        and to_timestamp((epoch_ms + phase_ms + last_slot * (plan->>'period_s')::int * 1000) / 1000.0)
          < now() - interval '1 hour'
      limit ${reviewedMax}))
    returning probe_id, spot`

/** Requeues monitors that had too few locations, if the set of candidate probes has changed since. */
export async function reassignShort(sql: Sql): Promise<number> {
  const { among } = only(
    await sql<{ among: string }[]>`select ${fingerprintOf(sql)} as among from ${candidates(sql)}`,
  )
  const { count } = await sql`
    update monitors set assign_at = least(assign_at, now()), short_among = null
    where id = any(array(
      select id from monitors where short_among < ${among} or short_among > ${among} limit ${reviewedMax}))`
  return count
}

/**
 * Requeues monitors whose probe is retired, drained or has been offline for a minute, if a connected probe
 * could replace it. They are reconsidered only when the set of connected probes changes.
 */
export async function reassignFromOfflineProbes(sql: Sql): Promise<number> {
  const connectedProbes = sql`
    select id from probes where enrolled_at is not null and retired_at is null and ${isConnected(sql)}`
  const awaySince = sql`case when ${isDrained(sql)} then drained_at else least(last_seen_at, retired_at) end`
  const lost = await sql<{ id: string; mark: string }[]>`
    select id, mark from probes p, md5(concat(${awaySince}, array(${connectedProbes} order by id))) mark
    where (retired_at is not null or ${isDrained(sql)} or last_seen_at is not null and ${isLost(sql)})
      and offered_to is distinct from mark`
  let marked = 0
  for (const { id, mark } of lost) {
    const activeAssignments = sql`assignments a where a.last_slot is null and a.withdrawn_at is null`
    const { count } = await sql`
      update monitors set assign_at = now()
      where id = any(array(
        select m.id from monitors m
        where (m.customer_id, m.id) in (select customer_id, monitor_id from ${activeAssignments}
          and a.probe_id = ${id})
          and m.deleted_at is null and (m.assign_at > now()) is not false and m.short_among is null
          and not array(${connectedProbes}) <@ array(
            select a.probe_id from ${activeAssignments} and a.customer_id = m.customer_id
              and a.monitor_id = m.id)
        limit ${reviewedMax}))`
    marked += count
    // Wait first: a monitor may have been assigned to the probe at the last second and not be committed yet.
    if (count === 0)
      await sql`
        update probes set offered_to = ${mark}
        where id = ${id} and ${awaySince} < now() - interval '90 seconds'`
  }
  return marked
}

/**
 * Requeues monitors whose stalled locations have changed. A monitor that is locked is skipped, so one that is
 * stalled and not under review is taken at any later evaluation.
 */
export async function reassignStalled(sql: Sql, changed: string[], stalled: string[]): Promise<number> {
  if (changed.length + stalled.length === 0) return 0
  const { count } = await sql`
    update monitors set assign_at = now() where id = any(array(
      select id from monitors
      where id = any(${[...changed, ...stalled]}::uuid[])
        and (id = any(${changed}::uuid[]) or short_among is null)
      for no key update skip locked))`
  return count
}

/**
 * Detects that the database's clock was set back, and brings forward whatever would wait for the old time.
 */
import type { EscalationProgress } from '../../core/alerting/inputs.ts'
import { clockStepMsMin, withoutFutureTimes } from '../../core/time/clock-step.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'

const isAhead = (sql: Sql): Part => sql`seen_at > now() + ${clockStepMsMin} * interval '1 millisecond'`

/** Returns false if the clock was set back. Small steps add up, because the mark does not follow them. */
export async function advanceClockMark(sql: Sql): Promise<boolean> {
  const { count } =
    await sql`update clock_mark set seen_at = greatest(seen_at, now()) where not ${isAhead(sql)}`
  return count > 0
}

/** Returns how far the clock was set back, or null if another coordinator has dealt with it. */
export async function claimClockStep(sql: Sql): Promise<number | null> {
  const [mark] = await sql<{ seen_ms: number; now_ms: number }[]>`
    select seen_at as seen_ms, now() as now_ms from clock_mark where ${isAhead(sql)} for update`
  if (mark === undefined) return null
  await sql`update clock_mark set seen_at = now()`
  return Math.round(mark.seen_ms - mark.now_ms)
}

/**
 * Moves each schedule along with the clock. Earlier results would pass for the newest, so they stop counting,
 * like those of an earlier target.
 */
export async function restartSchedules(sql: Sql, stepMs: number): Promise<void> {
  await sql`
    update monitors set generation = generation + 1, target_generation = generation + 1, assign_at = now(),
      epoch_at = epoch_at - ${stepMs} * interval '1 millisecond'
    where deleted_at is null`
  await sql`delete from failed_items`
  await sql`delete from overdues where ingested_at > now()`
}

type TimeColumns = {
  [Name in keyof Tables]: { table: Name; columns: (keyof Tables[Name])[]; where?: Part }
}[keyof Tables]

/** The times that alerts depend on, besides the due times of queues. Logs keep theirs. */
function timesInUse(sql: Sql): TimeColumns[] {
  const live = sql`(select subject_id from escalations where is_live)`
  return [
    { table: 'coordinators', columns: ['started_at', 'seen_at'] },
    { table: 'probes', columns: ['connected_at', 'last_seen_at', 'return_address_since', 'host_since'] },
    {
      table: 'findings',
      columns: ['since', 'pending_seen_at', 'gone_at'],
      where: sql`closed_at is null and coalesce(pending_seen_at, gone_at) is not null`,
    },
    { table: 'gathered_warnings', columns: ['gathered_at'] },
    { table: 'fleet', columns: ['since_at', 'seen_at'] },
    {
      table: 'incidents',
      columns: ['last_good_at', 'first_fail_at', 'since_at'],
      where: sql`resolved_at is null`,
    },
    {
      table: 'incidents',
      columns: ['opened_at', 'down_at', 'witnessed_at', 'put_off_at', 'acknowledged_at', 'resolved_at'],
      where: sql`id in ${live}`,
    },
    { table: 'findings', columns: ['opened_at'], where: sql`id in ${live}` },
    { table: 'escalations', columns: ['acknowledged_at'], where: sql`is_live` },
    { table: 'reporters', columns: ['reported_at'] },
    { table: 'domains', columns: ['asked_at'] },
    { table: 'pages', columns: ['accepted_at'], where: sql`receipt_due_at is not null` },
    {
      table: 'pages',
      columns: ['created_at', 'accepted_at'],
      where: sql`coalesce(incident_id, finding_id, drill_id) in ${live}`,
    },
    { table: 'destination_states', columns: ['held_until'] },
  ]
}

export async function capFutureTimes(sql: Sql, nowMs: number): Promise<void> {
  for (const { table, columns, where = sql`true` } of timesInUse(sql))
    for (const column of columns)
      await sql`
        update ${sql(table)} set ${sql(column)} = ${nowMs} where ${sql(column)} > ${nowMs} and ${where}`
  // A location's failures count only from when it joined.
  await sql`
    update monitors
    set joined = (select jsonb_object_agg(key, least(value::float8, ${nowMs})) from jsonb_each_text(joined))
    where exists (select from jsonb_each_text(joined) where value::float8 > ${nowMs})`
  await sql`
    update drills set started_at = ${nowMs}, ends_at = ${nowMs}::timestamptz + (ends_at - started_at)
    where started_at > ${nowMs}`
  const escalations = await sql<
    (Pick<Tables['escalations'], 'subject_id' | 'owner_id'> &
      Narrowed<Tables['escalations'], { progress: EscalationProgress }>)[]
  >`
    select subject_id, owner_id, progress from escalations where is_live for update`
  for (const { subject_id, owner_id, progress } of escalations)
    await sql`
      update escalations set progress = ${sql.json(withoutFutureTimes(progress, nowMs))}
      where subject_id = ${subject_id} and owner_id = ${owner_id}`
}

/** Which monitors are due for evaluation, and in which order they get their turn. */
import { storable } from '../../../common/storable.ts'
import { probeRecheckMs } from '../../core/evaluation/confirmation-jobs.ts'
import { arrayOf } from '../db/arrays.ts'
import { monitorTable, type OfMonitor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import { type DueRows, isDue, readNextDue } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'

export const monitorsToEvaluate: DueRows = {
  queue: 'judge',
  table: 'monitor_states',
  alias: 's',
  column: 'judge_at',
  key: (sql) => sql`s.monitor_id`,
  nameOf: monitorName,
  requests: 'evaluation_requests',
}

export type NewRecords = {
  probeId: string
  /** Monitors with a new record of any kind. */
  told: readonly OfMonitor[]
  /** Monitors with a new record other than a clean pass. */
  troubled: readonly OfMonitor[]
  /** Monitors with a new result that is not just another failure (core/evaluation/long-outage.ts). */
  changed: readonly OfMonitor[]
  /** How the others fail. That is news unless the last evaluation has seen it. */
  failures: readonly { monitor_id: string; key: string }[]
  /** Monitors with a record other than a requested test's failure (core/evaluation/expected-failures.ts). */
  unexpected: readonly OfMonitor[]
  returned: readonly OfMonitor[]
  /** Failures that were reported late (core/evaluation/past-outage.ts), with clock-corrected start times. */
  late: readonly { monitor_id: string; started_at: number }[]
  /** The probe has shown that it is healthy, so monitors that were waiting for this can be evaluated. */
  proved: boolean
}

/**
 * Marks monitors for evaluation, and returns how many. A `quiet` monitor is not marked by a result that only
 * repeats its status, and any other monitor by every record, except an expected failure in a backlog.
 *
 * Monitors that need no update are locked too, so that their evaluation waits for this commit.
 * One that is being evaluated gets a request instead, so that ingest does not wait. Only late failures and
 * replies do wait, because an evaluation must not see them without their marks. All batches then lock in the
 * same order, so that they cannot deadlock.
 */
export async function markForEvaluation(
  sql: Sql,
  { probeId, told, troubled, changed, failures, unexpected, returned, late, proved }: NewRecords,
): Promise<number> {
  const concerned = new Map([...told, ...troubled, ...returned].map((one) => [one.monitor_id, one]))
  const withNews = new Set([...changed, ...returned, ...late].map(({ monitor_id }) => monitor_id))
  const failuresOf = Map.groupBy(failures, ({ monitor_id }) => monitor_id)
  const stillFailing = Object.fromEntries(
    troubled
      .filter(({ monitor_id }) => !withNews.has(monitor_id))
      .map(({ monitor_id: id }) => [id, failuresOf.get(id)?.map(({ key }) => key) ?? []]),
  )
  const idsOf = (monitors: readonly { monitor_id: string }[]) =>
    sql`${arrayOf([...monitors], ({ monitor_id }) => monitor_id)}::uuid[]`
  const failing = sql`${sql.json(storable(stillFailing) as never)}::jsonb`
  const isProved = sql`${proved} and awaiting_proof @> array[${probeId}]::uuid[]`
  const toMark = () => sql`
    select w.customer_id, w.monitor_id from ${monitorTable(sql, [...concerned.values()])}
    cross join lateral (
      select quiet, decision, failures from monitor_states
      where customer_id = w.customer_id and monitor_id = w.monitor_id offset 0) s
    where not quiet or case when decision = 'down'
      then (failures @> (${failing} -> w.monitor_id::text)) is not true
      else w.monitor_id = any(${idsOf(troubled)}) end
    union
    select customer_id, monitor_id from monitor_states
    where ${isProved} and awaiting_proof <> '{}'
      -- In a backlog, every batch would update thousands that are waiting for their turn anyway.
      and (judge_at < now() - interval '1 second') is not true`
  // Nearly every batch has only passes of healthy monitors, and needs no statement that writes.
  if (troubled.length === 0 && (await sql`${toMark()} limit 1`).length === 0) return 0
  const canWait = sql`failures ? ${probeId} and not (${isProved})
    and monitor_id <> all(${idsOf(unexpected)})
    and judge_at <= now() + ${probeRecheckMs} * interval '1 millisecond'
    and (select judge_at from monitor_states s where ${isDue(sql, monitorsToEvaluate)}
      order by judge_at limit 1) < now() - interval '1 second'`
  const [marked] = await sql<{ count: number }[]>`
    with concerned as (${toMark()}),
    locked as (
      select s.*
      from (select * from concerned order by customer_id, monitor_id) c
      cross join lateral (
        select customer_id, monitor_id, not quiet and (judge_at <= now() or ${canWait}) as is_planned
        from monitor_states
        where customer_id = c.customer_id and monitor_id = c.monitor_id
        for update ${late.length + returned.length > 0 ? sql`` : sql`skip locked`}) s),
    requested as (
      insert into evaluation_requests
      select * from concerned except select customer_id, monitor_id from locked),
    updated as (
      update monitor_states s set judge_at = least(s.judge_at, now()), quiet = false,
        returned_late = s.returned_late or s.monitor_id = any(${idsOf(returned)}),
        late_since = least(s.late_since, (
          select to_timestamp(min(told.started_at) / 1000)
          from unnest(${idsOf(late)}, ${late.map((failure) => failure.started_at)}::float8[])
            as told (monitor_id, started_at)
          where told.monitor_id = s.monitor_id))
      from locked l
      where s.customer_id = l.customer_id and s.monitor_id = l.monitor_id
        and (l.is_planned is not true or l.monitor_id = any(${idsOf([...returned, ...late])})))
    select count(*) from concerned`
  return marked?.count ?? 0
}

/** Marks the monitors that were locked when their results arrived, unless they still are. */
export async function markRequested(sql: Sql): Promise<void> {
  await sql`
    with locked as (
      -- With an unknown limit the planner expects few, and does not read all states to update them.
      select s.* from (select distinct * from evaluation_requests limit (select null::int)) r
      cross join lateral (
        select customer_id, monitor_id from monitor_states
        where customer_id = r.customer_id and monitor_id = r.monitor_id for update skip locked) s),
    taken as (delete from evaluation_requests where monitor_id = any(array(select monitor_id from locked)))
    update monitor_states s set judge_at = least(s.judge_at, now()), quiet = false
    from locked l where s.customer_id = l.customer_id and s.monitor_id = l.monitor_id`
}

const inConfirmation = (sql: Sql) => sql`(decision in ('suspected', 'partial', 'unconfirmed'))`

const roundSizeMin = 200
/** Listing a round reads the whole backlog, so a round takes at least this share of it. */
const roundShareMin = 0.05

/**
 * The next round of due monitors: the oldest of every customer, then the second oldest, and so on, and
 * customers with few first. `isConfirming`: those with a confirmation in progress, or else all others.
 */
export const listRound = (sql: Sql, isConfirming: boolean): Promise<OfMonitor[]> => sql<OfMonitor[]>`
  with due as (
    select customer_id, monitor_id, judge_at, count(*) over (partition by customer_id) as waiting,
      row_number() over (partition by customer_id order by judge_at) as place
    from (
      select * from monitor_states s
      where (${inConfirmation(sql)}, judge_at)
          between (${isConfirming}, '-infinity') and (${isConfirming}, now())
        and ${isDue(sql, monitorsToEvaluate)}
      -- This order and an unknown limit keep the planner on the index of both, whatever the statistics say.
      order by ${inConfirmation(sql)}, judge_at limit (select null::int)) oldest)
  select customer_id, monitor_id from due order by place, waiting, judge_at
  limit (
    select greatest(${roundSizeMin}::int, count(*) filter (where place = 1),
      count(*) * ${roundShareMin}::float8)
    from due)`

/**
 * Locks those of the monitors that are still due. It also takes the other row locks that an evaluation may
 * need, and skips a monitor if one is held, so that the rest of a batch does not wait for it.
 */
export const claimMonitors = (sql: Sql, monitors: readonly OfMonitor[]): Promise<OfMonitor[]> => sql<
  OfMonitor[]
>`
  select w.customer_id, w.monitor_id from ${monitorTable(sql, monitors)}
  cross join lateral (
    select id from monitors where customer_id = w.customer_id and id = w.monitor_id
    for key share skip locked) m
  cross join lateral (
    select incident_id from monitor_states
    where customer_id = w.customer_id and monitor_id = m.id
      -- Not as an index condition, or the planner may scan all that are due for each.
      and (judge_at <= now()) is true
    for update skip locked) s
  where not exists (select from incidents where customer_id = w.customer_id and id = s.incident_id offset 0)
    or exists (
      select from incidents where customer_id = w.customer_id and id = s.incident_id
      for no key update skip locked)`

export const findMonitorKeys = (sql: Sql, ids: readonly string[]): Promise<OfMonitor[]> => sql<OfMonitor[]>`
  select customer_id, id as monitor_id from monitors where id = any(${[...ids]}::uuid[])`

/**
 * For a monitor that cannot be evaluated. Only the columns that are shown change, and the next evaluation
 * that succeeds overwrites them. Returns the monitor if it was shown as working.
 */
export const showAsUnevaluated = (sql: Sql, id: string): Promise<OfMonitor[]> => sql<OfMonitor[]>`
  update monitor_states set decision = 'unconfirmed', decision_reason = 'evaluation_fails',
    decision_since = least(judge_at, now()), quiet = false
  where customer_id = (select customer_id from monitors where id = ${id}) and monitor_id = ${id}
    and judge_at is not null and decision in ('up', 'slow', 'suspected', 'partial')
    and decision_reason <> 'paused'
  returning customer_id, monitor_id`

/** How long the monitor that has been due longest has waited. */
export async function readEvaluationLagS(sql: Sql): Promise<number> {
  const due = await readNextDue(sql, monitorsToEvaluate)
  return due === null ? 0 : Math.max(0, due.now_ms - due.due_ms) / 1000
}

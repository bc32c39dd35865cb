/**
 * Writes roll-ups (core/history/history.ts): hours from results, days from hours, weeks from days. Rows are
 * always recomputed, never incremented.
 */
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import {
  keptMs,
  type Period,
  periodMs,
  rolledUpAfterMs,
  startOfWeek,
  stepsPerDoubling,
} from '../../core/history/history.ts'
import { type Part, type Sql, setStatementTimeout } from '../db/connection.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import { coverageOfResult, coverageOfRollup } from './coverage.ts'
import { resultsOfCustomers, resultsOfMonitor, startedIn } from './result-rows.ts'
import { isPassed } from './results.ts'

export type Progress = { until_ms: number; customer_id: string | null; is_due: boolean }
export type MonitorDay = { customer_id: string; monitor_id: string; day_ms: number }

/** For `history`. Without a parameter, because it is part of the poll. */
const isHourDue = (sql: Sql): Part =>
  sql`rolled_up_until < now() - ${sql.unsafe(`interval '${hourMs + rolledUpAfterMs} ms'`)}`

/** Its only item is the next hour, because the hours are rolled up in order. */
export const hoursToRollUp: DueRows = {
  queue: 'rollups',
  table: 'history',
  alias: 'history',
  column: null,
  where: isHourDue,
  key: (sql) => sql`history.id`,
}

export const staleRollups: DueRows = {
  queue: 'stale rollups',
  table: 'stale_rollups',
  alias: 'stale',
  column: null,
  where: (sql) => sql`stale.hour < (select rolled_up_until from history)`,
  key: (sql) => sql`stale.monitor_id`,
  nameOf: monitorName,
}

/** Undefined while a coordinator is rolling up, or if `where` does not hold. */
export async function lockProgress(sql: Sql, where: Part = sql`true`): Promise<Progress | undefined> {
  const [progress] = await sql<Progress[]>`
    select rolled_up_until as until_ms, rolled_up_customer as customer_id, ${isHourDue(sql)} as is_due
    from history where ${where} for update skip locked`
  // One customer may have a hundred thousand monitors.
  if (progress !== undefined) await setStatementTimeout(sql, 10 * minuteMs)
  return progress
}

export async function saveProgress(sql: Sql, untilMs: number, customerId: string | null): Promise<void> {
  await sql`update history set rolled_up_until = ${untilMs}, rolled_up_customer = ${customerId}`
}

export async function customersAfter(sql: Sql, after: string | null, limit: number): Promise<string[]> {
  const rows = await sql<Pick<Tables['customers'], 'id'>[]>`
    select id from customers where ${after === null ? sql`true` : sql`id > ${after}`}
    order by id limit ${limit}`
  return rows.map(({ id }) => id)
}

/** The histogram bin of a row of `results`. */
export const binOf = (sql: Sql): Part =>
  sql`concat_ws(' ', outcome, round(${stepsPerDoubling}::int * ln(rtt_ms + 1) / ln(2::float8)))`

/**
 * The same for a monitor's figures and a row `r`. A failure is a trial if another probe had joined the
 * monitor by then, and this probe had not.
 */
export const monitorBinOf = (sql: Sql): Part => sql`case when ${isPassed(sql, 'r')} then ${binOf(sql)}
  when (
    select bool_and(j.key <> r.probe_id::text)
    from monitors its, jsonb_each_text(its.joined) j
    where its.customer_id = r.customer_id and its.id = r.monitor_id
      and to_timestamp(j.value::float8 / 1000) < r.started_at) then 'trial'
  else ${binOf(sql)} end`

/** The duration of a row `r` of `results`, if it passed. */
export const passedMs = (sql: Sql): Part => sql`case when ${isPassed(sql, 'r')} then r.rtt_ms end`

/** `tests` selects customer_id, monitor_id, at, probe_id, bin, count, slowest and covered. */
async function write(sql: Sql, period: Period, tests: Part): Promise<void> {
  await sql`
    with bins as (
      select customer_id, monitor_id, probe_id, bin,
        date_bin(${periodMs[period]} * interval '1 millisecond', at, 'epoch') as start_at,
        sum(count) as count, max(slowest) as slowest, range_agg(covered) as covered
      from (${tests}) t group by 1, 2, 3, 4, 5),
    histograms as (
      select customer_id, monitor_id, start_at, probe_id, jsonb_object_agg(bin, count) as histogram,
        max(slowest) as slowest, range_agg(covered) as covered
      from bins group by 1, 2, 3, 4)
    insert into rollups (customer_id, monitor_id, start_at, period, histograms, slowest, covered)
    select customer_id, monitor_id, start_at, ${period}, jsonb_object_agg(probe_id, histogram),
      jsonb_object_agg(probe_id, slowest), range_agg(covered)
    from histograms group by 1, 2, 3
    on conflict (customer_id, monitor_id, period, start_at)
    do update set histograms = excluded.histograms, slowest = excluded.slowest, covered = excluded.covered`
}

const writeHours = (sql: Sql, results: Part) =>
  write(
    sql,
    'hour',
    sql`
      select customer_id, monitor_id, started_at as at, probe_id, ${monitorBinOf(sql)} as bin, 1 as count,
        ${passedMs(sql)} as slowest, ${coverageOfResult(sql)} as covered
      from ${results} r`,
  )

/** The roll-ups `u` of some monitors, looked up by key. `offset 0` keeps the planner from scanning all. */
const rollupsOf = (sql: Sql, monitors: Part, period: Period, starts: Part): Part => sql`
  (select customer_id, id from monitors where ${monitors}) m cross join lateral (
    select ctid, * from rollups
    where customer_id = m.customer_id and monitor_id = m.id and period = ${period} and ${starts} offset 0) u`

function addUp(sql: Sql, period: 'day' | 'week', monitors: Part, fromMs: number): Promise<void> {
  const starts = sql`start_at >= ${fromMs} and start_at < ${fromMs + periodMs[period]}`
  return write(
    sql,
    period,
    sql`
      select u.customer_id, u.monitor_id, u.start_at as at, p.key as probe_id, b.key as bin,
        b.value::int as count, (u.slowest->>p.key)::float8 as slowest,
        -- Once for each roll-up, not for each of its bins.
        case when p.ordinality = 1 and b.ordinality = 1 then ${coverageOfRollup(sql)} end as covered
      from ${rollupsOf(sql, monitors, period === 'day' ? 'hour' : 'day', starts)}
      cross join jsonb_each(u.histograms) with ordinality p
      cross join jsonb_each(p.value) with ordinality b`,
  )
}

/** Also writes the day's week, if that has ended by `untilMs`. */
async function writeDay(sql: Sql, monitors: Part, fromMs: number, untilMs: number): Promise<void> {
  await addUp(sql, 'day', monitors, fromMs)
  if (startOfWeek(fromMs) < startOfWeek(untilMs)) await addUp(sql, 'week', monitors, startOfWeek(fromMs))
}

/** Full results are found by id range. Any whose id is outside it are missed here, and redone as stale. */
export async function rollUpHour(sql: Sql, customerIds: string[], fromMs: number): Promise<void> {
  const toMs = fromMs + hourMs
  const ids = sql`r.id >= first_id_at(${fromMs - minuteMs}) and r.id < first_id_at(${toMs + minuteMs})`
  await writeHours(sql, resultsOfCustomers(sql, customerIds, ids, startedIn(sql, fromMs, toMs)))
}

/** Also deletes the roll-ups that have expired as of that day. */
export async function rollUpDay(sql: Sql, customerIds: string[], fromMs: number): Promise<void> {
  const theirs = sql`customer_id = any(${customerIds}::uuid[])`
  await writeDay(sql, theirs, fromMs, fromMs + dayMs)
  for (const period of ['hour', 'day', 'week'] as const) {
    const old = rollupsOf(sql, theirs, period, sql`start_at < ${fromMs - keptMs[period]}`)
    await sql`delete from rollups where ctid = any(array(select u.ctid from ${old}))`
  }
}

/** Removes the stale marks of the oldest days whose roll-ups lack results, and returns those days. */
export const takeStaleDays = (
  sql: Sql,
  { isDue }: Selection,
  untilMs: number,
  limit: number,
): Promise<MonitorDay[]> =>
  sql<MonitorDay[]>`
    with taken as (
      delete from stale_rollups s
      using (select * from stale_rollups stale where ${isDue} order by hour limit ${limit}) o
      where s.monitor_id = o.monitor_id and s.hour < ${untilMs}
        and date_trunc('day', s.hour) = date_trunc('day', o.hour)
      returning s.*)
    select distinct customer_id, monitor_id, date_trunc('day', hour) as day_ms from taken`

export async function recomputeDay(sql: Sql, day: MonitorDay, untilMs: number): Promise<void> {
  const { customer_id, monitor_id, day_ms } = day
  const thatDay = startedIn(sql, day_ms, Math.min(day_ms + dayMs, untilMs))
  await writeHours(sql, resultsOfMonitor(sql, { customer_id, monitor_id }, thatDay))
  await writeDay(sql, sql`customer_id = ${customer_id} and id = ${monitor_id}`, day_ms, untilMs)
}

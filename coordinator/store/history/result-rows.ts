/**
 * Subqueries that find results by index. The view `results` has the same rows, but the two forms have
 * different indexes, so querying the view by monitor would scan every compact result.
 *
 * Conditions refer to a row `r`. Columns of the outer query must be qualified with their table's name.
 */

import type { Part, Sql } from '../db/connection.ts'
import { idErrorMsMax } from './compact-form.ts'

type Id = string | Part
export type Location = { customer_id: Id; monitor_id: Id; probe_id: Id }

/** `monitor` and `probe` are aliases of `monitors` and `probes`. */
export const locationOf = (sql: Sql, monitor: string, probe: string): Location => ({
  customer_id: sql`${sql(monitor)}.customer_id`,
  monitor_id: sql`${sql(monitor)}.id`,
  probe_id: sql`${sql(probe)}.id`,
})

export const startedIn = (sql: Sql, fromMs: number, toMs: number): Part =>
  sql`r.started_at >= ${fromMs} and r.started_at < ${toMs}`

/** `columns`: only these are read, and unpacked. */
type First = { order: Part; count: number | Part; columns?: Part }

const ending = (sql: Sql, first: First | undefined, count?: Part): Part =>
  first === undefined ? sql`offset 0` : sql`order by ${first.order} limit ${count ?? first.count}`

export function resultsOf(sql: Sql, location: Location, where: Part, first?: First): Part {
  const { customer_id, monitor_id, probe_id } = location
  // Subqueries hide these values from the planner. It then expects one row per week (see `add_result_week`)
  // and a limit below that, so it follows the index instead of reading and sorting all of the location's
  // rows.
  const key = sql`(select vantage_key(${customer_id}, ${monitor_id}, ${probe_id}))`
  const count = first && sql`(select ${first.count}::int)`
  return sql`(
    (select ${first?.columns ?? sql`*, null::int8 as vantage`} from full_results r
      where r.customer_id = ${customer_id} and r.monitor_id = ${monitor_id} and r.probe_id = ${probe_id}
        and ${where} ${ending(sql, first)})
    union all
    (select ${first?.columns ?? sql`*`} from unpacked_results r
      where r.vantage = ${key} and ${where} ${ending(sql, first, count)})
    ${ending(sql, first)})`
}

/** Without the stages, which take most of the time to unpack a compact result. */
const allButStages = (sql: Sql): Part => sql`customer_id, id, monitor_id, probe_id, region, generation, cause,
  job_id, attempt, first_test_id, slot_at, started_at, sent_at, returned_at, finished_at, outcome, rtt_ms,
  stamp_at, clock_offset_ms, detail, ingested_at, boot_id, started_uptime_ms, finished_uptime_ms`

export const newestResults = (sql: Sql, location: Location, count: number, where: Part = sql`true`): Part =>
  resultsOf(sql, location, where, { order: sql`started_at desc`, count, columns: allButStages(sql) })

/**
 * Lets a query skip the weeks before `since`, which are ranges of ids. It misses a full result whose id is
 * days older than its start, which no real probe makes.
 */
export const inWeeksSince = (sql: Sql, since: Part): Part =>
  sql`r.id >= first_id_at(greatest(${since} - ${idErrorMsMax} * interval '1 millisecond', 'epoch'))`

export const startedSince = (sql: Sql, since: Part): Part =>
  sql`r.started_at >= ${since} and ${inWeeksSince(sql, since)}`

/**
 * The first `count` rows of `newest`, a subquery that takes a condition on the weeks. It searches the earlier
 * weeks only if the latest have too few.
 */
export function latestWeeksFirst(sql: Sql, count: number | Part, newest: (weeks: Part) => Part): Part {
  const boundary = sql`first_id_at(now() - ${idErrorMsMax} * interval '1 millisecond')`
  return sql`(
    ${newest(sql`r.id >= ${boundary}`)} union all ${newest(sql`r.id < ${boundary}`)} limit ${count})`
}

export const newestResult = (sql: Sql, location: Location, where: Part): Part =>
  latestWeeksFirst(sql, 1, (weeks) => newestResults(sql, location, 1, sql`${where} and ${weeks}`))

/** A location's plain passes. */
export const compactResultsOf = (sql: Sql, { customer_id, monitor_id, probe_id }: Location): Part => sql`(
  select * from unpacked_results r
  where r.vantage = (select vantage_key(${customer_id}, ${monitor_id}, ${probe_id})))`

/**
 * Only the id, start, outcome and duration of the tests since `fromMs`. That is many times faster, because
 * compact results need no unpacking for it, and their earlier weeks are skipped.
 * `withDetail` adds the detail of those that are stored in full, which is all but plain passes.
 */
export function outcomesOf(
  sql: Sql,
  location: Location,
  fromMs: number,
  where: Part,
  { withDetail = false } = {},
): Part {
  const { customer_id, monitor_id, probe_id } = location
  return sql`(
    select id, started_at, outcome, rtt_ms ${withDetail ? sql`, detail` : sql``} from full_results r
    where r.customer_id = ${customer_id} and r.monitor_id = ${monitor_id} and r.probe_id = ${probe_id}
      and r.started_at >= ${fromMs} and ${where}
    union all
    select id, started_at, 'ok', rtt_us / 1000::float8 ${withDetail ? sql`, null` : sql``}
    from compact_results r
    where r.vantage = (select vantage_key(${customer_id}, ${monitor_id}, ${probe_id}))
      and r.id >= (select first_id_at(${fromMs - idErrorMsMax}))
      and r.started_at >= ${fromMs} and ${where}
    offset 0)`
}

/** `outcomesOf` a monitor `m` from all probes. */
export const outcomesBetween = (sql: Sql, fromMs: number, toMs: number): Part => sql`(
  select m.customer_id, m.id as monitor_id, tester.id as probe_id, its.* from probes tester cross join lateral
    ${outcomesOf(sql, locationOf(sql, 'm', 'tester'), fromMs, sql`r.started_at < ${toMs}`)} its)`

/** From all probes. `first` applies to each probe separately. */
export const resultsOfMonitor = (
  sql: Sql,
  monitor: Omit<Location, 'probe_id'>,
  where: Part,
  first?: First,
): Part => sql`(
  select its.* from probes tester
  cross join lateral ${resultsOf(sql, { ...monitor, probe_id: sql`tester.id` }, where, first)} its)`

/** The newest across all probes. The id breaks ties between equal start times. */
export function latestOfMonitor(
  sql: Sql,
  { customer_id, id }: { customer_id: string; id: string },
  count: number,
  where: Part,
): Part {
  const first = { order: sql`started_at desc, id desc`, count }
  const ofEachProbe = resultsOfMonitor(sql, { customer_id, monitor_id: id }, where, first)
  return sql`(select * from ${ofEachProbe} r ${ending(sql, first)})`
}

/** `ids` is a condition that lets `full_results` use its key. It may match more rows than `where`. */
export const resultsOfCustomers = (sql: Sql, customerIds: string[], ids: Part, where: Part): Part => sql`(
  select *, null::int8 as vantage from full_results r
  where r.customer_id = any(${customerIds}::uuid[]) and ${ids} and ${where}
  union all
  select its.*
  from (select distinct vantage from result_shapes where customer_id = any(${customerIds}::uuid[])) v
  cross join lateral (
    select * from unpacked_results r where r.vantage = v.vantage and ${where} offset 0) its)`

/** For a lateral join. In a plain join the planner could not push the key down to the compact form. */
export const resultById = (sql: Sql, customerId: Id, id: Id): Part =>
  sql`(select * from results r where r.customer_id = ${customerId} and r.id = ${id} offset 0)`

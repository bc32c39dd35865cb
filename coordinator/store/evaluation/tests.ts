/** The tests that evaluations read, for many locations at once. */
import type { MxAnswer } from '../../../common/wire/results.ts'
import { passSufficesBeforeMs } from '../../core/evaluation/needed-tests.ts'
import { decisionWindowMs } from '../../core/evaluation/replay.ts'
import type { OwnTest } from '../../core/evaluation/self-checks/record.ts'
import type { TestFact } from '../../core/evaluation/verdict.ts'
import { type Column, monitorOfRow, monitorTable, rowsFor } from '../db/batch.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import {
  compactResultsOf,
  inWeeksSince,
  latestWeeksFirst,
  newestResult,
  resultsOf,
} from '../history/result-rows.ts'
import { failedStage, isBackedOff, isPassed } from '../history/results.ts'
import { ofTarget } from '../monitors/monitor-columns.ts'
import { backlogKeys, inBacklog } from './backlog-tests.ts'
import type { ClaimedMonitor } from './evaluation.ts'
import type { LocationRow } from './locations.ts'

export type TestRow = Pick<
  TestFact,
  'id' | 'cause' | 'attempt' | 'first_test_id' | 'started_ms' | 'finished_ms'
> &
  Required<Pick<TestFact, 'login_skipped' | 'login_delay_s' | 'reported_ms'>> &
  OwnTest & {
    is_short: boolean
    response: string
    mx_answer: MxAnswer | null
  }
type Placed = TestRow & { place: number }

/** The uncertainty of a probe's measured clock offset. */
const clockMarginS = 10
const newestCount = 5
const sinceCountMax = 60

/**
 * Loads each location's five newest tests, and up to 60 since one interval before `sinceMsOf`, newest first.
 * If failures were reported late, also loads the backlog since then. Of the logins skipped during a backoff,
 * only the newest is read, so that they do not crowd out real tests. The tests end at a pass behind which
 * no rule looks, which saves two thirds of them when thousands fail at once.
 *
 * The index has the times as reported. After a fast clock is fixed, old tests look newest for a while, so
 * those in the future do not count towards the five.
 */
export async function loadTests(
  sql: Sql,
  locations: readonly LocationRow[],
  sinceMsOf: (monitor: ClaimedMonitor) => number,
): Promise<(location: LocationRow) => TestRow[]> {
  const recentOf = await rowsFor(locations, () => selectRecent(sql, locations, sinceMsOf))
  const isCut = (location: LocationRow) => recentOf(location).length >= sinceCountMax
  const behind = new Set(locations.filter(isCut).map(({ monitor }) => monitor))
  const backlogOf = await loadBacklogs(
    sql,
    locations.filter(({ monitor }) => monitor.late_since_ms !== null && behind.has(monitor)),
  )
  const testsOf = (location: LocationRow): TestRow[] => {
    const recent = recentOf(location)
    const earlier = backlogOf(location).filter(({ id }) => !recent.some((test) => test.id === id))
    return [...recent, ...earlier].sort((a, b) => b.started_ms - a.started_ms || (a.id < b.id ? 1 : -1))
  }
  const tests = new Map(locations.map((location) => [location, testsOf(location)]))
  return (location) => tests.get(location) ?? []
}

/** The stretch in which a monitor's tests are expected, so that the other weeks are usually left alone. */
function stretchOf(monitor: ClaimedMonitor, sinceMs: number) {
  const { state, rules, now_ms: nowMs, late_since_ms: lateSinceMs } = monitor
  const passBeforeMs = passSufficesBeforeMs(state, rules, { nowMs, sinceMs, lateSinceMs })
  if (Number.isFinite(sinceMs)) {
    const fromMs = slotBefore(sinceMs, monitor)
    return { fromMs, count: sinceCountMax, passBeforeMs }
  }
  const fromMs = slotBefore(nowMs - (newestCount * rules.period_s + rules.timeout_s) * 1000, monitor)
  return { fromMs, count: newestCount, passBeforeMs }
}

function selectRecent(
  sql: Sql,
  locations: readonly LocationRow[],
  sinceMsOf: (monitor: ClaimedMonitor) => number,
) {
  const stretched = locations.map((location) => ({
    ...keyOf(location),
    ...stretchOf(location.monitor, sinceMsOf(location.monitor)),
  }))
  const asked = eachLocation(sql, stretched, {
    from_ms: ['float8', ({ fromMs }) => fromMs],
    count: ['int', ({ count }) => count],
    pass_before_ms: ['float8', ({ passBeforeMs }) => passBeforeMs],
    oldest_ms: ['float8', ({ monitor, fromMs }) => Math.min(monitor.created_at, fromMs)],
    // A round trip never logs in, so it has no skipped login to look for.
    kind: ['text', ({ monitor }) => monitor.kind],
  })
  const clockOffset = clockCorrection(sql, 'p')
  const probeNow = sql`now() - ${clockOffset} + ${clockMarginS} * interval '1 second'`
  const lag = sql`greatest(${clockOffset}, interval '0')`
  const from = sql`least(to_timestamp(w.from_ms / 1000) - ${lag}, ${probeNow})`
  // One bound for the whole statement, because only then does PostgreSQL not even open the other weeks.
  const earliestMs = Math.min(...stretched.map(({ fromMs }) => fromMs))
  const inWeeks = inWeeksSince(sql, sql`${earliestMs}::timestamptz`)
  const inLifetime = inWeeksSince(sql, sql`to_timestamp(w.oldest_ms / 1000)`)
  const isSince = sql`r.started_at >= coalesce(pass.started_at, ${from}) and ${inWeeks}`
  const missing = sql`(select count from lacking)`
  const isOlder = sql`r.started_at <= ${probeNow} and ${inLifetime}
    and r.started_at < (select before from lacking)`
  const older = (weeks: Part) => newestThatRan(sql, missing, sql`${isOlder} and ${weeks}`)
  return sql<Placed[]>`
    select w.place, ${testColumns(sql)} from ${asked}
    join probes p on p.id = w.probe_id
    left join lateral ${lastCompactPass(sql, sql`r.started_at >= ${from} and ${inWeeks}`)} pass on true
    cross join lateral (
      with since as materialized ${newestThatRan(sql, sql`w.count`, isSince)},
      lacking as materialized (
        select coalesce(min(started_at), 'infinity') as before,
          greatest(0, case when pass.started_at is null or count(*) = w.count
            then ${newestCount}::int - count(*) filter (where started_at <= ${probeNow}) end) as count
        from since),
      ran as materialized (select * from since union all ${latestWeeksFirst(sql, missing, older)})
      select * from ran
      union all (
        select ${storedColumns(sql)} from full_results r
        where w.kind <> 'roundtrip'
          and r.customer_id = w.customer_id and r.monitor_id = w.monitor_id and r.probe_id = w.probe_id
          and r.started_at > (select coalesce(max(started_at), '-infinity') from ran) and ${inWeeks}
          and ${isCurrent(sql)} and ${isBackedOff(sql, 'r')}
        order by started_at desc limit 1)) r
    ${joinCorrection(sql)}`
}

/** After the probe's clock was stepped, reported times are out of order, so the offset must be unchanged. */
const lastCompactPass = (sql: Sql, where: Part): Part => sql`(
  select r.started_at from ${compactResultsOf(sql, locationOfRow(sql))} r
  where w.pass_before_ms is not null and ${where} and ${isCurrent(sql)}
    and r.finished_at + ${clockCorrection(sql, 'r')} <= to_timestamp(w.pass_before_ms / 1000)
    and abs(coalesce(r.clock_offset_ms, 0) - coalesce(p.clock_offset_ms, 0)) < 1000
  order by r.started_at desc limit 1)`

/** `locations`: all of their monitors' locations, because a change at one matters for the others too. */
function loadBacklogs(sql: Sql, locations: readonly LocationRow[]) {
  const asked = eachLocation(sql, locations, {
    from_ms: ['float8', ({ monitor }) => slotBefore(monitor.late_since_ms ?? monitor.now_ms, monitor)],
    window_ms: ['float8', ({ monitor }) => decisionWindowMs(monitor.rules)],
  })
  const ofBacklog = sql`${isCurrent(sql)} and not ${isBackedOff(sql, 'r')} and r.probe_id = any(w.probe_ids)
    and r.started_at >= to_timestamp(w.from_ms / 1000)`
  return rowsFor(
    locations,
    () => sql<Placed[]>`
      with asked as (select * from ${asked}),
      keys as (
        select distinct w.monitor_id, k.* from (
          select customer_id, monitor_id, generation, from_ms, window_ms, array_agg(probe_id) as probe_ids
          from asked group by customer_id, monitor_id, generation, from_ms, window_ms) w
        cross join lateral (${backlogKeys(sql, monitorOfRow(sql), ofBacklog, sql`w.window_ms`)}) k)
      select w.place, ${testColumns(sql)} from asked w join keys k using (monitor_id, probe_id)
      cross join lateral ${newestThatRan(sql, 2, sql`r.started_at = k.started_at and ${inBacklog(sql)}`)} r
      ${joinCorrection(sql)}`,
  )
}

/** When each location's newest passing test of this target started, of those before `beforeMsOf`. */
export function loadPasses(
  sql: Sql,
  locations: readonly LocationRow[],
  beforeMsOf: (location: LocationRow) => number | null,
) {
  const clockOffset = clockCorrection(sql, 'p')
  const passed = sql`${isCurrent(sql)} and ${isPassed(sql, 'r')}
    and r.started_at < coalesce(to_timestamp(w.before_ms / 1000) - ${clockOffset}, 'infinity')`
  return rowsFor(
    locations,
    () => sql<{ place: number; started_ms: number }[]>`
      select w.place, pass.started_at + ${clockOffset} as started_ms
      from ${eachLocation(sql, locations, { before_ms: ['float8', beforeMsOf] })}
      join probes p on p.id = w.probe_id
      cross join lateral ${newestResult(sql, locationOfRow(sql), passed)} pass`,
  )
}

const slotBefore = (atMs: number, { rules }: ClaimedMonitor): number => atMs - (rules.period_s + 300) * 1000

const keyOf = ({ customer_id, monitor_id, probe_id, monitor }: LocationRow) => ({
  customer_id,
  monitor_id,
  probe_id,
  monitor,
})

const eachLocation = <Row extends ReturnType<typeof keyOf>>(
  sql: Sql,
  locations: readonly Row[],
  more: Record<string, Column<Row>> = {},
): Part =>
  monitorTable(sql, locations, {
    probe_id: ['uuid', ({ probe_id }) => probe_id],
    generation: ['int', ({ monitor }) => monitor.target_generation],
    ...more,
  })

const locationOfRow = (sql: Sql) => ({ ...monitorOfRow(sql), probe_id: sql`w.probe_id` })

const isCurrent = (sql: Sql): Part => ofTarget(sql, sql`r`, sql`w.generation`)

/** Without the stages, which take most of the time to unpack a compact result. */
const storedColumns = (sql: Sql): Part => sql`id, job_id, cause, attempt, first_test_id, started_at,
  finished_at, ingested_at, clock_offset_ms, outcome, boot_id, started_uptime_ms, finished_uptime_ms, detail`

const newestThatRan = (sql: Sql, count: number | Part, where: Part): Part =>
  resultsOf(sql, locationOfRow(sql), sql`${isCurrent(sql)} and not ${isBackedOff(sql, 'r')} and ${where}`, {
    order: sql`started_at desc`,
    count,
    columns: storedColumns(sql),
  })

/**
 * Votes compare times from several probes, so each time is corrected by the probe's clock offset. An unknown
 * offset shows when a test is reported before it ended, or started before its job was created. That is
 * corrected too, because a confirmation dated in the future would exclude the votes of all other locations.
 */
export function testCorrection(sql: Sql): Part {
  const jobGiven = sql`case when r.job_id is not null then (
    select j.created_at from jobs j where j.customer_id = w.customer_id and j.id = r.job_id) end`
  return sql`greatest(
    least(${clockCorrection(sql, 'r')}, r.ingested_at - r.finished_at), ${jobGiven} - r.started_at)`
}

/** Looks up a test's job only once. */
const joinCorrection = (sql: Sql): Part =>
  sql`cross join lateral (select ${testCorrection(sql)} as correction offset 0) c`

function testColumns(sql: Sql): Part {
  return sql`r.id, r.cause, r.attempt, r.first_test_id, r.started_at + c.correction as started_ms,
    r.finished_at + c.correction as finished_ms, r.outcome, r.boot_id, r.started_uptime_ms,
    r.finished_uptime_ms, ${failedStage(sql)} as stage, detail->>'mx' as mx, (detail->>'port')::int as port,
    r.ingested_at as reported_ms, detail->>'login_skipped' as login_skipped,
    (detail->>'login_delay_s')::int as login_delay_s, detail->>'address' as address,
    detail ? 'short_timeout_s' as is_short, detail @> '{"network_ok": true}' as network_ok,
    detail->>'peer_check' as peer_check, detail->>'reason_code' as reason_code,
    detail->>'direction' as direction, detail->>'relay' as relay, detail->'mx_answer' as mx_answer,
    case when r.outcome in ('deferred', 'blocked') then coalesce(detail->>'server_words', '') else '' end
      as response`
}

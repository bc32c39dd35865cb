/** The tests that evaluations read, for many locations at once. */
import { passSufficesBeforeMs } from '../../core/evaluation/long-outage.ts'
import { decisionWindowMs } from '../../core/evaluation/replay.ts'
import type { TestFact } from '../../core/evaluation/verdict.ts'
import type { OwnChecks } from '../../core/fleet/fleet-proof.ts'
import type { OwnTest } from '../../core/fleet/probe-health.ts'
import { type Column, monitorOfRow, monitorTable, rowsFor } from '../db/batch.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { compactSince, newestResults, resultsOf } from '../history/result-rows.ts'
import { failedStage, isBackedOff, isPassed } from '../history/results.ts'
import { ofTarget } from '../monitors/monitor-columns.ts'
import { backlogKeys } from './backlog-tests.ts'
import type { ClaimedMonitor } from './evaluation.ts'
import type { LocationRow } from './locations.ts'

export type TestRow = Pick<
  TestFact,
  'id' | 'cause' | 'attempt' | 'first_test_id' | 'started_ms' | 'finished_ms'
> &
  Required<Pick<TestFact, 'login_skipped' | 'login_delay_s' | 'reported_ms'>> &
  OwnChecks &
  OwnTest & {
    /** Set if the result names the port itself. */
    port: number | null
    address: string | null
    is_short: boolean
    response: string
  }
type Placed = TestRow & { place: number }

/** The uncertainty of a probe's measured clock offset. */
const clockMarginS = 10
const newestCount = 5
const sinceCountMax = 60

/**
 * Loads each location's five newest tests, and up to 60 since one interval before `sinceMsOf`, newest first.
 * If failures were reported late, also loads the backlog since then. Of the logins skipped during a backoff,
 * only the newest is read, so that they do not crowd out real tests. In a confirmation, the tests end at the
 * last pass before it, which saves two thirds of them when thousands fail at once.
 *
 * The index has the times as reported. After a fast clock is fixed, old tests look newest for a while, so
 * those in the future do not count towards the five.
 */
export async function loadTests(
  sql: Sql,
  locations: readonly LocationRow[],
  sinceMsOf: (monitor: ClaimedMonitor) => number,
): Promise<(location: LocationRow) => TestRow[]> {
  const clockOffset = clockCorrection(sql, 'p')
  const probeNow = sql`now() - ${clockOffset} + ${clockMarginS} * interval '1 second'`
  const lag = sql`greatest(${clockOffset}, interval '0')`
  const from = sql`least(to_timestamp(w.from_ms / 1000) - ${lag}, ${probeNow})`
  const asked = eachLocation(sql, locations, {
    from_ms: ['float8', ({ monitor }) => slotBefore(sinceMsOf(monitor), monitor)],
    // A round trip never logs in, so it has no skipped login to look for.
    kind: ['text', ({ monitor }) => monitor.kind],
    count: ['int', ({ monitor }) => (Number.isFinite(sinceMsOf(monitor)) ? sinceCountMax : newestCount)],
    pass_before_ms: [
      'float8',
      ({ monitor }) =>
        passSufficesBeforeMs(monitor.state) === sinceMsOf(monitor) ? sinceMsOf(monitor) : null,
    ],
  })
  const missing = sql`case when pass.started_at is null
    then ${newestCount}::int - (select count(*) from since where started_at <= ${probeNow}) end`
  const isSince = sql`r.started_at >= coalesce(pass.started_at, ${from})`
  const older = sql`r.started_at <= ${probeNow}
    and r.started_at < (select coalesce(min(started_at), 'infinity') from since)`
  const recentOf = await rowsFor(
    locations,
    () => sql<Placed[]>`
      select w.place, ${testColumns(sql)} from ${asked}
      join probes p on p.id = w.probe_id
      left join lateral ${lastCompactPass(sql, from)} pass on true
      cross join lateral (
        with since as materialized ${newestThatRan(sql, sql`w.count`, isSince)},
        ran as materialized (
          select * from since union all ${newestThatRan(sql, sql`greatest(0, ${missing})`, older)})
        select * from ran
        union all (
          select ${storedColumns(sql)} from full_results r
          where w.kind <> 'roundtrip'
            and r.customer_id = w.customer_id and r.monitor_id = w.monitor_id and r.probe_id = w.probe_id
            and r.started_at > (select coalesce(max(started_at), '-infinity') from ran)
            and ${isCurrent(sql)} and ${isBackedOff(sql, 'r')}
          order by started_at desc limit 1)) r`,
  )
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

/** After the probe's clock was stepped, reported times are out of order, so the offset must be unchanged. */
const lastCompactPass = (sql: Sql, from: Part): Part => sql`(
  select r.started_at from ${compactSince(sql, locationOfRow(sql), from)} r
  where w.pass_before_ms is not null and ${isCurrent(sql)}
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
      cross join lateral ${newestThatRan(sql, 2, sql`r.started_at = k.started_at`)} r`,
  )
}

/** When each location's newest passing test of this target started. */
export function loadPasses(sql: Sql, locations: readonly LocationRow[]) {
  const passed = sql`${isCurrent(sql)} and ${isPassed(sql, 'r')}`
  return rowsFor(
    locations,
    () => sql<{ place: number; started_ms: number }[]>`
      select w.place, pass.started_at + ${clockCorrection(sql, 'p')} as started_ms
      from ${eachLocation(sql, locations)}
      join probes p on p.id = w.probe_id
      cross join lateral ${newestResults(sql, locationOfRow(sql), 1, passed)} pass`,
  )
}

const slotBefore = (atMs: number, { rules }: ClaimedMonitor): number => atMs - (rules.period_s + 300) * 1000

const eachLocation = (
  sql: Sql,
  locations: readonly LocationRow[],
  more: Record<string, Column<LocationRow>> = {},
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

function testColumns(sql: Sql): Part {
  const correction = testCorrection(sql)
  return sql`r.id, r.cause, r.attempt, r.first_test_id, r.started_at + ${correction} as started_ms,
    r.finished_at + ${correction} as finished_ms, r.outcome, r.boot_id, r.started_uptime_ms,
    r.finished_uptime_ms, ${failedStage(sql)} as stage, detail->>'mx' as mx, (detail->>'port')::int as port,
    r.ingested_at as reported_ms, detail->>'login_skipped' as login_skipped,
    (detail->>'login_delay_s')::int as login_delay_s, detail->>'address' as address,
    detail ? 'short_timeout_s' as is_short, detail @> '{"network_ok": true}' as network_ok,
    detail->>'peer_check' as peer_check, detail->>'reason_code' as reason_code,
    detail->>'direction' as direction,
    case when r.outcome in ('deferred', 'blocked') then coalesce(detail->>'server_words', '') else '' end
      as response`
}

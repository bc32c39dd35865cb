/**
 * Loads the inputs of evaluations: each location's tests, and evidence that their probes are healthy. The
 * number of statements does not depend on the number of monitors, and neither does any monitor's evidence.
 */

import { followUpTimes } from '../../../common/follow-up.ts'
import { sendsMail, setupOf } from '../../../common/monitor-types/kinds.ts'
import type { Evidence, LocationEvidence } from '../../core/evaluation/evidence.ts'
import { deferralOf, relayingOf } from '../../core/evaluation/greylisting.ts'
import { testsNeededSinceMs, troubleSinceMs } from '../../core/evaluation/needed-tests.ts'
import { failsWidely } from '../../core/evaluation/self-checks/fails-widely.ts'
import { type FailedTestContext, probeRecordOf } from '../../core/evaluation/self-checks/record.ts'
import { readSteps } from '../../core/evaluation/self-checks/table.ts'
import { mayBeBlock } from '../../core/evaluation/substitutes.ts'
import { isPass, type TestFact, verdictOf } from '../../core/evaluation/verdict.ts'
import { countFor } from '../../core/fleet/system-counts.ts'
import { isRefusal } from '../../core/fleet/trial-states.ts'
import { monitorTable, rowsFor } from '../db/batch.ts'
import { clockCorrection, runningSince } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import { loadDeferred } from '../monitors/failed-attempts.ts'
import type { ClaimedMonitor } from './evaluation.ts'
import { type LocationRow, loadLocations, loadPools } from './locations.ts'
import { readOtherTests } from './self-checks.ts'
import { loadServiceFailures } from './service-failures.ts'
import { loadPasses, loadTests, type TestRow } from './tests.ts'

type Options = { withoutReferences?: boolean; testsSinceMs?: number }

export type WithEvidence = { monitor: ClaimedMonitor; evidence: Evidence }

/** Loads everything needed to compute the votes for these monitors. */
export async function loadEvidence(
  sql: Sql,
  monitors: readonly ClaimedMonitor[],
  { withoutReferences = false, testsSinceMs = Number.POSITIVE_INFINITY }: Options = {},
): Promise<WithEvidence[]> {
  const [locationsOf, overdueOf, deferredOf, observing_since_ms] = await Promise.all([
    loadLocations(sql, monitors),
    loadOverdue(sql, monitors),
    loadDeferred(sql, monitors),
    observingSince(sql),
  ])
  const locations = monitors.flatMap(locationsOf)
  const sinceMsOf = ({ state, rules, now_ms, late_since_ms }: ClaimedMonitor) =>
    Math.min(testsSinceMs, testsNeededSinceMs(state, rules, now_ms), late_since_ms ?? testsSinceMs)
  const rowsOf = await loadTests(sql, locations, sinceMsOf)
  const lastPassOf = (location: LocationRow) => rowsOf(location).find(({ outcome }) => isPass(outcome))
  const otherTestsOf = await readOtherTests(
    sql,
    locations.map((location) => ({
      probe_id: location.probe_id,
      tests: rowsOf(location),
      relayedTo:
        location.relay !== null && location.monitor.port === 25 ? location.monitor.target_domain : null,
    })),
  )
  const facts = new Map(
    locations.map((location) => {
      const { monitor, probe_id } = location
      const { state, rules, now_ms: nowMs, kind, target, port, target_domain: domain } = monitor
      const trouble_since_ms = troubleSinceMs(state, rules, { nowMs, sinceMs: sinceMsOf(monitor) })
      const { customer_id, counts_by_customer: counts, monitors_held } = location
      const contradicted = countFor(customer_id, location.contradicted, counts.contradicted)
      const around = {
        record: {
          ...probeRecordOf(otherTestsOf(probe_id, rowsOf(location)), location),
          fails_widely: failsWidely({ contradicted, monitors_held }),
        },
        monitor: { kind, target, port, domain, trouble_since_ms },
      }
      return [location, rowsOf(location).map((row) => factOf(row, around))]
    }),
  )
  const testsOf = (location: LocationRow) => facts.get(location) ?? []
  const needsPasses = (monitor: ClaimedMonitor) =>
    locationsOf(monitor).some((one) => testsOf(one).some((test) => mayAbstain(test, one)))
  const joinedMsOf = (location: LocationRow, olderMs?: number) => {
    const passesMs = rowsOf(location).flatMap(({ outcome, started_ms }) =>
      isPass(outcome) ? started_ms : [],
    )
    return firstHoldingMs(location, [...passesMs, location.monitor.joined[location.probe_id], olderMs])
  }
  // Whether such a test was a trial depends on what came before it.
  const mayBeTrial = (location: LocationRow) =>
    (rowsOf(location).at(-1)?.started_ms ?? Number.POSITIVE_INFINITY) <
    (joinedMsOf(location) ?? Number.POSITIVE_INFINITY)
  const needsPool = (monitor: ClaimedMonitor) => {
    const [first, ...others] = locationsOf(monitor)
    const isAloneAndRejected = first && others.length === 0 && testsOf(first).slice(0, 1).some(mayBeBlock)
    return isAloneAndRejected || locationsOf(monitor).some(({ lost }) => lost)
  }
  const needsServices = (monitor: ClaimedMonitor) =>
    monitor.decision !== 'down' && locationsOf(monitor).some((one) => testsOf(one)[0]?.behind_relay)
  const withPasses = new Set(monitors.filter(needsPasses).flatMap(locationsOf))
  const [olderPassesOf, poolOf, servicesOf] = await Promise.all([
    loadPasses(
      sql,
      locations.filter((one) => mayBeTrial(one) || (withPasses.has(one) && lastPassOf(one) === undefined)),
      (location) => (lastPassOf(location) ? (rowsOf(location).at(-1)?.started_ms ?? null) : null),
    ),
    loadPools(sql, monitors.filter(needsPool), locationsOf),
    loadServiceFailures(sql, monitors.filter(needsServices)),
  ])
  const passedMsOf = (location: LocationRow) =>
    withPasses.has(location) ? (lastPassOf(location) ?? olderPassesOf(location)[0])?.started_ms : undefined
  const deferredMsOf = ({ monitor, probe_id }: LocationRow) => {
    const found = deferredOf(monitor).find((one) => one.probe_id === probe_id)
    return found && { deferred_ms: found.started_ms }
  }
  const evidenceOf = (location: LocationRow): LocationEvidence => ({
    ...factsOfProbe(location),
    tests: testsOf(location),
    overdue: overdueOf(location.monitor)
      .filter(({ probe_id }) => probe_id === location.probe_id)
      .map(({ test_id, started_ms }) => ({ test_id, started_ms })),
    ...deferredMsOf(location),
    passed_ms: passedMsOf(location) ?? null,
    joined_ms: joinedMsOf(location, olderPassesOf(location)[0]?.started_ms),
    ...(isRefusal(location.monitor.trials[location.probe_id]) && { is_refused: true }),
  })
  return monitors.map((monitor) => ({
    monitor,
    evidence: {
      locations: locationsOf(monitor).map(evidenceOf),
      ...(withoutReferences && { without_references: true }),
      ...(setupOf(monitor.kind) === 'responder' && { has_responder: true }),
      ...(needsServices(monitor) && { service_failures: servicesOf(monitor) }),
      pool: poolOf(monitor),
      observing_since_ms,
      late_since_ms: monitor.late_since_ms,
    },
  }))
}

/**
 * The earliest of these passes that is from the probe's present host, and with its present return address.
 */
function firstHoldingMs(location: LocationRow, passesMs: (number | undefined)[]): number | null {
  const { host_since_ms, address_since_ms, monitor } = location
  const sinceMs = Math.max(host_since_ms ?? 0, (sendsMail(monitor.kind) && address_since_ms) || 0)
  const holding = passesMs.flatMap((atMs) => (atMs !== undefined && atMs >= sinceMs ? atMs : []))
  return holding.length === 0 ? null : Math.min(...holding)
}

function factsOfProbe(
  location: LocationRow,
): Omit<LocationEvidence, 'tests' | 'overdue' | 'passed_ms' | 'joined_ms'> {
  const { customer_id, region, asn, return_domain, relay, counts_by_customer: counts, rejected_by } = location
  return {
    probe_id: location.probe_id,
    region,
    domain: { region, asn, return_domain, ...(relay !== null && { relay }) },
    planned: location.planned,
    lost: location.lost,
    assigned_ms: location.assigned_ms,
    slot_started_ms: location.slot_started_ms,
    connected_ms: location.connected_ms,
    ...(location.only_reconnected && { only_reconnected: true }),
    address_since_ms: location.address_since_ms,
    monitors_held: location.monitors_held,
    ...(rejected_by > 0 && { rejected_by: countFor(customer_id, rejected_by, counts.rejected_by) }),
  }
}

function factOf(row: TestRow, { record, monitor }: Omit<FailedTestContext, 'test'>): TestFact {
  const { login_skipped, login_delay_s } = row
  // Built field by field, because this runs for every test of every evaluation.
  const test: TestFact = {
    id: row.id,
    cause: row.cause,
    attempt: row.attempt,
    first_test_id: row.first_test_id,
    started_ms: row.started_ms,
    finished_ms: row.finished_ms,
    outcome: row.outcome,
    stage: row.stage,
    reported_ms: row.reported_ms,
    steps: readSteps({ test: row, record, monitor }),
  }
  if (login_skipped || login_delay_s) Object.assign(test, { login_skipped, login_delay_s })
  if (row.is_short) test.followed_up = true
  Object.assign(test, deferralOf(row, row.response, monitor.target), relayingOf(row))
  return test
}

/** Whether the test abstains, now or if no self-check ever passes. Only then does the last pass matter. */
const mayAbstain = (test: TestFact, location: LocationRow): boolean => {
  const { rejected_by, monitors_held, monitor, probe_id } = location
  const joined_ms = firstHoldingMs(location, [monitor.joined[probe_id]])
  const context = { rejected_by, monitors_held, joined_ms, passed_ms: null }
  return (
    Boolean(test.login_delay_s) || verdictOf(test, context, Number.POSITIVE_INFINITY).verdict === 'abstain'
  )
}

/** Messages reported as overdue. Start times are clock-corrected, and capped at the latest possible. */
function loadOverdue(sql: Sql, monitors: readonly ClaimedMonitor[]) {
  const clockOffset = clockCorrection(sql, 'p')
  const asked = monitorTable(sql, monitors, {
    overdue_s: [
      'float8',
      ({ rules }) => Math.min(rules.slow_s, followUpTimes(rules)?.overdueS ?? rules.slow_s),
    ],
    timeout_s: ['int', ({ rules }) => rules.timeout_s],
  })
  return rowsFor(
    monitors,
    () => sql<{ place: number; probe_id: string; test_id: string; started_ms: number }[]>`
      select w.place, o.probe_id, o.test_id,
        least(o.started_at + ${clockOffset}, o.ingested_at - w.overdue_s * interval '1 second') as started_ms
      from ${asked}
      cross join lateral (
        select * from overdues where customer_id = w.customer_id and monitor_id = w.monitor_id offset 0) o
      join probes p on p.id = o.probe_id
      where least(o.at + ${clockOffset}, o.ingested_at) > now() - (w.timeout_s + 60) * interval '1 second'`,
  )
}

async function observingSince(sql: Sql): Promise<number> {
  const [row] = await sql<{ since: number }[]>`select ${runningSince(sql)} as since`
  return row?.since ?? 0
}

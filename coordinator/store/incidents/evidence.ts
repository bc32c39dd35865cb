/** Loads the inputs of an evaluation: each location's tests, and evidence that their probes are healthy. */
import { followUpTimes } from '../../../common/follow-up.ts'
import { canRun, type KnownAbilities } from '../../../common/wire/abilities.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import { knowsPlan } from '../../../common/wire/knows.ts'
import { mailSystemOf } from '../../core/evaluation/contradiction.ts'
import type { Evidence, LocationEvidence } from '../../core/evaluation/evidence.ts'
import type { FailureDomain } from '../../core/evaluation/failure-domain.ts'
import { mayBeGreylisted } from '../../core/evaluation/greylisting.ts'
import { type TestFact, verdictOf } from '../../core/evaluation/verdict.ts'
import { type OwnTest, seemsOwnFault, withoutOlderIncidents } from '../../core/fleet/probe-health.ts'
import { healthOf } from '../../core/fleet/service-health.ts'
import { type CountsByCustomer, countFor } from '../../core/fleet/system-counts.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { readProbeRecords } from '../fleet/health-evidence.ts'
import { isConnected, isDrained, isLost, knownAbilitiesOf, relayOf } from '../fleet/probes.ts'
import { newestResults } from '../history/result-rows.ts'
import { failedStage, isBackedOff, isPassed } from '../history/results.ts'
import { ofTarget } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'
import { backlogKeys } from './backlog-tests.ts'
import type { ClaimedMonitor } from './evaluation.ts'
import { readUnanswered } from './unanswered.ts'

type LocationRow = Pick<
  Tables['probes'],
  'region' | 'asn' | 'contradicted' | 'rejected_by' | 'monitors_held'
> &
  Narrowed<Tables['probes'], { counts_by_customer: CountsByCustomer }> & {
    probe_id: string
    return_domain: string
    relay: string | null
    planned: boolean
    lost: boolean
    assigned_ms: number
    slot_started_ms: number | null
    connected_ms: number | null
    address_since_ms: number | null
    inbox_ok: boolean
  }

/** Loads everything needed to compute the votes for this monitor. */
export async function loadEvidence(
  sql: Sql,
  monitor: ClaimedMonitor,
  {
    withoutReferences = false,
    returnDomains = [] as readonly string[],
    testsSinceMs = Number.POSITIVE_INFINITY,
  } = {},
): Promise<Evidence> {
  const { state } = monitor
  const substitutes = Object.values(state.suspicion?.substitutes ?? {})
  const rows = await loadLocations(sql, monitor, substitutes)
  const probeIds = rows.map((row) => row.probe_id)
  const sinceMs = Math.min(
    testsSinceMs,
    state.suspicion?.since_ms ?? Number.POSITIVE_INFINITY,
    state.incident?.since_ms ?? Number.POSITIVE_INFINITY,
    monitor.late_since_ms ?? Number.POSITIVE_INFINITY,
  )
  const tests = await loadTests(sql, monitor, rows, { sinceMs, withoutReferences })
  const overdue = await loadOverdue(sql, monitor)
  const testsOf = (probeId: string) =>
    tests.filter(({ probe_id }) => probe_id === probeId).map(({ probe_id: _, ...test }): TestFact => test)
  const locations = tests.some(({ outcome }) => outcome === 'timeout')
    ? probeIds.map((probe_id) => ({ monitor_id: monitor.monitor_id, probe_id }))
    : []
  const unanswered = (await readUnanswered(sql, locations, returnDomains)).map(({ probe_id }) => probe_id)
  const needsPasses = (row: LocationRow) =>
    unanswered.includes(row.probe_id) || testsOf(row.probe_id).some((test) => mayAbstain(test, row))
  const passes = rows.some(needsPasses) ? await loadPasses(sql, monitor, probeIds) : new Map<string, number>()
  const vantages = rows.map(
    ({
      asn,
      return_domain,
      relay,
      counts_by_customer: counts,
      rejected_by,
      inbox_ok: _,
      ...row
    }): LocationEvidence => ({
      ...row,
      contradicted: countFor(monitor.customer_id, row.contradicted, counts.contradicted),
      ...(rejected_by > 0
        ? { rejected_by: countFor(monitor.customer_id, rejected_by, counts.rejected_by) }
        : {}),
      domain: { region: row.region, asn, return_domain, ...(relay === null ? {} : { relay }) },
      tests: testsOf(row.probe_id),
      overdue: overdue
        .filter((late) => late.probe_id === row.probe_id)
        .map(({ test_id, started_ms }) => ({ test_id, started_ms })),
      passed_ms: passes.get(row.probe_id) ?? null,
      ...(unanswered.includes(row.probe_id) && { unanswered: true }),
    }),
  )
  const isAloneAndRejected = vantages.length === 1 && vantages[0]?.tests[0]?.outcome === 'blocked'
  const needsPool = isAloneAndRejected || vantages.some((location) => location.lost)
  return {
    locations: vantages,
    ...(withoutReferences ? { without_references: true } : {}),
    pool: needsPool ? await loadPool(sql, monitor, probeIds) : [],
    observing_since_ms: await observingSince(sql),
    late_since_ms: monitor.late_since_ms,
  }
}

/** Messages reported as overdue. Start times are clock-corrected, and capped at the latest possible. */
function loadOverdue(
  sql: Sql,
  { customer_id, monitor_id, rules }: ClaimedMonitor,
): Promise<{ probe_id: string; test_id: string; started_ms: number }[]> {
  const clockOffset = clockCorrection(sql, 'p')
  const overdueS = Math.min(rules.slow_s, followUpTimes(rules)?.overdueS ?? rules.slow_s)
  return sql<(Pick<Tables['overdues'], 'probe_id' | 'test_id'> & { started_ms: number })[]>`
    select o.probe_id, o.test_id,
      least(o.started_at + ${clockOffset}, o.ingested_at - ${overdueS} * interval '1 second') as started_ms
    from overdues o
    join probes p on p.id = o.probe_id
    where o.customer_id = ${customer_id} and o.monitor_id = ${monitor_id}
      and least(o.at + ${clockOffset}, o.ingested_at) > now() - ${rules.timeout_s + 60} * interval '1 second'`
}

function loadLocations(
  sql: Sql,
  { customer_id, monitor_id }: ClaimedMonitor,
  substitutes: string[],
): Promise<LocationRow[]> {
  const nowMs = sql`extract(epoch from clock_timestamp()) * 1000`
  const clockOffsetMs = sql`coalesce(p.clock_offset_ms, 0)`
  const firstStartMs = sql`(a.epoch_ms + a.phase_ms)`
  const periodMs = sql`((a.plan->>'period_s')::int * 1000)`
  return sql<LocationRow[]>`
    select p.id as probe_id, p.region, p.asn, split_part(p.return_address, '@', 2) as return_domain,
      ${relayOf(sql)} as relay, a.id is not null as planned, ${isLost(sql)} as lost,
      -- A pending reassignment counts as made now, because no test has run under it yet.
      case when a.generation >= m.generation then a.assigned_at else now() end as assigned_ms,
      case when slot.number >= a.first_slot
        then to_timestamp((${firstStartMs} + ${periodMs} * slot.number + ${clockOffsetMs}) / 1000.0)
      end as slot_started_ms,
      p.connected_at as connected_ms, p.return_address_since as address_since_ms, p.contradicted,
      p.rejected_by, p.counts_by_customer, p.monitors_held,
      coalesce((p.health->>'inbox_ok')::boolean, true) as inbox_ok
    from probes p
    left join assignments a on a.probe_id = p.id and a.customer_id = ${customer_id}
      and a.monitor_id = ${monitor_id} and a.last_slot is null and a.withdrawn_at is null
    left join monitors m on m.customer_id = a.customer_id and m.id = a.monitor_id
    -- A probe starts scheduled tests by its own wall clock.
    cross join lateral (
      select floor((${nowMs} - ${clockOffsetMs} - ${firstStartMs}) / ${periodMs}) as number) as slot
    where a.id is not null or p.id = any(${substitutes}::uuid[])
    order by p.region, p.id`
}

/** The uncertainty of a probe's measured clock offset. */
const clockMarginS = 10

type TestRow = Omit<TestFact, 'doubted' | 'proved' | 'proved_since'> &
  Required<Pick<TestFact, 'login_skipped' | 'login_delay_s' | 'reported_ms'>> &
  OwnTest & {
    probe_id: string
    port: number | null
    address: string | null
    is_short: boolean
    is_network_ok: boolean
    response: string
  }

/**
 * Loads each location's five newest tests, and up to 60 since one interval before the confirmation began. If
 * failures were reported late, also loads the backlog since then. Of the logins skipped during a backoff,
 * only the newest is read, so that they do not crowd out real tests.
 *
 * Votes compare times from several probes, so each time is corrected by the probe's clock offset. An unknown
 * offset shows when a test is reported before it ended, or started before its job was created. That is
 * corrected too, because a confirmation dated in the future would exclude the votes of all other locations.
 *
 * The index has the times as reported. After a fast clock is fixed, old tests look newest for a while, so the
 * five newest that are not in the future are read as well.
 */
async function loadTests(
  sql: Sql,
  monitor: ClaimedMonitor,
  locations: readonly LocationRow[],
  { sinceMs, withoutReferences }: { sinceMs: number; withoutReferences: boolean },
): Promise<(TestFact & { probe_id: string })[]> {
  const { customer_id, monitor_id, target_domain, port, target_generation, rules, late_since_ms } = monitor
  const probeIds = locations.map(({ probe_id }) => probe_id)
  const jobGiven = sql`(
    select j.created_at from jobs j
    where j.customer_id = r.customer_id and j.id = r.job_id)`
  const correction = sql`greatest(
    least(${clockCorrection(sql, 'r')}, ingested_at - finished_at), ${jobGiven} - started_at)`
  const correctedTime = (column: string) =>
    sql`${sql(column)} + ${correction} as ${sql(column.replace('_at', '_ms'))}`
  const columns = sql`probe_id, id, cause, attempt, first_test_id, ${correctedTime('started_at')},
    ${correctedTime('finished_at')}, outcome, boot_id, started_uptime_ms, finished_uptime_ms,
    ${failedStage(sql)} as stage, detail->>'mx' as mx, coalesce((detail->>'port')::int, ${port}::int) as port,
    ingested_at as reported_ms, detail->>'login_skipped' as login_skipped,
    (detail->>'login_delay_s')::int as login_delay_s, detail->>'address' as address,
    detail ? 'short_timeout_s' as is_short, detail @> '{"network_ok": true}' as is_network_ok,
    case when outcome in ('deferred', 'blocked') then coalesce(detail->>'server_words', '') else '' end
      as response`
  const current = ofTarget(sql, sql`r`, sql`${target_generation}`)
  const location = { customer_id, monitor_id, probe_id: sql`v.probe_id` }
  const ran = sql`not ${isBackedOff(sql, 'r')}`
  const newest = (count: number, since: Part) =>
    sql`(select ${columns} from ${newestResults(sql, location, count, sql`${current} and ${since}`)} r)`
  const clockOffset = clockCorrection(sql, 'p')
  const probeNow = sql`now() - ${clockOffset} + ${clockMarginS} * interval '1 second'`
  const slotBefore = (atMs: number) =>
    sql`${atMs}::timestamptz - ${rules.period_s + 300} * interval '1 second'`
  const asked = sql`${slotBefore(sinceMs)} - greatest(${clockOffset}, interval '0')`
  const ofBacklog = (fromMs: number) =>
    sql`${current} and r.probe_id = any(${probeIds}::uuid[]) and r.started_at >= ${slotBefore(fromMs)}`
  const backlog =
    late_since_ms === null
      ? sql``
      : sql`union
        select t.* from (${backlogKeys(sql, monitor, sql`${ofBacklog(late_since_ms)} and ${ran}`, rules)}) v
        cross join lateral (${newest(2, sql`r.started_at = v.started_at`)}) t`
  const rows = await sql<TestRow[]>`
    select t.*
    from unnest(${probeIds}::uuid[]) as v (probe_id)
    join probes p on p.id = v.probe_id
    cross join lateral (
      ${newest(1, sql`true`)}
      union ${newest(5, ran)}
      union ${newest(5, sql`${ran} and r.started_at <= ${probeNow}`)}
      union ${newest(60, sql`${ran} and r.started_at >= ${asked}`)}) as t
    ${backlog}
    order by started_ms desc, id desc`
  const recordOf = await readProbeRecords(sql, rows)
  const troubleSinceMs = Math.min(sinceMs, monitor.now_ms - rules.timeout_s * 1000) - rules.period_s * 1000
  return rows.map((row) => {
    const { boot_id: _, started_uptime_ms: __, finished_uptime_ms: ___, mx, response, ...reported } = row
    const { port, address, is_short, is_network_ok, login_skipped, login_delay_s, reported_ms, ...test } =
      reported
    const target = { domain: target_domain, system: mailSystemOf(target_domain, mx ?? undefined), port }
    const record = withoutOlderIncidents(recordOf(row.probe_id), troubleSinceMs)
    const health = healthOf(row, record, { ...target, address })
    const inboxOk = locations.some(({ probe_id, inbox_ok }) => probe_id === row.probe_id && inbox_ok)
    const doubted =
      health.doubted || (withoutReferences && seemsOwnFault(row, health, record, target, inboxOk))
    const login = login_skipped || login_delay_s ? { login_skipped, login_delay_s } : {}
    return {
      ...test,
      ...health,
      doubted,
      ...login,
      ...(is_short && { followed_up: true as const }),
      ...(is_network_ok && { network_ok: true as const }),
      ...(mayBeGreylisted(test, response) && { maybe_greylisted: true as const }),
      ...(withoutReferences ? { reported_ms } : {}),
    }
  })
}

/** Whether the test abstains, now or if no self-check ever passes. Only then does the last pass matter. */
const mayAbstain = (test: TestFact, row: LocationRow): boolean =>
  Boolean(test.login_delay_s) ||
  verdictOf(test, { ...row, passed_ms: null }, Number.POSITIVE_INFINITY).verdict === 'abstain'

/** When each location's newest passing test of this target started. */
async function loadPasses(
  sql: Sql,
  { customer_id, monitor_id, target_generation }: ClaimedMonitor,
  probeIds: string[],
): Promise<Map<string, number>> {
  const location = { customer_id, monitor_id, probe_id: sql`v.probe_id` }
  const passed = sql`${ofTarget(sql, sql`r`, sql`${target_generation}`)} and ${isPassed(sql, 'r')}`
  const rows = await sql<{ probe_id: string; started_ms: number }[]>`
    select v.probe_id, pass.started_at + ${clockCorrection(sql, 'p')} as started_ms
    from unnest(${probeIds}::uuid[]) as v (probe_id)
    join probes p on p.id = v.probe_id
    cross join lateral ${newestResults(sql, location, 1, passed)} pass`
  return new Map(rows.map((row) => [row.probe_id, row.started_ms]))
}

/** Healthy, connected probes that could test the monitor but are not assigned to it, the best first. */
async function loadPool(
  sql: Sql,
  { customer_id, monitor_id }: ClaimedMonitor,
  probeIds: string[],
): Promise<Evidence['pool']> {
  const rows = await sql<
    ({ probe_id: string; version: string; abilities: KnownAbilities | null } & Pick<
      TestPlan,
      'kind' | 'target'
    > &
      FailureDomain)[]
  >`
    select p.id as probe_id, version, m.kind, m.target, ${knownAbilitiesOf(sql)} as abilities,
      ${relayOf(sql)} as relay, region, asn, split_part(return_address, '@', 2) as return_domain
    from probes p join monitors m on m.customer_id = ${customer_id} and m.id = ${monitor_id}
    where retired_at is null and ${isConnected(sql)}
      and (health->>'inbox_ok')::boolean and not p.id = any(${probeIds}::uuid[])
    order by ${isDrained(sql)}, (health->>'tests_running')::int nulls last, p.id limit 20`
  return rows
    .filter((probe) => knowsPlan(probe.version, probe) && canRun(probe.abilities, probe) === 'yes')
    .map(({ probe_id, region, asn, return_domain, relay }) => ({
      probe_id,
      domain: { region, asn, return_domain, ...(relay ? { relay } : {}) },
    }))
}

async function observingSince(sql: Sql): Promise<number> {
  // If no coordinator has a recent heartbeat, the database itself was down until now.
  const [row] = await sql<{ since: number }[]>`
    select coalesce(min(started_at), now()) as since from coordinators
    where seen_at > now() - interval '10 seconds'`
  return row?.since ?? 0
}

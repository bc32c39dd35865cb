/** Monitor settings, and their status for display. Evaluation is in ../incidents/evaluation.ts. */

import type { ResultDetail } from '../../../common/wire/results.ts'
import { type MonitorSettings, planSettings, settingNames } from '../../contract/monitors/monitor-settings.ts'
import { domainOfTarget, mailSystemOf } from '../../core/evaluation/contradiction.ts'
import { initialMonitorState, type Mode } from '../../core/evaluation/evaluate.ts'
import type { OpenIncident } from '../../core/evaluation/evidence.ts'
import type { FailureDomain } from '../../core/evaluation/failure-domain.ts'
import type { TestFact } from '../../core/evaluation/verdict.ts'
import type { OwnTest } from '../../core/fleet/probe-health.ts'
import { healthOf } from '../../core/fleet/service-health.ts'
import { type CountsByCustomer, countFor } from '../../core/fleet/system-counts.ts'
import type { CheckedRoute } from '../../core/monitors/mail-routes.ts'
import type { Maintenance } from '../../core/monitors/maintenance.ts'
import type { RelayLoad } from '../../core/quotas/relay-cap.ts'
import type { ReferenceSelfCheck } from '../../core/time-to-alert/time-to-alert.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { teamPolicyOf } from '../access/team.ts'
import { databaseNowMs } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import { linkDomains, unlinkDomain } from '../domains/links.ts'
import { type HealthRecord, readProbeRecords } from '../fleet/health-evidence.ts'
import { isLost, relayOf } from '../fleet/probes.ts'
import { listRelayLoads } from '../fleet/relay-caps.ts'
import { locationOf, newestResults } from '../history/result-rows.ts'
import { failedStage, isBackedOff, isPassed } from '../history/results.ts'
import { type Recovery, readRecovery } from '../incidents/customer-notified.ts'
import { readUnanswered } from '../incidents/unanswered.ts'
import { closeWarnings, observedWarnings } from '../warnings/warnings.ts'
import { routesOfMonitors } from './mail-routes.ts'
import { readMaintained, readMaintenanceOf } from './maintenance.ts'
import { findWorstFirst, type MonitorFilter, matches, type WorstFirstCursor } from './monitor-search.ts'
import { endPause, type MonitorKey, type Pause } from './pauses.ts'
import { deleteRouteCheck, insertRouteChecks } from './route-checks.ts'
import { leaveTarget } from './targets.ts'
import { newestSelfChecks, type StoredStep, stepsOfPolicies, stepsOfTeam } from './time-to-alert.ts'

/** One location's newest test, with the inputs of its verdict. */
export type LatestTest = {
  probe_id: string
  probe_name: string
  region: string
  domain: FailureDomain
  phase_ms: number
  /** The known offset of the probe's wall clock, by which it starts scheduled tests. */
  clock_offset_ms: number | null
  /** Retired, or silent for more than a minute. */
  lost: boolean
  /** Its probe is new enough for follow-up tests. */
  follows_up: boolean
  test: (TestFact & { maybe_ignored: boolean }) | null
  detail: ResultDetail | null
  rtt_ms: number | null
  passed_ms: number | null
  address_since_ms: number | null
  contradicted: number
  monitors_held: number
  selfChecks: ReferenceSelfCheck[]
}

export type MonitorRow = MonitorSettings & {
  id: string
  customer_id: string
  customer_name: string
  mail_system_name: string | null
  team_policy_id: string | null
  /** `team_policy_id`, or else that of the customer's service level. */
  effective_team_policy_id: string | null
  overdue_s: number | null
  generation: number
  created_at: number
  decision: string
  decision_reason: string
  decision_since: number
  incident_id: string | null
  /** While set, no alerts are sent. */
  maintenance: Maintenance | null
  pause: Pause | null
  resume_at: number | null
  recovery: Recovery | null
  latest: LatestTest[]
  /** The customer's load at each probe that has a relay. */
  relay_loads: RelayLoad[]
  /** The open warnings that the latest tests still show. */
  warnings: Warning[]
  routes: CheckedRoute[]
  /** The steps of its escalation policy, or else of the team's. Null if it has neither. */
  steps: StoredStep[] | null
  /** The database's clock when the row was read. */
  now_ms: number
}

type ResultColumns = Omit<TestFact, 'doubted' | 'proved' | 'proved_since'> & OwnTest & { port: number | null }
type LatestTestColumns = Omit<LatestTest, 'test' | 'domain' | 'selfChecks'> &
  FailureDomain & {
    monitor_id: string
    counts_by_customer: CountsByCustomer
    skipped_until_ms: number | null
  } & (ResultColumns | { [K in keyof ResultColumns]: null })
const hasResult = <T extends { id: string | null }>(row: T): row is Extract<T, { id: string }> =>
  row.id !== null

/** Newest first. */
export async function listMonitors(
  sql: Sql,
  whose: Whose,
  filter: MonitorFilter,
  paging: Paging,
): Promise<MonitorRow[]> {
  const maintained =
    filter.statuses === undefined ? { customer_ids: [], monitor_ids: [] } : await readMaintained(sql, whose)
  return withLatestTests(
    sql,
    await sql<BareMonitor[]>`
      ${bareMonitors(sql)} where ${ofCustomer(sql, whose, 'm.customer_id')}
        and ${olderThan(sql, paging, 'm.id')} and deleted_at is null
        and ${matches(sql, filter, maintained)}
      order by m.id desc limit ${paging.limit + 1}`,
  )
}

/** `next` is the cursor for the next page, or null on the last page. */
export async function listMonitorsWorstFirst(
  sql: Sql,
  whose: Whose,
  filter: MonitorFilter,
  paging: { after: WorstFirstCursor | undefined; limit: number },
): Promise<{ rows: MonitorRow[]; next: WorstFirstCursor | null }> {
  const found = await findWorstFirst(sql, whose, filter, paging)
  const page = found.slice(0, paging.limit)
  const ids = page.map(({ id }) => id)
  const rows = await findMonitors(sql, whose, ids)
  const next = found.length > page.length ? (page.at(-1) ?? null) : null
  return { rows, next }
}

/** In the order of `ids`. Monitors that do not exist are omitted. */
export async function findMonitors(sql: Sql, whose: Whose, ids: string[]): Promise<MonitorRow[]> {
  const rows = await sql<BareMonitor[]>`
    ${bareMonitors(sql)} where m.id = any(${ids}::uuid[]) and ${ofCustomer(sql, whose, 'm.customer_id')}
      and deleted_at is null`
  const places = new Map(ids.map((id, place) => [id, place]))
  return withLatestTests(
    sql,
    rows.toSorted((a, b) => (places.get(a.id) ?? 0) - (places.get(b.id) ?? 0)),
  )
}

export async function findMonitor(sql: Sql, whose: Whose, id: string): Promise<MonitorRow | undefined> {
  return (await findMonitors(sql, whose, [id]))[0]
}

/** The settings of `monitors m`. */
export const settingColumns = (sql: Sql) => sql(settingNames.map((name) => `m.${name}`))
/** Null if the follow-up tests of `monitors m` are off. */
export const overdueColumn = (sql: Sql) => sql`case when m.follow_up then m.overdue_s end as overdue_s`
/** The settings of `monitors m` that are sent to probes, where null values are dropped. */
export const planColumns = (sql: Sql) =>
  sql`${sql(planSettings.map((name) => `m.${name}`))}, ${overdueColumn(sql)}`

/**
 * The mail domain of a target: `domainOfTarget` of core/evaluation/contradiction.ts in SQL. A host name loses
 * its first label, unless it has at most two labels or is an IP address.
 */
export const domainOf = (sql: Sql, target: Part): Part => sql`lower(coalesce(
  split_part(${target}->>'address', '@', 2),
  regexp_replace(${target}->>'host', '^[^.:]*[^.:0-9][^.:]*\\.(?=[^.:]+\\.[^:]+$)', '')))`
export const targetDomain = (sql: Sql): Part => domainOf(sql, sql`m.target`)
/**
 * The port of the tested service, or null for monitors that send a message. A mailbox check's result names
 * the port itself if the mailbox access decided the outcome.
 */
export const servicePort = (sql: Sql, kind: Part, target: Part): Part =>
  sql`case when ${kind} not in ('roundtrip', 'mailbox') then (${target}->>'port')::int end`

/**
 * True if the result or job is for the target that has applied since `targetGeneration`. Old rows without a
 * generation count as the first.
 */
export const ofTarget = (sql: Sql, row: Part, targetGeneration: Part): Part =>
  sql`coalesce(${row}.generation, 1) >= ${targetGeneration}`

export type BareMonitor = Omit<
  MonitorRow,
  'latest' | 'maintenance' | 'recovery' | 'warnings' | 'routes' | 'steps' | 'relay_loads'
> & {
  open_incident: OpenIncident | null
}

const bareMonitors = (sql: Sql) => sql`
  select m.id, m.customer_id, (select name from customers where id = m.customer_id) as customer_name, (
      select name from mail_systems y
      where y.customer_id = m.customer_id and y.id = m.mail_system_id) as mail_system_name,
    ${settingColumns(sql)}, ${overdueColumn(sql)},
    generation, m.created_at, s.decision, s.decision_reason, s.decision_since,
    s.incident_id, s.state->'incident' as open_incident,
    m.team_policy_id, ${teamPolicyOf(sql)} as effective_team_policy_id,
    m.pause, m.resume_at, clock_timestamp() as now_ms
  from monitors m join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id`

/** Omits the per-location status, which takes ten more queries. */
export async function findBareMonitor(sql: Sql, whose: Whose, id: string): Promise<BareMonitor | undefined> {
  const [row] = await sql<BareMonitor[]>`
    ${bareMonitors(sql)} where m.id = ${id} and ${ofCustomer(sql, whose, 'm.customer_id')}`
  return row
}

/** Each location's newest test takes one index lookup, however many results there are. */
async function withLatestTests(sql: Sql, monitors: readonly BareMonitor[]): Promise<MonitorRow[]> {
  if (monitors.length === 0) return []
  const current = ofTarget(sql, sql`r`, sql`m.target_generation`)
  const newest = (where: Part) => newestResults(sql, locationOf(sql, 'm', 'p'), 1, where)
  const rows = await sql<LatestTestColumns[]>`
    select a.monitor_id, a.probe_id, a.phase_ms, p.name as probe_name, p.region, p.asn,
      ${relayOf(sql)} as relay, coalesce('follow_ups' = any(p.capabilities), false) as follows_up,
      split_part(p.return_address, '@', 2) as return_domain, p.retired_at is not null
      or ${isLost(sql)} as lost, p.clock_offset_ms, p.return_address_since as address_since_ms,
      p.contradicted, p.monitors_held, r.id, r.cause, r.attempt, r.first_test_id, r.started_at as started_ms,
      r.finished_at as finished_ms, r.outcome, r.rtt_ms, r.boot_id, r.started_uptime_ms, r.finished_uptime_ms,
      r.detail, ${failedStage(sql)} as stage, r.detail->>'mx' as mx, p.counts_by_customer,
      case when r.outcome = 'auth' then (
        select finished_at from ${newest(sql`true`)} b) end as skipped_until_ms,
      coalesce((r.detail->>'port')::int, ${servicePort(sql, sql`m.kind`, sql`m.target`)}) as port,
      case when r.outcome = 'deferred' then (
        select started_at from ${newest(sql`${current} and ${isPassed(sql, 'r')}`)} b) end as passed_ms
    from unnest(${monitors.map((row) => row.customer_id)}::uuid[],
      ${monitors.map((row) => row.id)}::uuid[]) as wanted (customer_id, id)
    join monitors m on m.customer_id = wanted.customer_id and m.id = wanted.id
    join assignments a on a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
      and a.last_slot is null
    join probes p on p.id = a.probe_id
    left join lateral ${newest(sql`not ${isBackedOff(sql, 'r')} and ${current}`)} r on true
    order by p.region, p.id`
  const byMonitor = Map.groupBy(rows, (row) => row.monitor_id)
  const recordOf = await readProbeRecords(sql, rows.filter(hasResult))
  // Before the first reply and during an outage, messages from all locations time out alike.
  const lostAlone = monitors
    .filter(({ decision }) => decision !== 'pending' && decision !== 'down')
    .flatMap(({ id }) => byMonitor.get(id)?.filter(({ outcome }) => outcome === 'timeout') ?? [])
  const ignored = new Set(await readUnanswered(sql, lostAlone, []))
  const maintenanceOf = await readMaintenanceOf(sql, monitors)
  const warnings = await observedWarnings(
    sql,
    monitors.map(({ id }) => id),
  )
  const routes = await routesOfMonitors(sql, monitors)
  const steps = await stepsOfPolicies(sql, monitors)
  const teamSteps = await stepsOfTeam(sql, monitors)
  const selfChecks = await newestSelfChecks(
    sql,
    rows.map(({ probe_id }) => probe_id),
  )
  const loads = await listRelayLoads(sql, [...new Set(monitors.map(({ customer_id }) => customer_id))])
  const recoveries = await Promise.all(
    monitors.map((monitor) =>
      readRecovery(sql, { ...monitor, monitor_id: monitor.id }, monitor.open_incident),
    ),
  )
  return monitors.map(({ open_incident: _, ...monitor }, index) => ({
    ...monitor,
    recovery: recoveries[index] ?? null,
    relay_loads: loads.filter(({ customer }) => customer.id === monitor.customer_id),
    maintenance: maintenanceOf(monitor),
    warnings: warnings.get(monitor.id) ?? [],
    routes: routes.get(monitor.id) ?? [],
    steps:
      steps.get(monitor.escalation_policy_id ?? '') ??
      teamSteps.get(monitor.effective_team_policy_id ?? '') ??
      null,
    latest: (byMonitor.get(monitor.id) ?? []).map((row) => ({
      ...latestTestOf(row, monitor, recordOf, ignored.has(row)),
      selfChecks: selfChecks.get(row.probe_id) ?? [],
    })),
  }))
}

function latestTestOf(
  row: LatestTestColumns,
  { target, customer_id }: Pick<BareMonitor, 'target' | 'customer_id'>,
  recordOf: (probeId: string) => HealthRecord,
  maybe_ignored: boolean,
): Omit<LatestTest, 'selfChecks'> {
  const {
    monitor_id: _,
    probe_id,
    probe_name,
    region,
    asn,
    return_domain,
    relay,
    phase_ms,
    clock_offset_ms,
    lost,
    follows_up,
    rtt_ms,
    detail,
    ...rest
  } = row
  const {
    passed_ms,
    address_since_ms,
    contradicted: all,
    counts_by_customer,
    monitors_held,
    skipped_until_ms,
    ...result
  } = rest
  const contradicted = countFor(customer_id, all, counts_by_customer.contradicted)
  const location = {
    probe_id,
    probe_name,
    region,
    domain: { region, asn, return_domain, ...(relay ? { relay } : {}) },
    phase_ms,
    clock_offset_ms,
    lost,
    follows_up,
  }
  const status = { ...location, rtt_ms, detail, passed_ms, address_since_ms, contradicted, monitors_held }
  if (!hasResult(result)) return { ...status, test: null }
  const { boot_id: __, started_uptime_ms: ___, finished_uptime_ms: ____, ...shown } = result
  const { mx, port, ...test } = shown
  const domain = domainOfTarget(target)
  const system = mailSystemOf(domain, mx ?? undefined)
  const health = healthOf(result, recordOf(probe_id), { domain, system, port })
  const login = {
    login_skipped: detail?.login_skipped ?? null,
    ...(skipped_until_ms ? { skipped_until_ms } : {}),
  }
  return { ...status, test: { ...test, ...health, ...login, maybe_ignored } }
}

/** Adds the monitors with their states, and marks them to be assigned. */
export async function insertMonitors(sql: Sql, monitors: (MonitorSettings & MonitorKey)[]): Promise<void> {
  if (monitors.length === 0) return
  const nowMs = await databaseNowMs(sql)
  const state = initialMonitorState(nowMs)
  // Settings that are left out get the defaults of their columns.
  const columns = sql`${sql(Object.keys(monitors[0] ?? {}))}`
  await sql`
    with added as (
      insert into monitors (epoch_at, ${columns})
      select ${nowMs}::timestamptz, ${columns}
      from jsonb_populate_recordset(null::monitors, ${sql.json(monitors)})
      returning customer_id, id)
    insert into monitor_states (customer_id, monitor_id, state, decision, decision_reason, decision_since)
    select customer_id, id, ${sql.json(state)}, ${state.decision}, ${state.reason}, ${state.decision_since_ms}
    from added`
  await insertRouteChecks(
    sql,
    monitors.filter(({ kind }) => kind === 'roundtrip'),
    nowMs,
  )
  await linkDomains(sql, monitors)
}

/**
 * Reads and locks the settings until the transaction ends, which serializes changes to one monitor. The key
 * is not locked, because an evaluation that opens an incident holds the state row and references the key.
 */
export async function lockMonitorForChange(
  sql: Sql,
  whose: Whose,
  id: string,
): Promise<(MonitorSettings & MonitorKey) | undefined> {
  const [monitor] = await sql<(MonitorSettings & MonitorKey)[]>`
    select m.id, m.customer_id, ${settingColumns(sql)} from monitors m
    where m.id = ${id} and ${ofCustomer(sql, whose, 'm.customer_id')} and deleted_at is null
    for no key update`
  return monitor
}

/** Like `lockMonitorForChange`, for all of a customer's monitors. */
export const lockMonitorsOfCustomer = (
  sql: Sql,
  customerId: string,
): Promise<(MonitorSettings & MonitorKey)[]> =>
  sql<(MonitorSettings & MonitorKey)[]>`
    select m.id, m.customer_id, ${settingColumns(sql)} from monitors m
    where m.customer_id = ${customerId} and deleted_at is null
    order by m.id for no key update`

/**
 * Writes all settings. `reassign`: a setting that probes need has changed, so a new generation of assignments
 * is due. `moved`: the target has changed, so results for the old one are disregarded
 * (flow/monitors/target.ts).
 */
export async function replaceMonitor(
  sql: Sql,
  { id, customer_id, ...settings }: MonitorSettings & MonitorKey,
  { reassign, moved }: { reassign: boolean; moved: boolean },
): Promise<void> {
  await sql`
    update monitors set ${sql(settings)}
      ${reassign ? sql`, generation = generation + 1, assign_at = now()` : sql``}
      ${moved ? sql`, target_generation = generation + 1` : sql``}
    where customer_id = ${customer_id} and id = ${id}`
  if (moved) {
    await leaveTarget(sql, { customer_id, monitor_id: id })
    await unlinkDomain(sql, id)
    await linkDomains(sql, [{ id, customer_id, ...settings }])
  }
  // The existing votes may lead to a different status under the new settings.
  await sql`
    update monitor_states set judge_at = least(judge_at, now())
    where customer_id = ${customer_id} and monitor_id = ${id}`
}

/** Without a state row the monitor is never evaluated again, even if results still arrive. */
export async function deleteMonitor(sql: Sql, customerId: string, id: string): Promise<void> {
  await deleteRouteCheck(sql, { customer_id: customerId, monitor_id: id })
  await unlinkDomain(sql, id)
  await closeWarnings(sql, { customer_id: customerId, monitor_id: id }, 'monitor_deleted')
  // Reports still cover its history, and need its last pause and its first passed test.
  await endPause(sql, { customer_id: customerId, id })
  await sql`
    with state as (
      delete from monitor_states where customer_id = ${customerId} and monitor_id = ${id}
      returning watched_since)
    update monitors set deleted_at = now(), assign_at = now(), generation = generation + 1,
      team_policy_id = null, was_watched_since = (select watched_since from state)
    where customer_id = ${customerId} and id = ${id}`
}

/** The customer's test addresses in one mail domain, which a responder there serves. The order is stable. */
export async function targetAddresses(sql: Sql, customerId: string, domain: string): Promise<string[]> {
  const rows = await sql<{ address: string }[]>`
    select distinct lower(target->>'address') as address from monitors
    where customer_id = ${customerId} and deleted_at is null and kind = 'roundtrip'
      and lower(split_part(target->>'address', '@', 2)) = ${domain}
    order by address limit 100`
  return rows.map((row) => row.address)
}

export async function assignedProbes(sql: Sql, customerId: string, monitorId: string): Promise<string[]> {
  const rows = await sql<{ probe_id: string }[]>`
    select probe_id from assignments a
    where customer_id = ${customerId} and monitor_id = ${monitorId} and withdrawn_at is null
      and last_slot is null
      and exists (select from probes where id = a.probe_id and retired_at is null)
    order by probe_id`
  return rows.map((row) => row.probe_id)
}

/** The names of the customer's monitors whose settings exceed what a service level allows. */
export async function monitorsBeyond(
  sql: Sql,
  customerId: string,
  granted: { period_min_s: number; open_period_min_s: number; vantages: number; modes: Mode[] },
): Promise<string[]> {
  const rows = await sql<{ name: string }[]>`
    select name from monitors
    where customer_id = ${customerId} and deleted_at is null
      and (period_s < ${granted.period_min_s} or open_period_s < ${granted.open_period_min_s}
        or vantages > ${granted.vantages} or mode <> all(${granted.modes}::text[]))
    order by name limit 20`
  return rows.map((row) => row.name)
}

/** Reads monitors with their status, for display. Evaluation is in ../incidents/evaluation.ts. */

import { mapInTurns } from '../../../common/in-turns.ts'
import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import type { MonitorIdentifiers } from '../../core/access/identifiers.ts'
import type { Labels } from '../../core/access/labels.ts'
import { isPass } from '../../core/evaluation/verdict.ts'
import type { Trial } from '../../core/fleet/trial-states.ts'
import type { FailedAttempt } from '../../core/monitors/current-failure.ts'
import type { CheckedRoute } from '../../core/monitors/mail-routes.ts'
import type { Maintenance } from '../../core/monitors/maintenance.ts'
import type { Holder } from '../../core/monitors/quotas/allowances.ts'
import type { RelayLoad } from '../../core/monitors/quotas/relay-cap.ts'
import type { SettingWarning } from '../../core/monitors/setting-warnings.ts'
import type { Level } from '../../core/monitors/settings/derive.ts'
import type { Wish } from '../../core/monitors/settings/wish.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { asSignedFor } from '../access/signatures.ts'
import { asCustomer, teamPolicyOf } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { readMonitors } from '../evaluation/evaluation.ts'
import { loadEvidence, type WithEvidence } from '../evaluation/evidence.ts'
import { trialsOf } from '../fleet/joining.ts'
import { listRelayLoads } from '../fleet/relay-caps.ts'
import type { Tables } from '../tables.ts'
import { observedWarnings } from '../warnings/rows.ts'
import { levelOfMonitor } from './derivation.ts'
import { failedAttemptsOf } from './failed-attempts.ts'
import { type LatestTest, latestTestOf, readLatestTests } from './latest-tests.ts'
import { routesOfMonitors } from './mail-routes.ts'
import { readMaintained, readMaintenanceOf } from './maintenance.ts'
import {
  failingRegions,
  forwardTag,
  groupName,
  identifierColumns,
  overdueColumn,
  settingColumns,
  systemName,
} from './monitor-columns.ts'
import {
  findWorstFirst,
  type MonitorFilter,
  matches,
  type WorstFirstCursor,
  type WorstFirstPaging,
} from './monitor-search.ts'
import type { Pause } from './pauses.ts'
import { type RunningTest, readRunningIds, reportedTestsOf } from './running-tests.ts'
import { newestSelfChecks, type StoredStep, stepsOfPolicies, stepsOfTeam } from './time-to-alert.ts'

export type MonitorRow = MonitorSettings &
  MonitorIdentifiers &
  Pick<
    Tables['monitors'],
    | 'id'
    | 'customer_id'
    | 'team_policy_id'
    | 'generation'
    | 'edit_generation'
    | 'edited_at'
    | 'created_at'
    | 'resume_at'
  > &
  Pick<
    Tables['monitor_states'],
    'decision' | 'decision_reason' | 'decision_since' | 'watched_since' | 'incident_id'
  > &
  Narrowed<Tables['monitors'], { pause: Pause | null }> & {
    wish: Wish
    level: Level
    wanted_period_s: number | null
    slowed_by: Holder | null
    trials: Trial[]
    /** Right after a request: what it has done to other monitors. */
    sharing?: SettingWarning[]
    customer_name: string
    customer_labels: Labels
    /** Its customer's. Null unless it is a forward. */
    forward_tag: string | null
    mail_system_name: string | null
    group: string
    /** `team_policy_id`, or else that of the customer's service level. */
    effective_team_policy_id: string | null
    overdue_s: number | null
    /** While set, no alerts are sent. */
    maintenance: Maintenance | null
    latest: LatestTest[]
    /** What an evaluation would read. Null if every location's newest test has passed. */
    evidence: WithEvidence | null
    relayed: boolean
    failed_attempts: FailedAttempt[]
    running_tests: RunningTest[]
    /** The start of the first failed test, while a failure is being confirmed. */
    suspected_ms: number | null
    failing_regions: string[]
    /** The customer's load at each probe that has a relay. */
    relay_loads: RelayLoad[]
    /** The open warnings that the latest tests still show. */
    warnings: Warning<'monitor'>[]
    routes: CheckedRoute[]
    /** The steps of its escalation policy, or else of the team's. Null if it has neither. */
    steps: StoredStep[] | null
    /** The database's clock when the row was read. */
    now_ms: number
  }

/** Newest first. */
export async function listMonitors(
  sql: Sql,
  whose: Whose,
  filter: MonitorFilter,
  paging: Paging,
): Promise<BareMonitor[]> {
  const maintained =
    filter.statuses === undefined ? { customer_ids: [], monitor_ids: [] } : await readMaintained(sql, whose)
  return sql<BareMonitor[]>`
      ${bareMonitors(sql, whose)} where ${ofCustomer(sql, whose, 'm.customer_id')}
        and ${olderThan(sql, paging, 'm.id')} and deleted_at is null
        and ${matches(sql, whose, filter, maintained)}
      order by m.id desc limit ${paging.limit + 1}`
}

/** `next` is the cursor for the next page, or null on the last page. */
export async function listMonitorsWorstFirst(
  sql: Sql,
  whose: Whose,
  filter: MonitorFilter,
  paging: WorstFirstPaging,
): Promise<{ rows: BareMonitor[]; next: WorstFirstCursor | null }> {
  const found = await findWorstFirst(sql, whose, filter, paging)
  const page = found.slice(0, paging.limit)
  const ids = page.map(({ id }) => id)
  const rows = await findBareMonitors(sql, whose, ids)
  const next = found.length > page.length ? (page.at(-1) ?? null) : null
  return { rows, next }
}

/** In the order of `ids`. Monitors that do not exist are omitted. */
export async function findMonitors(sql: Sql, whose: Whose, ids: string[]): Promise<MonitorRow[]> {
  return withLatestTests(sql, await findBareMonitors(sql, whose, ids))
}

export async function findBareMonitors(sql: Sql, whose: Whose, ids: string[]): Promise<BareMonitor[]> {
  const rows = await sql<BareMonitor[]>`
    ${bareMonitors(sql, whose)}
    where m.id = any(${ids}::uuid[]) and ${ofCustomer(sql, whose, 'm.customer_id')}
      and deleted_at is null`
  const places = new Map(ids.map((id, place) => [id, place]))
  return rows.toSorted((a, b) => (places.get(a.id) ?? 0) - (places.get(b.id) ?? 0))
}

export async function findMonitor(sql: Sql, whose: Whose, id: string): Promise<MonitorRow | undefined> {
  return (await findMonitors(sql, whose, [id]))[0]
}

export type BareMonitor = Omit<
  MonitorRow,
  'latest' | 'evidence' | 'maintenance' | 'warnings' | 'routes' | 'steps' | 'relay_loads' | 'running_tests'
> & { reported_tests: RunningTest[] }

const bareMonitors = (sql: Sql, whose: Whose) => sql`
  select m.id, m.customer_id, (select name from customers where id = m.customer_id) as customer_name,
    (select labels from customers where id = m.customer_id) as customer_labels,
    ${forwardTag(sql)} as forward_tag,
    ${systemName(sql)} as mail_system_name, ${groupName(sql)} as "group",
    ${settingColumns(sql)}, ${identifierColumns(sql)}, ${overdueColumn(sql)}, m.relayed,
    m.wish, ${levelOfMonitor(sql)} as level, m.wanted_period_s, m.slowed_by, ${trialsOf(sql)} as trials,
    greatest(m.edit_generation, m.target_generation) as edit_generation, m.edited_at,
    generation, m.created_at, s.decision, s.decision_since, s.watched_since, s.incident_id,
    case when s.decision = 'down'
      and (select flapping from incidents where customer_id = s.customer_id and id = s.incident_id)
      then 'flapping' else s.decision_reason end as decision_reason,
    m.team_policy_id, ${teamPolicyOf(sql)} as effective_team_policy_id,
    ${failedAttemptsOf(sql)} as failed_attempts, ${failingRegions(sql)} as failing_regions,
    ${reportedTestsOf(sql)} as reported_tests,
    case when s.decision = 'suspected' then (s.state#>>'{suspicion,since_ms}')::float8 end as suspected_ms,
    ${asSignedFor(sql, sql`m.pause`, whose === null)} as pause, m.resume_at, clock_timestamp() as now_ms
  from monitors m join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id`

/** Omits the per-location status, which takes ten more queries. */
export async function findBareMonitor(sql: Sql, whose: Whose, id: string): Promise<BareMonitor | undefined> {
  const [row] = await sql<BareMonitor[]>`
    ${bareMonitors(sql, whose)} where m.id = ${id} and ${ofCustomer(sql, whose, 'm.customer_id')}`
  return row
}

export async function withLatestTests(sql: Sql, monitors: readonly BareMonitor[]): Promise<MonitorRow[]> {
  if (monitors.length === 0) return []
  const rows = await readLatestTests(sql, monitors)
  const byMonitor = Map.groupBy(rows, (row) => row.monitor_id)
  const evidenceOf = await readEvidenceOf(
    sql,
    monitors.filter(({ id }) =>
      byMonitor.get(id)?.some(({ outcome }) => outcome !== null && !isPass(outcome)),
    ),
  )
  const teamSteps = await stepsOfTeam(sql, monitors)
  // Sent together. The two readings above change the transaction's rights, so nothing may run beside them.
  const [maintenanceOf, warnings, routes, steps, selfChecks, loads, running] = await Promise.all([
    readMaintenanceOf(sql, monitors),
    observedWarnings(
      sql,
      monitors.map(({ id }) => id),
    ),
    routesOfMonitors(sql, monitors),
    stepsOfPolicies(sql, monitors),
    newestSelfChecks(
      sql,
      rows.map(({ probe_id }) => probe_id),
    ),
    listRelayLoads(sql, [...new Set(monitors.map(({ customer_id }) => customer_id))]),
    readRunningIds(sql, monitors),
  ])
  return await mapInTurns(monitors, ({ reported_tests, ...monitor }) => ({
    ...monitor,
    running_tests: reported_tests.filter(({ id }) => running.has(id)),
    relay_loads: loads.filter(({ customer }) => customer.id === monitor.customer_id),
    maintenance: maintenanceOf(monitor),
    warnings: warnings.get(monitor.id) ?? [],
    routes: routes.get(monitor.id) ?? [],
    steps:
      steps.get(monitor.escalation_policy_id ?? '') ??
      teamSteps.get(monitor.effective_team_policy_id ?? '') ??
      null,
    evidence: evidenceOf.get(monitor.id) ?? null,
    latest: (byMonitor.get(monitor.id) ?? []).map((row) => ({
      ...latestTestOf(row, monitor),
      selfChecks: selfChecks.get(row.probe_id) ?? [],
    })),
  }))
}

/** Whether a failure counts depends on the probe's tests for other customers. Only that verdict is shown. */
async function readEvidenceOf(
  sql: Sql,
  monitors: readonly BareMonitor[],
): Promise<Map<string, WithEvidence>> {
  if (monitors.length === 0) return new Map()
  const keys = monitors.map(({ customer_id, id }) => ({ customer_id, monitor_id: id }))
  const loaded = await asCustomer(sql, '*', async () => loadEvidence(sql, await readMonitors(sql, keys)))
  return new Map(loaded.map((one) => [one.monitor.monitor_id, one]))
}

/** Loads what a review needs, for many monitors in a fixed number of statements. */

import { isService, sendsMail } from '../../../common/monitor-types/kinds.ts'
import { isForwardRefusal } from '../../../common/reason-codes.ts'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import type { EscalationPolicy } from '../../core/alerting/escalation.ts'
import type { AwaitedRootKey, MonitorState } from '../../core/evaluation/evidence.ts'
import { certificatesSeen } from '../../core/monitors/certificates.ts'
import type { FailingLocations } from '../../core/monitors/failing-locations.ts'
import type { Maintenance } from '../../core/monitors/maintenance.ts'
import { isMailArriving, type MonitorEvidence } from '../../core/warnings/evidence.ts'
import { faultKinds } from '../../core/warnings/kinds.ts'
import type { WarningSettings } from '../../core/warnings/notify.ts'
import { isOpen } from '../../core/warnings/reconcile.ts'
import { loadFeatureEvidence } from '../../features/stored.ts'
import { teamPolicyOf } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { leftMxOfMonitors } from '../domains/left-mx.ts'
import { domainsOfMonitors } from '../domains/links.ts'
import { locationOf, newestResult } from '../history/result-rows.ts'
import { isBackedOff } from '../history/results.ts'
import { offeredMailOfMonitors } from '../loss/rejections.ts'
import { lossOfMonitors } from '../loss/states.ts'
import { blocksOfMonitors } from '../monitors/blocks.ts'
import { listSharedRefusals } from '../monitors/forward-refusals.ts'
import { junkOfMonitors } from '../monitors/junk-returns.ts'
import { routesOfMonitors } from '../monitors/mail-routes.ts'
import { readMaintenanceOf } from '../monitors/maintenance.ts'
import { namedDomain, ofTarget } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'
import { pendingOfMonitors } from './pending.ts'
import type { OfMonitor } from './reviews.ts'
import { installationWarningsToReview } from './warnings.ts'

export type ReviewedPolicy = EscalationPolicy &
  Pick<Tables['escalation_policies'], 'escalate_warnings' | 'id' | 'customer_id' | keyof WarningSettings>

export type ReviewedMonitor = OfMonitor & {
  name: string
  domain: string | null
  customer_name: string
  now_ms: number
  maintenance: Maintenance | null
  /** The monitor's own policy, or else the team's. */
  policy: ReviewedPolicy | null
  /** Null if the monitor is paused or deleted. */
  evidence: MonitorEvidence | null
}

type Row = OfMonitor &
  Pick<Tables['monitors'], 'id' | 'name' | 'kind' | 'timeout_s'> & {
    customer_name: string
    policy: ReviewedMonitor['policy']
    domain: string | null
    target: MonitorTarget
    is_tested: boolean
    decision: string | null
    has_incident: boolean
    failing_locations: FailingLocations | null
    blocked: MonitorState['blocked']
    awaited_root_key: AwaitedRootKey | null
    now_ms: number
  }

export async function loadReviewedMonitors(sql: Sql, monitorIds: string[]): Promise<ReviewedMonitor[]> {
  const monitors = await sql<Row[]>`
    select m.customer_id, m.id, m.id as monitor_id, m.name, m.kind,
      m.deleted_at is null and m.pause is null as is_tested, s.decision, m.timeout_s, m.target,
      s.incident_id is not null as has_incident, s.failing_locations,
      coalesce(s.state->'blocked', '{}') as blocked, s.state->'awaited_root_key' as awaited_root_key,
      clock_timestamp() as now_ms, (
        select jsonb_build_object('id', id, 'customer_id', customer_id, 'warnings', warnings, 'steps', steps,
          'repeat', repeat, 'escalate_warnings', escalate_warnings,
          'severe_warnings_by_sms', severe_warnings_by_sms)
        from escalation_policies p
        where p.customer_id = case when m.escalation_policy_id is null then m.team_id else m.customer_id end
          and p.id = coalesce(m.escalation_policy_id, ${teamPolicyOf(sql)})) as policy,
      (select name from customers where id = m.customer_id) as customer_name, ${namedDomain(sql)} as domain
    from monitors m left join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
    where m.id = any(${monitorIds}::uuid[])
    order by m.id`
  const [tests, routes, blocks, junk, maintenanceOf, domains, losses, ofFeatures] = await Promise.all([
    latestTests(sql, monitorIds),
    routesOfMonitors(sql, monitors),
    blocksOfMonitors(sql, monitors),
    junkOfMonitors(sql, monitors),
    readMaintenanceOf(sql, monitors),
    domainsOfMonitors(sql, monitorIds),
    lossOfMonitors(sql, monitorIds),
    loadFeatureEvidence(sql, monitorIds),
  ])
  const tested = monitors.filter(({ is_tested }) => is_tested)
  // Comparing reads all refusals. It must be current where a customer might be warned, and only there.
  const mayWarnOfRefusal = [...tests.values()]
    .flat()
    .some(({ detail: { reason_code } }) => isForwardRefusal(reason_code) && reason_code !== 'mailbox_refused')
  const [pending, offered, troubled_probes, shared_refusals, leftMx] = await Promise.all([
    pendingOfMonitors(sql, tested.filter(isPending)),
    offeredMailOfMonitors(sql, tested.filter(isDeliveringMail)),
    tested.some(({ failing_locations }) => failing_locations !== null) ? listTroubledProbes(sql) : [],
    mayWarnOfRefusal ? listSharedRefusals(sql) : [],
    leftMxOfMonitors(
      sql,
      tested.filter(({ target }) => target.host !== undefined),
    ),
  ])
  return monitors.map((monitor) => {
    const { customer_id, monitor_id, name, customer_name, policy, kind, is_tested, now_ms } = monitor
    const latest = { tests: tests.get(monitor_id) ?? [], routes: routes.get(monitor_id) ?? [] }
    const evidence = {
      ...latest,
      is_service: isService(kind),
      settings: { kind, target: monitor.target, timeout_s: monitor.timeout_s },
      pending: pending.get(monitor_id),
      failing_locations: monitor.failing_locations,
      troubled_probes,
      shared_refusals,
      offered: offered.get(monitor_id),
      certificates: certificatesSeen(latest, monitor.target),
      blocks: blocks.get(monitor_id) ?? [],
      junk: junk.get(monitor_id) ?? [],
      loss: losses.get(monitor_id),
      left_mx: leftMx.get(monitor_id),
      domain: domains.get(monitor_id) ?? null,
      ...ofFeatures(monitor_id),
      awaited_root_key: monitor.awaited_root_key,
      mail_arrives: isMailArriving(monitor.decision),
      now_ms,
    }
    const maintenance = maintenanceOf({ customer_id, id: monitor_id })
    return {
      customer_id,
      monitor_id,
      name,
      domain: monitor.domain,
      customer_name,
      policy,
      now_ms,
      maintenance,
      evidence: is_tested ? evidence : null,
    }
  })
}

const isPending = ({ decision }: Row): boolean => decision === 'pending'
const isDeliveringMail = (row: Row): boolean => sendsMail(row.kind) && !isPending(row) && !row.has_incident

async function listTroubledProbes(sql: Sql): Promise<string[]> {
  const warnings = await installationWarningsToReview(sql, 'probe')
  return warnings
    .filter((warning) => isOpen(warning) && faultKinds.includes(warning.kind))
    .flatMap(({ subject_id }) => subject_id ?? [])
}

async function latestTests(sql: Sql, monitorIds: string[]) {
  const counts = sql`not ${isBackedOff(sql, 'r')} and ${ofTarget(sql, sql`r`, sql`m.target_generation`)}`
  const rows = await sql<(MonitorEvidence['tests'][number] & { monitor_id: string; started_ms: number })[]>`
    select a.monitor_id, a.probe_id, p.region, r.outcome, r.detail, r.started_at as started_ms,
      r.finished_at as finished_ms
    from monitors m
    join assignments a on a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
      and a.last_slot is null
    join probes p on p.id = a.probe_id
    cross join lateral ${newestResult(sql, locationOf(sql, 'm', 'p'), counts)} r
    where m.id = any(${monitorIds}::uuid[])
    order by p.region, p.id`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

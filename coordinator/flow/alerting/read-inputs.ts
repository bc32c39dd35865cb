/** Reads what the alerting engine needs to know about some of an owner's subjects. It changes nothing. */

import { teamId } from '../../core/access/team.ts'
import { drillSubject } from '../../core/alerting/drill.ts'
import { targetIdsOf } from '../../core/alerting/escalation.ts'
import type { Groupable } from '../../core/alerting/groups.ts'
import { maintenanceLookbackMs, maintenanceStatus } from '../../core/alerting/holds.ts'
import type { AlertSubject } from '../../core/alerting/inputs.ts'
import { acknowledgementOf, incidentFactsOf } from '../../core/alerting/stored-subject.ts'
import { byCoverage } from '../../core/monitors/maintenance-coverage.ts'
import { warningAlertOf } from '../../core/warnings/alerts.ts'
import { isMailArriving } from '../../core/warnings/evidence.ts'
import { readDrillSubjects } from '../../store/alerting/drills.ts'
import {
  findPolicies,
  readLog,
  readPolicies,
  readSubjects,
  type SubjectRow,
} from '../../store/alerting/subjects.ts'
import type { Sql } from '../../store/db/connection.ts'
import { windowsBetween } from '../../store/monitors/maintenance.ts'
import { findMonitorWarnings, type MonitorWarningRow } from '../../store/warnings/rows.ts'
import { readPeople } from './people.ts'

/** Reading and saving a subject costs as much as this many of its notifications. */
export const subjectSize = 4

/** Reading a schedule with its overrides costs as much as this many notifications. */
const scheduleSize = 50

export class RunTooLarge extends Error {}

export function refuseLargeRun(size: number, sizeMax: number | null): void {
  if (sizeMax !== null && size >= sizeMax) throw new RunTooLarge()
}

/** `edited`: the customers whose settings have changed since the last run. */
type Options = { now_ms: number; edited?: ReadonlySet<string>; sizeMax?: number | null }

/** @throws RunTooLarge */
export async function readInputs(
  sql: Sql,
  ownerId: string,
  chosen: readonly Pick<Groupable, 'id' | 'is_warning' | 'is_drill'>[],
  { now_ms, edited = new Set(), sizeMax = null }: Options,
) {
  const is_team = ownerId === teamId
  const ids = chosen.map(({ id }) => id)
  const warningIds = chosen.flatMap(({ id, is_warning }) => (is_warning ? id : []))
  const drillIds = chosen.flatMap(({ id, is_drill }) => (is_drill ? id : []))
  const realIds = chosen.flatMap(({ id, is_drill }) => (is_drill ? [] : id))
  const [rows, { log, size }, ofMonitors, warnings, drills] = await Promise.all([
    readSubjects(sql, ownerId, realIds),
    readLog(sql, ownerId, ids, sizeMax),
    readPolicies(sql, ownerId, realIds),
    warningIds.length === 0 ? [] : findMonitorWarnings(sql, warningIds),
    drillIds.length === 0 ? [] : readDrillSubjects(sql, drillIds),
  ])
  const drilledIds = drills.map(({ escalation_policy_id }) => escalation_policy_id)
  const policies =
    drills.length === 0 ? ofMonitors : [...ofMonitors, ...(await findPolicies(sql, drilledIds))]
  const fromMs = rows.reduce(
    (ms, row) => (row.is_warning || row.resolved_ms === null ? ms : Math.min(ms, row.since_ms)),
    now_ms - maintenanceLookbackMs,
  )
  const methodIds = [...log.values()].flatMap((entries) =>
    entries.flatMap((entry) => entry.contact_method_id ?? []),
  )
  const steps = policies.flatMap((policy) => policy.steps)
  const scheduleIds = new Set(steps.flatMap(({ schedule_ids = [] }) => schedule_ids))
  refuseLargeRun(Math.max(size, steps.flatMap(targetIdsOf).length + scheduleIds.size * scheduleSize), sizeMax)
  const [versions, people] = await Promise.all([
    windowsBetween(sql, rows.map(monitorOf), { start_ms: fromMs, end_ms: Number.POSITIVE_INFINITY }, sizeMax),
    readPeople(sql, ownerId, policies, methodIds),
  ])
  const methods = [...people.contacts.values()].flatMap((contact) => contact.methods)
  refuseLargeRun(chosen.length * (subjectSize + methods.length + versions.length), sizeMax)
  const maintenanceOf = byCoverage(versions, (windows) => ({
    windows,
    maintenance: maintenanceStatus(windows, now_ms),
  }))
  const policyOf = new Map(policies.map((policy) => [policy.id, policy]))
  const warningOf = new Map(warnings.map((warning) => [warning.id, warning]))
  const subjects = rows.flatMap((row): AlertSubject[] => {
    const { id, progress } = row
    const common = {
      id,
      customer: { id: row.customer_id, name: row.customer_name },
      monitor_id: row.monitor_id,
      monitor_name: row.monitor_name,
      domain: row.domain,
      mail_system_id: row.mail_system_id,
      mail_system_name: row.mail_system_name,
      server: row.server,
      server_name: row.server_name,
      is_warning: row.is_warning,
      was_unconfirmed: row.was_unconfirmed,
      ...maintenanceOf(monitorOf(row)),
      log: log.get(id) ?? [],
      progress: { ...progress, missed_edit: undefined },
      is_new: row.held === null,
      is_edited: edited.has(row.customer_id) || progress.missed_edit === true,
      policy: policyOf.get(row.policy_id ?? '') ?? null,
      has_team: row.has_team,
      early_tests_ms: row.is_warning ? null : row.early_tests_ms,
    }
    if (!row.is_warning)
      return [{ ...common, ...incidentFactsOf(row), warning: null, acknowledged: acknowledgementOf(row) }]
    const warning = warningOf.get(id)
    if (warning === undefined) return []
    // The team gets a warning only if the customer has no policy.
    const policy = warning.escalates && !(is_team && row.has_own_policy) ? common.policy : null
    return [{ ...common, ...asWarning(warning), policy }]
  })
  const rehearsed = drills.map((drill) => ({
    ...drillSubject(
      drill,
      drill.is_suspended ? null : (policyOf.get(drill.escalation_policy_id) ?? null),
      now_ms,
    ),
    log: log.get(drill.id) ?? [],
    progress: drill.progress,
  }))
  return { rows, subjects: [...subjects, ...rehearsed], people }
}

const monitorOf = ({ customer_id, monitor_id }: SubjectRow) => ({ customer_id, id: monitor_id })

function asWarning(warning: MonitorWarningRow) {
  const { monitor_id, subject_name: name, now_ms, since_ms, opened_ms, closed_ms } = warning
  const alert = warningAlertOf(
    warning,
    { monitor_id, name },
    { now_ms, mail_arrives: isMailArriving(warning.decision) },
  )
  const answeredMs = warning.acknowledged_ms ?? warning.muted_ms
  return {
    incident: null,
    warning: { ...alert, escalates: true as const },
    since_ms,
    opened_ms,
    grace_ms: 0,
    is_failing: warning.unobserved_since_ms === null,
    end:
      closed_ms === null
        ? null
        : { at_ms: closed_ms, recovered_ms: closed_ms, by: 'resolved' as const, votes: [] },
    acknowledged: answeredMs === null ? null : { at_ms: answeredMs, by: '', contact_id: null },
  }
}

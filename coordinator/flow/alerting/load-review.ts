import { teamId } from '../../core/access/team.ts'
import { targetIdsOf } from '../../core/alerting/escalation.ts'
import { withoutSuspects } from '../../core/alerting/failed-runs.ts'
import { withTheirGroups } from '../../core/alerting/groups.ts'
import { maintenanceLookbackMs, maintenanceStatus } from '../../core/alerting/holds.ts'
import type { RunInput, Subject } from '../../core/alerting/inputs.ts'
import { acknowledgementOf, incidentFactsOf } from '../../core/alerting/stored-subject.ts'
import { byCoverage } from '../../core/monitors/maintenance-coverage.ts'
import { warningAlertOf } from '../../core/warnings/alerts.ts'
import { isMailArriving } from '../../core/warnings/evidence.ts'
import { deferEdit, dropReviews, type Review } from '../../store/alerting/reviews.ts'
import {
  countDestinationsMax,
  listLive,
  readLog,
  readPolicies,
  readSubjects,
  type SubjectRow,
} from '../../store/alerting/subjects.ts'
import type { Sql } from '../../store/db/connection.ts'
import { windowsBetween } from '../../store/monitors/maintenance.ts'
import { findMonitorWarnings, type MonitorWarningRow } from '../../store/warnings/rows.ts'
import type { Transaction } from '../context.ts'
import { readPeople } from './people.ts'
import { applySafeguards } from './safeguards.ts'

export type DueReviews = { owner_id: string; now_ms: number; reviews: readonly Review[]; isIsolated: boolean }

/** `shownAcknowledged`: the customer's incidents that show an acknowledgement. */
export type LoadedReview = RunInput & { shownAcknowledged: Set<string> }

/** Reading and saving a subject costs as much as this many of its notifications. */
const subjectSize = 4

/** Reading a schedule with its overrides costs as much as this many notifications. */
const scheduleSize = 50

export class ReviewTooLarge extends Error {}

/** A run that reaches `sizeMax` throws. Subjects beyond `subjectsMax` are left for later runs. */
export type ReviewLimits = { sizeMax?: number; subjectsMax?: number }

/** How many of the owner's subjects fit into a run of this size, assuming that every step is executed. */
export const subjectsIn = async (sql: Sql, ownerId: string, size: number): Promise<number> =>
  Math.ceil(size / (subjectSize + (await countDestinationsMax(sql, ownerId))))

/**
 * The size of a run is the length of its longest list, or its subjects times their destinations and windows.
 * @throws ReviewTooLarge
 */
export async function loadReview(
  tx: Transaction,
  { owner_id: ownerId, now_ms, reviews, isIsolated }: DueReviews,
  limits: ReviewLimits,
): Promise<LoadedReview> {
  const { sql } = tx
  const { sizeMax = null, subjectsMax } = limits
  const refuseAt = (size: number) => {
    if (sizeMax !== null && size >= sizeMax) throw new ReviewTooLarge()
  }
  const is_team = ownerId === teamId
  const marked = new Set(reviews.flatMap(({ subject_id }) => subject_id ?? []))
  const edited = new Set(
    reviews.flatMap(({ subject_id, customer_id }) => (subject_id === null ? customer_id : [])),
  )
  const live = await listLive(sql, ownerId, [...marked], sizeMax)
  const editedIds = live.flatMap(({ id, customer_id }) => (edited.has(customer_id) ? id : []))
  const due = withTheirGroups(
    withoutSuspects(live, marked, isIsolated),
    [...marked, ...editedIds],
    subjectsMax,
  )
  refuseAt(Math.max(live.length, due.length * subjectSize))
  const ids = due.map(({ id }) => id)
  const warningIds = due.flatMap(({ id, is_warning }) => (is_warning ? id : []))
  const deleted = marked.difference(new Set(live.map(({ id }) => id)))
  const [, , rows, { log, size }, policies, warnings] = await Promise.all([
    dropReviews(sql, ownerId, [...ids, ...deleted]),
    deferEdit(sql, ownerId, [...new Set(editedIds).difference(new Set(ids))]),
    readSubjects(sql, ownerId, ids),
    readLog(sql, ownerId, ids, sizeMax),
    readPolicies(sql, ownerId, ids),
    warningIds.length === 0 ? [] : findMonitorWarnings(sql, warningIds),
  ])
  const fromMs = rows.reduce(
    (ms, row) => (row.is_warning || row.resolved_ms === null ? ms : Math.min(ms, row.since_ms)),
    now_ms - maintenanceLookbackMs,
  )
  const methodIds = [...log.values()].flatMap((entries) =>
    entries.flatMap((entry) => entry.contact_method_id ?? []),
  )
  const steps = policies.flatMap((policy) => policy.steps)
  const scheduleIds = new Set(steps.flatMap(({ schedule_ids = [] }) => schedule_ids))
  refuseAt(Math.max(size, steps.flatMap(targetIdsOf).length + scheduleIds.size * scheduleSize))
  const [versions, people] = await Promise.all([
    windowsBetween(sql, rows.map(monitorOf), { start_ms: fromMs, end_ms: Number.POSITIVE_INFINITY }, sizeMax),
    readPeople(sql, ownerId, policies, methodIds),
  ])
  const methods = [...people.contacts.values()].flatMap((contact) => contact.methods)
  refuseAt(rows.length * (subjectSize + methods.length + versions.length))
  const maintenanceOf = byCoverage(versions, (windows) => ({
    windows,
    maintenance: maintenanceStatus(windows, now_ms),
  }))
  const policyOf = new Map(policies.map((policy) => [policy.id, policy]))
  const warningOf = new Map(warnings.map((warning) => [warning.id, warning]))
  const subjects = rows.flatMap((row): Subject[] => {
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
    }
    if (!row.is_warning)
      return [{ ...common, ...incidentFactsOf(row), warning: null, acknowledged: acknowledgementOf(row) }]
    const warning = warningOf.get(id)
    if (warning === undefined) return []
    // The team gets a warning only if the customer has no policy.
    const policy = warning.escalates && !(is_team && row.has_own_policy) ? common.policy : null
    return [{ ...common, ...asWarning(warning), policy }]
  })
  const shown = rows.flatMap(({ id, shows_acknowledged }) => (shows_acknowledged && !is_team ? id : []))
  const safeguards = await applySafeguards(
    tx,
    ownerId,
    subjects,
    new Map(rows.map(({ id, held }) => [id, held])),
    now_ms,
  )
  return { now_ms, is_team, subjects, ...people, ...safeguards, shownAcknowledged: new Set(shown) }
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

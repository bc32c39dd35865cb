/** Gathers the inputs of one look, and lets the operator's safeguards see what is new. */
import { withTheirGroups } from '../../core/alerting/groups.ts'
import { maintenanceHold, maintenanceMemoryMs, maintenanceStatus } from '../../core/alerting/holds.ts'
import type { IncidentSubject, Look, Subject } from '../../core/alerting/inputs.ts'
import { isPast, wasInMaintenance } from '../../core/alerting/past.ts'
import { isMailArriving } from '../../core/findings/kind.ts'
import { alertOf } from '../../core/findings/notify.ts'
import { freshLookMs } from '../../core/maintenance.ts'
import { teamId } from '../../core/team.ts'
import { saveHeld } from '../../store/alerts/escalations.ts'
import { dropReviews, takeDueReviews } from '../../store/alerts/reviews.ts'
import {
  listLive,
  readLog,
  readPolicies,
  readSubjects,
  type SubjectRow,
} from '../../store/alerts/subjects.ts'
import { type FindingRow, findFindings } from '../../store/findings/findings.ts'
import { countUnjudgedSystems, readOperatorPage } from '../../store/incidents/unconfirmed.ts'
import { type WindowVersion, windowVersions } from '../../store/monitors/maintenance.ts'
import type { Transaction } from '../context.ts'
import { massOutageHold } from '../fleet/fleet.ts'
import { pageUnjudged } from '../incidents/blind-spell.ts'
import { readPeople } from './people.ts'

/** `shownAcknowledged`: the customer's incidents that show an acknowledgement. */
export type LoadedLook = Look & { shownAcknowledged: Set<string> }

/** By then all gateways in a row have answered, or timed out. */
const sendingMsMax = 45_000

export async function readLook(tx: Transaction, ownerId: string, now_ms: number): Promise<LoadedLook> {
  const { sql } = tx
  const is_team = ownerId === teamId
  const reviews = await takeDueReviews(sql, ownerId)
  const marked = new Set(reviews.flatMap(({ subject_id }) => subject_id ?? []))
  const edited = new Set(
    reviews.flatMap(({ subject_id, customer_id }) => (subject_id === null ? customer_id : [])),
  )
  const due = withTheirGroups(
    await listLive(sql, ownerId, [...marked]),
    (one) => marked.has(one.id) || edited.has(one.customer_id),
  )
  const ids = due.map(({ id }) => id)
  const warningIds = due.flatMap(({ id, is_warning }) => (is_warning ? id : []))
  const [, rows, log, policies, findings] = await Promise.all([
    dropReviews(sql, ownerId, ids),
    readSubjects(sql, ownerId, ids),
    readLog(sql, ownerId, ids),
    readPolicies(sql, ownerId, ids),
    warningIds.length === 0 ? [] : findFindings(sql, null, warningIds),
  ])
  const fromMs = rows.reduce(
    (ms, { end, since_ms }) => (end === null ? ms : Math.min(ms, since_ms)),
    now_ms - maintenanceMemoryMs,
  )
  const methodIds = [...log.values()].flatMap((entries) =>
    entries.flatMap((entry) => entry.contact_method_id ?? []),
  )
  const [versions, people] = await Promise.all([
    windowVersions(
      sql,
      [...new Set(due.map(({ customer_id }) => customer_id))],
      fromMs,
      Number.POSITIVE_INFINITY,
    ),
    readPeople(sql, ownerId, policies, methodIds),
  ])
  const maintenanceOf = maintenanceByMonitor(versions, now_ms)
  const policyOf = new Map(policies.map((policy) => [policy.id, policy]))
  const findingOf = new Map(findings.map((finding) => [finding.id, finding]))
  const subjects = rows.flatMap((row): Subject[] => {
    const { id, incident, policy_id, customer, times } = row
    const common = {
      ...{ ...row, ...maintenanceOf(row), log: log.get(id) ?? [], is_edited: edited.has(customer.id) },
      policy: policyOf.get(policy_id ?? '') ?? null,
    }
    if (incident !== null) return [{ ...common, incident, warning: null, grace_ms: freshLookMs(times) }]
    const finding = findingOf.get(id)
    if (finding === undefined) return []
    // The team gets a warning only if the customer has no policy.
    const policy = finding.escalates && !(is_team && row.has_own_policy) ? common.policy : null
    return [{ ...common, ...asWarning(finding), policy }]
  })
  const shown = rows.flatMap(({ id, shows_acknowledged }) => (shows_acknowledged && !is_team ? id : []))
  const safeguards = await screen(
    tx,
    ownerId,
    subjects,
    new Map(rows.map(({ id, held }) => [id, held])),
    now_ms,
  )
  return { now_ms, is_team, subjects, ...people, ...safeguards, shownAcknowledged: new Set(shown) }
}

/** Most monitors of a customer have the same windows, and those are evaluated once. */
function maintenanceByMonitor(versions: readonly WindowVersion[], nowMs: number) {
  const ofCustomer = Map.groupBy(
    versions.map((version, index) => ({
      ...version,
      index,
      only: version.monitor_ids && new Set(version.monitor_ids),
    })),
    ({ customer_id }) => customer_id,
  )
  const known = new Map<string, Subject['maintenance']>()
  return ({ customer, monitor_id }: SubjectRow) => {
    const windows = (ofCustomer.get(customer.id) ?? []).filter(({ only }) => only?.has(monitor_id) ?? true)
    const key = windows.map(({ index }) => index).join()
    const maintenance = known.get(key) ?? maintenanceStatus(windows, nowMs)
    known.set(key, maintenance)
    return { windows, maintenance }
  }
}

function asWarning(finding: FindingRow) {
  const { monitor_id, monitor_name: name, now_ms, since_ms, opened_ms, closed_ms } = finding
  const alert = alertOf(
    finding,
    { monitor_id, name },
    { now_ms, mail_arrives: isMailArriving(finding.decision) },
  )
  const answeredMs = finding.acknowledged_ms ?? finding.muted_ms
  return {
    ...{ incident: null, warning: { ...alert, escalates: true as const }, since_ms, opened_ms, grace_ms: 0 },
    is_failing: finding.unobserved_since_ms === null,
    end:
      closed_ms === null
        ? null
        : { at_ms: closed_ms, well_ms: closed_ms, by: 'resolved' as const, votes: [] },
    acknowledged: answeredMs === null ? null : { at_ms: answeredMs, by: '' },
  }
}

/**
 * The mass-outage hold and the monitoring outage ask whether the fault is ours. They count across all owners,
 * and see each incident once per status, as soon as maintenance lets it through.
 */
async function screen(
  tx: Transaction,
  ownerId: string,
  subjects: readonly Subject[],
  wasHeld: ReadonlyMap<string, boolean | null>,
  nowMs: number,
): Promise<Pick<Look, 'mass_outage' | 'operator'>> {
  const { sql, settings } = tx
  const holds = subjects.map((subject) => ({
    subject,
    held: maintenanceHold(subject, nowMs) !== null || wasInMaintenance(subject) !== null,
  }))
  await saveHeld(
    sql,
    ownerId,
    holds.flatMap(({ subject: { id }, held }) => (held === wasHeld.get(id) ? [] : { id, held })),
  )
  const free = holds
    .flatMap(({ subject, held }) => (held || (subject.end !== null && !isPast(subject)) ? [] : subject))
    .filter((subject): subject is IncidentSubject => subject.incident !== null)
    .toSorted((a, b) => a.opened_ms - b.opened_ms || a.id.localeCompare(b.id))
  const fresh = Map.groupBy(
    free.filter(({ progress, incident }) => progress.screened !== incident.status),
    ({ incident }) => incident.status,
  )
  for (const { progress, incident } of free) progress.screened = incident.status
  const isCustomers = ownerId !== teamId
  await pageUnjudged(tx, (isCustomers && fresh.get('unconfirmed')) || [], nowMs)
  const waiting = free.filter(({ progress }) => progress.last === undefined)
  const mass_outage =
    waiting.length === 0 && !fresh.has('down')
      ? null
      : await massOutageHold(tx, fresh.get('down')?.at(-1), nowMs)
  const operator = { wait_ms: tx.operatorWaitMs, hears_until_ms: 0, unjudged_systems: 0 }
  if (!waiting.some(({ incident }) => incident.status === 'unconfirmed')) return { mass_outage, operator }
  const page = await readOperatorPage(sql)
  const isOut = page !== null && page.state !== 'accepted' && page.state !== 'cancelled'
  if (settings.operator.length > 0)
    operator.hears_until_ms = isOut ? page.created_ms + sendingMsMax : Number.POSITIVE_INFINITY
  // If the trouble is ours, customers are spared the alert, but our own team is not.
  if (isCustomers) operator.unjudged_systems = await countUnjudgedSystems(sql, ownerId)
  return { mass_outage, operator }
}

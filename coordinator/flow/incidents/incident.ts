/**
 * Ends incidents and logs their events, in the caller's transaction. It sends nothing, and only requests a
 * run of the alerting engine.
 */

import type { Signature } from '../../core/access/signature.ts'
import { resolveByHand } from '../../core/evaluation/evaluate.ts'
import type { MonitorState, VoteView } from '../../core/evaluation/evidence.ts'
import type { Ending } from '../../core/notifications/alert.ts'
import { reviewSubjects } from '../../store/alerting/reviews.ts'
import { announce, announceAll } from '../../store/db/announce.ts'
import type { Key } from '../../store/db/batch.ts'
import { type ClaimedMonitor, lockMonitor, saveEvaluations } from '../../store/evaluation/evaluation.ts'
import { closeIncidents } from '../../store/incidents/incident-log.ts'
import { joinedLocations } from '../../store/incidents/mail-systems.ts'
import { countQueued } from '../../store/notifications/outbox.ts'
import type { Transaction } from '../context.ts'
import { requestTests } from '../monitors/request-tests.ts'
import { findDelays } from './cause.ts'
import { type IncidentEvent, logIncidentEvents } from './incident-log.ts'
import { endMonitoringOutage } from './monitoring-outage.ts'
import { recordOutageEnds } from './outage-ends.ts'

export const announceIncidents = ({ sql }: Transaction, incidents: readonly Key[]): Promise<void> =>
  announceAll(
    sql,
    'live',
    incidents.map(({ customer_id, id }) => ({ kind: 'incident', customer_id, id })),
  )

/** Logs the events, and tells the alerting engine and the dashboards. */
export async function noteChanges(tx: Transaction, events: readonly IncidentEvent[]): Promise<void> {
  const incidents = events.map(({ incident }) => incident)
  await Promise.all([
    logIncidentEvents(tx, events),
    reviewSubjects(
      tx.sql,
      incidents.map(({ id }) => id),
    ),
    announceIncidents(tx, incidents),
  ])
}

/** `votes`: those that end it, if tests do. */
type End = Key & { now_ms: number; votes?: VoteView[] }

/** Skips those that have already ended. */
export async function resolveIncidents(
  tx: Transaction,
  ends: readonly End[],
  by: Ending = 'resolved',
  person?: Signature,
): Promise<void> {
  const { sql } = tx
  const closed = await closeIncidents(sql, ends, by !== 'resolved')
  const ended = ends.flatMap(({ votes = [], ...end }) => {
    const incident = closed.get(end.id)
    if (incident === undefined) return []
    const passing = votes.filter(({ vote }) => vote === 'pass').map(({ probe_id }) => probe_id)
    return { ...end, votes, passing, kind: incident.kind, opening: incident.vantages }
  })
  if (ended.length === 0) return
  const recovered = by === 'resolved' ? ended : []
  const [delayOf, queuedOf, joined] = await Promise.all([
    findDelays(tx, recovered),
    countQueued(sql, ended),
    joinedLocations(sql, recovered),
    recordOutageEnds(sql, ended),
  ])
  const events = ended.map((incident): IncidentEvent => {
    const delay = delayOf(incident)
    const detail = {
      votes: incident.votes,
      pages_cancelled: queuedOf(incident.id),
      ...(delay !== null && { delay }),
      ...person,
    }
    return { incident, at_ms: incident.now_ms, type: by, detail }
  })
  await noteChanges(tx, events)
  // Monitors that failed together with one of these have probably recovered too. Testing them now saves a
  // separate notification.
  await requestTests(tx, 'open', joined)
  const unconfirmed = ended.find(({ kind }) => kind === 'unconfirmed')
  if (unconfirmed !== undefined) await endMonitoringOutage(tx, unconfirmed.now_ms)
}

/** For a deleted or paused monitor. Locks first, because an evaluation may be opening an incident. */
export async function endOpenIncident(
  tx: Transaction,
  { customer_id, monitor_id }: { customer_id: string; monitor_id: string },
  by: Exclude<Ending, 'resolved'>,
  person?: Signature,
): Promise<void> {
  const id = (await lockMonitor(tx.sql, customer_id, monitor_id))?.incident_id ?? null
  if (id !== null) await endIncidentByHand(tx, { customer_id, id, monitor_id }, by, person)
}

/**
 * Ends an open incident at a person's request, or because its monitor is deleted. Existing results open no
 * new incident, but the next failure does. Returns false if it had already ended.
 */
export async function endIncidentByHand(
  tx: Transaction,
  incident: { customer_id: string; id: string; monitor_id: string },
  by: Exclude<Ending, 'resolved'>,
  person?: Signature,
): Promise<boolean> {
  const monitor = await lockMonitor(tx.sql, incident.customer_id, incident.monitor_id)
  if (monitor === null || monitor.incident_id !== incident.id) return false
  await resolveIncidents(tx, [{ ...incident, now_ms: monitor.now_ms }], by, person)
  await resetMonitorState(tx, monitor, resolveByHand(monitor.state, monitor.now_ms))
  await announce(tx.sql, 'judge')
  await announce(tx.sql, 'live', {
    kind: 'monitor',
    customer_id: incident.customer_id,
    id: incident.monitor_id,
  })
  return true
}

/** Replaces the monitor's state with one that has no incident, and schedules an immediate evaluation. */
export const resetMonitorState = (
  tx: Transaction,
  monitor: ClaimedMonitor,
  state: MonitorState,
): Promise<void> =>
  saveEvaluations(tx.sql, [
    { monitor, state, incidentId: null, quiet: false, awaitingSelfCheck: [], evaluateAtMs: monitor.now_ms },
  ])

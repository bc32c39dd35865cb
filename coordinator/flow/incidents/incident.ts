/**
 * Opens, confirms and ends incidents and logs their events, in the caller's transaction. It sends nothing,
 * and only requests a run of the alerting engine.
 */

import { isoTime } from '../../../common/durations.ts'
import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { isFlapping } from '../../core/alerting/flapping.ts'
import { resolveByHand } from '../../core/evaluation/evaluate.ts'
import type { Effect, MonitorState, VoteView } from '../../core/evaluation/evidence.ts'
import { publicCause } from '../../core/incidents/cause.ts'
import type { Ending } from '../../core/notifications/alert.ts'
import { openEscalations, reviewSubjects } from '../../store/alerting/reviews.ts'
import { announce } from '../../store/db/announce.ts'
import { recordOutageEnd } from '../../store/history/outages.ts'
import { readEarlierOutages } from '../../store/incidents/earlier-outages.ts'
import type { ClaimedMonitor } from '../../store/incidents/evaluation.ts'
import { insertJob, lockMonitor, saveEvaluation } from '../../store/incidents/evaluation.ts'
import {
  closeIncident,
  codeIsFree,
  confirmIncident,
  insertIncident,
  readIncident,
} from '../../store/incidents/incident-log.ts'
import { joinedMonitors } from '../../store/incidents/mail-systems.ts'
import { corroborateIncident } from '../../store/incidents/unconfirmed.ts'
import { assignedProbes } from '../../store/monitors/monitors.ts'
import { countQueued } from '../../store/notifications/outbox.ts'
import type { Transaction } from '../context.ts'
import { logIncidentEvent } from '../notifications/write-notifications.ts'
import { findCause, findDelay } from './cause.ts'
import { endMonitoringOutage } from './monitoring-outage.ts'

type Opening = Extract<Effect, { kind: 'open_incident' }>
type Confirmation = Extract<Effect, { kind: 'confirm_incident' }>
type Past = Extract<Effect, { kind: 'past_incident' }>
type IncidentEnd = NonNullable<Parameters<typeof insertIncident>[1]['end']>

export const openIncident = (tx: Transaction, monitor: ClaimedMonitor, effect: Opening): Promise<string> =>
  writeIncident(tx, monitor, effect.incident_kind, effect)

/** Records an outage that ended before its results arrived. The incident is opened and resolved at once. */
export async function recordPastIncident(
  tx: Transaction,
  monitor: ClaimedMonitor,
  effect: Past,
): Promise<void> {
  const { customer_id, now_ms } = monitor
  const end = { resolved_at: now_ms, last_fail_at: effect.last_fail_ms, first_pass_at: effect.first_pass_ms }
  const id = await writeIncident(tx, monitor, 'down', { ...effect, witnessed: false }, end)
  await logIncidentEvent(tx, { customer_id, id }, now_ms, 'resolved', {
    over_before_heard: true,
    ended_at: isoTime(effect.ended_ms),
  })
}

async function writeIncident(
  tx: Transaction,
  monitor: ClaimedMonitor,
  kind: 'down' | 'unconfirmed',
  { since_ms, last_good_ms, witnessed, votes }: Omit<Opening, 'kind' | 'incident_kind'>,
  end?: IncidentEnd,
): Promise<string> {
  const { customer_id, monitor_id, now_ms } = monitor
  const id = uuidv7(tx.runtime)
  const cause = await findCause(tx, monitor, votes)
  const code = await freeCode(tx)
  const flapping = (kind === 'down' || witnessed) && (await flaps(tx, monitor))
  const times = { since_at: since_ms, last_good_at: last_good_ms, opened_at: now_ms }
  const row = {
    id,
    customer_id,
    monitor_id,
    code,
    kind,
    ...times,
    flapping,
    witnessed_at: witnessed ? now_ms : null,
    cause,
    vantages: votes,
  }
  await insertIncident(tx.sql, end === undefined ? row : { ...row, end })
  const detail = { kind, code, cause: publicCause(cause), votes, ...(flapping ? { flapping } : {}) }
  await logIncidentEvent(tx, { customer_id, id }, now_ms, 'opened', detail)
  await openEscalations(tx.sql, id)
  await announce(tx.sql, 'live', { kind: 'incident', customer_id, id })
  return id
}

export async function confirmOpenIncident(
  tx: Transaction,
  monitor: ClaimedMonitor,
  incidentId: string,
  effect: Confirmation,
): Promise<void> {
  const { customer_id } = monitor
  const { since_ms, last_good_ms, votes } = effect
  const cause = await reviseCause(tx, monitor, incidentId, votes)
  const times = { since_at: since_ms, last_good_at: last_good_ms }
  const flapping = await flaps(tx, monitor)
  await confirmIncident(tx.sql, { customer_id, id: incidentId, ...times, flapping, cause, vantages: votes })
  await logIncidentEvent(tx, { customer_id, id: incidentId }, monitor.now_ms, 'confirmed', {
    cause: publicCause(cause),
    votes,
  })
  await noteChange(tx, customer_id, incidentId)
  await endMonitoringOutage(tx, monitor.now_ms)
}

const reviseCause = async (tx: Transaction, monitor: ClaimedMonitor, id: string, votes: VoteView[]) =>
  findCause(tx, monitor, votes, (await readIncident(tx.sql, monitor.customer_id, id))?.cause)

const flaps = async ({ sql }: Transaction, monitor: ClaimedMonitor): Promise<boolean> =>
  isFlapping(await readEarlierOutages(sql, monitor), monitor.now_ms)

async function noteChange(tx: Transaction, customer_id: string, id: string): Promise<void> {
  await reviewSubjects(tx.sql, [id])
  await announce(tx.sql, 'live', { kind: 'incident', customer_id, id })
}

/** Records that a quorum of independent locations has started or stopped seeing failures. */
export async function noteCorroboration(
  tx: Transaction,
  monitor: ClaimedMonitor,
  id: string,
  { witnessed, votes, since_ms }: Extract<Effect, { kind: 'corroborate_incident' }>,
): Promise<void> {
  const { customer_id, now_ms } = monitor
  const since = since_ms === undefined ? {} : { since_ms }
  const seen = witnessed
    ? {
        at_ms: now_ms,
        cause: await reviseCause(tx, monitor, id, votes),
        vantages: votes,
        flapping: await flaps(tx, monitor),
        ...since,
      }
    : null
  await corroborateIncident(tx.sql, { customer_id, id }, seen)
  await logIncidentEvent(tx, { customer_id, id }, now_ms, witnessed ? 'witnessed' : 'passes_again', { votes })
  await noteChange(tx, customer_id, id)
}

export async function resolveOpenIncident(
  tx: Transaction,
  monitor: Pick<ClaimedMonitor, 'customer_id' | 'now_ms'>,
  incidentId: string,
  { votes }: { votes: VoteView[] },
  by: Ending = 'resolved',
  person?: string,
): Promise<void> {
  const { customer_id, now_ms } = monitor
  if (!(await closeIncident(tx.sql, customer_id, incidentId, now_ms, by !== 'resolved'))) return
  const passing = votes.filter(({ vote }) => vote === 'pass').map(({ probe_id }) => probe_id)
  await recordOutageEnd(tx.sql, customer_id, incidentId, passing)
  const incident = await readIncident(tx.sql, customer_id, incidentId)
  const delay = by === 'resolved' ? await findDelay(tx, customer_id, incident?.vantages ?? [], votes) : null
  await logIncidentEvent(tx, { customer_id, id: incidentId }, now_ms, by, {
    votes,
    pages_cancelled: await countQueued(tx.sql, { customer_id, id: incidentId }),
    ...(delay !== null && { delay }),
    ...(person !== undefined && { by: person }),
  })
  if (by === 'resolved') await testJoined(tx, customer_id, incidentId)
  if (incident?.kind === 'unconfirmed') await endMonitoringOutage(tx, now_ms)
  await noteChange(tx, customer_id, incidentId)
}

/**
 * Monitors that failed together with this one in its mail system have probably recovered too. Testing them
 * now saves a separate notification.
 */
async function testJoined(tx: Transaction, customer_id: string, incidentId: string): Promise<void> {
  for (const monitor_id of await joinedMonitors(tx.sql, customer_id, incidentId)) {
    for (const probe_id of await assignedProbes(tx.sql, customer_id, monitor_id)) {
      const job = { id: uuidv7(tx.runtime), customer_id, monitor_id, probe_id }
      await insertJob(tx.sql, { ...job, cause: 'open', expires_in_ms: jobStartMsMax })
      await announce(tx.sql, 'probe', { probe_id })
    }
  }
}

/** Letters and digits that are hard to confuse on the phone. */
const codeAlphabet = 'ABCDEFGHJKLMNPQRTUVWXYZ2346789'

async function freeCode(tx: Transaction): Promise<string> {
  for (;;) {
    const code = Array.from(
      tx.runtime.randomBytes(4),
      (byte) => codeAlphabet[byte % codeAlphabet.length],
    ).join('')
    if (await codeIsFree(tx.sql, code)) return code
  }
}

/** For a deleted or paused monitor. Locks first, because an evaluation may be opening an incident. */
export async function endOpenIncident(
  tx: Transaction,
  { customer_id, monitor_id }: { customer_id: string; monitor_id: string },
  by: Exclude<Ending, 'resolved'>,
  person?: string,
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
  person?: string,
): Promise<boolean> {
  const monitor = await lockMonitor(tx.sql, incident.customer_id, incident.monitor_id)
  if (monitor === null || monitor.incident_id !== incident.id) return false
  await resolveOpenIncident(tx, monitor, incident.id, { votes: [] }, by, person)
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
  saveEvaluation(tx.sql, monitor, {
    state,
    incidentId: null,
    quiet: false,
    awaitingSelfCheck: [],
    evaluateAtMs: monitor.now_ms,
  })

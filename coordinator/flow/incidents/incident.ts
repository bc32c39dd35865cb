/**
 * Opening, confirming and ending incidents, each with its event and its pages in the transaction of the
 * caller.
 */
import { isoTime } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { Effect, MonitorState } from '../../core/judgement/evidence.ts'
import { resolveByHand } from '../../core/judgement/judgement.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { ClaimedMonitor } from '../../store/incidents/judging.ts'
import { noteAcknowledged } from '../alerts/acknowledged.ts'
import { goOnPaging, pagePastOutage, startPaging } from '../alerts/escalate.ts'
import { type Ending, logIncidentEvent, pageRecovery } from '../alerts/write-pages.ts'
import type { Transaction } from '../context.ts'
import { endBlindSpell } from './blind-spell.ts'
import { findCause } from './cause.ts'
import { awaitJoined, partJoined, tellWithLeaders } from './joined-incidents.ts'
import { endNotWatched, putOff } from './unconfirmed.ts'

type Opening = Extract<Effect, { kind: 'open_incident' }>
type Confirmation = Extract<Effect, { kind: 'confirm_incident' }>
type Past = Extract<Effect, { kind: 'past_incident' }>
type IncidentEnd = NonNullable<Parameters<Transaction['insertIncident']>[0]['end']>
type Resolution = Omit<Extract<Effect, { kind: 'resolve_incident' }>, 'kind'>

export async function openIncident(
  tx: Transaction,
  monitor: ClaimedMonitor,
  effect: Opening,
): Promise<string> {
  const id = await writeIncident(tx, monitor, effect.incident_kind, effect)
  await page(tx, monitor.customer_id, id, monitor.now_ms)
  return id
}

/** An outage that was over before we heard of it: opened and resolved at once, with one notice. */
export async function recordPastIncident(
  tx: Transaction,
  monitor: ClaimedMonitor,
  effect: Past,
): Promise<void> {
  const { customer_id, now_ms } = monitor
  const end = { resolved_at: now_ms, last_fail_at: effect.last_fail_ms, first_pass_at: effect.first_pass_ms }
  const id = await writeIncident(tx, monitor, 'down', { ...effect, flapping: false, witnessed: false }, end)
  await logIncidentEvent(tx, { customer_id, id }, now_ms, 'resolved', {
    over_before_heard: true,
    ended_at: isoTime(effect.ended_ms),
  })
  const incident = await tx.readIncident(customer_id, id)
  if (incident !== null) await pagePastOutage(tx, incident, effect, now_ms)
  await tx.announce('live', { kind: 'incident', customer_id, id })
}

async function writeIncident(
  tx: Transaction,
  monitor: ClaimedMonitor,
  kind: 'down' | 'unconfirmed',
  { since_ms, last_good_ms, flapping, witnessed, votes }: Omit<Opening, 'kind' | 'incident_kind'>,
  end?: IncidentEnd,
): Promise<string> {
  const { customer_id, monitor_id, now_ms } = monitor
  const id = uuidv7(tx.runtime)
  const cause = await findCause(tx, monitor, votes)
  const code = await freeCode(tx)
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
  await tx.insertIncident(end === undefined ? row : { ...row, end })
  const told = { kind, code, cause, votes, ...(flapping ? { flapping } : {}) }
  await logIncidentEvent(tx, { customer_id, id }, now_ms, 'opened', told)
  return id
}

export async function confirmOpenIncident(
  tx: Transaction,
  monitor: ClaimedMonitor,
  incidentId: string,
  effect: Confirmation,
): Promise<void> {
  const { customer_id } = monitor
  const { since_ms, last_good_ms, flapping, votes } = effect
  const cause = await findCause(tx, monitor, votes)
  const times = { since_at: since_ms, last_good_at: last_good_ms }
  await tx.confirmIncident({ customer_id, id: incidentId, ...times, flapping, cause, vantages: votes })
  await logIncidentEvent(tx, { customer_id, id: incidentId }, monitor.now_ms, 'confirmed', {
    cause,
    votes,
  })
  const incident = await tx.readIncident(customer_id, incidentId)
  if (incident !== null && !(await goOnPaging(tx, incident)))
    await page(tx, customer_id, incidentId, monitor.now_ms)
  await endBlindSpell(tx, monitor.now_ms)
}

/** From now on the incident is paged like any single outage. */
export async function endSeries(tx: Transaction, { customer_id }: ClaimedMonitor, id: string): Promise<void> {
  await tx.endIncidentSeries(customer_id, id)
  await tx.announce('live', { kind: 'incident', customer_id, id })
}

/**
 * Logs that mail is back while the all-clear waits (core/judgement/flapping.ts), or that it fails again. In
 * between no step of the escalation is taken.
 */
export async function noteReturn(
  tx: Transaction,
  { customer_id, monitor_id, mail_system_id, state: before, now_ms }: ClaimedMonitor,
  incidentId: string | null,
  after: MonitorState,
): Promise<void> {
  if (incidentId === null || after.incident === null) return
  const isBack = after.incident.well_since_ms !== null
  const wasBack = before.incident !== null && before.incident.well_since_ms !== null
  if (isBack === wasBack) return
  const type = isBack ? 'all_clear_waits' : 'fails_again'
  await logIncidentEvent(tx, { customer_id, id: incidentId }, now_ms, type, {})
  const leads = isBack && mail_system_id !== null ? await tx.readIncident(customer_id, incidentId) : null
  if (leads !== null) await awaitJoined(tx, leads, now_ms)
  await tx.announce('live', { kind: 'monitor', customer_id, id: monitor_id })
}

export async function resolveOpenIncident(
  tx: Transaction,
  monitor: Pick<ClaimedMonitor, 'customer_id' | 'now_ms'>,
  incidentId: string,
  { votes, well_since_ms }: Resolution,
  by: Ending = 'resolved',
  person?: string,
): Promise<void> {
  const { customer_id, now_ms } = monitor
  if (!(await tx.closeIncident(customer_id, incidentId, now_ms, by !== 'resolved'))) return
  const passing = votes.filter(({ vote }) => vote === 'pass').map(({ probe_id }) => probe_id)
  await tx.recordOutageEnd(customer_id, incidentId, passing)
  const cancelled = await tx.cancelPendingPages(customer_id, incidentId)
  await logIncidentEvent(tx, { customer_id, id: incidentId }, now_ms, by, {
    votes,
    pages_cancelled: cancelled.length,
    ...(person !== undefined && { by: person }),
  })
  for (const id of cancelled) await tx.announce('live', { kind: 'page', customer_id, id })
  const incident = await tx.readIncident(customer_id, incidentId)
  const end = { votes, wellSinceMs: well_since_ms ?? now_ms, by }
  if (incident !== null)
    await pageRecovery(tx, incident, { ...end, ...(await partSystem(tx, incident, by, now_ms)) }, now_ms)
  if (incident?.kind === 'unconfirmed') await endBlindSpell(tx, now_ms)
  await endNotWatched(tx, customer_id, now_ms)
  await tx.announce('live', { kind: 'incident', customer_id, id: incidentId })
}

/** What the end of the incident means for others of the same mail system, and they for its all-clear. */
async function partSystem(
  tx: Transaction,
  incident: IncidentRow,
  by: Ending,
  nowMs: number,
): Promise<{ dueMs: number; told: string[] }> {
  if (by === 'resolved')
    return {
      dueMs: await awaitJoined(tx, incident, nowMs),
      told: await tellWithLeaders(tx, incident, nowMs),
    }
  await partJoined(tx, incident, nowMs)
  return { dueMs: nowMs, told: [] }
}

async function page(tx: Transaction, customerId: string, incidentId: string, nowMs: number): Promise<void> {
  const incident = await tx.readIncident(customerId, incidentId)
  if (incident === null) return
  await startPaging(tx, incident, nowMs)
  await tx.announce('live', { kind: 'incident', customer_id: customerId, id: incidentId })
}

/** Letters and digits that are not mistaken for one another on the phone. */
const codeAlphabet = 'ABCDEFGHJKLMNPQRTUVWXYZ2346789'

async function freeCode(tx: Transaction): Promise<string> {
  for (;;) {
    const code = Array.from(
      tx.runtime.randomBytes(4),
      (byte) => codeAlphabet[byte % codeAlphabet.length],
    ).join('')
    if (await tx.codeIsFree(code)) return code
  }
}

/**
 * Stops the escalation and cancels the pages that no gateway has taken yet. If the operator acknowledges an
 * unconfirmed incident, that only delays the message to the customer. What had joined the incident is
 * acknowledged with it. False if it was acknowledged before, or is over.
 */
export async function acknowledge(
  tx: Transaction,
  incident: { customer_id: string; id: string; monitor_id: string; kind: 'down' | 'unconfirmed' },
  by: string,
  rights: 'operator' | 'customer',
): Promise<boolean> {
  if (rights === 'operator' && incident.kind === 'unconfirmed') return await putOff(tx, incident, by)
  if (!(await tx.acknowledgeIncident(incident, by))) return false
  const { customer_id, id, monitor_id } = incident
  const cancelled = await tx.cancelUnheardPages(customer_id, id)
  await noteAcknowledged(tx, incident, await tx.nowMs(), { by, cancelled, told: 'down' })
  await tx.announce('live', { kind: 'incident', customer_id, id, monitor_id })
  for (const joined of await tx.lockJoined(incident)) await acknowledge(tx, joined, by, rights)
  return true
}

/**
 * Ends the open incident of a monitor that is deleted or paused. The lock comes first: a judgement may just
 * be opening one.
 */
export async function endOpenIncident(
  tx: Transaction,
  { customer_id, monitor_id }: { customer_id: string; monitor_id: string },
  by: Exclude<Ending, 'resolved'>,
  person?: string,
): Promise<void> {
  const id = (await tx.lockMonitor(customer_id, monitor_id))?.incident_id ?? null
  if (id !== null) await endIncidentByHand(tx, { customer_id, id, monitor_id }, by, person)
}

/**
 * Ends an open incident because a person says so, or because its monitor is deleted. The tests known so far
 * open no new incident, but the next failure does. False if it had ended before.
 */
export async function endIncidentByHand(
  tx: Transaction,
  incident: { customer_id: string; id: string; monitor_id: string },
  by: Exclude<Ending, 'resolved'>,
  person?: string,
): Promise<boolean> {
  const monitor = await tx.lockMonitor(incident.customer_id, incident.monitor_id)
  if (monitor === null || monitor.incident_id !== incident.id) return false
  await resolveOpenIncident(tx, monitor, incident.id, { votes: [], well_since_ms: null }, by, person)
  await startAfresh(tx, monitor, resolveByHand(monitor.state, monitor.now_ms))
  await tx.announce('judge')
  await tx.announce('live', { kind: 'monitor', customer_id: incident.customer_id, id: incident.monitor_id })
  return true
}

/** Replaces the state of the monitor by one without an incident, and has it judged at once. */
export const startAfresh = (tx: Transaction, monitor: ClaimedMonitor, state: MonitorState): Promise<void> =>
  tx.saveJudgement(monitor, {
    state,
    incidentId: null,
    quiet: false,
    awaitingProof: [],
    judgeAtMs: monitor.now_ms,
  })

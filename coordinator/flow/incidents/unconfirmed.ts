/**
 * What the customer is told about an unconfirmed incident (core/judgement/unconfirmed.ts). When he is told
 * is the next step of the incident, and is checked again whenever it may have changed:
 *
 *   witnesses see mail fail ─► the operator's time is over, or no page reaches him ─► escalation (MAYBE DOWN)
 *   no witnesses, or many mail systems at once ─► after an hour, one message that mail is not watched
 */

import type { Alert } from '../../core/alerts/alert.ts'
import { carries } from '../../core/alerts/carries.ts'
import { firstStep, lastTaken } from '../../core/escalation.ts'
import type { Effect } from '../../core/judgement/evidence.ts'
import { roomForNoticeMs } from '../../core/judgement/flapping.ts'
import { type CustomerWord, customerWord, patienceMs } from '../../core/judgement/unconfirmed.ts'
import { sawFailure } from '../../core/judgement/votes.ts'
import { lastEnded } from '../../core/maintenance.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { ClaimedMonitor } from '../../store/incidents/judging.ts'
import { noteAcknowledged } from '../alerts/acknowledged.ts'
import { firstRecipients } from '../alerts/step-recipients.ts'
import { heldUntil, takeStep } from '../alerts/steps.ts'
import {
  factsOf,
  logIncidentEvent,
  namesOf,
  pageWhoHeard,
  tellingMsMax,
  writePages,
} from '../alerts/write-pages.ts'
import type { Transaction } from '../context.ts'
import { guardedUntil } from '../fleet/fleet.ts'
import { findCause } from './cause.ts'

/** How soon to check again whether fewer mail systems cannot be judged. */
const lookAgainMs = 10 * 60_000

/** A quorum of witnesses has begun to see mail fail, or no longer does. */
export async function noteWitnesses(
  tx: Transaction,
  monitor: ClaimedMonitor,
  incidentId: string,
  { witnessed, votes, since_ms }: Extract<Effect, { kind: 'witness_incident' }>,
): Promise<void> {
  const { customer_id, now_ms } = monitor
  const incident = { customer_id, id: incidentId }
  const seen = witnessed
    ? {
        at_ms: now_ms,
        cause: await findCause(tx, monitor, votes),
        vantages: votes,
        ...(since_ms === undefined ? {} : { since_ms }),
      }
    : null
  await tx.witnessIncident(incident, seen)
  await logIncidentEvent(tx, incident, now_ms, witnessed ? 'witnessed' : 'passes_again', { votes })
  const row = await tx.readIncident(customer_id, incidentId)
  // If maintenance holds the incident, paging begins when that ends. An escalation under way goes on by
  // itself.
  const begins =
    witnessed && row?.held === false && lastTaken(await tx.readPaged(customer_id, incidentId)) === null
  if (begins) await turnToCustomer(tx, row, now_ms)
  await tx.announce('live', { kind: 'incident', customer_id, id: incidentId })
}

/** Tells the customer if it is time, else notes when to check again. */
export async function turnToCustomer(tx: Transaction, incident: IncidentRow, nowMs: number): Promise<void> {
  const { customer_id, id } = incident
  const postpone = (dueMs: number, { step, round } = { step: 0, round: 0 }) =>
    tx.setNextStep(customer_id, id, { step, round, due_ms: dueMs })
  if (lastTaken(await tx.readPaged(customer_id, id)) !== null) {
    const { next_step: step, next_round: round } = incident
    if (step === null || round === null) return
    const untilMs = await heldUntil(tx, incident, nowMs)
    if (untilMs !== null) return await postpone(untilMs, { step, round })
    return await takeStep(tx, incident, { step, round, due_ms: nowMs }, nowMs)
  }
  const { word, lookMs } = await nextWord(tx, incident, nowMs)
  if (nowMs < word.at_ms) return await postpone(Math.min(word.at_ms, lookMs))
  const untilMs = await heldUntil(tx, incident, nowMs)
  if (untilMs !== null) return await postpone(untilMs)
  if (word.kind === 'escalation') await beginEscalation(tx, incident, word, postpone, nowMs)
  else {
    await tellNotWatched(tx, incident, nowMs)
    await tx.setNextStep(customer_id, id, null)
    if (incident.witnessed_at !== null) await postpone(lookMs)
  }
}

/** What the customer is told next, and when. `lookMs`: when to check again, because that may have changed. */
async function nextWord(
  tx: Transaction,
  incident: IncidentRow,
  nowMs: number,
): Promise<{ word: CustomerWord; lookMs: number }> {
  const { customer_id, monitor_id, since_at, opened_at, witnessed_at, put_off_at } = incident
  // If the incident began in maintenance, all waiting times count from the end of that.
  const history = await tx.windowHistory(customer_id, monitor_id, since_at, nowMs)
  const heldMs = lastEnded(history, { start_ms: since_at, end_ms: nowMs }) ?? 0
  const hasOperator = tx.settings.operator.length > 0
  const page = hasOperator ? await tx.readOperatorPage() : null
  const isOut = page !== null && page.state !== 'accepted' && page.state !== 'cancelled'
  const heardByMs = isOut ? page.created_ms + tellingMsMax : nowMs
  const failures = incident.vantages.filter(sawFailure)
  const word = customerWord(
    {
      opened_ms: Math.max(opened_at, heldMs),
      witnessed_ms: witnessed_at === null ? null : Math.max(witnessed_at, heldMs),
      proven: failures.length > 0 && failures.every(({ final }) => final),
      unjudged_systems: await tx.countUnjudgedSystems(customer_id),
      operator_hears: hasOperator && (!isOut || nowMs < heardByMs),
      put_off_ms: put_off_at,
    },
    tx.operatorWaitMs,
  )
  return { word, lookMs: heardByMs > nowMs ? heardByMs : nowMs + lookAgainMs }
}

/**
 * Pages by the policy like any outage, unless the customer had too many notices this hour or a guard holds
 * it.
 */
async function beginEscalation(
  tx: Transaction,
  incident: IncidentRow,
  word: CustomerWord,
  postpone: (dueMs: number) => Promise<void>,
  nowMs: number,
): Promise<void> {
  const { customer_id, id, monitor_id } = incident
  const policy = await tx.readMonitorPolicy(customer_id, monitor_id)
  const first = policy === null ? null : firstStep(policy, word.at_ms)
  if (first === null) {
    await logIncidentEvent(tx, incident, nowMs, 'no_policy', {})
    return await tx.setNextStep(customer_id, id, null)
  }
  const roomMs = roomForNoticeMs({ told_ms: await tx.listNotices(incident) }, nowMs)
  const dueMs = Math.max(first.due_ms, roomMs)
  if (dueMs > nowMs) return await postpone(dueMs)
  const untilMs = await guardedUntil(tx, incident, nowMs)
  if (untilMs !== null) return await postpone(untilMs)
  await tx.askCustomer(incident)
  await takeStep(tx, incident, first, nowMs)
}

/**
 * One message to each phone, for however many monitors. The next one says that all of them are watched
 * again.
 */
async function tellNotWatched(tx: Transaction, incident: IncidentRow, nowMs: number): Promise<void> {
  const { customer_id, monitor_id } = incident
  const policy = await tx.readMonitorPolicy(customer_id, monitor_id)
  const known = new Set((await tx.listNotWatched(customer_id)).map(({ address }) => address))
  const contacts = await firstRecipients(tx, customer_id, policy)
  const recipients = contacts.filter(
    ({ channel, address }) => carries(channel, { type: 'not_watched' }) && !known.has(address),
  )
  if (recipients.length === 0) return
  const others = (await tx.listUnjudged(customer_id)).length - 1
  const alert = { type: 'not_watched', ...factsOf(incident, []), others } as const
  await writePages(tx, incident, nowMs, { kind: 'unconfirmed', alert }, recipients)
  const to = namesOf(recipients)
  await logIncidentEvent(tx, incident, nowMs, 'paged', { kind: 'unconfirmed', to })
  await tx.announce('pages')
}

/**
 * Called when an incident ends. If it was the last one that nobody could judge, everybody who was told that
 * his mail is not watched hears that it is again.
 */
export async function endNotWatched(tx: Transaction, customerId: string, nowMs: number): Promise<void> {
  const told = (await tx.listNotWatched(customerId)).filter(({ resolved }) => resolved)
  if (told.length === 0 || (await tx.listUnjudged(customerId)).length > 0) return
  for (const [id, phones] of Map.groupBy(told, ({ incident_id }) => incident_id)) {
    const incident = await tx.readIncident(customerId, id)
    if (incident === null) continue
    const facts = { ...factsOf(incident, incident.vantages), resolved_ms: nowMs }
    const alert: Alert = incident.closed
      ? { type: 'closed', ...facts, by: 'resolved_by_hand' }
      : { type: 'confirmed_ok', ...facts }
    const heard = new Set(phones.map(({ address }) => address))
    await pageWhoHeard(tx, incident, 'unconfirmed', nowMs, { kind: 'unconfirmed_resolved', alert }, (phone) =>
      heard.has(phone.address),
    )
  }
  await tx.announce('pages')
}

/**
 * The operator acknowledges an unconfirmed incident. That delays the message to the customer, but does not
 * cancel it. Acknowledging the page about a blind spell counts for all its incidents. False if he had done
 * so before.
 */
export async function putOff(
  tx: Transaction,
  incident: { customer_id: string; id: string },
  by: string,
): Promise<boolean> {
  const { spell } = await tx.lockBlindSpell()
  const others = spell?.incident_id === incident.id ? await tx.listUnjudged(null) : []
  const nowMs = await tx.nowMs()
  let isNew = false
  for (const one of [incident, ...others.filter(({ id }) => id !== incident.id)]) {
    if (!(await tx.putOffIncident(one, by, nowMs + patienceMs))) continue
    isNew ||= one.id === incident.id
    const cancelled = await tx.cancelUnheardPages(one.customer_id, one.id, 'operator')
    await noteAcknowledged(tx, one, nowMs, { by, cancelled, told: 'unconfirmed' })
    await tx.announce('live', { kind: 'incident', customer_id: one.customer_id, id: one.id })
  }
  return isNew
}

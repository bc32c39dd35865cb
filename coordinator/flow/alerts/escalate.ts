/** Escalating an incident step by step. The pages of a step are written in the transaction that takes it. */
import type { IncidentEventType } from '../../contract/incidents.ts'
import { firstStep, lastTaken, passedSteps, stepAfter } from '../../core/escalation.ts'
import type { Effect } from '../../core/judgement/evidence.ts'
import { isSeries } from '../../core/judgement/flapping.ts'
import { maintenanceAt, maintenanceOver } from '../../core/maintenance.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import { type FlowContext, inTransaction, type Transaction } from '../context.ts'
import { guardedUntil } from '../fleet/fleet.ts'
import { pageUnjudged } from '../incidents/blind-spell.ts'
import { turnToCustomer } from '../incidents/unconfirmed.ts'
import { firstRecipients, recipientsOfStep } from './step-recipients.ts'
import { isHeld, named, takeStep } from './steps.ts'
import { troubleAlert } from './trouble-alert.ts'
import { factsOf, logIncidentEvent, namesOf, writePages } from './write-pages.ts'

/** Takes the step that has been due longest; false if none is due. */
export async function escalateNext(context: FlowContext): Promise<boolean> {
  return await inTransaction(context, async (tx) => {
    const incident = await tx.claimDueStep()
    if (incident === null) return false
    const nowMs = await tx.nowMs()
    if (incident.amended) {
      await catchUp(tx, incident, nowMs)
      return true
    }
    if (incident.next_step === null || incident.next_round === null) return false
    const cursor = {
      step: incident.next_step,
      round: incident.next_round,
      due_ms: incident.next_step_at ?? 0,
    }
    if (incident.held && cursor.step === 0 && cursor.round === 0) {
      // Nobody has been paged yet. What held the escalation has ended, so it starts now.
      await tx.setNextStep(incident.customer_id, incident.id, null)
      await startPaging(tx, incident, nowMs)
    } else if (incident.kind === 'unconfirmed') await turnToCustomer(tx, incident, nowMs)
    else if (!(await isHeld(tx, incident, cursor, nowMs))) await takeStep(tx, incident, cursor, nowMs)
    return true
  })
}

/**
 * Policy or contacts have changed since paging began: anyone already due under the new policy and not yet
 * paged is paged now. The escalation then goes on from the last step that was taken.
 */
async function catchUp(tx: Transaction, incident: IncidentRow, nowMs: number): Promise<void> {
  const { customer_id, id, monitor_id, next_step } = incident
  const paged = await tx.readPaged(customer_id, id)
  const last = lastTaken(paged)
  if (last === null) {
    if (incident.kind === 'unconfirmed') return await turnToCustomer(tx, incident, nowMs)
    await tx.setNextStep(customer_id, id, null)
    return await startPaging(tx, incident, nowMs, incident.held ? nowMs : (incident.down_at ?? nowMs))
  }
  if (await isHeld(tx, incident, last, nowMs)) return
  const policy = await tx.readMonitorPolicy(customer_id, monitor_id)
  const known = new Set(paged.map(({ address }) => address))
  const to: string[] = []
  for (const { step, round, ...targets } of policy === null ? [] : passedSteps(policy, last)) {
    const recipients = (await recipientsOfStep(tx, customer_id, targets)).filter(
      ({ address }) => !known.has(address),
    )
    const alert = await troubleAlert(tx, incident, nowMs)
    await writePages(tx, incident, nowMs, { kind: 'down', alert, step, round }, recipients)
    for (const { address, contact_name } of recipients) {
      known.add(address)
      to.push(contact_name)
    }
  }
  await logIncidentEvent(tx, incident, nowMs, 'policy_changed', { to: [...new Set(to)] })
  if (policy === null) await logIncidentEvent(tx, incident, nowMs, 'no_policy', {})
  const next = policy === null ? null : stepAfter(policy, last, last.taken_ms)
  await tx.setNextStep(customer_id, id, next)
  if (next === null && policy !== null && next_step !== null)
    await logIncidentEvent(tx, incident, nowMs, 'policy_exhausted', {})
  await tx.announce('pages')
}

/**
 * An unconfirmed incident was confirmed. If the customer was paged before, the escalation goes on from the
 * last step, so that nobody is told twice. False if nobody was paged: then the escalation must be started.
 */
export async function goOnPaging(tx: Transaction, incident: IncidentRow): Promise<boolean> {
  const { customer_id, id, monitor_id } = incident
  const last = lastTaken(await tx.readPaged(customer_id, id))
  if (last === null) return false
  const policy =
    incident.acknowledged_at === null ? await tx.readMonitorPolicy(customer_id, monitor_id) : null
  await tx.setNextStep(customer_id, id, policy === null ? null : stepAfter(policy, last, last.taken_ms))
  return true
}

/**
 * Starts telling people about an incident. If maintenance or the fleet guard holds it, that waits until it
 * is over, and only happens if the incident is still open then. The delay of the first step counts from
 * `fromMs`.
 */
export async function startPaging(
  tx: Transaction,
  incident: IncidentRow,
  nowMs: number,
  fromMs = nowMs,
): Promise<void> {
  if (await isHeld(tx, incident, { step: 0, round: 0 }, nowMs)) return
  if (incident.kind !== 'down') {
    await pageUnjudged(tx, incident, nowMs)
    return await turnToCustomer(tx, incident, nowMs)
  }
  const untilMs = await guardedUntil(tx, incident, nowMs)
  if (untilMs === null) await startEscalation(tx, incident, nowMs, fromMs)
  else await tx.holdStep(incident.customer_id, incident.id, { step: 0, round: 0 }, untilMs)
}

/** Takes the first step if it is due at once, else notes when it is. */
async function startEscalation(
  tx: Transaction,
  incident: IncidentRow,
  nowMs: number,
  fromMs: number,
): Promise<void> {
  const policy = await tx.readMonitorPolicy(incident.customer_id, incident.monitor_id)
  const first = policy === null ? null : firstStep(policy, fromMs)
  if (first === null) {
    if (incident.has_team) return
    await logIncidentEvent(tx, incident, nowMs, 'no_policy', {})
    tx.logger.error(
      { incident: incident.id },
      'an incident opened, but the monitor has no escalation policy: nobody is alerted',
    )
    return
  }
  if (first.due_ms <= nowMs) await takeStep(tx, incident, first, nowMs)
  else await tx.setNextStep(incident.customer_id, incident.id, first)
}

/**
 * An outage that was over before we heard of it: one notice to everybody whom the first step would have
 * paged. There is none if the whole outage was in maintenance, or if the customer had enough notices this
 * hour.
 *
 * If maintenance or the fleet guard holds the notice, it is written now and due later. No later event can
 * make it wrong.
 */
export async function pagePastOutage(
  tx: Transaction,
  incident: IncidentRow,
  { ended_ms, withheld }: Pick<Extract<Effect, { kind: 'past_incident' }>, 'ended_ms' | 'withheld'>,
  nowMs: number,
): Promise<void> {
  const { customer_id, monitor_id } = incident
  const say = (type: IncidentEventType, detail = {}) => logIncidentEvent(tx, incident, nowMs, type, detail)
  // The maintenance of that time, by windows that may have ended or changed since.
  const history = await tx.windowHistory(customer_id, monitor_id, incident.since_at, ended_ms)
  const then = maintenanceOver(history, { start_ms: incident.since_at, end_ms: ended_ms })
  if (then !== null) return await say('page_suppressed_by_maintenance', { window_id: then.id })
  // The judgement withheld it after too many notices. Some of those may never have been written, for
  // maintenance.
  if (withheld && isSeries({ told_ms: await tx.listNotices(incident) }, nowMs))
    return await say('page_suppressed_by_flapping')
  const now = maintenanceAt(await tx.holdWindowsOfMonitor(customer_id, monitor_id), nowMs)
  if (now !== null) await say('page_suppressed_by_maintenance', named(now))
  const dueMs = now?.ends_ms ?? (await guardedUntil(tx, incident, nowMs)) ?? nowMs
  const policy = await tx.readMonitorPolicy(customer_id, monitor_id)
  const recipients = await firstRecipients(tx, customer_id, policy)
  const alert = { type: 'past', ...factsOf(incident, incident.vantages), ended_ms } as const
  await writePages(tx, incident, dueMs, { kind: 'past', alert }, recipients)
  const to = namesOf(recipients)
  await say(to.length === 0 ? 'nobody_to_page' : 'paged', { kind: 'past', to })
  await tx.announce('pages')
}

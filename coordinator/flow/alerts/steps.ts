/** Taking one step of an escalation, and what holds it. */
import { isoTime } from '../../../common/durations.ts'
import { type StepCursor, stepAfterTaking } from '../../core/escalation.ts'
import { freshLookMs, lastEnded, type Maintenance, maintenanceAt } from '../../core/maintenance.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { Transaction } from '../context.ts'
import { joinsAnother, partJoined } from '../incidents/joined-incidents.ts'
import { recipientsOfStep } from './step-recipients.ts'
import { troubleAlert } from './trouble-alert.ts'
import { logIncidentEvent, namesOf, writePages } from './write-pages.ts'

/**
 * In maintenance nobody is paged: the step waits until it ends, and the log says so. If the outage began in
 * maintenance, the step also waits for tests that were made after the end.
 */
export async function isHeld(
  tx: Transaction,
  incident: IncidentRow,
  step: Pick<StepCursor, 'step' | 'round'>,
  nowMs: number,
): Promise<boolean> {
  const untilMs = await heldUntil(tx, incident, nowMs)
  if (untilMs === null) return false
  await tx.holdStep(incident.customer_id, incident.id, step, untilMs)
  await partJoined(tx, incident, nowMs)
  return true
}

/** The same for callers that note the waiting themselves: until when the step is held, or null. */
export async function heldUntil(
  tx: Transaction,
  incident: IncidentRow,
  nowMs: number,
): Promise<number | null> {
  const hold = await readHold(tx, incident, nowMs)
  if (hold === null) return null
  const { maintenance, untilMs } = hold
  const detail = maintenance === null ? { until: isoTime(untilMs) } : named(maintenance)
  await logIncidentEvent(tx, incident, nowMs, 'page_suppressed_by_maintenance', detail)
  return untilMs
}

export async function readHold(tx: Transaction, incident: IncidentRow, nowMs: number) {
  const maintenance = maintenanceAt(
    await tx.holdWindowsOfMonitor(incident.customer_id, incident.monitor_id),
    nowMs,
  )
  const untilMs = maintenance?.ends_ms ?? (await lookedAtMs(tx, incident, nowMs))
  return untilMs === null ? null : { maintenance, untilMs }
}

export const named = ({ id, ends_ms, endless }: Maintenance) => ({
  window_id: id,
  ...(endless ? {} : { until: isoTime(ends_ms) }),
})

/** Until when a monitor is tested again after its maintenance; null if that is over, or there was none. */
async function lookedAtMs(tx: Transaction, incident: IncidentRow, nowMs: number): Promise<number | null> {
  const { customer_id, monitor_id, since_at } = incident
  const history = await tx.windowHistory(customer_id, monitor_id, since_at, nowMs)
  const endedMs = lastEnded(history, { start_ms: since_at, end_ms: nowMs })
  const untilMs = endedMs === null ? nowMs : endedMs + freshLookMs(incident)
  return untilMs > nowMs ? untilMs : null
}

/** Pages whoever is in the step, unless another incident of the same mail system has paged them already. */
export async function takeStep(
  tx: Transaction,
  incident: IncidentRow,
  cursor: StepCursor,
  nowMs: number,
): Promise<void> {
  if (await joinsAnother(tx, incident, nowMs)) return
  const policy = await tx.readMonitorPolicy(incident.customer_id, incident.monitor_id)
  const step = policy?.steps[cursor.step]
  const recipients = await recipientsOfStep(tx, incident.customer_id, step)
  const { step: number, round } = cursor
  const alert = await troubleAlert(tx, incident, nowMs)
  await writePages(tx, incident, nowMs, { kind: 'down', alert, step: number, round }, recipients)
  if (recipients.length === 0)
    await logIncidentEvent(tx, incident, nowMs, 'nobody_to_page', { step: number, round })
  else
    await logIncidentEvent(tx, incident, nowMs, 'paged', {
      step: number,
      round,
      to: namesOf(recipients),
    })
  const next = policy === null ? null : stepAfterTaking(policy, cursor, recipients, nowMs)
  await tx.setNextStep(incident.customer_id, incident.id, next)
  if (next === null) await logIncidentEvent(tx, incident, nowMs, 'policy_exhausted', {})
  await tx.announce('pages')
}

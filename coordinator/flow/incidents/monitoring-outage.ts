/** Alerts the operator about monitors that cannot be evaluated: singly, or once per monitoring outage. */
import type { IncidentSubject } from '../../core/alerting/inputs.ts'
import { notificationFactsOf } from '../../core/alerting/wording.ts'
import { isMonitoringOutageOver, reportUnevaluated } from '../../core/incidents/monitoring-outage.ts'
import { lockMonitoringOutage, saveMonitoringOutage } from '../../store/incidents/monitoring-outage.ts'
import { withdrawMonitoringOutage } from '../../store/notifications/outbox.ts'
import type { Transaction } from '../context.ts'
import { notifyOperator, writeNotifications } from '../notifications/write-notifications.ts'
import { logIncidentEvent } from './incident-log.ts'

/** `subjects`: unconfirmed incidents not on hold, oldest first. The stored count already includes them. */
export async function notifyUnevaluated(
  tx: Transaction,
  subjects: readonly IncidentSubject[],
  nowMs: number,
) {
  if (subjects.length === 0) return
  const locked = await lockMonitoringOutage(tx.sql, subjects.length)
  let { outage } = locked
  for (const [index, subject] of subjects.entries()) {
    const incident = { customer_id: subject.customer.id, id: subject.id, code: subject.incident.code }
    const unjudged = locked.unjudged - (subjects.length - 1 - index)
    const { outage: next, mode } = reportUnevaluated(outage, unjudged, incident, nowMs)
    if (next !== outage) await saveMonitoringOutage(tx.sql, next)
    outage = next
    if (mode === 'alone' || next === null) {
      await notifyOperator(tx, incident, nowMs, {
        kind: 'unconfirmed',
        alert: { type: 'unconfirmed', ...notificationFactsOf(subject) },
      })
      continue
    }
    const { customer_id, incident_id: id, code, round } = next
    if (incident.id !== id)
      await logIncidentEvent(tx, incident, nowMs, 'page_suppressed_by_blind_spell', { code, unjudged })
    if (mode === 'not') continue
    tx.logger.error({ unjudged, code }, 'monitoring outage: many monitors have unknown status')
    await notifyOperator(tx, { customer_id, id, code }, nowMs, {
      kind: 'blind',
      alert: { type: 'blind', unjudged, code },
      round,
    })
  }
}

/**
 * Called after an unconfirmed incident has ended or been confirmed. If that ends the monitoring outage,
 * everyone who was alerted about it is notified.
 */
export async function endMonitoringOutage(tx: Transaction, nowMs: number): Promise<void> {
  const { outage, unjudged } = await lockMonitoringOutage(tx.sql)
  if (outage === null || !isMonitoringOutageOver(unjudged)) return
  await saveMonitoringOutage(tx.sql, null)
  const { customer_id, incident_id: id, code, since_ms } = outage
  tx.logger.info({ unjudged, code }, 'the monitoring outage is over')
  const alert = { type: 'blind_over', code, since_ms, over_ms: nowMs, unjudged } as const
  await writeNotifications(
    tx,
    { customer_id, id },
    { kind: 'blind_resolved', alert },
    await withdrawMonitoringOutage(tx.sql, id),
  )
}

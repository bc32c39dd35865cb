import { isMonitoringOutageOver } from '../../core/incidents/monitoring-outage.ts'
import { lockMonitoringOutage, saveMonitoringOutage } from '../../store/incidents/monitoring-outage.ts'
import { withdrawMonitoringOutage } from '../../store/notifications/outbox.ts'
import type { Transaction } from '../context.ts'
import { writeNotifications } from '../notifications/write-notifications.ts'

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

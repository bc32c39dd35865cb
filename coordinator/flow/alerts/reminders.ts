/** Reminds everybody who was alerted, once, that an acknowledged incident is still open. */
import { maintenanceAt } from '../../core/maintenance.ts'
import { claimDueReminder, noteReminded } from '../../store/alerts/reminders.ts'
import { transactionOn } from '../../store/flow-store.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { factsOf, logIncidentEvent, pageWhoHeard } from './write-pages.ts'

export async function sendReminders(context: DatabaseContext): Promise<void> {
  let lastId: string | null = null
  do {
    lastId = await context.database.system.begin(async (sql): Promise<string | null> => {
      const incident = await claimDueReminder(sql, lastId)
      if (incident === null) return null
      if (await remind({ ...context, ...transactionOn(sql) }, incident)) await noteReminded(sql, incident)
      return incident.id
    })
  } while (lastId !== null)
}

/** False during maintenance, which delays it. */
async function remind(tx: Transaction, incident: IncidentRow): Promise<boolean> {
  const { customer_id, id, monitor_id, acknowledged_by, acknowledged_at } = incident
  const nowMs = await tx.nowMs()
  if (maintenanceAt(await tx.holdWindowsOfMonitor(customer_id, monitor_id), nowMs) !== null) return false
  // Whoever heard of it through another incident of the mail system gets the reminder of that one.
  if (!(await tx.readInformed(customer_id, id, 'down')).some(({ directly }) => directly)) return true
  const acknowledged = { by: acknowledged_by ?? 'somebody', acknowledged_ms: acknowledged_at ?? nowMs }
  const alert = { type: 'reminder', ...factsOf(incident, incident.vantages), ...acknowledged } as const
  await pageWhoHeard(tx, incident, 'down', nowMs, { kind: 'reminder', alert }, ({ directly }) => directly)
  await logIncidentEvent(tx, incident, nowMs, 'reminded', {})
  await tx.announce('pages')
  await tx.announce('live', { kind: 'incident', customer_id, id })
  return true
}

/** What a page says of the mail system to which its monitor belongs. */
import { type SystemFacts, systemFacts } from '../../core/mail-system.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { Transaction } from '../context.ts'

/** Null: the monitor belongs to none. */
export async function readSystem(tx: Transaction, incident: IncidentRow): Promise<SystemFacts | null> {
  const { customer_id, monitor_id, monitor_name, monitor_kind, mail_system_id, mail_system_name } = incident
  if (mail_system_id === null || mail_system_name === null) return null
  const members = await tx.readMembers(customer_id, mail_system_id)
  return systemFacts(mail_system_name, { monitor_id, name: monitor_name, kind: monitor_kind }, members)
}

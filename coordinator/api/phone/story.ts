/** All that the page behind a link shows, read at one moment. */
import { findNextCall, type NextCall } from '../../flow/alerts/next-call.ts'
import { listToldEvents, type PhoneLink, type ToldEvent } from '../../store/alerts/phone-links.ts'
import type { Sql } from '../../store/db/connection.ts'
import { transactionOn } from '../../store/flow-store.ts'
import type { Recovery } from '../../store/incidents/customer-told.ts'
import { findIncident, type ReadIncident } from '../../store/incidents/incidents.ts'
import { findMonitor } from '../../store/monitors/monitors.ts'

export type Story = {
  link: PhoneLink
  incident: ReadIncident
  /** Mail is back, and the all-clear still waits. */
  recovery: Recovery | null
  /** Who is called next; null: nobody is left. */
  next: NextCall | null
  events: ToldEvent[]
  /** When the operator took on an unconfirmed incident, which delays the SMS to the customer. */
  put_off_ms: number | null
  now_ms: number
}

export async function readStory(sql: Sql, link: PhoneLink): Promise<Story | null> {
  const { customer_id, incident_id, monitor_id } = link
  const tx = transactionOn(sql)
  const [incident, row] = [
    await findIncident(sql, customer_id, incident_id),
    await tx.readIncident(customer_id, incident_id),
  ]
  if (incident === undefined || row === null) return null
  const isOpen = incident.resolved_at === null
  return {
    link,
    incident,
    recovery: isOpen ? ((await findMonitor(sql, customer_id, monitor_id))?.recovery ?? null) : null,
    next: link.is_operator ? null : await findNextCall(tx, row, link.address),
    events: await listToldEvents(sql, link),
    put_off_ms: row.put_off_at,
    now_ms: await tx.nowMs(),
  }
}

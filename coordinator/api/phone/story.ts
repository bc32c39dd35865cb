/** All that the page behind a link shows, read at one moment. */

import { fullNameOf } from '../../core/alerts/summary.ts'
import { findNextCall, type NextCall } from '../../flow/alerts/next-call.ts'
import {
  type GroupMember,
  listShownEvents,
  type PhoneLink,
  readListed,
  type ShownEvent,
} from '../../store/alerts/phone-links.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Recovery } from '../../store/incidents/customer-notified.ts'
import { readIncident } from '../../store/incidents/incident-log.ts'
import { findIncident, type ReadIncident } from '../../store/incidents/incidents.ts'
import { findMonitor } from '../../store/monitors/monitors.ts'

export type Story = {
  link: PhoneLink
  incident: ReadIncident
  /** Mail is back, and the all-clear still waits. */
  recovery: Recovery | null
  /** Who is called next; null: nobody is left. */
  next: NextCall | null
  events: ShownEvent[]
  /** What its reader was told of with it, and has yet to acknowledge. */
  group: GroupMember[]
  /** When the operator took on an unconfirmed incident, which delays the SMS to the customer. */
  put_off_ms: number | null
  now_ms: number
}

const asTeamSeesIt = (incident: ReadIncident): ReadIncident => ({
  ...incident,
  monitor_name: fullNameOf({
    ...incident,
    customer: { id: incident.customer_id, name: incident.customer_name },
  }),
  acknowledged_at: incident.team_acknowledged_at,
  acknowledged_by: incident.team_acknowledged_by,
})

export async function readStory(sql: Sql, link: PhoneLink): Promise<Story | null> {
  const { customer_id, incident_id, monitor_id } = link
  const [incident, row] = [
    await findIncident(sql, link.is_team ? null : customer_id, incident_id),
    await readIncident(sql, customer_id, incident_id),
  ]
  if (incident === undefined || row === null) return null
  const isOpen = incident.resolved_at === null
  return {
    link,
    incident: link.is_team ? asTeamSeesIt(incident) : incident,
    group: link.is_operator ? [] : await readListed(sql, link.page_id, true),
    recovery: isOpen ? ((await findMonitor(sql, customer_id, monitor_id))?.recovery ?? null) : null,
    next: await findNextCall(sql, link),
    events: await listShownEvents(sql, link),
    put_off_ms: row.put_off_at,
    now_ms: await databaseNowMs(sql),
  }
}

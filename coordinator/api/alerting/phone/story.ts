/** A snapshot of all the data that the alert page shows. */

import type { Account } from '../../../core/incidents/account/account.ts'
import { fullNameOf } from '../../../core/notifications/summary.ts'
import { ownCustomerId } from '../../../core/operations/built-in.ts'
import { readShown } from '../../../flow/alerting/acknowledgement-scope.ts'
import { findNextCall, type NextCall, ownerOf } from '../../../flow/alerting/next-call.ts'
import { readAccount } from '../../../flow/incidents/account.ts'
import { hasApiKey } from '../../../store/access/api-keys.ts'
import { timeZoneOf } from '../../../store/access/customers.ts'
import { findEscalation } from '../../../store/alerting/escalations.ts'
import type { ShownIncident } from '../../../store/alerting/shown.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { readIncident } from '../../../store/incidents/incident-log.ts'
import { findIncident, type ReadIncident } from '../../../store/incidents/incidents.ts'
import {
  findPhoneLink,
  listShownEvents,
  type PhoneLink,
  type ShownEvent,
} from '../../../store/notifications/phone-links.ts'
import type { SentMessage } from '../../../store/notifications/sent-messages.ts'

export type Story = {
  link: PhoneLink
  /** With the name and the acknowledgement that the link's side sees. `stored` is as it was read. */
  incident: ReadIncident
  stored: ReadIncident
  account: Account
  /** Somebody on the recipient's side can sign in to the dashboard. */
  has_sign_in: boolean
  /** Who is alerted next, or null if nobody is left. */
  next: NextCall | null
  events: ShownEvent[]
  /** What the recipient can acknowledge: this incident, and those that were reported together with it. */
  group: ShownIncident[]
  /** When the operator acknowledged an unconfirmed incident, which delays the customer's alert. */
  put_off_ms: number | null
  acknowledged_by_unnamed_key: boolean
  /** Mail is no longer slow, if it was when the outage ended. */
  is_delay_over: boolean
  now_ms: number
  time_zone: string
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

export async function readStory(sql: Sql, message: SentMessage): Promise<Story | null> {
  const link = await findPhoneLink(sql, message)
  if (link === null) return null
  const { customer_id, incident_id } = link
  const incident = await findIncident(sql, link.is_team ? null : customer_id, incident_id)
  const row = await readIncident(sql, customer_id, incident_id)
  if (incident === undefined || row === null) return null
  const escalation = await findEscalation(sql, ownerOf(link), incident_id)
  const isOfMany = link.kind === 'fleet' || link.kind === 'blind'
  const time_zone = isOfMany ? 'UTC' : await timeZoneOf(sql, customer_id)
  const isStaff = link.is_team || link.is_operator
  const account = await readAccount(sql, incident, isStaff ? 'operator' : 'customer', time_zone)
  if (account === undefined) return null
  return {
    link,
    incident: link.is_team ? asTeamSeesIt(incident) : incident,
    stored: incident,
    account,
    has_sign_in: isStaff || customer_id === ownCustomerId || (await hasApiKey(sql, customer_id)),
    group: (await readShown(sql, message, true)).theirs,
    next: await findNextCall(sql, link),
    events: await listShownEvents(sql, link),
    put_off_ms: row.put_off_at,
    acknowledged_by_unnamed_key: escalation?.acknowledged_by_unnamed_key ?? false,
    is_delay_over: escalation?.progress.delay_over_ms !== undefined,
    time_zone,
    now_ms: await databaseNowMs(sql),
  }
}

/** What answering a message would acknowledge. A link's page, a reply and a key press all go by this. */

import { statusOfDrill } from '../../core/alerting/drill.ts'
import { Recipients } from '../../core/alerting/recipients.ts'
import type { NotificationKind } from '../../core/notifications/alert.ts'
import type { Settled } from '../../core/notifications/sms/reply.ts'
import { findDrill } from '../../store/alerting/drills.ts'
import { listShown, type ShownIncident } from '../../store/alerting/shown.ts'
import { findPolicies } from '../../store/alerting/subjects.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readIncident } from '../../store/incidents/incident-log.ts'
import { listShownEvents } from '../../store/notifications/phone-links.ts'
import type { SentMessage } from '../../store/notifications/sent-messages.ts'
import { findFault } from '../../store/warnings/reported-fault.ts'
import { readPeople } from './people.ts'

/** `incident_id` is null for a fault or a drill. */
export type OpenItem = { key: string; name: string } & Pick<
  SentMessage,
  'incident_id' | 'domain' | 'code' | 'about_ids'
>
export type AcknowledgementScope = { open: OpenItem[]; settled: Settled }

/** The messages to contacts that can say that a monitor is down. A recovery lists what still is. */
const listingKinds: readonly NotificationKind[] = ['down', 'reminder', 'resolved', 'past']
/** The operator's messages about incidents, and what an answer calls those that are about many. */
const operatorKinds: Partial<Record<NotificationKind, string | null>> = {
  unconfirmed: null,
  fleet: 'the mass outage',
  blind: 'the monitoring outage',
}

export function subjectOf(message: SentMessage): 'drill' | 'fault' | 'operator' | 'incidents' | null {
  const { kind, code, is_operator } = message
  if (kind === 'drill') return 'drill'
  if (kind === 'fault') return code === null ? null : 'fault'
  if (is_operator) return kind in operatorKinds ? 'operator' : null
  return listingKinds.includes(kind) ? 'incidents' : null
}

export const nameOf = ({ kind, name }: SentMessage): string => operatorKinds[kind] ?? name ?? 'the alert'

/**
 * The open incidents that the recipient was shown, and of those the ones that they can acknowledge: the
 * unacknowledged ones whose escalation has come to them, or whose policy has them in a step.
 * `withUpdates`: as on the page behind the link, which also has what later messages added.
 */
export async function readShown(sql: Sql, message: SentMessage, withUpdates: boolean) {
  const { id, contact, owner_id, address } = message
  const shown =
    subjectOf(message) === 'incidents' ? await listShown(sql, id, contact?.id ?? null, withUpdates) : []
  const unacknowledged = shown.filter(({ is_acknowledged }) => !is_acknowledged)
  if (contact === null || owner_id === null) return { shown, theirs: [] }
  const unsure = unacknowledged.flatMap((one) => (one.has_come_to_them ? [] : (one.policy_id ?? [])))
  const including = new Set<string | null>()
  if (unsure.length > 0) {
    const policies = await findPolicies(sql, [...new Set(unsure)])
    const people = await readPeople(sql, owner_id, policies)
    const recipients = new Recipients({ ...people, now_ms: await databaseNowMs(sql) })
    for (const policy of policies)
      if (recipients.includes(policy, contact.id, address)) including.add(policy.id)
  }
  return {
    shown,
    theirs: unacknowledged.filter((one) => one.has_come_to_them || including.has(one.policy_id)),
  }
}

export const itemOf = ({ id, customer_id, monitor_name, domain, code }: ShownIncident): OpenItem => ({
  about_ids: [customer_id],
  key: id,
  incident_id: id,
  name: monitor_name,
  domain,
  code,
})

/** For a message that is about one thing. */
export function onlyItemOf(message: SentMessage): OpenItem {
  const { kind, incident_id, finding_id, drill_id, domain, code, about_ids } = message
  // FLEET is only filed under an incident, and acknowledging that is another matter.
  const key = `${kind === 'fleet' ? 'fleet ' : ''}${drill_id ?? incident_id ?? finding_id}`
  return { key, incident_id, name: nameOf(message), domain, code, about_ids }
}

export async function readAcknowledgementScope(
  sql: Sql,
  message: SentMessage,
): Promise<AcknowledgementScope> {
  const subject = subjectOf(message)
  if (subject === null)
    return { open: [], settled: message.kind === 'warning' ? 'in_dashboard' : 'nothing_open' }
  if (subject === 'incidents') {
    const { shown, theirs } = await readShown(sql, message, false)
    return { open: theirs.map(itemOf), settled: whyNoneOf(shown, message) }
  }
  const settled = await { drill: drillSettled, fault: faultSettled, operator: operatorSettled }[subject](
    sql,
    message,
  )
  return settled === null ? { open: [onlyItemOf(message)], settled: 'nothing_open' } : { open: [], settled }
}

function whyNoneOf(shown: readonly ShownIncident[], { contact }: SentMessage): Settled {
  if (shown.length === 0) return 'over'
  if (shown.some(({ is_acknowledged }) => is_acknowledged) && contact !== null) return 'already_acknowledged'
  return contact === null ? 'no_contact' : 'not_included'
}

async function drillSettled(sql: Sql, { drill_id, contact }: SentMessage): Promise<Settled | null> {
  const drill = drill_id === null ? undefined : await findDrill(sql, null, drill_id)
  const status = drill && statusOfDrill(drill, drill.now_ms)
  if (status === 'running') return contact === null ? 'no_contact' : null
  return status === 'acknowledged' ? 'already_acknowledged' : 'over'
}

async function faultSettled(sql: Sql, { finding_id }: SentMessage): Promise<Settled | null> {
  const fault = await findFault(sql, finding_id)
  if (fault === undefined || fault.closed_ms !== null) return 'over'
  return fault.acknowledged_ms === null ? null : 'already_acknowledged'
}

async function operatorSettled(sql: Sql, message: SentMessage): Promise<Settled | null> {
  const { owner_id: customer_id, incident_id, kind } = message
  if (customer_id === null || incident_id === null) return 'over'
  const incident = await readIncident(sql, customer_id, incident_id)
  if (incident === null || incident.resolved_at !== null) return 'over'
  if (kind === 'fleet') {
    const events = await listShownEvents(sql, { customer_id, incident_id })
    return events.some(({ type }) => type === 'fleet_acknowledged') ? 'already_acknowledged' : null
  }
  if (incident.kind === 'down') return 'not_included'
  return incident.put_off_at === null ? null : 'already_acknowledged'
}

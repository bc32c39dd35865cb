/** Handles the two buttons of the alert page. Only the first press by anyone has an effect. */

import { uuidv7 } from '../../../common/runtime.ts'
import { teamId } from '../../core/access/team.ts'
import { channelNames } from '../../core/notifications/channels.ts'
import { acknowledge } from '../../flow/alerting/acknowledge.ts'
import { callNext } from '../../flow/alerting/next-call.ts'
import { logIncidentEvent } from '../../flow/incidents/incident-log.ts'
import { insertAudit } from '../../store/access/audit-log.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readIncident } from '../../store/incidents/incident-log.ts'
import { listShownEvents, type PhoneLink, readListed } from '../../store/notifications/phone-links.ts'
import type { ApiContext } from '../context.ts'

/**
 * `have` acknowledges, and `next` alerts the next person. `codes` identifies the incidents that the page
 * showed. Without it, the answer applies to all incidents that the notification listed.
 */
export type Answer = { kind: 'have'; codes?: string[] } | { kind: 'next'; step: number; round: number }

/** Parses `answer=have`, or `answer=next&step=1&round=0` with the step shown. Otherwise null. */
export function readAnswer(form: URLSearchParams): Answer | null {
  if (form.get('answer') === 'have') return { kind: 'have', codes: form.get('codes')?.split(' ') ?? [] }
  const step = form.get('step') ?? ''
  const round = form.get('round') ?? ''
  const isWhole = /^\d{1,6}$/
  if (form.get('answer') !== 'next' || !isWhole.test(step) || !isWhole.test(round)) return null
  return { kind: 'next', step: Number(step), round: Number(round) }
}

/** Returns false if nothing changed. `by` is the channel of the answer, for the audit log. */
export async function applyAnswer(
  context: ApiContext,
  sql: Sql,
  link: PhoneLink,
  answer: Answer,
  by = channelNames[link.channel],
): Promise<boolean> {
  if (answer.kind === 'next') {
    const done = await callNext({ ...context, sql }, link, answer)
    if (done) await auditAnswer(context, sql, link, 'incident.call_next', by)
    return done
  }
  let done = false
  for (const one of await linksPerIncident(sql, link, answer.codes)) {
    if (!(await acknowledgeByLink(context, sql, one))) continue
    await auditAnswer(context, sql, one, 'incident.acknowledge', by)
    done = true
  }
  return done
}

async function linksPerIncident(sql: Sql, link: PhoneLink, codes: readonly string[] | undefined) {
  if (link.is_operator) return [link]
  if (codes?.length === 0) return link.is_due ? [link] : []
  return (await readListed(sql, link.page_id, codes !== undefined))
    .filter(({ code }) => codes?.includes(code) ?? true)
    .toSorted((a, b) => a.id.localeCompare(b.id))
    .map(({ customer_id, id, monitor_id }) => ({ ...link, customer_id, incident_id: id, monitor_id }))
}

const auditAnswer = (context: ApiContext, sql: Sql, link: PhoneLink, action: string, by: string) =>
  insertAudit(sql, {
    id: uuidv7(context.runtime),
    // Customers must not see the names of the operator's team members.
    customer_id: link.is_team ? teamId : link.customer_id,
    actor: link.is_operator ? `operator by ${by}` : `contact ${link.who} by ${by}`,
    api_key_id: null,
    action,
    object: `incident ${link.incident_id}`,
    detail: {},
  })

async function acknowledgeByLink(context: ApiContext, sql: Sql, link: PhoneLink): Promise<boolean> {
  const { customer_id, incident_id: id, monitor_id, who } = link
  const tx = { ...context, sql }
  const incident = await readIncident(tx.sql, customer_id, id)
  if (incident === null) return false
  if (link.kind !== 'fleet') {
    const named = { customer_id, id, monitor_id, kind: incident.kind }
    return await acknowledge(
      tx,
      named,
      { by: who, contact_id: link.contact_id },
      link.is_team ? 'team' : link.is_operator ? 'operator' : 'customer',
    )
  }
  // The operator is investigating a fault in the monitoring itself. The incident stays unacknowledged,
  // because its customer must still be alerted.
  const events = await listShownEvents(sql, link)
  const isOver = incident.resolved_at !== null
  if (isOver || events.some(({ type }) => type === 'fleet_acknowledged')) return false
  await logIncidentEvent(tx, { customer_id, id }, await databaseNowMs(tx.sql), 'fleet_acknowledged', {
    by: who,
  })
  await announce(tx.sql, 'live', { kind: 'incident', customer_id, id })
  return true
}

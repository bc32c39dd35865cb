/** What the two buttons do. Pressed a second time, or after somebody else, they do nothing. */
import { uuidv7 } from '../../../common/runtime.ts'
import { channelNames } from '../../core/alerts/channels.ts'
import { callNext } from '../../flow/alerts/next-call.ts'
import { logIncidentEvent } from '../../flow/alerts/write-pages.ts'
import { acknowledge } from '../../flow/incidents/incident.ts'
import { insertAudit } from '../../store/access/audit-log.ts'
import { listToldEvents, type PhoneLink } from '../../store/alerts/phone-links.ts'
import type { Sql } from '../../store/db/connection.ts'
import { transactionOn } from '../../store/flow-store.ts'
import type { ApiContext } from '../context.ts'

export type Answer = { kind: 'have' } | { kind: 'next'; step: number; round: number }

/** `answer=have`, or `answer=next&step=1&round=0` with the step that the person was shown. Null: neither. */
export function readAnswer(form: URLSearchParams): Answer | null {
  if (form.get('answer') === 'have') return { kind: 'have' }
  const [step, round] = [form.get('step') ?? '', form.get('round') ?? '']
  const isWhole = /^\d{1,6}$/
  if (form.get('answer') !== 'next' || !isWhole.test(step) || !isWhole.test(round)) return null
  return { kind: 'next', step: Number(step), round: Number(round) }
}

/** False if it changed nothing. `by`: how the answer came, for the audit log. */
export async function carryOut(
  context: ApiContext,
  sql: Sql,
  link: PhoneLink,
  answer: Answer,
  by = channelNames[link.channel],
): Promise<boolean> {
  const { customer_id, incident_id, who } = link
  const done =
    answer.kind === 'have' ? await takeOn(context, sql, link) : await passOn(context, sql, link, answer)
  if (!done) return false
  await insertAudit(sql, {
    id: uuidv7(context.runtime),
    customer_id,
    actor: link.is_operator ? `operator by ${by}` : `contact ${who} by ${by}`,
    api_key_id: null,
    action: answer.kind === 'have' ? 'incident.acknowledge' : 'incident.call_next',
    object: `incident ${incident_id}`,
    detail: {},
  })
  return true
}

async function takeOn(context: ApiContext, sql: Sql, link: PhoneLink): Promise<boolean> {
  const { customer_id, incident_id: id, monitor_id, who } = link
  const tx = { ...context, ...transactionOn(sql) }
  const incident = await tx.readIncident(customer_id, id)
  if (incident === null) return false
  if (link.kind !== 'fleet') {
    const named = { customer_id, id, monitor_id, kind: incident.kind }
    return await acknowledge(tx, named, who, link.is_operator ? 'operator' : 'customer')
  }
  // The operator looks for a fault of ours, so the incident is not acknowledged: its customer must still hear
  // of the outage.
  const events = await listToldEvents(sql, link)
  const isOver = incident.resolved_at !== null
  if (isOver || events.some(({ type }) => type === 'fleet_acknowledged')) return false
  await logIncidentEvent(tx, { customer_id, id }, await tx.nowMs(), 'fleet_acknowledged', {
    by: who,
  })
  await tx.announce('live', { kind: 'incident', customer_id, id })
  return true
}

async function passOn(
  context: ApiContext,
  sql: Sql,
  { customer_id, incident_id, address, who, is_operator }: PhoneLink,
  call: { step: number; round: number },
): Promise<boolean> {
  const tx = { ...context, ...transactionOn(sql) }
  const incident = await tx.readIncident(customer_id, incident_id)
  return (
    incident !== null && !is_operator && (await callNext(tx, incident, { phone: address, by: who }, call))
  )
}

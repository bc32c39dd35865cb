/** The escalation of an incident: which step is next, when it is due, and whom it pages. */
import type { ChannelKind } from '../../core/alerts/channels.ts'
import type { EscalationPolicy, StepCursor } from '../../core/escalation.ts'
import { type Due, earliestDue } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import { claimInTurn, type Turns } from '../db/turns.ts'
import { type IncidentRow, incidentRows } from '../incidents/incident-log.ts'
import { disabledReason } from './destinations.ts'

export async function setNextStep(
  sql: Sql,
  customerId: string,
  incidentId: string,
  next: StepCursor | null,
): Promise<void> {
  await sql`
    update incidents set next_step = ${next?.step ?? null}, next_round = ${next?.round ?? null},
      next_step_at = ${next?.due_ms ?? null}, held = false, amended = false
    where customer_id = ${customerId} and id = ${incidentId}`
}

/**
 * Policy, contacts or mail system of these monitors have changed. Their unacknowledged incidents, and those
 * that had joined them, are due now, to check who should have been paged. Those held by maintenance or the
 * fleet guard go on waiting.
 */
export async function amendPaging(sql: Sql, customerId: string, monitorIds: string[]): Promise<void> {
  await sql`
    update incidents set amended = true, next_step_at = case when held then next_step_at else now() end
    where customer_id = ${customerId}
      and (monitor_id = any(${monitorIds}::uuid[]) or joined_incident_id in (
        select id from incidents leader
        where leader.customer_id = ${customerId} and leader.monitor_id = any(${monitorIds}::uuid[])
          and leader.resolved_at is null))
      and (kind = 'down' or witnessed_at is not null) and resolved_at is null and acknowledged_at is null`
}

/**
 * Makes step `to` due now instead of `from`; false if `from` is due already, is not next any more, or is
 * held.
 */
export async function hastenStep(
  sql: Sql,
  customerId: string,
  incidentId: string,
  from: Pick<StepCursor, 'step' | 'round'>,
  to: Pick<StepCursor, 'step' | 'round'>,
): Promise<boolean> {
  const { count } = await sql`
    update incidents set next_step = ${to.step}, next_round = ${to.round}, next_step_at = now()
    where customer_id = ${customerId} and id = ${incidentId} and next_step = ${from.step}
      and next_round = ${from.round} and not held
      -- Two people may ask at once: while one transaction waits for the other, its now() stands still.
      and next_step_at > clock_timestamp()`
  return count > 0
}

/** Whom the escalation has paged so far, and when. */
export function readPaged(
  sql: Sql,
  customerId: string,
  incidentId: string,
): Promise<{ step: number; round: number; address: string; written_ms: number }[]> {
  return sql<{ step: number; round: number; address: string; written_ms: number }[]>`
    select step, round, address, created_at as written_ms from pages
    where customer_id = ${customerId} and incident_id = ${incidentId} and kind = 'down'
    order by round, step, created_at, id`
}

/** The step waits until `untilMs`, for maintenance to end or for the fleet guard. */
export async function holdStep(
  sql: Sql,
  customerId: string,
  incidentId: string,
  { step, round }: Pick<StepCursor, 'step' | 'round'>,
  untilMs: number,
): Promise<void> {
  await sql`
    update incidents set next_step = ${step}, next_round = ${round}, next_step_at = ${untilMs}, held = true
    where customer_id = ${customerId} and id = ${incidentId}`
}

/**
 * Steps are taken only while mail fails. None is taken while mail is back and only the all-clear waits, and
 * no further one while somebody sees mail pass in an unconfirmed incident. They are due once it fails
 * again.
 */
export const mailIsGone = (sql: Sql) => sql`
  (i.kind = 'down' or i.witnessed_at is not null or i.next_step = 0 and i.next_round = 0)
  and not exists (
    select from monitor_states s
    where s.customer_id = i.customer_id and s.monitor_id = i.monitor_id
      and s.state #>> '{incident,well_since_ms}' is not null)`

/**
 * Locks the next incident whose step is due. The key stays free (`no key update`), so that
 * pages for a blind spell that this incident began can be written meanwhile.
 */
export async function claimDueStep(sql: Sql, turns?: Turns): Promise<IncidentRow | null> {
  const [row] = await claimInTurn<IncidentRow>(
    sql,
    turns,
    { table: 'i', column: 'next_step_at', dueMsOf: (row) => row.next_step_at ?? 0 },
    (inTurn) => sql<IncidentRow[]>`
      ${incidentRows(sql)}
      where i.next_step_at <= now() and ${inTurn} and i.resolved_at is null and m.deleted_at is null
        and ${mailIsGone(sql)}
      order by i.next_step_at limit 1 for no key update of i skip locked`,
  )
  return row ?? null
}

export const nextStepDue = (sql: Sql): Promise<Due | null> =>
  earliestDue(
    sql,
    sql`next_step_at`,
    sql`incidents i where next_step_at is not null and ${mailIsGone(sql)}
      and exists (
        select from monitors m
        where m.customer_id = i.customer_id and m.id = i.monitor_id and m.deleted_at is null)`,
  )

export async function readMonitorPolicy(
  sql: Sql,
  customerId: string,
  monitorId: string,
): Promise<EscalationPolicy | null> {
  const [row] = await sql<EscalationPolicy[]>`
    select p.steps, p.repeat
    from monitors m
    join escalation_policies p on p.customer_id = m.customer_id and p.id = m.escalation_policy_id
    where m.customer_id = ${customerId} and m.id = ${monitorId}`
  return row ?? null
}

export type Recipient = {
  contact_method_id: string
  channel: ChannelKind
  address: string
  contact_name: string
}

/** The methods of these contacts, except disabled ones. */
export function readRecipients(sql: Sql, customerId: string, contactIds: string[]): Promise<Recipient[]> {
  return sql<Recipient[]>`
    select m.id as contact_method_id, m.kind as channel, m.address, c.name as contact_name
    from contact_methods m
    join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
    where m.customer_id = ${customerId} and m.contact_id = any(${contactIds}::uuid[])
      and ${disabledReason(sql, 'm')} is null
    order by m.id`
}

/** The escalation of an incident by the operator's team. It is kept apart from the customer's own. */
import type { EscalationPolicy, StepCursor } from '../../core/escalation.ts'
import { teamId } from '../../core/team.ts'
import { teamPolicyOf } from '../access/team.ts'
import { isHeard, isToPerson } from '../alerts/heard.ts'
import type { Recipient } from '../alerts/incident-steps.ts'
import { type Due, earliestDue } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { IncidentRow } from './incident-log.ts'

export type TeamIncident = IncidentRow & {
  customer_name: string
  has_own_policy: boolean
  team_policy: (EscalationPolicy & { remind_after_s: number | null }) | null
  /** The next step; null before the first has been scheduled. */
  team_step: number | null
  team_round: number
  team_alerted_at: number | null
  team_acknowledged_at: number | null
  team_acknowledged_by: string | null
  /** Mail is back, and the incident stays open only because it is flapping. */
  is_back: boolean
  now_ms: number
}

const teamIncidents = (sql: Sql): Part => sql`
  select i.*, m.name as monitor_name, m.kind as monitor_kind, m.open_period_s, m.slow_s, m.timeout_s,
    null as mail_system_id, null as mail_system_name, m.escalation_policy_id is not null as has_own_policy,
    (select name from customers where id = i.customer_id) as customer_name,
    (select jsonb_build_object('steps', steps, 'repeat', repeat, 'remind_after_s', remind_after_s)
      from escalation_policies where customer_id = ${teamId} and id = ${teamPolicyOf(sql)}) as team_policy,
    exists (
      select from monitor_states s where s.customer_id = i.customer_id and s.monitor_id = i.monitor_id
        and s.state #>> '{incident,well_since_ms}' is not null) as is_back,
    clock_timestamp() as now_ms
  from incidents i join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id`

export async function claimDueTeamIncident(sql: Sql): Promise<TeamIncident | undefined> {
  const [row] = await sql<TeamIncident[]>`
    ${teamIncidents(sql)} where i.team_due_at <= now()
    order by i.team_due_at limit 1 for no key update of i skip locked`
  return row
}

export async function lockTeamIncident(sql: Sql, id: string): Promise<TeamIncident | undefined> {
  const [row] = await sql<TeamIncident[]>`
    ${teamIncidents(sql)} where i.id = ${id} and i.has_team for no key update of i`
  return row
}

export const nextTeamIncidentDue = (sql: Sql): Promise<Due | null> =>
  earliestDue(sql, sql`team_due_at`, sql`incidents where team_due_at is not null`)

/** With null, nothing is due until the incident ends. */
export async function setTeamDue(sql: Sql, id: string, dueMs: number | null): Promise<void> {
  await sql`update incidents set team_due_at = ${dueMs} where id = ${id}`
}

export async function setTeamStep(sql: Sql, id: string, next: StepCursor | null): Promise<void> {
  if (next === null) return await setTeamDue(sql, id, null)
  await sql`
    update incidents set team_step = ${next.step}, team_round = ${next.round}, team_due_at = ${next.due_ms}
    where id = ${id}`
}

export async function noteTeamAlerted(sql: Sql, id: string): Promise<void> {
  await sql`update incidents set team_alerted_at = coalesce(team_alerted_at, now()) where id = ${id}`
}

export async function noteTeamAcknowledged(sql: Sql, id: string, by: string, remindMs: number | null) {
  await sql`
    update incidents set team_acknowledged_at = now(), team_acknowledged_by = ${by}, team_due_at = ${remindMs}
    where id = ${id}`
}

/** For open incidents whose monitor has just got a team policy, by itself or through its service level. */
export async function involveTeam(sql: Sql): Promise<void> {
  await sql`
    update incidents i set has_team = true, team_due_at = now() from monitors m
    where i.resolved_at is null and not i.has_team and m.customer_id = i.customer_id and m.id = i.monitor_id
      and ${teamPolicyOf(sql)} is not null`
}

/** `evenInDoubt`: after an acknowledgement, one that may have arrived is still sent. */
export async function cancelTeamPages(sql: Sql, id: string, evenInDoubt: boolean): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    update pages set state = 'cancelled'
    where team_incident_id = ${id} and state = 'pending' and ${isToPerson(sql)} and kind <> 'resolved'
      and (doubts = 0 or ${evenInDoubt}::boolean)
    returning id`
  return rows.map((row) => row.id)
}

/** Who was alerted, or may have been. `being_told`: an SMS to them is being sent right now. */
export const readTeamInformed = (sql: Sql, id: string) =>
  sql<(Recipient & { being_told: boolean })[]>`
    select contact_method_id, channel, address, bool_or(state = 'sending' and channel = 'sms') as being_told,
      coalesce((
        select c.name from contact_methods m
        join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
        where m.customer_id = ${teamId} and m.id = contact_method_id), '') as contact_name
    from pages
    where team_incident_id = ${id} and kind = 'down'
      and (${isHeard(sql)} or state = 'pending' and not ${isToPerson(sql)})
    group by contact_method_id, channel, address order by address`

/** The last of these types of event. */
export async function readEnding<T extends string>(sql: Sql, incident: IncidentRow, types: readonly T[]) {
  const [event] = await sql<{ type: T }[]>`
    select type from incident_events
    where customer_id = ${incident.customer_id} and incident_id = ${incident.id}
      and type = any(${types as T[]}::text[])
    order by id desc limit 1`
  return event?.type
}

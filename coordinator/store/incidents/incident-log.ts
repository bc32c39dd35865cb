/** Opening, changing and ending incidents, and their log. Reading them for the API is in incidents.ts. */

import { storable } from '../../../common/storable.ts'
import type { Kind } from '../../../common/wire/assignment.ts'
import type { IncidentEventType } from '../../contract/incidents.ts'
import type { Cause } from '../../core/alerts/cause.ts'
import type { VoteView } from '../../core/judgement/evidence.ts'
import { teamPolicyOf } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { readServer } from './servers.ts'

export type IncidentRow = {
  customer_id: string
  id: string
  monitor_id: string
  monitor_name: string
  monitor_kind: Kind
  mail_system_id: string | null
  mail_system_name: string | null
  /** Current settings of the monitor. */
  open_period_s: number
  slow_s: number
  timeout_s: number
  code: string
  kind: 'down' | 'unconfirmed'
  since_at: number
  opened_at: number
  /** When the monitor was found down: as the incident opened, or when it was confirmed later. */
  down_at: number | null
  acknowledged_at: number | null
  acknowledged_by: string | null
  resolved_at: number | null
  /** When the first mail was accepted after the outage; null: not known, or not over. */
  first_pass_at: number | null
  cause: Cause
  vantages: VoteView[]
  next_step: number | null
  next_round: number | null
  next_step_at: number | null
  /** The next step, or the page to the operator, waits for maintenance to end or for the fleet guard. */
  held: boolean
  /**
   * Policy or contacts have changed since paging began: who should have been paged by now must be checked.
   */
  amended: boolean
  /** It was ended by a person, or with its monitor or target, and not by the votes. */
  closed: boolean
  /** One of a series of outages: it stays open until mail has returned steadily. */
  flapping: boolean
  /** If unconfirmed: since when a quorum of witnesses sees mail fail and none sees it pass; null: not so. */
  witnessed_at: number | null
  /** If unconfirmed: when the operator first acknowledged it. */
  put_off_at: number | null
  /** Of the same mail system: its pages speak for this incident too; null: it has its own. */
  joined_incident_id: string | null
  /** All whose pages ever did. */
  told_with: string[]
  /** A policy of the operator's team runs for it too (team.ts). */
  has_team?: boolean
}

export async function insertIncident(
  sql: Sql,
  incident: {
    id: string
    customer_id: string
    monitor_id: string
    code: string
    kind: 'down' | 'unconfirmed'
    since_at: number
    last_good_at: number | null
    opened_at: number
    flapping: boolean
    witnessed_at?: number | null
    cause: Cause
    vantages: VoteView[]
    /** For an outage that was over before we heard of it. It is never open, and another one may be. */
    end?: { resolved_at: number; last_fail_at: number; first_pass_at: number | null }
  },
): Promise<void> {
  const { resolved_at, last_fail_at, first_pass_at } = incident.end ?? {
    resolved_at: null,
    last_fail_at: null,
    first_pass_at: null,
  }
  const hasTeam = sql`exists (
    select from monitors m where m.id = ${incident.monitor_id} and ${teamPolicyOf(sql)} is not null)`
  const server = await readServer(sql, incident.customer_id, incident.vantages)
  await sql`
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, last_good_at, opened_at,
      down_at, flapping, witnessed_at, cause, vantages, resolved_at, last_fail_at, first_pass_at, server,
      has_team, team_due_at)
    values (${incident.customer_id}, ${incident.id}, ${incident.monitor_id}, ${incident.code},
      ${incident.kind}, ${incident.since_at}, ${incident.last_good_at}, ${incident.opened_at},
      ${incident.kind === 'down' ? incident.opened_at : null}, ${incident.flapping},
      ${incident.witnessed_at ?? null}, ${sql.json(incident.cause)}, ${sql.json(incident.vantages)},
      ${resolved_at}, ${last_fail_at}, ${first_pass_at}, ${server}, ${hasTeam},
      case when ${hasTeam} then now() end)`
}

/** No open incident has this code, so it is unmistakable on the phone. */
export async function codeIsFree(sql: Sql, code: string): Promise<boolean> {
  const rows = await sql`select 1 from incidents where code = ${code} and resolved_at is null`
  return rows.length === 0
}

/**
 * An unconfirmed incident becomes an outage of the customer. An earlier acknowledgement only stays if the
 * customer was paged before. Where no last good test is known now, the one from the opening stays, unless it
 * was sent after the test that is now known to have failed first.
 */
export async function confirmIncident(
  sql: Sql,
  incident: {
    customer_id: string
    id: string
    since_at: number
    last_good_at: number | null
    flapping: boolean
    cause: Cause
    vantages: VoteView[]
  },
): Promise<void> {
  const server = await readServer(sql, incident.customer_id, incident.vantages)
  await sql`
    update incidents set kind = 'down', down_at = now(), server = ${server},
      team_due_at = case when has_team and team_step is null then now() else team_due_at end,
      acknowledged_at = case when ${isPaged(sql)} then acknowledged_at end,
      acknowledged_by = case when ${isPaged(sql)} then acknowledged_by end,
      since_at = ${incident.since_at},
      last_good_at = coalesce(${incident.last_good_at},
        case when last_good_at < ${incident.since_at} then last_good_at end),
      flapping = ${incident.flapping},
      cause = ${sql.json(incident.cause)}, vantages = ${sql.json(incident.vantages)}
    where customer_id = ${incident.customer_id} and id = ${incident.id}`
}

/** The customer has a page about this row of `incidents`, sent or on its way. */
export const isPaged = (sql: Sql) => sql`
  exists (
    select from pages p
    where p.customer_id = incidents.customer_id and p.incident_id = incidents.id and p.kind = 'down'
      and p.state not in ('cancelled', 'failed'))`

/** The outages no longer count as a series. */
export async function endIncidentSeries(sql: Sql, customerId: string, incidentId: string): Promise<void> {
  await sql`update incidents set flapping = false where customer_id = ${customerId} and id = ${incidentId}`
}

/** More is known about the cause. What was decided and sent stays as it is. */
export async function setIncidentCause(
  sql: Sql,
  customerId: string,
  incidentId: string,
  cause: Cause,
): Promise<void> {
  await sql`
    update incidents set cause = ${sql.json(cause)}
    where customer_id = ${customerId} and id = ${incidentId}`
}

/** Ends the incident and its escalation; false if it had ended before. `closed`: see `IncidentRow`. */
export async function closeIncident(
  sql: Sql,
  customerId: string,
  incidentId: string,
  atMs: number,
  closed = false,
): Promise<boolean> {
  const { count } = await sql`
    update incidents set resolved_at = ${atMs}, closed = ${closed}, next_step = null, next_round = null,
      next_step_at = null, team_due_at = case when team_alerted_at is not null then now() end
    where customer_id = ${customerId} and id = ${incidentId} and resolved_at is null`
  return count > 0
}

/** Incidents with what their pages say about the monitor. */
export const incidentRows = (sql: Sql) => sql`
  select i.*, m.name as monitor_name, m.kind as monitor_kind, m.mail_system_id, (
      select name from mail_systems y
      where y.customer_id = m.customer_id and y.id = m.mail_system_id) as mail_system_name,
    m.open_period_s, m.slow_s, m.timeout_s
  from incidents i
  join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id`

export async function readIncident(
  sql: Sql,
  customerId: string,
  incidentId: string,
): Promise<IncidentRow | null> {
  const [row] = await sql<IncidentRow[]>`
    ${incidentRows(sql)}
    where i.customer_id = ${customerId} and i.id = ${incidentId}`
  return row ?? null
}

export async function insertIncidentEvent(
  sql: Sql,
  event: {
    id: string
    customer_id: string
    incident_id: string
    at_ms: number
    type: IncidentEventType
    detail: Record<string, unknown>
  },
): Promise<void> {
  await sql`
    insert into incident_events (customer_id, incident_id, id, at, type, detail)
    values (${event.customer_id}, ${event.incident_id}, ${event.id}, ${event.at_ms}, ${event.type},
      ${sql.json(storable(event.detail) as never)})`
}

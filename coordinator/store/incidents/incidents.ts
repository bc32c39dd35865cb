/** Reads incidents for display. Opening and ending them is in incident-log.ts. */

import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { teamId } from '../../core/access/team.ts'
import type { QuorumRecord, VoteView } from '../../core/evaluation/evidence.ts'
import type { OutageTimes } from '../../core/history/outage.ts'
import type { Cause } from '../../core/incidents/cause.ts'
import { searchWords } from '../../core/monitors/search-words.ts'
import { closings, type Ending } from '../../core/notifications/alert.ts'
import type { Span } from '../../core/time/spans.ts'
import { acknowledgerForOperator, asSignedFor } from '../access/signatures.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import {
  customerNameAt,
  formerName,
  incidentTime,
  monitorOfIncident,
  monitorVersions,
} from '../history/former-versions.ts'
import { lostSpansOfIncident } from '../history/lost-time.ts'
import { isOfDomain, type SearchWord } from '../monitors/monitor-search.ts'
import type { Tables } from '../tables.ts'

export type ReadIncident = Pick<
  Tables['incidents'],
  | 'id'
  | 'customer_id'
  | 'monitor_id'
  | 'code'
  | 'kind'
  | 'since_at'
  | 'last_good_at'
  | 'first_fail_at'
  | 'last_fail_at'
  | 'first_pass_at'
  | 'shown_from_failure'
  | 'opened_at'
  | 'flapping'
  | 'acknowledged_at'
  | 'acknowledged_by'
  | 'resolved_at'
  | 'server'
  | 'server_name'
> &
  Narrowed<Tables['incidents'], { cause: Cause; vantages: VoteView[]; quorum: QuorumRecord | null }> & {
    ending: Ending | null
    lost: Span[]
    monitor_name: string
    monitor_kind: Kind
    joined_incident_id: string | null
    customer_name: string
    has_team: boolean
    team_alerted_at: number | null
    team_acknowledged_at: number | null
    /** Hidden from customers. */
    team_acknowledged_by: string | null
  }

export type IncidentEventRow = Pick<Tables['incident_events'], 'id' | 'at' | 'type'> &
  Narrowed<Tables['incident_events'], { detail: Record<string, unknown> }>

export const outageTimesOf = (incident: ReadIncident): OutageTimes => ({
  last_good_ms: incident.last_good_at,
  since_ms: incident.since_at,
  first_fail_ms: incident.first_fail_at,
  last_fail_ms: incident.last_fail_at,
  first_pass_ms: incident.first_pass_at,
  resolved_ms: incident.resolved_at,
  shown_from_failure: incident.shown_from_failure,
  lost: incident.lost,
})

/** The cause of `incidents i` as this reader may see it (core/incidents/explain.ts). */
export const causeOf = (sql: Sql, isOperator: boolean): Part =>
  isOperator ? sql`coalesce(i.cause->'for_operator', i.cause)` : sql`i.cause - 'for_operator'`

/** How `incidents i` ended. Only the log says why one was closed. */
export const endingOf = (sql: Sql): Part => sql`
  case when i.closed then coalesce((
    select type from incident_events
    where customer_id = i.customer_id and incident_id = i.id and type = any(${Object.keys(closings)}::text[])
    limit 1), 'resolved_by_hand')
  when i.resolved_at is not null then 'resolved' end`

const columns = (sql: Sql, isOperator: boolean) => sql`
  i.id, i.customer_id, i.monitor_id, m.name as monitor_name, i.code, i.kind, i.since_at, i.last_good_at,
  i.last_fail_at, i.first_pass_at, i.opened_at, i.flapping, i.acknowledged_at,
  ${isOperator ? acknowledgerForOperator(sql) : sql`i.acknowledged_by`} as acknowledged_by,
  i.resolved_at, ${causeOf(sql, isOperator)} as cause, i.vantages, m.kind as monitor_kind, i.server,
  i.server_name, i.shown_from_failure, i.first_fail_at, i.quorum, ${endingOf(sql)} as ending,
  ${lostSpansOfIncident(sql)} as lost,
  ${customerNameAt(sql, sql`i.customer_id`, incidentTime(sql))} as customer_name, (
    select progress->>'joined' from escalations
    where subject_id = i.id and owner_id = i.customer_id) as joined_incident_id,
  team.subject_id is not null as has_team, (team.progress->'alerted_ms')::float8 as team_alerted_at,
  team.acknowledged_at as team_acknowledged_at, ${isOperator ? sql`team.acknowledged_by` : sql`null`}
    as team_acknowledged_by`

const joinMonitor = (sql: Sql) => sql`
  cross join lateral ${monitorOfIncident(sql)} m
  left join escalations team on team.subject_id = i.id and team.owner_id = ${teamId}`

export type IncidentFilter = {
  monitor_id?: string
  open?: boolean
  acknowledged?: boolean
  /** The reader is of the operator's side, for which the team's acknowledgement counts. */
  is_staff?: boolean
  kind?: string
  server?: string
  domain?: SearchWord | undefined
  search?: string
  from_ms: number | undefined
  to_ms: number | undefined
}

/** The monitors that have ever met a condition on `m`. Only their incidents need the slower `metThen`. */
const everMet = (sql: Sql, whose: Whose, condition: Part): Part =>
  sql`select id from ${monitorVersions(sql)} m where ${ofCustomer(sql, whose)} and ${condition}`

const metThen = (sql: Sql, condition: Part): Part =>
  sql`(select ${condition} from ${monitorOfIncident(sql)} m)`

/** A mail system has its incidents under the name of their time, and under today's. */
function wasOfDomain(sql: Sql, whose: Whose, domain: SearchWord): Part {
  const isNamed = (name: Part) => sql`${name} in (${domain.text}, ${domain.ascii})`
  const system = { customer_id: sql`m.customer_id`, id: sql`m.mail_system_id` }
  const mayBe = sql`(${isOfDomain(sql, domain)} or m.mail_system_id in (
    select id from former_versions where ${ofCustomer(sql, whose)} and ${isNamed(sql`name`)}))`
  const is = sql`${isOfDomain(sql, domain)} or ${isNamed(formerName(sql, system, sql`i.opened_at`))}`
  // As an array, or the planner applies `metThen` to all incidents before the join.
  return sql`monitor_id = any(array(${everMet(sql, whose, mayBe)})) and ${metThen(sql, is)}`
}

function hadWord(sql: Sql, whose: Whose, word: string): Part {
  const has = sql`strpos(m.search_text, ${word}) > 0`
  return sql`monitor_id in (${everMet(sql, whose, has)}) and ${metThen(sql, has)}`
}

/** As `acknowledgementFor` in the dashboard. An unconfirmed incident is the team's once that was alerted. */
function acknowledgedAt(sql: Sql, isStaff = false): Part {
  if (!isStaff) return sql`i.acknowledged_at`
  return sql`(
    select case when count(*) = 0 then i.acknowledged_at else max(team.acknowledged_at) end
    from escalations team
    where team.subject_id = i.id and team.owner_id = ${teamId}
      and (i.kind = 'down' or team.progress->>'alerted_ms' is not null))`
}

function matches(sql: Sql, whose: Whose, filter: IncidentFilter): Part {
  const { monitor_id, open, acknowledged, kind, server, domain, search = '', from_ms, to_ms } = filter
  const isSet = (set: boolean) => (set ? sql`is not null` : sql`is null`)
  return [
    // The index begins with the customer, which an operator's query does not specify.
    monitor_id !== undefined &&
      sql`monitor_id = ${monitor_id}
        and customer_id = (select customer_id from monitors where id = ${monitor_id})`,
    open !== undefined && sql`resolved_at ${isSet(!open)}`,
    acknowledged !== undefined && sql`${acknowledgedAt(sql, filter.is_staff)} ${isSet(acknowledged)}`,
    kind !== undefined && sql`kind = ${kind}`,
    server !== undefined && sql`server = ${server}`,
    domain !== undefined && wasOfDomain(sql, whose, domain),
    from_ms !== undefined && sql`(resolved_at is null or resolved_at >= ${from_ms})`,
    to_ms !== undefined && sql`since_at < ${to_ms}`,
    ...searchWords(search).map(
      (word) => sql`(code = ${word.toUpperCase()}
        or ${hadWord(sql, whose, word)})`,
    ),
  ].reduce<Part>((all, one) => (one === false ? all : sql`${all} and ${one}`), sql`true`)
}

export async function listIncidents(
  sql: Sql,
  whose: Whose,
  filter: IncidentFilter,
  paging: Paging,
): Promise<ReadIncident[]> {
  // Apply the page limit before joining, so that the primary key can be scanned backwards.
  return sql<ReadIncident[]>`
    select ${columns(sql, whose === null)}
    from (
      select * from incidents i
      where ${ofCustomer(sql, whose)} and ${matches(sql, whose, filter)} and ${olderThan(sql, paging)}
      order by id desc limit ${paging.limit + 1}) i
    ${joinMonitor(sql)}
    order by i.id desc`
}

export async function findIncidents(sql: Sql, whose: Whose, ids: string[]): Promise<ReadIncident[]> {
  return sql<ReadIncident[]>`
    select ${columns(sql, whose === null)}
    from incidents i
    ${joinMonitor(sql)}
    where i.id = any(${ids}::uuid[]) and ${ofCustomer(sql, whose, 'i.customer_id')}`
}

export async function findIncident(sql: Sql, whose: Whose, id: string): Promise<ReadIncident | undefined> {
  return (await findIncidents(sql, whose, [id]))[0]
}

/** Oldest first, unlike other lists, because the log is read chronologically. */
export async function listIncidentEvents(
  sql: Sql,
  whose: Whose,
  incident: { customer_id: string; id: string },
  after: string | undefined,
  limit: number,
): Promise<IncidentEventRow[]> {
  return sql<IncidentEventRow[]>`
    select id, at, type, ${asSignedFor(sql, sql`detail`, whose === null)} as detail from incident_events
    where customer_id = ${incident.customer_id} and incident_id = ${incident.id}
      and ${after === undefined ? sql`true` : sql`id > ${after}`}
    order by id limit ${limit + 1}`
}

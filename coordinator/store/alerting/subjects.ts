/** Reads the inputs for one run of the alerting engine, in a fixed number of statements. */

import { teamId } from '../../core/access/team.ts'
import type { LiveSubject } from '../../core/alerting/failed-runs.ts'
import type { Groupable, Links } from '../../core/alerting/groups.ts'
import type { Contact, EscalationProgress, NotificationEntry, Policy } from '../../core/alerting/inputs.ts'
import type { StoredAcknowledgement, StoredIncident } from '../../core/alerting/stored-subject.ts'
import { endings } from '../../core/notifications/alert.ts'
import { acknowledgerForOperator } from '../access/signatures.ts'
import { teamPolicyOf } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { lostSpansOfIncident } from '../history/lost-time.ts'
import { causeOf } from '../incidents/incidents.ts'
import { namedDomain } from '../monitors/monitor-columns.ts'
import { disabledReason } from '../notifications/destinations.ts'
import { alertReviews } from './reviews.ts'

const groupable = (sql: Sql) => sql`
  e.subject_id as id, coalesce(e.monitor_id, e.subject_id) as monitor_id, m.mail_system_id, i.server,
  i.server_name, i.id is null and m.id is not null as is_warning, e.monitor_id is null as is_drill,
  i.id is not null and i.down_at is distinct from i.opened_at as was_unconfirmed`

/** By id alone: with the customer too, a plan from before an outage may read all of that customer's rows. */
const joined = (sql: Sql) => sql`
  escalations e
  left join lateral (select * from monitors where id = e.monitor_id offset 0) m on true
  left join lateral (select * from incidents where id = e.subject_id offset 0) i on true`

/** Those in `ids`, plus the subjects that the query `others` names. */
const listSubjects = (
  sql: Sql,
  ownerId: string,
  ids: readonly string[],
  others: Part,
  limit: number | null,
) =>
  sql<LiveSubject[]>`
    select ${groupable(sql)}, e.customer_id, e.owner_id || ' ' || e.subject_id in (
      select item from failed_items where queue = ${alertReviews.queue}) as has_failed
    from ${joined(sql)}
    -- No single index finds both, so with "or" it would read the escalations of all owners.
    where e.owner_id = ${ownerId} and e.subject_id = any(${ids}::uuid[] || array(${others}))
    limit ${limit}`

const liveOf = (sql: Sql, ownerId: string): Part =>
  sql`select subject_id from escalations e where owner_id = ${ownerId} and is_live`

export async function countLive(sql: Sql, ownerId: string, limit: number): Promise<number> {
  const rows = await sql<
    { count: number }[]
  >`select count(*) from (${liveOf(sql, ownerId)} limit ${limit}) live`
  return only(rows).count
}

/** Those in `ids`, plus up to `othersMax` of the owner's unfinished subjects. */
export const listLive = (
  sql: Sql,
  ownerId: string,
  ids: readonly string[],
  limit: number | null,
  othersMax = limit,
) => listSubjects(sql, ownerId, ids, sql`${liveOf(sql, ownerId)} limit ${othersMax}`, limit)

/** Those in `ids`, plus the owner's unfinished subjects that have one of these links. */
export function listLinked(sql: Sql, ownerId: string, ids: readonly string[], links: Links, limit: number) {
  const isSameSystem = sql`e.monitor_id = any(${links.monitorIds}::uuid[] || array(
    select id from monitors
    where customer_id = any(${links.customerIds}::uuid[])
      and mail_system_id = any(${links.systemIds}::uuid[])))`
  const isLinkedIncident = sql`(
    select server = any(${links.servers}::text[]) or server_name = any(${links.servers}::text[])
      or ${links.isUnconfirmed} and down_at is distinct from opened_at
    from incidents where id = e.subject_id)`
  // Only the escalations' own columns are cheap to compare.
  const isLinked =
    links.servers.length > 0 || links.isUnconfirmed
      ? sql`${isSameSystem} or ${isLinkedIncident}`
      : isSameSystem
  return listSubjects(sql, ownerId, ids, sql`${liveOf(sql, ownerId)} and (${isLinked}) limit ${limit}`, limit)
}

/** The policy of `escalations e` for `monitors m`. */
export const policyIdOf = (sql: Sql) =>
  sql`case when e.owner_id = e.customer_id then m.escalation_policy_id else ${teamPolicyOf(sql)} end`

type EscalationRow = Groupable &
  StoredAcknowledgement & {
    customer_id: string
    customer_name: string
    monitor_name: string
    domain: string | null
    mail_system_name: string | null
    progress: EscalationProgress
    /** Null until the engine has looked at it. */
    held: boolean | null
    policy_id: string | null
    has_team: boolean
    has_own_policy: boolean
    early_tests_ms: number | null
    shows_acknowledged: boolean
  }

/** The facts of a warning are in its `findings` row. */
export type SubjectRow = EscalationRow & ({ is_warning: true } | ({ is_warning: false } & StoredIncident))

export function readSubjects(sql: Sql, ownerId: string, ids: readonly string[]): Promise<SubjectRow[]> {
  return sql<SubjectRow[]>`
    select ${groupable(sql)}, e.customer_id, c.name as customer_name, m.name as monitor_name,
      coalesce(i.domain, ${namedDomain(sql)}) as domain,
      (select name from mail_systems where customer_id = m.customer_id and id = m.mail_system_id)
        as mail_system_name,
      e.progress, e.held, e.acknowledged_at as acknowledged_ms, e.acknowledged_by, e.acknowledged_contact_id,
      e.acknowledged_by_id,
      ${policyIdOf(sql)} as policy_id, ${teamPolicyOf(sql)} is not null as has_team,
      m.escalation_policy_id is not null as has_own_policy,
      (select max(decided_at) from early_tests where customer_id = e.customer_id) as early_tests_ms,
      i.kind as status, i.code, ${causeOf(sql, ownerId === teamId)} as cause, i.vantages as votes,
      i.flapping, i.closed,
      i.since_at as since_ms, i.opened_at as opened_ms, i.down_at as down_ms,
      i.witnessed_at as corroborated_ms, i.put_off_at as put_off_ms, i.first_pass_at as first_pass_ms,
      i.last_good_at as last_good_ms, i.last_fail_at as last_fail_ms, i.shown_from_failure,
      i.first_fail_at as first_fail_ms, i.resolved_at as resolved_ms, ${lostSpansOfIncident(sql)} as lost,
      ending.type as ending, ending.detail as ending_detail,
      i.acknowledged_at is not null as shows_acknowledged,
      case when i.put_off_at is not null then ${acknowledgerForOperator(sql)} end as shown_by,
      m.kind as monitor_kind, m.pause is not null as is_paused, m.open_period_s, m.slow_s, m.timeout_s,
      s.decision as monitor_status
    from ${joined(sql)} join customers c on c.id = e.customer_id
    left join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
    left join lateral (
      select type, detail from incident_events
      where i.resolved_at is not null and customer_id = i.customer_id and incident_id = i.id
        and type = any(${endings}::text[])
      limit 1) ending on true
    where e.owner_id = ${ownerId} and e.subject_id = any(${ids}::uuid[])`
}

/**
 * Returns only the newest entry of each kind and outcome, so that a month of repeats yields no more rows than
 * one. `size` is the total number of entries, up to `limit`.
 */
export async function readLog(
  sql: Sql,
  ownerId: string,
  ids: readonly string[],
  limit: number | null = null,
): Promise<{ log: Map<string, NotificationEntry[]>; size: number }> {
  const entries = await sql<(NotificationEntry & { subject_id: string; size: number })[]>`
    select distinct on (subject_id, recipient = 'operator', address, kind, state, in_doubt,
      case when state = 'pending' then message_id end) *, count(*) over ()::int as size
    from (
      select coalesce(p.incident_id, p.finding_id, p.drill_id) as subject_id, m.id as message_id, p.recipient,
        p.contact_method_id, p.channel, p.address, p.kind, m.is_update, m.doubts > 0 as in_doubt,
        case when m.state <> 'accepted' then m.state when m.delivery = 'failed' then 'failed' else 'sent' end
          as state,
        p.created_at as written_ms, p.first_due_at as first_due_ms, m.accepted_at as sent_ms,
        m.state = 'pending' and (m.hold is not null or m.attempts > 0) as is_stuck, m.last_error as error
      -- One index for each kind of subject. With "or", it would read all of the owner's notifications.
      from (
        select * from pages where incident_id = any(${ids}::uuid[])
        union all select * from pages where finding_id = any(${ids}::uuid[]) and (incident_id is null) is true
        union all select * from pages where drill_id = any(${ids}::uuid[])
        offset 0) p
      cross join lateral (select * from pages where id = coalesce(p.merged_into, p.id) offset 0) m
      where p.customer_id = ${ownerId}
        and p.kind not in ('fleet', 'fleet_over', 'blind', 'blind_resolved', 'sms_exceeded')
      limit ${limit}) log
    order by subject_id, recipient = 'operator', address, kind, state, in_doubt,
      case when state = 'pending' then message_id end, written_ms desc`
  return { log: Map.groupBy(entries, ({ subject_id }) => subject_id), size: entries[0]?.size ?? 0 }
}

export const findPolicies = (sql: Sql, ids: readonly string[]) =>
  sql<Policy[]>`
    select id, steps, repeat, repeat_until_acknowledged, remind_after_s from escalation_policies
    where id = any(${ids}::uuid[])`

/** The policies of these incidents or warnings. */
export const readPolicies = (sql: Sql, ownerId: string, ids: readonly string[]) =>
  sql<Policy[]>`
    select id, steps, repeat, repeat_until_acknowledged, remind_after_s from escalation_policies
    where customer_id = ${ownerId} and id = any(array(
      select distinct ${policyIdOf(sql)} from ${joined(sql)}
      where e.owner_id = ${ownerId} and e.subject_id = any(${ids}::uuid[])))`

/** An upper bound on the number of destinations in the policy of any of the owner's unfinished subjects. */
export async function countDestinationsMax(sql: Sql, ownerId: string): Promise<number> {
  const [row] = await sql<{ count: number }[]>`
    with methods as (select count(*) from contact_methods where customer_id = ${ownerId} group by contact_id),
    targets as (
      select sum(jsonb_array_length(contact_ids) + coalesce(jsonb_array_length(schedule_ids), 0)) as count
      from escalation_policies, jsonb_to_recordset(steps) as step (contact_ids jsonb, schedule_ids jsonb)
      where customer_id = ${ownerId} and id = any(array(
        select distinct ${policyIdOf(sql)} from ${joined(sql)} where e.owner_id = ${ownerId} and e.is_live))
      group by id)
    select coalesce(least(sum(count), max(count) * (select coalesce(max(count), 0) from targets)), 0)::int
      as count
    from methods`
  return row?.count ?? 0
}

/** The contacts in `ids`, plus the contacts that own the methods in `methodIds`. */
export const readContacts = (
  sql: Sql,
  ownerId: string,
  ids: readonly string[],
  methodIds: readonly string[],
) =>
  sql<Contact[]>`
    select c.id, c.name, coalesce((
      select jsonb_agg(jsonb_build_object('recipient', m.id, 'contact_method_id', m.id, 'channel', m.kind,
        'address', m.address, 'contact_id', c.id, 'contact_name', c.name,
        'is_disabled', ${disabledReason(sql, 'm')} is not null)
        order by m.id)
      from contact_methods m where m.customer_id = c.customer_id and m.contact_id = c.id), '[]') as methods
    from contacts c
    where c.customer_id = ${ownerId} and c.id = any(${ids}::uuid[] || array(
      select contact_id from contact_methods where customer_id = ${ownerId}
        and id = any(${methodIds}::uuid[])))`

/** Reads the inputs for one run of the alerting engine, in a fixed number of statements. */
import type { Groupable } from '../../core/alerting/groups.ts'
import type { Contact, Entry, Incident, Policy, Subject } from '../../core/alerting/inputs.ts'
import { closings } from '../../core/notifications/alert.ts'
import { teamPolicyOf } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { disabledReason } from '../notifications/destinations.ts'

const ms = (sql: Sql, time: Part) => sql`floor(extract(epoch from ${time}) * 1000)`

const groupable = (sql: Sql) => sql`
  e.subject_id as id, e.monitor_id, m.mail_system_id, i.server, i.server_name, i.id is null as is_warning,
  i.id is not null and i.down_at is distinct from i.opened_at as was_unconfirmed`

const joined = (sql: Sql) => sql`
  escalations e
  join monitors m on m.customer_id = e.customer_id and m.id = e.monitor_id
  left join incidents i on i.customer_id = e.customer_id and i.id = e.subject_id`

/** The owner's unfinished subjects, plus those in `ids`. */
export const listLive = (sql: Sql, ownerId: string, ids: readonly string[], limit: number | null) =>
  sql<(Groupable & { customer_id: string })[]>`
    select ${groupable(sql)}, e.customer_id from ${joined(sql)}
    where e.owner_id = ${ownerId} and (e.is_live or e.subject_id = any(${ids}::uuid[])) limit ${limit}`

/** The owner's policy for `monitors m`. */
const policyIdOf = (sql: Sql) =>
  sql`case when e.owner_id = e.customer_id then m.escalation_policy_id else ${teamPolicyOf(sql)} end`

type Loaded = 'policy' | 'windows' | 'maintenance' | 'grace_ms' | 'is_edited' | 'log' | 'incident' | 'warning'
export type SubjectRow = Omit<Subject, Loaded> & {
  incident: Incident | null
  policy_id: string | null
  held: boolean | null
  has_own_policy: boolean
  shows_acknowledged: boolean
  times: { open_period_s: number; slow_s: number; timeout_s: number }
}

/** For a warning, the caller must add the fields that come from its `findings` row. */
export function readSubjects(sql: Sql, ownerId: string, ids: readonly string[]): Promise<SubjectRow[]> {
  const acknowledgement = (at: Part, by: Part) =>
    sql`case when ${at} is not null then jsonb_build_object('at_ms', ${ms(sql, at)}, 'by', ${by}) end`
  const endings = ['resolved', ...Object.keys(closings)]
  return sql<SubjectRow[]>`
    select ${groupable(sql)}, m.name as monitor_name, e.progress, e.held, e.held is null as is_new,
      jsonb_build_object('id', c.id, 'name', c.name) as customer,
      (select name from mail_systems where customer_id = m.customer_id and id = m.mail_system_id)
        as mail_system_name,
      jsonb_build_object('open_period_s', m.open_period_s, 'slow_s', m.slow_s, 'timeout_s', m.timeout_s)
        as times,
      ${policyIdOf(sql)} as policy_id, ${teamPolicyOf(sql)} is not null as has_team,
      m.escalation_policy_id is not null as has_own_policy,
      ${acknowledgement(sql`e.acknowledged_at`, sql`e.acknowledged_by`)} as acknowledged,
      i.acknowledged_at is not null as shows_acknowledged, i.since_at as since_ms, i.opened_at as opened_ms,
      (i.kind = 'down' or i.witnessed_at is not null) and s.state #>> '{incident,well_since_ms}' is null
        as is_failing,
      case when i.resolved_at is not null then (
        select jsonb_build_object('at_ms', ${ms(sql, sql`i.resolved_at`)}, 'by', coalesce(type, 'resolved'),
          'delay', detail->'delay', 'votes', coalesce(detail->'votes', '[]'), 'recovered_ms', ${ms(
            sql,
            sql`coalesce((detail->>'ended_at')::timestamptz, case when not i.closed then i.first_pass_at end,
              i.resolved_at)`,
          )})
        from (select) one left join incident_events v
          on v.customer_id = i.customer_id and v.incident_id = i.id and v.type = any(${endings}::text[])
        limit 1) end as end,
      case when i.id is not null then jsonb_build_object('status', i.kind, 'code', i.code,
        'cause', i.cause->>'text', 'votes', i.vantages, 'monitor_kind', m.kind, 'flapping', i.flapping,
        'down_ms', ${ms(sql, sql`i.down_at`)}, 'corroborated_ms', ${ms(sql, sql`i.witnessed_at`)},
        'put_off', ${acknowledgement(sql`i.put_off_at`, sql`coalesce(i.acknowledged_by, 'the operator')`)},
        'monitor_status', case when m.pause is null then s.decision end) end as incident
    from ${joined(sql)} join customers c on c.id = e.customer_id
    left join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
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
): Promise<{ log: Map<string, Entry[]>; size: number }> {
  const entries = await sql<(Entry & { subject_id: string; size: number })[]>`
    select distinct on (subject_id, recipient = 'operator', address, kind, state, in_doubt,
      case when state = 'pending' then message_id end) *, count(*) over ()::int as size
    from (
      select coalesce(p.incident_id, p.finding_id) as subject_id, m.id as message_id, p.recipient,
        p.contact_method_id, p.channel, p.address, p.kind, m.is_update, m.doubts > 0 as in_doubt,
        case when m.state <> 'accepted' then m.state when m.delivery = 'failed' then 'failed' else 'sent' end
          as state,
        p.created_at as written_ms, m.accepted_at as sent_ms, m.last_error as error
      from pages p join pages m on m.id = coalesce(p.merged_into, p.id)
      where (p.incident_id = any(${ids}::uuid[]) or p.finding_id = any(${ids}::uuid[]))
        and p.customer_id = ${ownerId}
        and p.kind not in ('fleet', 'blind', 'blind_resolved', 'sms_exceeded')
      limit ${limit}) log
    order by subject_id, recipient = 'operator', address, kind, state, in_doubt,
      case when state = 'pending' then message_id end, written_ms desc`
  return { log: Map.groupBy(entries, ({ subject_id }) => subject_id), size: entries[0]?.size ?? 0 }
}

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
        'address', m.address, 'contact_name', c.name, 'is_disabled', ${disabledReason(sql, 'm')} is not null)
        order by m.id)
      from contact_methods m where m.customer_id = c.customer_id and m.contact_id = c.id), '[]') as methods
    from contacts c
    where c.customer_id = ${ownerId} and c.id = any(${ids}::uuid[] || array(
      select contact_id from contact_methods where customer_id = ${ownerId}
        and id = any(${methodIds}::uuid[])))`

import type { PolicyReach } from '../../core/alerting/email-only.ts'
import type { PolicyStep } from '../../core/alerting/escalation.ts'
import { ofListedOwner } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { disabledReason } from '../notifications/destinations.ts'
import type { Tables } from '../tables.ts'

export type EscalationPolicyRow = Pick<
  Tables['escalation_policies'],
  | 'id'
  | 'customer_id'
  | 'name'
  | 'repeat'
  | 'repeat_until_acknowledged'
  | 'remind_after_s'
  | 'warnings'
  | 'severe_warnings_by_sms'
  | 'escalate_warnings'
  | 'external_id'
> &
  Narrowed<Tables['escalation_policies'], { steps: PolicyStep[] }>

export type ShownPolicyRow = EscalationPolicyRow & { reach: PolicyReach }

/** Monitors are searched only if the policy uses nothing but e-mail. */
const reach = (sql: Sql) => sql`(
  with methods as (
    select m.kind, lower(split_part(m.address, '@', 2)) as domain from contact_methods m
    where m.customer_id = escalation_policies.customer_id and ${disabledReason(sql, 'm')} is null
      and m.contact_id = any(array(
        select (jsonb_path_query(steps, '$[*].contact_ids[*]') #>> '{}')::uuid
        union
        select unnest(s.contact_ids) from schedules s
        where s.customer_id = escalation_policies.customer_id and s.id = any(array(
          select (jsonb_path_query(steps, '$[*].schedule_ids[*]') #>> '{}')::uuid))))),
  domains as (
    select distinct domain from methods where not exists (select from methods where kind <> 'email'))
  select jsonb_build_object(
    'has_other_channels', exists (select from methods where kind <> 'email'),
    'domains', array(select domain from domains order by 1),
    'monitored', array(
      select domain from domains where exists (
        select from monitors t
        where t.escalation_policy_id = escalation_policies.id and t.deleted_at is null
          and '.' || lower(coalesce(
              t.target->>'domain', split_part(t.target->>'address', '@', 2), t.target->>'host'))
            like '%.' || domain)
      order by 1)))`

const columns = (sql: Sql) =>
  sql`id, customer_id, name, steps, repeat, repeat_until_acknowledged, remind_after_s, warnings,
    severe_warnings_by_sms, escalate_warnings, external_id, ${reach(sql)} as reach`

export async function listEscalationPolicies(
  sql: Sql,
  whose: Whose,
  paging: Paging,
): Promise<ShownPolicyRow[]> {
  return sql<ShownPolicyRow[]>`
    select ${columns(sql)} from escalation_policies
    where ${ofListedOwner(sql, whose)} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`
}

export async function findEscalationPolicy(
  sql: Sql,
  whose: Whose,
  id: string,
): Promise<ShownPolicyRow | undefined> {
  const [row] = await sql<ShownPolicyRow[]>`
    select ${columns(sql)} from escalation_policies
    where id = ${id} and ${ofCustomer(sql, whose)}`
  return row
}

export async function insertEscalationPolicy(sql: Sql, policy: EscalationPolicyRow): Promise<void> {
  await sql`
    insert into escalation_policies (id, customer_id, name, steps, repeat, repeat_until_acknowledged,
      remind_after_s, warnings, severe_warnings_by_sms, escalate_warnings, external_id)
    values (${policy.id}, ${policy.customer_id}, ${policy.name}, ${sql.json(policy.steps)}, ${policy.repeat},
      ${policy.repeat_until_acknowledged}, ${policy.remind_after_s}, ${policy.warnings},
      ${policy.severe_warnings_by_sms}, ${policy.escalate_warnings}, ${policy.external_id})`
}

export async function replaceEscalationPolicy(sql: Sql, policy: EscalationPolicyRow): Promise<void> {
  await sql`
    update escalation_policies
    set name = ${policy.name}, steps = ${sql.json(policy.steps)}, repeat = ${policy.repeat},
      repeat_until_acknowledged = ${policy.repeat_until_acknowledged},
      remind_after_s = ${policy.remind_after_s}, warnings = ${policy.warnings},
      severe_warnings_by_sms = ${policy.severe_warnings_by_sms},
      escalate_warnings = ${policy.escalate_warnings}, external_id = ${policy.external_id}
    where customer_id = ${policy.customer_id} and id = ${policy.id}`
}

export async function policiesWithContact(
  sql: Sql,
  customerId: string,
  contactId: string,
): Promise<string[]> {
  const rows = await sql<Pick<Tables['escalation_policies'], 'name'>[]>`
    select name from escalation_policies
    where customer_id = ${customerId} and steps @> ${sql.json([{ contact_ids: [contactId] }])}
    order by name`
  return rows.map((row) => row.name)
}

/** Locks the policy against deletion until the transaction ends. False if the customer has no such policy. */
export async function lockEscalationPolicy(sql: Sql, customerId: string, id: string): Promise<boolean> {
  const rows =
    await sql`select from escalation_policies where customer_id = ${customerId} and id = ${id} for share`
  return rows.length > 0
}

/** Deleted monitors may still refer to the policy, so they are detached first. */
export async function deleteEscalationPolicy(sql: Sql, customerId: string, id: string): Promise<void> {
  await sql`
    update monitors set escalation_policy_id = null
    where customer_id = ${customerId} and escalation_policy_id = ${id} and deleted_at is not null`
  await sql`delete from escalation_policies where customer_id = ${customerId} and id = ${id}`
}

export async function lockEscalationPolicyForChange(sql: Sql, customerId: string, id: string): Promise<void> {
  await sql`select from escalation_policies where customer_id = ${customerId} and id = ${id} for update`
}

/** Returns up to 20 names. */
export async function monitorsWithPolicy(sql: Sql, customerId: string, id: string): Promise<string[]> {
  const rows = await sql<Pick<Tables['monitors'], 'name'>[]>`
    select name from monitors
    where customer_id = ${customerId} and escalation_policy_id = ${id} and deleted_at is null
    order by name limit 20`
  return rows.map((row) => row.name)
}

export async function monitorIdsWithPolicy(sql: Sql, customerId: string, id: string): Promise<string[]> {
  const rows = await sql<Pick<Tables['monitors'], 'id'>[]>`
    select id from monitors
    where customer_id = ${customerId} and escalation_policy_id = ${id} and deleted_at is null`
  return rows.map((row) => row.id)
}

/** Null unless the customer has exactly one. */
export async function findOnlyPolicyId(sql: Sql, customerId: string): Promise<string | null> {
  const [first, second] = await sql<{ id: string }[]>`
    select id from escalation_policies where customer_id = ${customerId} limit 2`
  return first && !second ? first.id : null
}

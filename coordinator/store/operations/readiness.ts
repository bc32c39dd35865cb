/**
 * Reads the facts for the readiness checklist. There may be ten thousand monitors, so they are counted and
 * only the first few are named.
 */

import { teamId } from '../../core/access/team.ts'
import type { ContactPhone, SilentStep } from '../../core/operations/readiness/alerted-phones.ts'
import type { OtherMethod } from '../../core/operations/readiness/destinations.ts'
import type { ReadinessFacts, UntestedPhone } from '../../core/operations/readiness/facts.ts'
import type { Named, Some } from '../../core/operations/readiness/item.ts'
import type { WarningPolicy } from '../../core/operations/readiness/severe-warnings.ts'
import { teamPolicyOf } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { mailKindList } from '../monitors/mail-kinds.ts'
import { monitorsOf } from '../monitors/monitor-counts.ts'
import { disabledReason } from '../notifications/destinations.ts'
import { methodAnsweredAt } from '../notifications/sms-way.ts'

export const namedMax = 5

/** `total`: the number of rows without the limit. */
const someOf = <T extends { total: number }>(rows: readonly T[]): Some<Omit<T, 'total'>> => ({
  count: rows[0]?.total ?? 0,
  first: rows.map(({ total: _, ...row }) => row),
})

export async function readMonitorFacts(sql: Sql): Promise<ReadinessFacts['monitors']> {
  const { count, quorum_max, sending } = only(
    await sql<{ count: number; quorum_max: number; sending: number }[]>`
      select ${monitorsOf(sql, null)} as count, coalesce(max(quorum), 0)::int as quorum_max,
        (count(*) filter (where kind in ${mailKindList(sql)}))::int as sending
      from monitors
      where deleted_at is null`,
  )
  const withoutAlerts = await sql<
    { id: string; name: string; customer: string; policy_id: string | null; total: number }[]
  >`
    select m.id, m.name, c.name as customer, count(*) over ()::int as total,
      (select p.id from escalation_policies p
        where p.customer_id = m.customer_id
        order by p.id desc limit 1) as policy_id
    from monitors m
    join customers c on c.id = m.customer_id
    where m.deleted_at is null and m.escalation_policy_id is null and ${teamPolicyOf(sql)} is null
    order by m.id desc limit ${namedMax}`
  return { count, quorum_max, sending, withoutAlerts: someOf(withoutAlerts) }
}

/** A paused monitor is not expected to pass. */
export async function nameLongPending(sql: Sql): Promise<ReadinessFacts['long_pending']> {
  const rows = await sql<(Named & { customer: string; total: number })[]>`
    select m.id, m.name, c.name as customer, count(*) over ()::int as total
    from monitor_states s
    join monitors m on m.customer_id = s.customer_id and m.id = s.monitor_id
    join customers c on c.id = m.customer_id
    where s.decision = 'pending' and s.decision_since < now() - interval '1 day'
      and m.deleted_at is null and m.pause is null
    order by s.decision_since, m.id limit ${namedMax}`
  return someOf(rows)
}

export async function readNewest(sql: Sql): Promise<ReadinessFacts['newest']> {
  const [row] = await sql<{ customer_id: string; contact_id: string | null; policy_id: string | null }[]>`
    select c.id as customer_id,
      (select id from contacts where customer_id = c.id order by id desc limit 1) as contact_id,
      (select id from escalation_policies where customer_id = c.id order by id desc limit 1) as policy_id
    from customers c where deleted_at is null
    order by c.id desc limit 1`
  return row ?? { customer_id: null, contact_id: null, policy_id: null }
}

/**
 * The policies that monitors use, newest first. The caller joins them with the phone numbers, because there
 * may be as many policies as monitors, and a SQL join over their steps takes several times as long.
 */
export async function listUsedPolicies(sql: Sql): Promise<(WarningPolicy & { name: string })[]> {
  const sendsMail = sql`m.deleted_at is null and m.kind in ${mailKindList(sql)}`
  return await sql<(WarningPolicy & { name: string })[]>`
    select id, name, steps, warnings, severe_warnings_by_sms, escalate_warnings,
      case when p.customer_id <> ${teamId}
        then (select true from monitors m where m.escalation_policy_id = p.id and ${sendsMail} limit 1)
        else p.id in (
          select ${teamPolicyOf(sql)} from monitors m where m.escalation_policy_id is null and ${sendsMail})
      end is true as gets_warnings
    from escalation_policies p
    where (select true from monitors where escalation_policy_id = p.id and deleted_at is null limit 1)
      or p.customer_id = ${teamId} and (exists (select from service_levels where team_policy_id = p.id)
        or exists (select from monitors where team_policy_id = p.id))
    order by id desc`
}

export async function listPhones(sql: Sql): Promise<ContactPhone[]> {
  return await sql<
    ContactPhone[]
  >`select contact_id, address from contact_methods where kind = 'sms' order by id desc`
}

export async function listOtherMethods(sql: Sql): Promise<OtherMethod[]> {
  return await sql<OtherMethod[]>`
    select m.contact_id, c.name, m.kind as channel, ${disabledReason(sql, 'm')} is not null as is_disabled
    from contact_methods m
    join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
    where m.kind <> 'sms'
    order by m.id desc`
}

/** The contacts' phones whose latest news is a test SMS that arrived, or a notification that was answered. */
export async function listReachedPhones(sql: Sql): Promise<ContactPhone[]> {
  return await sql<ContactPhone[]>`
    select m.contact_id, m.address
    from contact_methods m
    left join (select address, max(created_at) as at from sms_tests where arrived group by address) received
      on received.address = m.address
    left join (
      select customer_id, address, max(created_at) as at from sms_tests where not arrived
      group by customer_id, address) lost on lost.customer_id = m.customer_id and lost.address = m.address
    where m.kind = 'sms'
      and greatest(received.at, ${methodAnsweredAt(sql, 'm')}) > coalesce(lost.at, '-infinity')`
}

/** Names only the first few. */
export async function nameSilentSteps(
  sql: Sql,
  silent: readonly SilentStep[],
): Promise<ReadinessFacts['silent_steps']> {
  const named = silent.slice(0, namedMax)
  const rows = await sql<{ id: string; name: string; customer: string }[]>`
    select p.id, p.name, c.name as customer
    from escalation_policies p
    join customers c on c.id = p.customer_id
    where p.id = any(${named.map(({ policy_id }) => policy_id)}::uuid[])`
  const first = named.flatMap(({ policy_id, step }) =>
    rows.filter(({ id }) => id === policy_id).map((row) => ({ ...row, step })),
  )
  return { count: silent.length, first }
}

export async function nameUntestedPhones(
  sql: Sql,
  untested: readonly ContactPhone[],
): Promise<Some<Omit<UntestedPhone, 'error'>>> {
  const named = untested.slice(0, namedMax)
  const first = await sql<Omit<UntestedPhone, 'error'>[]>`
    select c.id, c.name, o.name as customer, phone.address,
      (select jsonb_build_object('id', t.id, 'state', t.state, 'arrived', t.arrived) from sms_tests t
        where t.address = phone.address and t.customer_id = c.customer_id
        order by t.id desc limit 1) as test
    from unnest(${named.map(({ contact_id }) => contact_id)}::uuid[],
      ${named.map(({ address }) => address)}::text[]) with ordinality as phone (contact_id, address, place)
    join contacts c on c.id = phone.contact_id
    join customers o on o.id = c.customer_id
    order by place`
  return { count: untested.length, first: [...first] }
}

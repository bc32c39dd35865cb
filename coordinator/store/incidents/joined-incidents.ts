/** Incidents of one mail system for which the pages of another one speak (core/mail-system.ts). */
import { storable } from '../../../common/storable.ts'
import type { Alert } from '../../core/alerts/alert.ts'
import type { Member } from '../../core/mail-system.ts'
import { isToPerson } from '../alerts/heard.ts'
import { clockLacks } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { newestResults, vantageOf } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'

type IncidentKey = { customer_id: string; id: string }

/** The monitors of the system that are not paused, by name. */
export async function readMembers(sql: Sql, customerId: string, systemId: string): Promise<Member[]> {
  const ms = (time: Part) => sql`floor(extract(epoch from ${time}) * 1000)`
  const passed = sql`r.started_at > now() - interval '2 days'
    and (${isPassed(sql, 'r')} or (m.accept_echo and r.outcome = 'echo'))`
  return sql<Member[]>`
    select m.id as monitor_id, m.name, m.kind, m.escalation_policy_id, s.decision,
      (select max(r.started_at + ${clockLacks(sql, 'r')})
        from probes p cross join lateral ${newestResults(sql, vantageOf(sql, 'm', 'p'), 1, passed)} r)
        as passed_ms,
      case when i.id is not null then jsonb_build_object('id', i.id, 'code', i.code, 'kind', i.kind,
        'acknowledged', i.acknowledged_at is not null,
        'returns', s.state #>> '{incident,well_since_ms}' is not null,
        'flapping', i.flapping, 'since_ms', ${ms(sql`i.since_at`)}, 'down_ms', ${ms(sql`i.down_at`)},
        'first_paged_ms', ${ms(sql`paged.first_at`)}, 'paged_ms', ${ms(sql`paged.last_at`)}) end as incident
    from monitors m
    join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
    left join incidents i
      on i.customer_id = m.customer_id and i.monitor_id = m.id and i.resolved_at is null
    cross join lateral (
      select min(p.created_at) as first_at, max(p.created_at) as last_at from pages p
      where p.customer_id = i.customer_id and p.incident_id = i.id and p.kind = 'down'
        and p.state not in ('cancelled', 'failed')) paged
    where m.customer_id = ${customerId} and m.mail_system_id = ${systemId} and m.deleted_at is null
      and m.pause is null
    order by m.name, m.id`
}

/**
 * The same, held until the transaction ends: of several outages found at the same time, one pages, and the
 * next ones see it.
 */
export async function lockMembers(sql: Sql, customerId: string, systemId: string): Promise<Member[]> {
  await sql`
    select from mail_systems where customer_id = ${customerId} and id = ${systemId} for no key update`
  return readMembers(sql, customerId, systemId)
}

/**
 * From now on the pages of the leading incident speak for this one, which takes no step. False if that one
 * has ended meanwhile, or somebody has acknowledged it: what is known of an incident then covers no new one.
 */
export async function joinIncident(
  sql: Sql,
  { customer_id, id }: IncidentKey,
  leaderId: string,
): Promise<boolean> {
  const leader = await sql`
    select from incidents
    where customer_id = ${customer_id} and id = ${leaderId} and resolved_at is null
      and acknowledged_at is null
    for no key update`
  if (leader.length === 0) return false
  await sql`
    update incidents set joined_incident_id = ${leaderId},
      told_with = array_append(array_remove(told_with, ${leaderId}), ${leaderId}),
      next_step = null, next_round = null, next_step_at = null, held = false, amended = false
    where customer_id = ${customer_id} and id = ${id}`
  return true
}

/** From now on the incident has pages of its own. */
export async function partIncident(sql: Sql, { customer_id, id }: IncidentKey): Promise<void> {
  await sql`
    update incidents set joined_incident_id = null where customer_id = ${customer_id} and id = ${id}`
}

export type JoinedIncident = IncidentKey & {
  monitor_id: string
  kind: 'down'
  acknowledged_at: number | null
}

/** Locks the open incidents for which the pages of this one speak. */
export async function lockJoined(sql: Sql, { customer_id, id }: IncidentKey): Promise<JoinedIncident[]> {
  return sql<JoinedIncident[]>`
    select customer_id, id, monitor_id, kind, acknowledged_at from incidents
    where customer_id = ${customer_id} and joined_incident_id = ${id} and resolved_at is null
    order by id for no key update`
}

/**
 * Another monitor of the system is back too: an all-clear that has not gone out yet says so. With `dueMs` it
 * goes out by then. Returns the phones that get it.
 */
export async function rewordAllClear(
  sql: Sql,
  { customer_id, id }: IncidentKey,
  { facts, text }: { facts: Alert; text: string },
  dueMs: number | null,
): Promise<string[]> {
  const rows = await sql<{ address: string }[]>`
    update pages set facts = ${sql.json(storable(facts) as never)}, due_at = least(due_at, ${dueMs}),
      text = case when channel = 'sms' then ${text} else text end
    where customer_id = ${customer_id} and incident_id = ${id} and kind = 'resolved' and state = 'pending'
      and ${isToPerson(sql)}
    returning address`
  return rows.map(({ address }) => address)
}

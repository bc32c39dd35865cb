/** What depends on something that is about to be deleted. */
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { Sql } from '../db/connection.ts'
import { readConsequences } from '../db/consequences.ts'
import { notOver } from '../monitors/maintenance.ts'

type Key = { customer_id: string; id: string }

/** What `deleteCustomer` and `deleteSetup` remove. */
export function dependentsOfCustomer(sql: Sql, id: string) {
  const own = (table: string) => sql`select name from ${sql(table)} where customer_id = ${id}`
  const keys = sql`api_keys where customer_id = ${id} and revoked_at is null`
  return readConsequences(sql, {
    closed_incidents: sql`select code from incidents where customer_id = ${id} and resolved_at is null`,
    deleted_monitors: sql`${own('monitors')} and deleted_at is null`,
    deleted_contacts: own('contacts'),
    deleted_policies: own('escalation_policies'),
    deleted_schedules: own('schedules'),
    deleted_mail_systems: own('mail_systems'),
    deleted_windows: sql`${own('maintenance_windows')} and ${notOver(sql)}`,
    removed_users: sql`select coalesce(person_name, name) from ${keys} and subject is not null`,
    revoked_keys: sql`select name from ${keys} and subject is null`,
    revoked_reporters: sql`${own('reporters')} and revoked_at is null`,
    lost_report_recipients: sql`select unnest(report_recipients) from customers where id = ${id}`,
  })
}

export function dependentsOfMonitor(sql: Sql, { customer_id, id }: Key) {
  const isOpen = sql`customer_id = ${customer_id} and monitor_id = ${id}`
  return readConsequences(sql, {
    closed_incidents: sql`select code from incidents where ${isOpen} and resolved_at is null`,
    closed_warnings: sql`select null from findings where ${isOpen} and ${isOpenWarning(sql)}`,
    unchecked_domains: sql`
      select d.name from domain_monitors l join domains d on d.id = l.domain_id
      where l.monitor_id = ${id}
        and not exists (select from domain_monitors where domain_id = d.id and monitor_id <> ${id})`,
    emptied_windows: sql`
      select name from maintenance_windows w
      where customer_id = ${customer_id} and ${notOver(sql)} and ${id}::uuid = any(monitor_ids)
        and not exists (
          select from monitors m
          where m.customer_id = w.customer_id and m.id = any(w.monitor_ids) and m.id <> ${id}
            and m.deleted_at is null)`,
  })
}

const isOpenWarning = (sql: Sql) => sql`opened_at is not null and closed_at is null`

export const dependentsOfContact = (sql: Sql, id: string) =>
  readConsequences(sql, {
    unlinked_users: sql`
      select coalesce(person_name, name) from api_keys where contact_id = ${id} and revoked_at is null`,
  })

export const dependentsOfSchedule = (sql: Sql, id: string) =>
  readConsequences(sql, {
    ended_feeds: sql`select null from schedules where id = ${id} and feed_hash is not null`,
  })

export const dependentsOfMailSystem = (sql: Sql, { customer_id, id }: Key) =>
  readConsequences(sql, {
    ungrouped_monitors: sql`
      select name from monitors
      where customer_id = ${customer_id} and mail_system_id = ${id} and deleted_at is null`,
  })

export const dependentsOfApiKey = (sql: Sql, id: string) =>
  readConsequences(sql, {
    ended_sessions: sql`select browser from sessions where api_key_id = ${id} and expires_at > now()`,
  })

export const dependentsOfReporter = (sql: Sql, id: string) =>
  readConsequences(sql, {
    closed_warnings: sql`select null from findings where reporter_id = ${id} and ${isOpenWarning(sql)}`,
  })

export const dependentsOfForwardAddress = (sql: Sql) =>
  readConsequences(sql, {
    pending_monitors: sql`select name from monitors where kind = 'forward' and deleted_at is null`,
  })

/** Of all customers, if the operator's account for this channel goes. */
export function dependentsOfChannel(sql: Sql, channel: ChannelKind) {
  const contacts = (hasOthers: boolean) => sql`
    select c.name from contacts c
    join contact_methods m on m.customer_id = c.customer_id and m.contact_id = c.id
    group by c.customer_id, c.id
    having bool_or(m.kind = ${channel}) and bool_or(m.kind <> ${channel}) = ${hasOthers}`
  return readConsequences(sql, {
    unreachable_contacts: contacts(false),
    reduced_contacts: contacts(true),
    ...(channel === 'email' && {
      lost_report_recipients: sql`select distinct unnest(report_recipients) from customers`,
    }),
  })
}

export const monitorsThatAreDown = (sql: Sql, customerId: string) =>
  sql<(Key & { name: string; now_ms: number })[]>`
    select m.customer_id, m.id, m.name, now() as now_ms
    from incidents i join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id
    where i.customer_id = ${customerId} and i.resolved_at is null and i.acknowledged_at is null
    order by m.name`

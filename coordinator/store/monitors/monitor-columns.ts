/** SQL fragments for a monitor's settings, target and locations. */

import { planSettings, settingNames } from '../../contract/monitors/monitor-settings.ts'
import type { Part, Sql } from '../db/connection.ts'
import { kindsWith, mailKindList } from './mail-kinds.ts'

/** The settings of `monitors m`. */
export const settingColumns = (sql: Sql) => sql(settingNames.map((name) => `m.${name}`))
export const identifierColumns = (sql: Sql) => sql`m.external_id, m.labels, m.locked_fields`
/** Null if the follow-up tests of `monitors m` are off. */
export const overdueColumn = (sql: Sql) => sql`case when m.follow_up then m.overdue_s end as overdue_s`
/** The settings of `monitors m` that are sent to probes, where null values are dropped. */
export const planColumns = (sql: Sql) =>
  sql`${sql(planSettings.map((name) => `m.${name}`))}, ${overdueColumn(sql)}`

/**
 * The mail domain of a target: `domainOfTarget` of core/evaluation/contradiction.ts in SQL. A host name loses
 * its first label, unless it has at most two labels or is an IP address.
 */
export const domainOf = (sql: Sql, target: Part): Part => sql`lower(coalesce(
  ${target}->>'domain',
  split_part(${target}->>'address', '@', 2),
  regexp_replace(${target}->>'host', '^[^.:]*[^.:0-9][^.:]*\\.(?=[^.:]+\\.[^:]+$)', '')))`
export const targetDomain = (sql: Sql): Part => domainOf(sql, sql`m.target`)
export const systemName = (sql: Sql): Part =>
  sql`(select y.name from mail_systems y where y.customer_id = m.customer_id and y.id = m.mail_system_id)`
/** Null unless `monitors m` is a forward. */
export const forwardTag = (sql: Sql): Part =>
  sql`case when m.kind in ${kindsWith(sql, 'arrival', 'forward_mailbox')}
    then (select forward_tag from customers where id = m.customer_id) end`
export const groupName = (sql: Sql): Part =>
  sql`case when m.mail_system_id is null then ${targetDomain(sql)} else ${systemName(sql)} end`
/**
 * The port of the tested service, or null for monitors that send a message. A mailbox check's result names
 * the port itself if the mailbox access decided the outcome.
 */
export const servicePort = (sql: Sql, kind: Part, target: Part): Part =>
  sql`case when ${kind} not in ${mailKindList(sql)} then (${target}->>'port')::int end`

/**
 * True if the result or job is for the target that has applied since `targetGeneration`. Old rows without a
 * generation count as the first.
 */
export const ofTarget = (sql: Sql, row: Part, targetGeneration: Part): Part =>
  sql`coalesce(${row}.generation, 1) >= ${targetGeneration}`

/** For notes on running tests, which have no generation: the test began after `monitors m` was edited. */
export const isSinceEdit = (sql: Sql): Part => sql`(started_at < m.edited_at) is not true`

/** For a `from` clause: these monitors as `m`, their active assignments as `a` and those probes as `p`. */
export const activeLocations = (
  sql: Sql,
  monitors: readonly { customer_id: string; id: string }[],
): Part => sql`
  unnest(${monitors.map((row) => row.customer_id)}::uuid[],
    ${monitors.map((row) => row.id)}::uuid[]) as wanted (customer_id, id)
  -- Laterally, or with the statistics from before an import, all its assignments are read.
  cross join lateral (
    select * from monitors where customer_id = wanted.customer_id and id = wanted.id offset 0) m
  cross join lateral (
    select * from assignments
    where customer_id = m.customer_id and monitor_id = m.id and withdrawn_at is null and last_slot is null
    offset 0) a
  join probes p on p.id = a.probe_id`

/** What messages name `monitors m` by: its mail domain, its login's, or else by default its host. */
export const namedDomain = (sql: Sql, otherwise: Part = sql`m.target->>'host'`) =>
  sql`lower(coalesce(split_part(m.target->>'address', '@', -1), m.target->>'domain',
    substring(m.target#>>'{auth,user}' from '@([[:alnum:].-]+[.][[:alnum:]-]+)$'), ${otherwise}))`

/** Of `monitor_states s`, as a JSON array (core/monitors/failing-locations.ts). */
export const failingRegions = (sql: Sql): Part => sql`coalesce(s.failing_locations->'regions', '[]')`

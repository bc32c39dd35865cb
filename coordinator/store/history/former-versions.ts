/**
 * Monitors and names as they were at a time, so that a later edit changes no record. Triggers keep the old
 * values of each edit in `former_versions`. A null time gives today's values.
 */
import type { Part, Sql } from '../db/connection.ts'

type Subject = { customer_id: Part; id: Part }

const versionAt = (sql: Sql, { customer_id, id }: Subject, at: Part): Part => sql`
  from former_versions former
  where former.customer_id = ${customer_id} and former.id = ${id} and former.until_at >= ${at}
  order by former.until_at limit 1`

/** Null if it has not been edited or deleted since. */
export const formerName = (sql: Sql, subject: Subject, at: Part): Part =>
  sql`(select former.name ${versionAt(sql, subject, at)})`

export const nameAt = (sql: Sql, table: 'contacts' | 'mail_systems', subject: Subject, at: Part): Part => sql`
  coalesce(${formerName(sql, subject, at)}, (
    select today.name from ${sql(table)} today
    where today.customer_id = ${subject.customer_id} and today.id = ${subject.id}))`

export const customerNameAt = (sql: Sql, id: Part, at: Part): Part => sql`
  coalesce(${formerName(sql, { customer_id: id, id }, at)},
    (select today.name from customers today where today.id = ${id}))`

/** Whom the message `pages ROW` was for. A merged row has no contact of its own, so `sent` is its message. */
export const contactNameOf = (sql: Sql, row: string, sent = row): Part =>
  nameAt(
    sql,
    'contacts',
    {
      customer_id: sql`${sql(row)}.customer_id`,
      id: sql`coalesce(${sql(sent)}.contact_id, ${sql(row)}.contact_id)`,
    },
    sql`${sql(row)}.created_at`,
  )

const monitorColumns = (sql: Sql): Part =>
  sql`customer_id, id, name, kind, target, mail_system_id, search_text`

/** For a lateral join: one row with those columns of `monitors` that say what it tested. */
export const monitorAt = (sql: Sql, subject: Subject, at: Part): Part => sql`(
  (select ${monitorColumns(sql)}, until_at ${versionAt(sql, subject, at)})
  union all
  select ${monitorColumns(sql)}, null from monitors today
  where today.customer_id = ${subject.customer_id} and today.id = ${subject.id}
  order by until_at limit 1)`

/** For a `from` clause: every version of every monitor, with the columns of `monitorAt`. */
export const monitorVersions = (sql: Sql): Part => sql`(
  select ${monitorColumns(sql)} from monitors
  union all select ${monitorColumns(sql)} from former_versions where target is not null)`

/** The time whose facts `incidents i` shows. An open one follows edits, as its alerts do. */
export const incidentTime = (sql: Sql): Part => sql`case when i.resolved_at is not null then i.opened_at end`

/** For a lateral join: the monitor of `incidents i`. */
export const monitorOfIncident = (sql: Sql): Part =>
  monitorAt(sql, { customer_id: sql`i.customer_id`, id: sql`i.monitor_id` }, incidentTime(sql))

/** The append-only audit log. Each entry is written in the same transaction as its change. */

import type { TimeChange } from '../../core/monitors/settings/changes.ts'
import type { Derived } from '../../core/monitors/settings/wish.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { formerName } from '../history/former-versions.ts'
import type { Tables } from '../tables.ts'

export type AuditRow = Pick<
  Tables['audit_log'],
  'id' | 'at' | 'customer_id' | 'actor' | 'api_key_id' | 'action' | 'object'
> &
  Narrowed<Tables['audit_log'], { detail: Record<string, unknown> }>

/** `about_ids`: whom the entry names besides its customer, key and object. */
type NewEntry = Omit<AuditRow, 'at'> & { about_ids?: string[] | null | undefined }

export const insertAudit = (sql: Sql, row: NewEntry): Promise<void> => insertAudits(sql, [row])

export async function insertAudits(sql: Sql, rows: readonly NewEntry[]): Promise<void> {
  if (rows.length === 0) return
  const columns = sql`id, customer_id, actor, api_key_id, action, object, detail, about_ids`
  await sql`
    insert into audit_log (${columns})
    select ${columns} from jsonb_populate_recordset(null::audit_log, ${sql.json(rows as never)})`
}

/** The column that holds the display name, for each table that entries refer to. */
const names = {
  monitors: 'name',
  customers: 'name',
  incidents: 'code',
  contacts: 'name',
  escalation_policies: 'name',
  drills: 'name',
  mail_systems: 'name',
  maintenance_windows: 'name',
  status_pages: 'title',
  service_levels: 'name',
  probes: 'name',
  api_keys: 'name',
} satisfies { [Name in keyof Tables]?: keyof Tables[Name] }

export async function listAudit(sql: Sql, whose: Whose, paging: Paging) {
  const name = Object.entries(names)
    .map(([table, column]) => sql`(select ${sql(column)} from ${sql(table)} where id = object_id limit 1)`)
    .reduce((all, one) => sql`${all}, ${one}`)
  const former = formerName(sql, { customer_id: sql`line.customer_id`, id: sql`object_id` }, sql`line.at`)
  return sql<(AuditRow & { object_name: string | null; is_by_staff: boolean })[]>`
    select id, at, customer_id, actor, api_key_id, action, object, detail,
      coalesce(detail->>'name', ${former}, ${name}) as object_name,
      -- An operator's key may have been limited to another customer since.
      exists (select from api_keys where id = line.api_key_id
        and customer_id is distinct from line.customer_id) as is_by_staff
    from (
      select *, substring(object from ' ([0-9a-f-]{36})$')::uuid as object_id from audit_log
      where ${ofCustomer(sql, whose)} and ${olderThan(sql, paging)}
      order by id desc limit ${paging.limit + 1}) line
    order by id desc`
}

/** Newest first. */
export const listTimeChanges = (sql: Sql, monitorId: string, paging: Paging) =>
  sql<(TimeChange & { id: string; at: number })[]>`
    select id, at, change.* from audit_log,
      jsonb_to_record(detail->'time_to_alert') as change (before_s int, after_s int, reason text)
    where object = ${`monitor ${monitorId}`} and detail ? 'time_to_alert' and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`

/** The values that Mailscout has lately replaced in a monitor, newest first. */
export async function readReplacedSettings(sql: Sql, monitorId: string): Promise<Partial<Derived>[]> {
  const rows = await sql<{ was: Partial<Derived> }[]>`
    select detail->'was' as was from audit_log
    where object = ${`monitor ${monitorId}`} and detail ? 'was' order by id desc limit 20`
  return rows.map(({ was }) => was)
}

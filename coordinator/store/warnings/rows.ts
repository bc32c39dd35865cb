/** Reads warnings as the API, the dashboard and the alerting engine show them. Pending ones are left out. */

import type { SubjectType } from '../../core/warnings/evidence.ts'
import { kindsAbout, subjectTypes, type WarningKind } from '../../core/warnings/kinds.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import { customerNameAt, formerName } from '../history/former-versions.ts'
import type { OfMonitor } from './reviews.ts'
import { columns, isAbout, type StoredWarning } from './warnings.ts'

export type WarningRow = StoredWarning & {
  customer_name: string | null
  /** Of its monitor or reporter. */
  subject_name: string | null
  /** The monitor's status, or null if there is none. */
  decision: string | null
  /** More steps will follow unless somebody acts. */
  escalating: boolean
  now_ms: number
}
export type MonitorWarningRow = WarningRow & Warning<'monitor'> & OfMonitor & { subject_name: string }

export type WarningFilter = {
  monitor_id?: string
  state?: 'open' | 'closed'
  reporter_id?: string
  kind?: WarningKind
  muted?: boolean
}

/** Like an incident, a warning follows edits only while it is open. */
const timeOf = (sql: Sql) => sql`case when f.closed_at is not null then f.opened_at end`

const warningRows = (sql: Sql, whose: Whose, subjects: readonly SubjectType[]) => sql`
  select ${columns(sql, whose)}, clock_timestamp() as now_ms,
    coalesce(${formerName(sql, { customer_id: sql`m.customer_id`, id: sql`m.id` }, timeOf(sql))}, m.name,
      (select name from reporters where id = f.reporter_id)) as subject_name,
    f.escalates and coalesce(f.closed_at, f.muted_at, f.acknowledged_at) is null and not exists (
      select from escalations where subject_id = f.id and progress ? 'last' and not progress ? 'next')
        as escalating,
    ${customerNameAt(sql, sql`f.customer_id`, timeOf(sql))} as customer_name,
    (select decision from monitor_states where customer_id = m.customer_id and monitor_id = m.id) as decision
  from findings f left join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
  where ${ofCustomer(sql, whose, 'f.customer_id')} and ${isAbout(sql, subjects)}
    and f.pending_seen_at is null`

export function listWarnings<S extends SubjectType>(
  sql: Sql,
  whose: Whose,
  paging: Paging,
  { subjects, monitor_id, reporter_id, state, kind, muted }: WarningFilter & { subjects: readonly S[] },
) {
  return sql<([S] extends ['monitor'] ? MonitorWarningRow : WarningRow)[]>`
    ${warningRows(sql, whose, subjects)} and ${olderThan(sql, paging, 'f.id')}
      ${reporter_id === undefined ? sql`` : sql`and f.reporter_id = ${reporter_id}`}
      ${monitor_id === undefined ? sql`` : sql`and f.monitor_id = ${monitor_id}`}
      ${state === 'open' ? sql`and f.closed_at is null` : sql``}
      ${state === 'closed' ? sql`and f.closed_at is not null` : sql``}
      ${kind === undefined ? sql`` : sql`and f.kind = ${kind}`}
      ${muted === undefined ? sql`` : sql`and (f.muted_at is not null) = ${muted}`}
    order by f.id desc limit ${paging.limit + 1}`
}

export const findMonitorWarnings = (sql: Sql, ids: string[]): Promise<MonitorWarningRow[]> =>
  sql<MonitorWarningRow[]>`${warningRows(sql, null, ['monitor'])} and f.id = any(${ids}::uuid[])`

export const findWarnings = (sql: Sql, whose: Whose, ids: string[]): Promise<WarningRow[]> =>
  sql<WarningRow[]>`${warningRows(sql, whose, subjectTypes)} and f.id = any(${ids}::uuid[])`

/** The warnings whose end is still to be sent: of these monitors, or of the customer's other subjects. */
export const findUnendedWarnings = (sql: Sql, customerId: string, monitorIds: string[] | null) =>
  sql<WarningRow[]>`
    ${warningRows(sql, null, subjectTypes)} and f.customer_id = ${customerId} and f.notified
      and ${monitorIds === null ? sql`f.monitor_id is null` : sql`f.monitor_id = any(${monitorIds}::uuid[])`}
    order by f.id`

export const findWarning = async (sql: Sql, whose: Whose, id: string): Promise<WarningRow | undefined> =>
  (await findWarnings(sql, whose, [id]))[0]

/** By monitor, the open warnings that the latest tests still show. */
export async function observedWarnings(
  sql: Sql,
  monitorIds: string[],
): Promise<Map<string, Warning<'monitor'>[]>> {
  const rows = await sql<(Warning<'monitor'> & OfMonitor)[]>`
    select ${columns(sql)} from findings f
    where monitor_id = any(${monitorIds}::uuid[]) and closed_at is null and unobserved_since is null
      and ${isAbout(sql, ['monitor'])}
    order by array_position(${kindsAbout('monitor')}::text[], kind), key`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

/** An operator's corrections. The reason and the person are in the audit log entry with the same id. */
import { staffLabel } from '../../core/access/signature.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import type { Tables } from '../tables.ts'

export type StoredCorrection = Tables['corrections']
export type CorrectionRow = StoredCorrection & { reason: string; created_at: number; created_by: string }

/** `isOperator`: the reader may see the names of the operator's people. */
const rows = (sql: Sql, isOperator: boolean): Part => sql`
  select c.*, coalesce(entry.detail->>'reason', '[erased]') as reason, entry.at as created_at,
    ${isOperator ? sql`entry.actor` : sql`${staffLabel}::text`} as created_by
  from corrections c join audit_log entry on entry.id = c.id`

export const listCorrections = (
  sql: Sql,
  whose: Whose,
  isOperator: boolean,
  { monitor_id }: { monitor_id?: string },
  paging: Paging,
) => sql<CorrectionRow[]>`
  ${rows(sql, isOperator)}
  where ${ofCustomer(sql, whose, 'c.customer_id')} and ${olderThan(sql, paging, 'c.id')}
    and ${monitor_id === undefined ? sql`true` : sql`c.monitor_id = ${monitor_id}`}
  order by c.id desc limit ${paging.limit + 1}`

export async function findCorrections(
  sql: Sql,
  whose: Whose,
  column: 'id' | 'incident_id',
  ids: readonly string[],
): Promise<CorrectionRow[]> {
  if (ids.length === 0) return []
  return await sql<CorrectionRow[]>`
    ${rows(sql, whose === null)}
    where c.${sql(column)} = any(${[...ids]}::uuid[]) and ${ofCustomer(sql, whose, 'c.customer_id')}`
}

export const findCorrection = async (
  sql: Sql,
  whose: Whose,
  id: string,
): Promise<CorrectionRow | undefined> => (await findCorrections(sql, whose, 'id', [id]))[0]

/** For a monitor `m`: a JSON array of `Correction`, so that reading its past takes no further statement. */
export const correctionsOfMonitor = (sql: Sql): Part => sql`(
  select coalesce(jsonb_agg(jsonb_build_object(
    'id', c.id, 'monitor_id', c.monitor_id, 'incident_id', c.incident_id, 'is_outage', c.is_outage,
    'period', case when c.incident_id is null then jsonb_build_object(
      'start_ms', floor(extract(epoch from c.starts_at) * 1000),
      'end_ms', floor(extract(epoch from c.ends_at) * 1000)) end)), '[]')
  from corrections c where c.customer_id = m.customer_id and c.monitor_id = m.id)`

/** For a row of `missing_messages`. A corrected loss is either downtime or nothing, so it is no lost mail. */
export const isLostMail = (sql: Sql): Part => sql`
  status = 'lost' and not exists (
    select from corrections c
    where c.customer_id = missing_messages.customer_id and c.monitor_id = missing_messages.monitor_id
      and c.starts_at <= sent_at and sent_at < c.ends_at offset 0)`

/** When the newest `limit` lost messages of the period were sent. */
export async function readLostMail(sql: Sql, monitor: MonitorKey, period: Span, limit: number) {
  const lost = await sql<{ sent_at: number }[]>`
    select sent_at from missing_messages
    where monitor_id = ${monitor.id} and ${isLostMail(sql)}
      and sent_at >= ${period.start_ms} and sent_at < ${period.end_ms}
    order by sent_at desc limit ${limit}`
  return lost.map(({ sent_at }) => sent_at)
}

/**
 * Makes the corrections of a monitor take turns. A deleted monitor is found, because reports still show it,
 * but not that of an erased customer, which must not get new text.
 */
export async function lockCorrections(sql: Sql, monitorId: string) {
  const [monitor] = await sql<(MonitorKey & { now_ms: number })[]>`
    select customer_id, id, now() as now_ms,
      pg_advisory_xact_lock(hashtext('corrections'), hashtext(id::text))
    from monitors m where id = ${monitorId} and not exists (select from erasures where id = m.customer_id)`
  return monitor
}

export const correctionsDuring = (sql: Sql, monitor: MonitorKey, period: Span) => sql<StoredCorrection[]>`
  select * from corrections
  where customer_id = ${monitor.customer_id} and monitor_id = ${monitor.id}
    and starts_at < ${period.end_ms} and ends_at > ${period.start_ms}`

export async function insertCorrection(sql: Sql, correction: StoredCorrection): Promise<void> {
  await sql`insert into corrections ${sql(correction)}`
}

export async function deleteCorrection(sql: Sql, id: string): Promise<void> {
  await sql`delete from corrections where id = ${id}`
}

/** The warnings that wait for a summary, or have been sent in one. Writing requires `lockSharedWarnings`. */
import { storable } from '../../../common/storable.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import type { WarningAlert } from '../../core/notifications/alert.ts'
import {
  gatherMsMin,
  type MonitorWarningAlert,
  namedMax,
  summarizedMax,
  type Waiting,
} from '../../core/warnings/summary.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { addressIn } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import { lockSharedWarnings } from './same-server.ts'

type Row = Tables['gathered_warnings']

/** `id` becomes that of its row in the notification log. */
type NewGathered = Pick<Row, 'id' | 'about_id' | 'finding_id' | 'is_severe' | 'needs_allowance'> &
  Destination & { customer_id: string | null; alert: object }

/** Replaces what is left of an earlier opening, as after a warning was muted and unmuted. */
export async function insertGathered(sql: Sql, warningId: string, rows: NewGathered[]): Promise<void> {
  const columns = sql`customer_id, id, about_id, finding_id, contact_method_id, channel, address, alert,
    is_severe, needs_allowance`
  await lockSharedWarnings(sql)
  await sql`delete from gathered_warnings where finding_id = ${warningId}`
  // Several contacts may share a destination.
  await sql`
    insert into gathered_warnings (${columns}, due_at)
    select ${columns}, now() + ${gatherMsMin} * interval '1 millisecond'
    from jsonb_populate_recordset(null::gathered_warnings, ${sql.json(storable(rows) as never)})
    on conflict do nothing`
}

/** The destinations that the warning waits for. Empty once it has been sent to any. */
export const readUnsent = (sql: Sql, warningId: string) => sql<Pick<Row, 'contact_method_id' | 'address'>[]>`
  select contact_method_id, address from gathered_warnings
  where finding_id = ${warningId}
    and not exists (select from gathered_warnings where finding_id = ${warningId} and due_at is null)`

export const summariesToSend: DueRows = {
  queue: 'warning summaries',
  table: 'gathered_warnings',
  alias: 'g',
  column: 'due_at',
  key: (sql) => sql`g.contact_method_id`,
  nameOf: addressIn('contact_methods'),
}

export type DueSummary = Destination & Pick<Row, 'customer_id'> & { due_at: number }

export async function claimDueSummary(sql: Sql, { inTurn }: Selection): Promise<DueSummary[]> {
  await lockSharedWarnings(sql)
  return await inTurn(
    (isDue) => sql<DueSummary[]>`
      select customer_id, contact_method_id, contact_method_id as recipient, channel, address, due_at
      from gathered_warnings g where ${isDue} order by due_at limit 1`,
    (row) => row.due_at,
  )
}

const waitsFor = (sql: Sql, { customer_id, address }: DueSummary): Part =>
  sql`g.customer_id = ${customer_id} and g.address = ${address} and g.due_at is not null`

/** A condition on the warning of the row `g`. */
const itsWarning = (sql: Sql, condition: Part): Part =>
  sql`(select ${condition} from findings f where f.customer_id = g.about_id and f.id = g.finding_id)`

/** Drops those that were closed, muted or acknowledged meanwhile. One that flaps would reopen unsent. */
export async function dropOutdated(sql: Sql, to: DueSummary): Promise<void> {
  const isOutdated = sql`coalesce(f.muted_at, f.acknowledged_at) is not null
    or f.closed_at is not null and not f.flapping`
  await sql`delete from gathered_warnings g where ${waitsFor(sql, to)} and ${itsWarning(sql, isOutdated)}`
}

export async function readWaiting(sql: Sql, to: DueSummary) {
  const [waiting] = await sql<(Waiting & Pick<Row, 'needs_allowance'> & { now_ms: number })[]>`
    select min(gathered_at) as oldest_ms, min(gathered_at) filter (where is_severe) as oldest_severe_ms,
      max(gathered_at) as newest_ms, bool_and(needs_allowance) as needs_allowance, now() as now_ms
    from gathered_warnings g where ${waitsFor(sql, to)} having count(*) > 0`
  return waiting
}

export async function postponeSummary(sql: Sql, to: DueSummary, dueMs: number): Promise<void> {
  await sql`update gathered_warnings g set due_at = ${dueMs} where ${waitsFor(sql, to)}`
}

/** `named` has the severe ones first, and then each customer in turn, so that none crowds out the others. */
export async function takeWaiting(
  sql: Sql,
  to: DueSummary,
  messageId: string,
): Promise<{ count: number; named: MonitorWarningAlert[] }> {
  const { count } = await sql`
    update gathered_warnings set due_at = null, message_id = ${messageId}
    where ctid = any(array(
      select ctid from gathered_warnings g where ${waitsFor(sql, to)}
      order by is_severe desc, gathered_at limit ${summarizedMax}))`
  const rows = await sql<{ alert: MonitorWarningAlert }[]>`
    select alert from gathered_warnings where message_id = ${messageId}
    order by is_severe desc,
      row_number() over (partition by about_id, alert->>'finding_kind' order by alert->>'monitor_name'), id
    limit ${namedMax}`
  return { count, named: rows.map(({ alert }) => alert) }
}

/** `is_last`: the other warnings of that summary have ended before. */
type LeftSummary = { address: string; opening: WarningAlert; is_last: boolean }

/** Forgets a warning that has ended. Returns the summaries in which it was sent. */
export async function leaveSummaries(sql: Sql, warningId: string): Promise<LeftSummary[]> {
  await lockSharedWarnings(sql)
  return await sql<LeftSummary[]>`
    with ended as (delete from gathered_warnings where finding_id = ${warningId} returning message_id)
    select p.address, p.facts as opening, not exists (
      select from gathered_warnings g
      where g.message_id = p.id and g.finding_id <> ${warningId} and ${itsWarning(sql, sql`f.notified`)}
      offset 0) as is_last
    from ended join pages p on p.id = ended.message_id
    where p.facts ? 'summary'`
}

export async function isInSummary(sql: Sql, warningId: string): Promise<boolean> {
  const rows = await sql`
    select from gathered_warnings g join pages p on p.id = g.message_id
    where g.finding_id = ${warningId} and p.facts ? 'summary' limit 1`
  return rows.length > 0
}

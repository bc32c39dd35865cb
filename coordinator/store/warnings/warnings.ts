/** Reads and writes warnings (the table `findings`). Writing one requires the lock on its monitor's row. */

import { type WarningKind, warningKinds } from '../../core/warnings/kinds.ts'
import { flappingMs } from '../../core/warnings/reconcile.ts'
import type { CloseReason, Warning } from '../../core/warnings/warning.ts'
import { reviewSubjects } from '../alerting/reviews.ts'
import { announceAll } from '../db/announce.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import { settleLosses } from '../loss/states.ts'
import type { Tables } from '../tables.ts'
import { type OfMonitor, requestReview } from './reviews.ts'

export type StoredWarning = Warning & OfMonitor
export type WarningRow = StoredWarning & {
  monitor_name: string
  customer_name: string
  /** The monitor's status, or null if it is deleted. */
  decision: string | null
  /** More steps will follow unless somebody acts. */
  escalating: boolean
  now_ms: number
}

export type WarningFilter = {
  monitor_id?: string
  state?: 'open' | 'closed'
  kind?: WarningKind
  muted?: boolean
}

const columns = (sql: Sql) => sql`
  f.customer_id, f.id, f.monitor_id, f.kind, f.key, f.urgency, f.facts, f.since as since_ms,
  f.opened_at as opened_ms, f.unobserved_since as unobserved_since_ms, f.flapping, f.closed_at as closed_ms,
  f.close_reason, f.muted_at as muted_ms, f.muted_by, f.notified, f.escalates,
  f.acknowledged_at as acknowledged_ms, f.acknowledged_by`

/** During a rolling upgrade, a newer coordinator may store kinds that this one cannot read. */
const isKnownKind = (sql: Sql) => sql`f.kind = any(${warningKinds}::text[])`

const warningRows = (sql: Sql, whose: Whose) => sql`
  select ${columns(sql)}, m.name as monitor_name, clock_timestamp() as now_ms,
    f.escalates and coalesce(f.closed_at, f.muted_at, f.acknowledged_at) is null and not exists (
      select from escalations where subject_id = f.id and progress ? 'last' and not progress ? 'next')
        as escalating,
    (select name from customers where id = f.customer_id) as customer_name,
    (select decision from monitor_states where customer_id = m.customer_id and monitor_id = m.id) as decision
  from findings f join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
  where ${ofCustomer(sql, whose, 'f.customer_id')} and ${isKnownKind(sql)}`

export function listWarnings(
  sql: Sql,
  whose: Whose,
  paging: Paging,
  { monitor_id, state, kind, muted }: WarningFilter,
): Promise<WarningRow[]> {
  return sql<WarningRow[]>`
    ${warningRows(sql, whose)} and ${olderThan(sql, paging, 'f.id')}
      ${monitor_id === undefined ? sql`` : sql`and f.monitor_id = ${monitor_id}`}
      ${state === 'open' ? sql`and f.closed_at is null` : sql``}
      ${state === 'closed' ? sql`and f.closed_at is not null` : sql``}
      ${kind === undefined ? sql`` : sql`and f.kind = ${kind}`}
      ${muted === undefined ? sql`` : sql`and (f.muted_at is not null) = ${muted}`}
    order by f.id desc limit ${paging.limit + 1}`
}

export const findWarnings = (sql: Sql, whose: Whose, ids: string[]): Promise<WarningRow[]> =>
  sql<WarningRow[]>`${warningRows(sql, whose)} and f.id = any(${ids}::uuid[])`

export const findWarning = async (sql: Sql, whose: Whose, id: string): Promise<WarningRow | undefined> =>
  (await findWarnings(sql, whose, [id]))[0]

/** By monitor, the open warnings that the latest tests still show. */
export async function observedWarnings(sql: Sql, monitorIds: string[]): Promise<Map<string, Warning[]>> {
  const rows = await sql<StoredWarning[]>`
    select ${columns(sql)} from findings f
    where monitor_id = any(${monitorIds}::uuid[]) and closed_at is null and unobserved_since is null
      and ${isKnownKind(sql)}
    order by array_position(${warningKinds}::text[], kind), key`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

/** By monitor and oldest first, the warnings that a review may still change or refer to. */
export async function warningsToReview(sql: Sql, monitorIds: string[]): Promise<Map<string, Warning[]>> {
  const rows = await sql<StoredWarning[]>`
    select ${columns(sql)} from findings f
    where monitor_id = any(${monitorIds}::uuid[]) and ${isKnownKind(sql)}
      and (closed_at is null or notified or closed_at > now() - ${flappingMs} * interval '1 millisecond')
    order by opened_at, id`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

export async function saveWarning(sql: Sql, warning: StoredWarning): Promise<void> {
  const { customer_id, id, monitor_id, kind, key } = warning
  const changing = {
    urgency: warning.urgency,
    facts: sql.json(warning.facts as never),
    since: warning.since_ms,
    unobserved_since: warning.unobserved_since_ms,
    flapping: warning.flapping,
    closed_at: warning.closed_ms,
    close_reason: warning.close_reason,
    muted_at: warning.muted_ms,
    muted_by: warning.muted_by,
    notified: warning.notified,
    escalates: warning.escalates,
  } satisfies Partial<Tables['findings']>
  const row = { customer_id, id, monitor_id, kind, key, opened_at: warning.opened_ms, ...changing }
  await sql`insert into findings ${sql(row)} on conflict (customer_id, id) do update set ${sql(changing)}`
  if (warning.escalates) await reviewSubjects(sql, [id])
}

/**
 * Also acknowledges the same problem on other monitors with the same policy, because only one of those
 * warnings is sent. `saveWarning` never writes these columns, so this needs no lock on those monitors.
 */
export async function acknowledgeWarnings(sql: Sql, warning: StoredWarning, by: string): Promise<void> {
  const { customer_id, id, monitor_id, kind, key } = warning
  const acknowledged = await sql<(OfMonitor & { id: string })[]>`
    update findings f set acknowledged_at = now(), acknowledged_by = ${by} from monitors m
    where f.customer_id = ${customer_id} and f.kind = ${kind} and f.key = ${key} and f.closed_at is null
      and f.acknowledged_at is null and m.customer_id = f.customer_id and m.id = f.monitor_id
      and (f.id = ${id} or f.escalates and m.escalation_policy_id is not distinct from (
        select escalation_policy_id from monitors where customer_id = ${customer_id} and id = ${monitor_id}))
    returning f.customer_id, f.monitor_id, f.id`
  await reviewSubjects(
    sql,
    acknowledged.map((one) => one.id),
  )
  await announceWarnings(sql, acknowledged)
}

/** Closes all open warnings of a monitor. The review that follows notifies everybody who was warned. */
export async function closeWarnings(sql: Sql, monitor: OfMonitor, reason: CloseReason): Promise<void> {
  await settleLosses(sql, monitor)
  const closed = await sql<(OfMonitor & { id: string })[]>`
    update findings set closed_at = now(), close_reason = ${reason}
    where monitor_id = ${monitor.monitor_id} and closed_at is null
    returning customer_id, monitor_id, id`
  if (closed.length === 0) return
  await requestReview(sql, monitor)
  await announceWarnings(sql, closed)
}

export async function deleteWarnings(sql: Sql, monitorId: string): Promise<void> {
  await sql`delete from findings where monitor_id = ${monitorId}`
}

/** Announces the warnings to the dashboards, and also their monitors, whose `notices` depend on them. */
export const announceWarnings = (
  sql: Sql,
  warnings: readonly (OfMonitor & { id: string })[],
): Promise<void> =>
  announceAll(
    sql,
    'live',
    warnings.flatMap(({ customer_id, id, monitor_id }) => [
      { kind: 'finding' as const, customer_id, id },
      { kind: 'monitor' as const, customer_id, id: monitor_id },
    ]),
  )

/** Reads and writes warnings (the table `findings`). Writing one requires the lock on its subject's row. */

import {
  type AnyWarningKind,
  allWarningKinds,
  type ServerWarningKind,
  warningKinds,
} from '../../core/warnings/kinds.ts'
import { flappingMs } from '../../core/warnings/reconcile.ts'
import type { CloseReason, Warning } from '../../core/warnings/warning.ts'
import { reviewSubjects } from '../alerting/reviews.ts'
import { announceAll, type Channels } from '../db/announce.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import { settleLosses } from '../loss/states.ts'
import type { Tables } from '../tables.ts'
import { type OfMonitor, requestReview } from './reviews.ts'

export type StoredWarning = Warning & OfMonitor
/** For a reporter of the operator, `customer_id` is the team's, which hides the row from all customers. */
type OfReporter = { customer_id: string; monitor_id: null; reporter_id: string }
type StoredServerWarning = Warning<ServerWarningKind> & OfReporter

type Shown = {
  /** The monitor's status, or null if it is deleted. */
  decision: string | null
  /** More steps will follow unless somebody acts. */
  escalating: boolean
  now_ms: number
}
export type WarningRow = StoredWarning & Shown & { monitor_name: string; customer_name: string }
export type AnyWarningRow =
  | WarningRow
  | (StoredServerWarning & Shown & { reporter_name: string; customer_name: string | null })

export type WarningFilter = {
  monitor_id?: string
  state?: 'open' | 'closed'
  reporter_id?: string
  kind?: AnyWarningKind
  muted?: boolean
}

const columns = (sql: Sql) => sql`
  f.customer_id, f.id, f.monitor_id, f.kind, f.key, f.urgency, f.facts, f.since as since_ms,
  f.opened_at as opened_ms, f.unobserved_since as unobserved_since_ms, f.flapping, f.closed_at as closed_ms,
  f.close_reason, f.muted_at as muted_ms, f.muted_by, f.notified, f.escalates,
  f.acknowledged_at as acknowledged_ms, f.acknowledged_by`

/** During a rolling upgrade, a newer coordinator may store kinds that this one cannot read. */
const isKnownKind = (sql: Sql) => sql`f.kind = any(${allWarningKinds}::text[])`

export type Subjects = 'monitors' | 'reporters' | 'all'
type RowOf<About extends Subjects> = About extends 'monitors' ? WarningRow : AnyWarningRow

const isAbout = (sql: Sql, about: Subjects) =>
  ({ monitors: sql`f.monitor_id is not null`, reporters: sql`f.reporter_id is not null`, all: sql`true` })[
    about
  ]

const warningRows = (sql: Sql, whose: Whose, about: Subjects) => sql`
  select ${columns(sql)}, m.name as monitor_name, clock_timestamp() as now_ms,
    f.reporter_id, (select name from reporters where id = f.reporter_id) as reporter_name,
    f.escalates and coalesce(f.closed_at, f.muted_at, f.acknowledged_at) is null and not exists (
      select from escalations where subject_id = f.id and progress ? 'last' and not progress ? 'next')
        as escalating,
    (select name from customers where id = f.customer_id) as customer_name,
    (select decision from monitor_states where customer_id = m.customer_id and monitor_id = m.id) as decision
  from findings f left join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
  where ${ofCustomer(sql, whose, 'f.customer_id')} and ${isKnownKind(sql)} and ${isAbout(sql, about)}`

export function listWarnings<About extends Subjects>(
  sql: Sql,
  whose: Whose,
  paging: Paging,
  { about, monitor_id, reporter_id, state, kind, muted }: WarningFilter & { about: About },
): Promise<RowOf<About>[]> {
  return sql<RowOf<About>[]>`
    ${warningRows(sql, whose, about)} and ${olderThan(sql, paging, 'f.id')}
      ${reporter_id === undefined ? sql`` : sql`and f.reporter_id = ${reporter_id}`}
      ${monitor_id === undefined ? sql`` : sql`and f.monitor_id = ${monitor_id}`}
      ${state === 'open' ? sql`and f.closed_at is null` : sql``}
      ${state === 'closed' ? sql`and f.closed_at is not null` : sql``}
      ${kind === undefined ? sql`` : sql`and f.kind = ${kind}`}
      ${muted === undefined ? sql`` : sql`and (f.muted_at is not null) = ${muted}`}
    order by f.id desc limit ${paging.limit + 1}`
}

export const findWarnings = (sql: Sql, whose: Whose, ids: string[]): Promise<WarningRow[]> =>
  sql<WarningRow[]>`${warningRows(sql, whose, 'monitors')} and f.id = any(${ids}::uuid[])`

export const findAnyWarnings = (sql: Sql, whose: Whose, ids: string[]): Promise<AnyWarningRow[]> =>
  sql<AnyWarningRow[]>`${warningRows(sql, whose, 'all')} and f.id = any(${ids}::uuid[])`

export const findWarning = async (sql: Sql, whose: Whose, id: string): Promise<AnyWarningRow | undefined> =>
  (await findAnyWarnings(sql, whose, [id]))[0]

/** By monitor, the open warnings that the latest tests still show. */
export async function observedWarnings(sql: Sql, monitorIds: string[]): Promise<Map<string, Warning[]>> {
  const rows = await sql<StoredWarning[]>`
    select ${columns(sql)} from findings f
    where monitor_id = any(${monitorIds}::uuid[]) and closed_at is null and unobserved_since is null
      and ${isKnownKind(sql)}
    order by array_position(${warningKinds}::text[], kind), key`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

const isReviewed = (sql: Sql) =>
  sql`(closed_at is null or notified or closed_at > now() - ${flappingMs} * interval '1 millisecond')`

/** By monitor and oldest first, the warnings that a review may still change or refer to. */
export async function warningsToReview(sql: Sql, monitorIds: string[]): Promise<Map<string, Warning[]>> {
  const rows = await sql<StoredWarning[]>`
    select ${columns(sql)} from findings f
    where monitor_id = any(${monitorIds}::uuid[]) and ${isKnownKind(sql)} and ${isReviewed(sql)}
    order by opened_at, id`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

export const serverWarningsToReview = (sql: Sql, reporterId: string): Promise<Warning<ServerWarningKind>[]> =>
  sql<StoredServerWarning[]>`
    select ${columns(sql)} from findings f
    where reporter_id = ${reporterId} and ${isKnownKind(sql)} and ${isReviewed(sql)}
    order by opened_at, id`

export async function saveWarning(sql: Sql, warning: StoredWarning | StoredServerWarning): Promise<void> {
  const { customer_id, id, monitor_id, kind, key } = warning
  const subject = { monitor_id, reporter_id: warning.monitor_id === null ? warning.reporter_id : null }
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
  const row = { customer_id, id, ...subject, kind, key, opened_at: warning.opened_ms, ...changing }
  const reopens = sql`findings.closed_at is not null and excluded.closed_at is null`
  await sql`
    insert into findings ${sql(row)} on conflict (customer_id, id) do update set ${sql(changing)},
      acknowledged_at = case when not (${reopens}) then findings.acknowledged_at end,
      acknowledged_by = case when not (${reopens}) then findings.acknowledged_by end`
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

/** Like `closeWarnings`. The caller has asked for the review. */
export async function closeServerWarnings(sql: Sql, reporterIds: string[]): Promise<void> {
  const closed = await sql<Announced[]>`
    update findings set closed_at = now(), close_reason = ${'reporter_revoked' satisfies CloseReason}
    where reporter_id = any(${reporterIds}::uuid[]) and closed_at is null
    returning customer_id, monitor_id, id`
  await announceWarnings(sql, closed)
}

export async function deleteWarnings(sql: Sql, monitorId: string): Promise<void> {
  await sql`delete from findings where monitor_id = ${monitorId}`
}

type Announced = Pick<Tables['findings'], 'customer_id' | 'monitor_id' | 'id'>

/** Announces the warnings to the dashboards, and also their monitors, whose `notices` depend on them. */
export const announceWarnings = (sql: Sql, warnings: readonly Announced[]): Promise<void> =>
  announceAll(
    sql,
    'live',
    warnings.flatMap(({ customer_id, id, monitor_id }): Channels['live'][] =>
      monitor_id === null
        ? [{ kind: 'server_finding', customer_id, id }]
        : [
            { kind: 'finding', customer_id, id },
            { kind: 'monitor', customer_id, id: monitor_id },
          ],
    ),
  )

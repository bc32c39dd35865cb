/** Reading and writing findings. Whoever writes one holds the lock of its monitor's row. */

import type { CloseReason, Finding } from '../../core/findings/finding.ts'
import { type FindingKind, findingKinds } from '../../core/findings/kinds.ts'
import { flappingMs } from '../../core/findings/reconcile.ts'
import { reviewSubjects } from '../alerts/reviews.ts'
import { announceAll } from '../db/announce.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import { type OfMonitor, requestReview } from './reviews.ts'

export type StoredFinding = Finding & OfMonitor
export type FindingRow = StoredFinding & {
  monitor_name: string
  customer_name: string
  /** Of the monitor; null if it is deleted. */
  decision: string | null
  /** More steps will follow unless somebody acts. */
  escalating: boolean
  now_ms: number
}

export type FindingFilter = {
  monitor_id?: string
  state?: 'open' | 'closed'
  kind?: FindingKind
  muted?: boolean
}

const columns = (sql: Sql) => sql`
  f.customer_id, f.id, f.monitor_id, f.kind, f.key, f.urgency, f.facts, f.since as since_ms,
  f.opened_at as opened_ms, f.unobserved_since as unobserved_since_ms, f.flapping, f.closed_at as closed_ms,
  f.close_reason, f.muted_at as muted_ms, f.muted_by, f.notified, f.escalates,
  f.acknowledged_at as acknowledged_ms, f.acknowledged_by`

/** During a rolling upgrade, a newer coordinator may store kinds that this one cannot read. */
const isKnownKind = (sql: Sql) => sql`f.kind = any(${findingKinds}::text[])`

const findingRows = (sql: Sql, whose: Whose) => sql`
  select ${columns(sql)}, m.name as monitor_name, clock_timestamp() as now_ms,
    f.escalates and coalesce(f.closed_at, f.muted_at, f.acknowledged_at) is null and not exists (
      select from escalations where subject_id = f.id and progress ? 'last' and not progress ? 'next')
        as escalating,
    (select name from customers where id = f.customer_id) as customer_name,
    (select decision from monitor_states where customer_id = m.customer_id and monitor_id = m.id) as decision
  from findings f join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
  where ${ofCustomer(sql, whose, 'f.customer_id')} and ${isKnownKind(sql)}`

export function listFindings(
  sql: Sql,
  whose: Whose,
  paging: Paging,
  { monitor_id, state, kind, muted }: FindingFilter,
): Promise<FindingRow[]> {
  return sql<FindingRow[]>`
    ${findingRows(sql, whose)} and ${olderThan(sql, paging, 'f.id')}
      ${monitor_id === undefined ? sql`` : sql`and f.monitor_id = ${monitor_id}`}
      ${state === 'open' ? sql`and f.closed_at is null` : sql``}
      ${state === 'closed' ? sql`and f.closed_at is not null` : sql``}
      ${kind === undefined ? sql`` : sql`and f.kind = ${kind}`}
      ${muted === undefined ? sql`` : sql`and (f.muted_at is not null) = ${muted}`}
    order by f.id desc limit ${paging.limit + 1}`
}

export const findFindings = (sql: Sql, whose: Whose, ids: string[]): Promise<FindingRow[]> =>
  sql<FindingRow[]>`${findingRows(sql, whose)} and f.id = any(${ids}::uuid[])`

export const findFinding = async (sql: Sql, whose: Whose, id: string): Promise<FindingRow | undefined> =>
  (await findFindings(sql, whose, [id]))[0]

/** By monitor, the open findings that the latest tests show. */
export async function observedFindings(sql: Sql, monitorIds: string[]): Promise<Map<string, Finding[]>> {
  const rows = await sql<StoredFinding[]>`
    select ${columns(sql)} from findings f
    where monitor_id = any(${monitorIds}::uuid[]) and closed_at is null and unobserved_since is null
      and ${isKnownKind(sql)}
    order by array_position(${findingKinds}::text[], kind), key`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

/** By monitor and oldest first, the findings that a review may still change or refer to. */
export async function findingsToReview(sql: Sql, monitorIds: string[]): Promise<Map<string, Finding[]>> {
  const rows = await sql<StoredFinding[]>`
    select ${columns(sql)} from findings f
    where monitor_id = any(${monitorIds}::uuid[]) and ${isKnownKind(sql)}
      and (closed_at is null or notified or closed_at > now() - ${flappingMs} * interval '1 millisecond')
    order by opened_at, id`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

export async function saveFinding(sql: Sql, finding: StoredFinding): Promise<void> {
  const { customer_id, id, monitor_id, kind, key } = finding
  const changing = {
    urgency: finding.urgency,
    facts: sql.json(finding.facts as never),
    since: finding.since_ms,
    unobserved_since: finding.unobserved_since_ms,
    flapping: finding.flapping,
    closed_at: finding.closed_ms,
    close_reason: finding.close_reason,
    muted_at: finding.muted_ms,
    muted_by: finding.muted_by,
    notified: finding.notified,
    escalates: finding.escalates,
  }
  const row = { customer_id, id, monitor_id, kind, key, opened_at: finding.opened_ms, ...changing }
  await sql`insert into findings ${sql(row)} on conflict (customer_id, id) do update set ${sql(changing)}`
  if (finding.escalates) await reviewSubjects(sql, [id])
}

/**
 * With it, the same problem on the other monitors of its policy, as only one of them is sent. `saveFinding`
 * never writes these columns, so this needs no lock on those monitors.
 */
export async function acknowledgeFindings(sql: Sql, finding: StoredFinding, by: string): Promise<void> {
  const { customer_id, id, monitor_id, kind, key } = finding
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
  await announceFindings(sql, acknowledged)
}

/** Closes all open findings of a monitor. The review that follows notifies whoever was warned. */
export async function closeFindings(sql: Sql, monitor: OfMonitor, reason: CloseReason): Promise<void> {
  const closed = await sql<(OfMonitor & { id: string })[]>`
    update findings set closed_at = now(), close_reason = ${reason}
    where monitor_id = ${monitor.monitor_id} and closed_at is null
    returning customer_id, monitor_id, id`
  if (closed.length === 0) return
  await requestReview(sql, monitor)
  await announceFindings(sql, closed)
}

export async function deleteFindings(sql: Sql, monitorId: string): Promise<void> {
  await sql`delete from findings where monitor_id = ${monitorId}`
}

/** Tells the dashboards about the findings, and about their monitors, whose `notices` follow them. */
export const announceFindings = (
  sql: Sql,
  findings: readonly (OfMonitor & { id: string })[],
): Promise<void> =>
  announceAll(
    sql,
    'live',
    findings.flatMap(({ customer_id, id, monitor_id }) => [
      { kind: 'finding' as const, customer_id, id },
      { kind: 'monitor' as const, customer_id, id: monitor_id },
    ]),
  )

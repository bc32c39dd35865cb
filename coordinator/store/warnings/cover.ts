/** Which faults cover which unconfirmed incidents (core/warnings/cover.ts). */

import type { Person } from '../../core/access/signature.ts'
import type { UnconfirmedIncident } from '../../core/warnings/cover.ts'
import { coveringKinds } from '../../core/warnings/kinds.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isDrained } from '../fleet/probes.ts'
import { unevaluatedIncidents } from '../incidents/unconfirmed.ts'
import { isCovered, isRecent } from './covered.ts'
import { columns, type StoredWarning } from './warnings.ts'

/** Includes those that are pending, and the shared faults. */
export const listCoveringFaults = (sql: Sql) => sql<StoredWarning[]>`
  select ${columns(sql)} from findings f
  where ${isRecent(sql)} and f.kind = any(${[...coveringKinds, 'shared_cause']}::text[]) order by f.id`

export type Coverable = UnconfirmedIncident & {
  customer_id: string
  id: string
  monitor_id: string
  covered_by: string[] | null
}

/** Once a quorum sees failures, the customer will be alerted, and so the operator must be. */
export const readCoverable = (sql: Sql, ids: readonly string[]) => sql<Coverable[]>`
  select i.customer_id, i.id, i.monitor_id, i.since_at as since_ms, i.vantages as votes, i.covered_by, m.kind,
    m.target, m.period_s, m.timeout_s
  from incidents i join monitors m on m.customer_id = i.customer_id and m.id = i.monitor_id
  where i.id = any(${[...ids]}::uuid[]) and i.kind = 'unconfirmed' and i.resolved_at is null
    and i.witnessed_at is null
  order by i.id`

export async function saveCover(sql: Sql, incidentIds: string[], faultIds: string[]): Promise<void> {
  await sql`update incidents set covered_by = ${faultIds}::uuid[] where id = any(${incidentIds}::uuid[])`
}

/** A fault that is still queued counts, because nothing else would get through to that address either. */
const mayReach = (sql: Sql, address: string): Part => sql`
  n.address = ${address} and n.state not in ('failed', 'cancelled') and n.delivery is distinct from 'failed'`

const isCoveredAt = (sql: Sql, address: string): Part => sql`(
  select ${isCovered(sql, mayReach(sql, address))}
  from monitors m where m.customer_id = i.customer_id and m.id = i.monitor_id)`

export async function readCoverState(sql: Sql, incidentId: string, address: string) {
  const [row] = await sql<{ is_unconfirmed: boolean; is_covered: boolean; in_maintenance: boolean }[]>`
    select kind = 'unconfirmed' and resolved_at is null as is_unconfirmed,
      ${isCoveredAt(sql, address)} as is_covered, exists (
        select from escalations e where e.subject_id = i.id and e.owner_id = i.customer_id and e.held)
        as in_maintenance
    from incidents i where id = ${incidentId}`
  return row ?? { is_unconfirmed: false, is_covered: false, in_maintenance: false }
}

/** `has_own`: the address has an UNCONFIRMED about it, sent or not. */
export type Unevaluated = { customer_id: string; id: string; has_own: boolean }

/** With `isUncovered`, only those that no fault covers at this address. */
export const listUnevaluatedAt = (sql: Sql, address: string, isUncovered: boolean, limit: number) =>
  sql<Unevaluated[]>`
    select customer_id, id, exists (
      select from pages n
      where n.incident_id = i.id and n.kind = 'unconfirmed' and n.recipient = 'operator'
        and n.address = ${address}) as has_own
    from ${unevaluatedIncidents(sql)} and ${isUncovered ? sql`not ${isCoveredAt(sql, address)}` : sql`true`}
    limit ${limit}`

/** Those that the operator has yet to acknowledge. */
export const listCoveredBy = (sql: Sql, faultId: string) =>
  sql<{ customer_id: string; id: string; monitor_id: string }[]>`
    select customer_id, id, monitor_id from ${unevaluatedIncidents(sql)}
      and ${faultId}::uuid = any(covered_by) and put_off_at is null and acknowledged_at is null
    order by customer_id, id limit 10000`

/** False if it is closed, or was acknowledged before. */
export async function markAcknowledged(sql: Sql, faultId: string, by: Person): Promise<boolean> {
  const { count } = await sql`
    update findings set acknowledged_at = now(), acknowledged_by = ${by.name}, acknowledged_by_id = ${by.id}
    where id = ${faultId} and closed_at is null and acknowledged_at is null`
  return count > 0
}

/** The probes that should be testing. */
export async function listFleetIds(sql: Sql): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    select id from probes
    where (enrolled_at is not null or needs_new_token) and retired_at is null and not ${isDrained(sql)}`
  return rows.map(({ id }) => id)
}

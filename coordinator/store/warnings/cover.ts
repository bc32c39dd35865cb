/** Which faults cover which unconfirmed incidents (core/warnings/cover.ts). */

import type { Person } from '../../core/access/signature.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import type { Uncovered } from '../../core/incidents/monitoring-outage.ts'
import { isSystem } from '../../core/notifications/channels.ts'
import type { UnconfirmedIncident } from '../../core/warnings/cover.ts'
import { coveringKinds } from '../../core/warnings/kinds.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isDrained } from '../fleet/probes.ts'
import { isBlindAt } from '../incidents/monitoring-outage.ts'
import { unevaluatedIncidents, withdrawAsOperator } from '../incidents/unconfirmed.ts'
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

/**
 * The address has an UNCONFIRMED about `i`, sent or not, or a later BLIND or BLIND OVER has counted it. A
 * relay's cap has an alert of its own.
 */
const isToldAt = (sql: Sql, address: string): Part => sql`(
  i.cause#>>'{facts,code}' = 'relay_cap' or i.opened_at <= (
    select max(created_at) from pages
    where recipient = 'operator' and kind in ('blind', 'blind_resolved') and address = ${address}
      and state <> 'cancelled')
  or exists (
    select from pages n
    where n.incident_id = i.id and n.kind = 'unconfirmed' and n.recipient = 'operator'
      and n.address = ${address} offset 0)) is true`

/** A program gets every event, so no fault covers anything there. */
export async function listUncovered(
  sql: Sql,
  { channel, address }: Pick<Destination, 'channel' | 'address'>,
  { among, limit }: { among?: readonly string[]; limit: number },
): Promise<Uncovered[]> {
  if (among?.length === 0) return []
  return await sql<Uncovered[]>`
    select customer_id, id, ${isToldAt(sql, address)} as is_told
    from ${unevaluatedIncidents(sql)} and ${among ? sql`id = any(${[...among]}::uuid[])` : sql`true`}
      and ${isSystem(channel) ? sql`true` : sql`(covered_by is null or not ${isCoveredAt(sql, address)})`}
    limit ${limit}`
}

/**
 * Those that a fault has explained, and of which the address now knows nothing. An address that has got no
 * such fault was told at once, or is new and is about to get the fault.
 */
export const listLostCover = (sql: Sql, address: string, limit: number) =>
  sql<{ customer_id: string; id: string; code: string }[]>`
    select customer_id, id, code from ${unevaluatedIncidents(sql)} and covered_by is not null
      and not ${isCoveredAt(sql, address)} and not ${isToldAt(sql, address)}
      and not exists (select from fleet where ${isBlindAt(sql, address)})
      and exists (
        select from findings f join pages n on n.finding_id = f.id
        where ${isRecent(sql)} and n.kind = 'fault' and n.facts ? 'code' and n.address = ${address})
    limit ${limit}`

/** The acknowledgement was the fault's, so it ends with the cover. */
export const withdrawFaultAcknowledgement = (sql: Sql, ids: readonly string[]) =>
  withdrawAsOperator(
    sql,
    sql`i.id = any(${[...ids]}::uuid[]) and i.witnessed_at is null and not (
      select ${isCovered(sql, sql`true`)}
      from monitors m where m.customer_id = i.customer_id and m.id = i.monitor_id)`,
  )

/** Those that the operator has yet to acknowledge. A fault does not explain failures that a quorum sees. */
export const listCoveredBy = (sql: Sql, faultId: string) =>
  sql<{ customer_id: string; id: string; monitor_id: string }[]>`
    select customer_id, id, monitor_id from ${unevaluatedIncidents(sql)}
      and ${faultId}::uuid = any(covered_by) and witnessed_at is null
      and put_off_at is null and acknowledged_at is null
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

import type { MonitoringOutage } from '../../core/incidents/monitoring-outage.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'
import { unevaluatedIncidents } from './unconfirmed.ts'

/** Counting stops here, because more unevaluated monitors make no difference. */
const unevaluatedMax = 1000

/**
 * Locks the monitoring outage until the transaction ends, and counts the open unconfirmed incidents outside
 * maintenance. `added` is how many of them are the caller's, which do not count towards the maximum.
 */
export async function lockMonitoringOutage(
  sql: Sql,
  added = 0,
): Promise<{ outage: MonitoringOutage | null; unjudged: number }> {
  const [row] = await sql<Narrowed<Tables['fleet'], { blind_spell: MonitoringOutage | null }>[]>`
    select blind_spell from fleet for update`
  const [count] = await sql<{ unjudged: number }[]>`
    select count(*)::int as unjudged
    from (select from ${unevaluatedIncidents(sql)} limit ${unevaluatedMax + added}) i`
  return { outage: row?.blind_spell ?? null, unjudged: count?.unjudged ?? 0 }
}

export async function saveMonitoringOutage(sql: Sql, outage: MonitoringOutage | null): Promise<void> {
  await sql`update fleet set blind_spell = ${outage === null ? null : sql.json(outage)}`
}

/** Of the row of `fleet`: the address has the latest BLIND of the present monitoring outage, sent or not. */
export const isBlindAt = (sql: Sql, address: string): Part => sql`exists (
  select from pages
  where incident_id = (blind_spell->>'incident_id')::uuid and kind = 'blind' and address = ${address}
    and round = (blind_spell->>'round')::int)`

export const hasBlind = async (sql: Sql, address: string): Promise<boolean> =>
  (await sql`select from fleet where ${isBlindAt(sql, address)}`).length > 0

/** What the active monitors need of the probes (core/fleet/can-run.ts), without reading each of them. */
import type { MonitorGroup } from '../../core/fleet/quorum-loss.ts'
import type { Part, Sql } from '../db/connection.ts'

const isActive = (sql: Sql): Part => sql`deleted_at is null and pause is null`
const usesPort25 = (sql: Sql): Part =>
  sql`(coalesce(target->>'port', '25') = '25' and target->>'dns_only' is distinct from 'true')`

const groupKey = (sql: Sql): Part =>
  sql`kind, vantages, quorum, ${usesPort25(sql)}, target ? 'host', target ? 'submission'`

export const readMonitorGroups = (sql: Sql, quorumMin: number): Promise<MonitorGroup[]> => sql<
  MonitorGroup[]
>`
  select kind, vantages, quorum, monitors, timeout_s,
    (select target from monitors where id = member::uuid) as target
  from (
    select kind, vantages, quorum, count(*)::int as monitors, min(timeout_s) as timeout_s,
      min(id::text collate "C") as member
    from monitors where ${isActive(sql)} and quorum >= ${quorumMin}
    group by ${groupKey(sql)}) groups`

/** For a row of `monitors`. */
export const isInGroups = (sql: Sql, groups: readonly MonitorGroup[]): Part => sql`(
  ${isActive(sql)} and (${groupKey(sql)}) in (
    select ${groupKey(sql)}
    from jsonb_to_recordset(${sql.json([...groups])})
      as g (kind text, vantages int, quorum int, target jsonb)))`

export const isPort25Used = async (sql: Sql): Promise<boolean> =>
  (await sql`select from monitors where ${isActive(sql)} and ${usesPort25(sql)} limit 1`).length > 0

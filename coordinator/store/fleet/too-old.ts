/** What depends on the probes that are refused for their version. */
import type { Dependents } from '../../core/fleet/probe-problems/too-old.ts'
import type { Sql } from '../db/connection.ts'

const namedMax = 5

/** Other probes take over what they can, which ends these assignments. */
export async function readDependents(sql: Sql, probeIds: string[]): Promise<Dependents> {
  if (probeIds.length === 0) return { count: 0, first: [] }
  const rows = await sql<(Dependents['first'][number] & { count: number })[]>`
    select name, customer_id, count(*) over ()::int as count from monitors
    where deleted_at is null and (customer_id, id) in (
      select customer_id, monitor_id from assignments
      where probe_id = any(${probeIds}::uuid[]) and last_slot is null and withdrawn_at is null)
    order by name, id limit ${namedMax}`
  return { count: rows[0]?.count ?? 0, first: rows.map(({ name, customer_id }) => ({ name, customer_id })) }
}

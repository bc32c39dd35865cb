/** Locations that a target rejects by policy, with the server's response, for warnings and metrics. */

import type { MonitorState } from '../../core/evaluation/evidence.ts'
import type { BlockedLocation } from '../../core/warnings/evidence.ts'
import type { Sql } from '../db/connection.ts'
import { resultById } from '../history/result-rows.ts'

type BlockRow = BlockedLocation & { test_id: string }

type Blocked = { customer_id: string; id: string; blocked: MonitorState['blocked'] }

/** By monitor. Skips the query if no location is blocked. */
export async function blocksOfMonitors(
  sql: Sql,
  monitors: readonly Blocked[],
): Promise<Map<string, BlockRow[]>> {
  const activeBlocks = monitors.flatMap(({ customer_id, id, blocked }) =>
    Object.values(blocked).map((block) => ({ customer_id, monitor_id: id, ...block })),
  )
  if (activeBlocks.length === 0) return new Map()
  const rows = await sql<Omit<BlockRow, 'since_ms'>[]>`
    select r.id as test_id, r.probe_id, p.region, p.return_address as sender, r.detail->>'mx' as server,
      coalesce(r.detail->>'dsn_words', r.detail->>'server_words') as words
    from unnest(${activeBlocks.map((block) => block.customer_id)}::uuid[],
      ${activeBlocks.map((block) => block.test_id)}::uuid[]) as w (customer_id, id)
    cross join lateral ${resultById(sql, sql`w.customer_id`, sql`w.id`)} r
    join probes p on p.id = r.probe_id
    order by p.region, p.id`
  const sinceOf = new Map(activeBlocks.map((block) => [block.test_id, block]))
  const known = rows.flatMap((row) => {
    const block = sinceOf.get(row.test_id)
    return block === undefined
      ? []
      : [{ monitor_id: block.monitor_id, row: { ...row, since_ms: block.since_ms } }]
  })
  const byMonitor = Map.groupBy(known, ({ monitor_id }) => monitor_id)
  return new Map([...byMonitor].map(([id, blocks]) => [id, blocks.map(({ row }) => row)]))
}

export async function countBlocked(sql: Sql): Promise<{ probe: string; count: number }[]> {
  return await sql<{ probe: string; count: number }[]>`
    select p.name as probe, count(*) as count
    from monitor_states s
    cross join unnest(s.blocked) as b (probe_id)
    join probes p on p.id = b.probe_id
    where s.blocked <> '{}'
    group by p.name`
}

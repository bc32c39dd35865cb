/** Drained probes, and the monitors that they test. */

import type { DrainedMonitor } from '../../core/fleet/drain.ts'
import type { Sql } from '../db/connection.ts'
import { levelOfMonitor } from '../monitors/derivation.ts'
import type { Tables } from '../tables.ts'
import { isWatched } from './assignments.ts'
import { isDrained } from './probes.ts'

/** Null ends the drain. Changing the end of a drain keeps its start. */
export async function setDrain(sql: Sql, id: string, untilMs: number | null): Promise<void> {
  await sql`
    update probes set drained_until = ${untilMs},
      drained_at = case when ${isDrained(sql)} then drained_at else now() end
    where id = ${id}`
}

export type DrainedMonitorRow = DrainedMonitor & Pick<Tables['monitors'], 'id' | 'customer_id' | 'name'>

const monitorsAtOnce = 2000

/** The running monitors that any of these probes tests, newest first, in batches. */
export async function* readMonitorsOf(sql: Sql, probeIds: string[]): AsyncGenerator<DrainedMonitorRow[]> {
  const isCurrent = sql`a.last_slot is null and a.withdrawn_at is null`
  const all = await sql<{ customer_id: string; monitor_id: string }[]>`
    select distinct monitor_id, customer_id from assignments a
    where probe_id = any(${probeIds}::uuid[]) and ${isCurrent} order by monitor_id desc`
  for (let first = 0; first < all.length; first += monitorsAtOnce) {
    const batch = all.slice(first, first + monitorsAtOnce)
    yield await sql<DrainedMonitorRow[]>`
      select m.id, m.customer_id, m.name, m.vantages, m.quorum, ${isWatched(sql)} as is_watched,
        m.wish, ${levelOfMonitor(sql)} as level, m.daily_budget, m.counted_probes, m.locations, m.joined,
        m.trials, not ${isWatched(sql)} as is_new,
        now() as now_ms, json_build_object('monitor_id', m.id, 'kind', m.kind, 'target', m.target,
          'period_s', m.period_s, 'timeout_s', m.timeout_s) as plan,
        (select coalesce(json_agg(json_build_object('probe_id', probe_id, 'phase_ms', phase_ms,
            'period_s', a.plan->'period_s') order by phase_ms, a.id), '[]')
          from assignments a
          where a.customer_id = m.customer_id and a.monitor_id = m.id and ${isCurrent}) as current
      from unnest(${batch.map(({ customer_id }) => customer_id)}::uuid[],
        ${batch.map(({ monitor_id }) => monitor_id)}::uuid[]) as wanted (customer_id, id)
      join monitors m using (customer_id, id)
      where m.deleted_at is null and m.pause is null
      order by m.id desc`
  }
}

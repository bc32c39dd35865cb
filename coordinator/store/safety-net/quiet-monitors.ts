/** The safety net's first step, which looks at every monitor. */
import { dayMs } from '../../../common/durations.ts'
import type { Sql, SqlPool } from '../db/connection.ts'
import { outcomesOf } from '../history/result-rows.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import { isReported } from './messages.ts'
import { readByIndex } from './parts.ts'

/** Small enough that no statement takes long, even if all of them fail. */
const monitorsAtOnce = 2000

/** Longer than any interval with `quietMs`. */
const recentMs = 2 * dayMs

/**
 * The running monitors whose last pass is longer ago than their interval plus `quietMs`, in batches, without
 * reported outages. For a healthy monitor it reads one index entry, which is most of the safety net's work.
 */
export async function* listQuietMonitors(
  pool: SqlPool,
  quietMs: number,
  nowMs: number,
): AsyncGenerator<MonitorKey[]> {
  const first = '00000000-0000-0000-0000-000000000000'
  for (let after: MonitorKey | undefined = { customer_id: first, id: first }; after !== undefined;) {
    const from: MonitorKey = after
    const rows = await readByIndex(pool, (sql) => quietAfter(sql, from, quietMs, nowMs))
    const quiet = rows.filter(({ is_quiet }) => is_quiet)
    if (quiet.length > 0) yield quiet
    after = rows.find(({ place }) => place === monitorsAtOnce)
  }
}

/** The last monitor of a full batch is always returned, for the next batch to go on from. */
function quietAfter(sql: Sql, after: MonitorKey, quietMs: number, nowMs: number) {
  const location = { customer_id: sql`m.customer_id`, monitor_id: sql`m.id`, probe_id: sql`a.probe_id` }
  const from = sql`now() - (m.period_s + ${quietMs / 1000}::float8) * interval '1 second'`
  const passed = sql`r.started_at between ${from} and now() + interval '1 minute'`
  return sql<(MonitorKey & { is_quiet: boolean; place: number })[]>`
    select * from (
      select customer_id, id, (row_number() over (order by customer_id, id))::int as place,
        deleted_at is null and pause is null and not exists (
          select from assignments a
          cross join lateral ${outcomesOf(sql, location, nowMs - recentMs, passed)} r
          where a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
            and r.outcome in ('ok', 'slow') offset 0) and not ${isReported(sql)} as is_quiet
      from (
        select * from monitors where (customer_id, id) > (${after.customer_id}::uuid, ${after.id}::uuid)
        order by customer_id, id limit ${monitorsAtOnce}) m) checked
    where is_quiet or place = ${monitorsAtOnce}`
}

/** Reading the past of a monitor: days and hours as far as they are rolled up, and results from there on. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { Histogram } from '../../core/percentiles.ts'
import type { Span } from '../../core/spans.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import { binOf } from './rollups.ts'

/** `histograms`: by probe. */
export type Tested = { start_ms: number; histograms: Record<string, Histogram> }

/** No row reaches over the edge of a step. The period must begin and end at such edges. */
export async function readHistograms(
  sql: Sql,
  monitor: MonitorKey,
  period: Span,
  stepMs: number,
): Promise<Tested[]> {
  const { until } = only(await sql<{ until: number }[]>`select rolled_up_until as until from history`)
  const endOf = (unitMs: number) =>
    Math.min(period.end_ms, Math.max(period.start_ms, stepMs < unitMs ? 0 : until - (until % unitMs)))
  const [daysEnd, hoursEnd] = [endOf(dayMs), endOf(hourMs)]
  const its = sql`customer_id = ${monitor.customer_id} and monitor_id = ${monitor.id}`
  const rolledUp = (unit: string, fromMs: number, toMs: number) => sql`
    select start_at as start_ms, histograms from rollups
    where ${its} and period = ${unit} and start_at >= ${fromMs} and start_at < ${toMs}`
  return sql<Tested[]>`
    ${rolledUp('day', period.start_ms, daysEnd)}
    union all ${rolledUp('hour', daysEnd, hoursEnd)}
    union all
    select at, jsonb_build_object(probe_id, jsonb_object_agg(bin, count))
    from (
      select date_bin(${stepMs} * interval '1 millisecond', started_at, 'epoch') as at, probe_id,
        ${binOf(sql)} as bin, count(*)
      from results
      where ${its} and probe_id = any(array(select id from probes))
        and started_at >= ${hoursEnd} and started_at < ${period.end_ms}
      group by 1, 2, 3) bins
    group by at, probe_id`
}

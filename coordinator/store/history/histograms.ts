/** Reads a monitor's history: roll-ups as far as they exist, and raw results after that. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import { periodMs, type Sources } from '../../core/history/history.ts'
import type { Histogram, Sample } from '../../core/history/percentiles.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Sql } from '../db/connection.ts'
import { eachMonitor, only } from '../db/listing.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import { outcomesBetween } from './result-rows.ts'
import { rollupsIn, weeksOrDaysIn } from './rollup-rows.ts'
import { monitorBinOf, passedMs } from './rollups.ts'

export type Tested = { monitor_id: string; start_ms: number; samples: (Sample & { probe_id: string })[] }

export const rolledUpUntil = async (sql: Sql): Promise<number> =>
  only(await sql<{ until: number }[]>`select rolled_up_until as until from history`).until

/** No row crosses a step boundary. The period must begin and end on step boundaries. */
export async function readHistograms(
  sql: Sql,
  monitor: MonitorKey,
  period: Span,
  stepMs: number,
): Promise<Tested[]> {
  const until = await rolledUpUntil(sql)
  const endOf = (unitMs: number) =>
    Math.min(period.end_ms, Math.max(period.start_ms, stepMs < unitMs ? 0 : until - (until % unitMs)))
  const daysEnd = endOf(dayMs)
  const hoursEnd = endOf(hourMs)
  return readTested(sql, [monitor], {
    days: { ...period, end_ms: daysEnd },
    hours: [{ start_ms: daysEnd, end_ms: hoursEnd }],
    results: { ...period, start_ms: hoursEnd },
    step_ms: stepMs,
  })
}

type Row = Omit<Tested, 'samples'> & {
  histograms: Record<string, Histogram>
  slowest: Record<string, number | null> | null
}

export async function readTested(
  sql: Sql,
  monitors: readonly MonitorKey[],
  { days, hours, results, step_ms }: Sources,
): Promise<Tested[]> {
  const rolledUp = [
    step_ms === periodMs.week ? weeksOrDaysIn(sql, days) : rollupsIn(sql, 'day', days),
    ...hours.map((span) => rollupsIn(sql, 'hour', span)),
  ]
  const rows = await sql<Row[]>`
    -- As a number, which is much faster to parse than a timestamp.
    select m.id as monitor_id, date_part('epoch', start_at) * 1000 as start_ms, histograms, slowest
    from ${eachMonitor(sql, monitors)} cross join lateral (
      ${rolledUp.map((rows) => sql` select start_at, histograms, slowest from ${rows} u union all`)}
      select at, jsonb_build_object(probe_id, jsonb_object_agg(bin, count)),
        jsonb_build_object(probe_id, max(slowest))
      from (
        select date_bin(${step_ms} * interval '1 millisecond', started_at, 'epoch') as at, probe_id,
          ${monitorBinOf(sql)} as bin, count(*), max(${passedMs(sql)}) as slowest
        from ${outcomesBetween(sql, results.start_ms, results.end_ms)} r
        group by 1, 2, 3) bins
      group by at, probe_id) t`
  return rows.map(({ monitor_id, start_ms, histograms, slowest }) => ({
    monitor_id,
    start_ms,
    samples: Object.entries(histograms).map(([probe_id, histogram]) => ({
      probe_id,
      histogram,
      slowest_ms: slowest?.[probe_id] ?? null,
    })),
  }))
}

export const samplesOf = (rows: readonly Tested[]) => rows.flatMap(({ samples }) => samples)

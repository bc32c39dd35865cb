/** Stores each result once: passes in the compact form if they fit it, and all others in full. */
import { lateAfterMs } from '../../core/history/history.ts'
import { arrayOf, linesOf } from '../db/arrays.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import { type AdmittedResult, changeOfText, type Packed, pack } from './compact-form.ts'
import { storeShapes } from './result-shapes.ts'

type Probe = { id: string; region: string }
type Added = Pick<Tables['full_results'], 'customer_id' | 'monitor_id'>

export async function insertResults(sql: Sql, probe: Probe, results: AdmittedResult[]): Promise<Added[]> {
  if (results.length === 0) return []
  const packed = results.flatMap((result) => pack(result, probe.region) ?? [])
  // No unique key spans both forms, so a batch that a probe resends to another coordinator must wait for the
  // first. Referencing `full_results` locks it before `compact_results`, the same order as when a week is
  // dropped. Sequential scans are off, or a plan cached while a table was small would scan it for every
  // result.
  const lock = sql`
    select pg_advisory_xact_lock(hashtext('results'), hashtext(${probe.id})),
      exists (select from full_results limit 0), set_config('enable_seqscan', 'off', true)`.execute()
  const [, compact] = await Promise.all([lock, insertCompact(sql, probe, packed)])
  const isStored = new Set(compact)
  const rest = results.filter((result) => !isStored.has(result))
  return [...compact, ...(await insertFull(sql, probe, rest))]
}

/** Marks hours as stale for rows in `added` that came too late for their roll-up, or that it would miss. */
const markStale = (sql: Sql, monitorId: Part): Part => sql`
  insert into stale_rollups (customer_id, monitor_id, hour)
  select distinct customer_id, ${monitorId}, date_trunc('hour', started_at) from added
  where started_at < (select date_trunc('hour', now() - ${lateAfterMs} * interval '1 millisecond'))
    or is_stray(id, started_at)`

async function insertCompact(sql: Sql, probe: Probe, all: Packed[]): Promise<AdmittedResult[]> {
  if (all.length === 0) return []
  const stored = await storeShapes(
    sql,
    probe.id,
    all.map(({ shape }) => shape),
  )
  // Another customer's result with the same id is left to the full form, whose key has the customer.
  const byId = Map.groupBy(all, ({ result }) => result.id)
  const rows = [...byId.values()].flatMap(([row]) => (row && stored.has(row.shape.digest) ? row : []))
  if (rows.length === 0) return []
  const resultColumn = (name: 'id' | 'customer_id' | 'started_at' | 'clock_offset_ms') =>
    arrayOf(rows, ({ result }) => result[name])
  const value = (name: keyof Packed['values']) => arrayOf(rows, ({ values }) => values[name])
  const change = ({ shape }: Packed) => changeOfText(stored.get(shape.digest)?.words ?? null, shape.words)
  const monitorId = sql`(
    select monitor_id from result_shapes s
    where s.customer_id = added.customer_id and s.vantage = added.vantage and s.id = added.shape)`
  const added = await sql<{ id: string }[]>`
    with added as (
      insert into compact_results (id, customer_id, vantage, started_at, started_uptime_us, clock_offset_ms,
        clock_error_ms, shape, rtt_us, uptime_us, sent_ms, stamp_ms, ingested_ms, slot_ms,
        returned_ms, stage_times, words_change, own_detail)
      select id, customer_id, vantage, to_timestamp(started_ms / 1000), started_uptime_us, clock_offset_ms,
        clock_error_ms, shape, rtt_us, uptime_us, sent_ms, stamp_ms,
        (select floor(extract(epoch from now()) * 1000)::float8) - started_ms, slot_ms, returned_ms,
        decode(stage_times, 'hex'), decode(words_change, 'hex'), own_detail
      from unnest(${resultColumn('id')}::uuid[], ${resultColumn('customer_id')}::uuid[],
        ${arrayOf(rows, ({ shape }) => stored.get(shape.digest)?.vantage ?? null)}::int8[],
        ${resultColumn('started_at')}::float8[], ${value('started_uptime_us')}::int8[],
        ${resultColumn('clock_offset_ms')}::float8[], ${value('clock_error_ms')}::float8[],
        ${arrayOf(rows, ({ shape }) => shape.id)}::int[], ${value('rtt_us')}::int[],
        ${value('uptime_us')}::int[], ${value('sent_ms')}::int2[], ${value('stamp_ms')}::int[],
        ${value('slot_ms')}::int2[], ${value('returned_ms')}::int2[],
        ${linesOf(sql, rows, ({ values }) => values.stage_times)}, ${linesOf(sql, rows, change)},
        ${linesOf(sql, rows, ({ values }) => values.own_detail)})
        as t (id, customer_id, vantage, started_ms, started_uptime_us, clock_offset_ms, clock_error_ms,
          shape, rtt_us, uptime_us, sent_ms, stamp_ms, slot_ms, returned_ms, stage_times,
          words_change, own_detail)
      where not exists (
        -- Ordered, or the planner may choose another index that starts with the customer.
        select from full_results f where f.customer_id = t.customer_id and f.id between t.id and t.id
        order by f.id offset 0)
      on conflict do nothing
      returning customer_id, id, vantage, shape, started_at),
    stale as (${markStale(sql, monitorId)})
    select id from added`
  return added.flatMap(({ id }) => byId.get(id)?.[0]?.result ?? [])
}

async function insertFull(sql: Sql, probe: Probe, results: AdmittedResult[]): Promise<Added[]> {
  if (results.length === 0) return []
  const column = (name: Exclude<keyof AdmittedResult, 'stages' | 'detail' | 'reached'>) =>
    arrayOf(results, (result) => result[name])
  return await sql<Added[]>`
    with added as (
      insert into full_results (customer_id, id, monitor_id, probe_id, region, generation, cause, job_id,
        attempt, first_test_id, slot_at, started_at, sent_at, returned_at, finished_at, outcome, rtt_ms,
        stages, stamp_at, clock_offset_ms, boot_id, started_uptime_ms, finished_uptime_ms, detail)
      select customer_id, id, monitor_id, ${probe.id}, ${probe.region}, generation, cause, job_id, attempt,
        first_test_id, to_timestamp(slot_at / 1000), to_timestamp(started_at / 1000),
        to_timestamp(sent_at / 1000), to_timestamp(returned_at / 1000), to_timestamp(finished_at / 1000),
        outcome, rtt_ms, stages::jsonb, to_timestamp(stamp_at / 1000), clock_offset_ms, boot_id,
        started_uptime_ms, finished_uptime_ms, detail::jsonb
      from unnest(${column('customer_id')}::uuid[], ${column('id')}::uuid[], ${column('monitor_id')}::uuid[],
        ${column('generation')}::int[], ${column('cause')}::text[], ${column('job_id')}::uuid[],
        ${column('attempt')}::int[], ${column('first_test_id')}::uuid[], ${column('slot_at')}::float8[],
        ${column('started_at')}::float8[], ${column('sent_at')}::float8[], ${column('returned_at')}::float8[],
        ${column('finished_at')}::float8[], ${column('outcome')}::text[], ${column('rtt_ms')}::float8[],
        ${linesOf(sql, results, ({ stages }) => JSON.stringify(stages))}, ${column('stamp_at')}::float8[],
        ${column('clock_offset_ms')}::float8[], ${linesOf(sql, results, ({ boot_id }) => boot_id)},
        ${column('started_uptime_ms')}::float8[], ${column('finished_uptime_ms')}::float8[],
        ${linesOf(sql, results, ({ detail }) => JSON.stringify(detail))})
        as t (customer_id, id, monitor_id, generation, cause, job_id, attempt, first_test_id, slot_at,
          started_at, sent_at, returned_at, finished_at, outcome, rtt_ms, stages, stamp_at, clock_offset_ms,
          boot_id, started_uptime_ms, finished_uptime_ms, detail)
      where not exists (
        select from compact_results c where c.id = t.id and c.customer_id = t.customer_id offset 0)
      on conflict do nothing
      returning customer_id, id, monitor_id, started_at),
    stale as (${markStale(sql, sql`monitor_id`)})
    select customer_id, monitor_id from added`
}

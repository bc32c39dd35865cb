/**
 * A shape holds the fields that many compact results share. Shapes are looked up in the transaction that
 * stores the results and never cached, so a rollback, restore or failover cannot leave a result without its
 * shape.
 */
import { arrayOf, linesOf } from '../db/arrays.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import type { Shape } from './compact-form.ts'

/** `vantage` is text, because it does not fit a JavaScript number. */
export type StoredShape = Pick<Tables['result_shapes'], 'digest' | 'words'> & { vantage: string }

const columns = (sql: Sql): Part => sql`digest, vantage::text, words`

/** Retention is 14 days at least, so these weeks cannot be dropped meanwhile. */
const isOpen = (sql: Sql, until: Part): Part =>
  sql`${until} between now() - interval '13 days' and now() + interval '15 days'`

/**
 * Stores the new shapes, and returns all usable ones by digest. A shape is omitted if its week is not open or
 * has no partition, or if another shape has the same id.
 */
export async function storeShapes(
  sql: Sql,
  probeId: string,
  all: Shape[],
): Promise<Map<string, StoredShape>> {
  const shapes = [...new Map(all.map((shape) => [shape.digest, shape])).values()]
  const stored = new Map((await findShapes(sql, probeId, shapes)).map((row) => [row.digest, row]))
  const missing = shapes.filter(({ digest }) => !stored.has(digest))
  if (missing.length > 0)
    for (const row of await addShapes(sql, probeId, missing)) stored.set(row.digest, row)
  return stored
}

const keysOf = (sql: Sql, shapes: Shape[]): Part => sql`
  ${arrayOf(shapes, (shape) => shape.customer_id)}::uuid[],
  ${arrayOf(shapes, (shape) => shape.monitor_id)}::uuid[], ${arrayOf(shapes, (shape) => shape.id)}::int[]`

const findShapes = (sql: Sql, probeId: string, shapes: Shape[]) => sql<StoredShape[]>`
  select ${columns(sql)}
  from unnest(${keysOf(sql, shapes)}) as t (customer_id, monitor_id, id)
  cross join lateral (
    select * from result_shapes s
    where s.customer_id = t.customer_id and s.vantage = vantage_key(t.customer_id, t.monitor_id, ${probeId})
      and s.id = t.id offset 0) s
  where ${isOpen(sql, sql`week_until`)}`

const addShapes = (sql: Sql, probeId: string, shapes: Shape[]) => sql<StoredShape[]>`
  insert into result_shapes (customer_id, vantage, id, digest, week_until, monitor_id, probe_id, words,
    region, generation, cause, attempt, boot_id, stage_names, detail)
  select customer_id, vantage_key(customer_id, monitor_id, ${probeId}), id, digest,
    to_timestamp(week_ms / 1000), monitor_id, ${probeId}, words::jsonb #>> '{}', f.*
  from unnest(${keysOf(sql, shapes)}, ${arrayOf(shapes, (shape) => shape.digest)}::text[],
      ${arrayOf(shapes, (shape) => shape.week_until)}::float8[],
      ${linesOf(sql, shapes, (shape) => shape.fields)},
      ${linesOf(sql, shapes, (shape) => JSON.stringify(shape.words))})
      as t (customer_id, monitor_id, id, digest, week_ms, fields, words),
    jsonb_to_record(fields::jsonb) as f (region text, generation int, cause text, attempt int, boot_id text,
      stage_names text[], detail jsonb)
  where week_ms = any(array(
    select ms from unnest(${[...new Set(shapes.map((shape) => shape.week_until))]}::float8[]) ms,
      to_timestamp(ms / 1000) until
    where ${isOpen(sql, sql`until`)}
      and to_regclass('compact_results_until_' || to_char(until at time zone 'UTC', 'YYYYMMDD')) is not null))
  on conflict do nothing
  returning ${columns(sql)}`

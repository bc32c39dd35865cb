/** The steps after ingest that are still to be done: one row for each step and monitor. */
import { storable } from '../../../common/storable.ts'
import { entriesMax, type StepRetryEntry } from '../../core/ingest/step-retries.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'

export type StepRetry = Pick<Tables['step_retries'], 'customer_id' | 'monitor_id' | 'step' | 'revision'> &
  Narrowed<Tables['step_retries'], { entries: StepRetryEntry[] }>

const newest = (sql: Sql, entries: Part): Part => sql`(
  select jsonb_agg(entry order by place) from (
    select entry, place,
      row_number() over (partition by entry->'probe'->'id', entry->'is_routine' order by place desc) as age
    from jsonb_array_elements(${entries}) with ordinality as e (entry, place)) ranked
  where age <= case when (entry->'is_routine')::bool
    then ${entriesMax.routine}::int else ${entriesMax.other}::int end)`

/** All batches lock their rows in the same order, so that they cannot deadlock. */
export async function saveStepRetries(
  sql: Sql,
  step: string,
  entries: readonly StepRetryEntry[],
): Promise<void> {
  const byMonitor = storable(Object.fromEntries(Map.groupBy(entries, ({ record }) => record.monitor_id)))
  await sql`
    insert into step_retries as f (customer_id, monitor_id, step, entries)
    select m.customer_id, m.id, ${step}, ${newest(sql, sql`given.value`)}
    from jsonb_each(${sql.json(byMonitor as never)}) given join monitors m on m.id = given.key::uuid
    order by m.id
    on conflict (monitor_id, step) do update set entries = ${newest(sql, sql`f.entries || excluded.entries`)},
      revision = excluded.revision, added_at = now()`
}

export const stepsToRetry: DueRows = {
  queue: 'step retries',
  table: 'step_retries',
  alias: 'f',
  column: 'due_at',
  key: (sql) => sql`f.monitor_id || '/' || f.step`,
  nameOf(sql, key) {
    const [monitorId = '', step = ''] = key.split('/')
    return sql`(${monitorName(sql, monitorId)} || ', ' || ${step}::text)`
  },
}

/** The oldest come first, so that they fail again and become a fault however many others wait. */
export const claimStepRetries = (sql: Sql, { isDue }: Selection, limit: number, leaseMs: number) =>
  sql<StepRetry[]>`
    with due as materialized (
      select monitor_id, step from step_retries f where ${isDue}
      order by since_at limit ${limit} for update skip locked)
    update step_retries f set due_at = now() + ${leaseMs} * interval '1 ms' from due
    where (f.monitor_id, f.step) = (due.monitor_id, due.step)
    returning f.customer_id, f.monitor_id, f.step, f.revision, f.entries`

/** A row that has got more entries since its claim stays, and is due again when the claim ends. */
export async function finishStepRetry(sql: Sql, { monitor_id, step, revision }: StepRetry): Promise<void> {
  await sql`
    delete from step_retries where monitor_id = ${monitor_id} and step = ${step} and revision = ${revision}`
}

/** The rows that make up a queue, and the statements that follow from that description. */
import type { Part, Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { Tables } from '../tables.ts'
import type { Scope, Turns } from './turns.ts'

export type DueRows = {
  /** The queue's name in metrics and in the log. */
  queue: string
  table: keyof Tables
  /** The table's name in `where`, in `key` and in the queue's claim. */
  alias: string
  /** The due time. Null: a row is due as soon as it matches `where`. */
  column: string | null
  where?: (sql: Sql) => Part
  /** Identifies a row's item. Several rows may belong to one. */
  key: (sql: Sql) => Part
  /** What the operator calls the item with this key. */
  nameOf?: (sql: Sql, key: string) => Part
  /** A person chose the due time, so it does not move along with a clock that is set back. */
  isCalendarTime?: true
  /** Any row in this table also counts as due work. */
  requests?: keyof Tables
}

/** Both times are by the database's clock, because a coordinator's may be wrong. */
export type Due = { due_ms: number; now_ms: number }

/** The rows that a claim may take. */
export type Selection = {
  /** A condition on the queue's table. */
  isDue: Part
  /** While a failing item is being isolated: the keys to which `isDue` is limited. */
  only: readonly string[] | null
  /** Runs a claim whose condition also skips the customers that have used their share. */
  inTurn<Row extends { customer_id: string | null }>(
    find: (isDue: Part) => PromiseLike<Row[]>,
    dueMsOf: (row: Row) => number,
  ): Promise<Row[]>
}

const from = (sql: Sql, { table, alias }: DueRows): Part => sql`${sql(table)} ${sql(alias)}`
const isInQueue = (sql: Sql, { where }: DueRows): Part => (where ? sql`(${where(sql)})` : sql`true`)

const dueTime = (sql: Sql, { alias, column }: DueRows): Part =>
  column === null ? sql`now()` : sql`${sql(`${alias}.${column}`)}`

/** The queue's name is a literal, because the poll would be planned anew each time if it had parameters. */
const isNotPostponed = (sql: Sql, { queue, key }: DueRows): Part => sql`(${key(sql)})::text not in (
  select item from failed_items where queue = ${sql.unsafe(`'${queue}'`)} and retry_at > now())`

export const isDue = (sql: Sql, rows: DueRows): Part =>
  sql`${isInQueue(sql, rows)} and ${dueTime(sql, rows)} <= now() and ${isNotPostponed(sql, rows)}`

/** Without `turns`, the oldest rows come first regardless of customer. */
export function selectionOf(
  sql: Sql,
  rows: DueRows,
  { turns, only = null }: { turns?: Turns | undefined; only?: readonly string[] | null } = {},
): Selection {
  const selected =
    only === null
      ? isDue(sql, rows)
      : sql`${isDue(sql, rows)} and (${rows.key(sql)})::text = any(${[...only]}::text[])`
  const within = ({ fromMs, ageMsMax, skipped }: Scope) => sql`${selected}
    and ${dueTime(sql, rows)} >= greatest(${fromMs}::timestamptz,
      now() - ${ageMsMax}::float8 * interval '1 ms')
    and ${sql(rows.alias)}.customer_id <> all(${[...skipped]}::uuid[])`
  return {
    isDue: selected,
    only,
    inTurn: async (find, dueMsOf) =>
      turns === undefined || only !== null
        ? await find(selected)
        : await turns.claim((scope) => find(scope === null ? selected : within(scope)), dueMsOf),
  }
}

/** The keys of the rows that have been due longest. It locks nothing. */
export async function listDueKeys(sql: Sql, rows: DueRows, limit: number): Promise<string[]> {
  const due = await sql<{ key: string }[]>`
    select (${rows.key(sql)})::text as key from ${from(sql, rows)} where ${isDue(sql, rows)}
    order by ${dueTime(sql, rows)} limit ${limit}`
  return [...new Set(due.map(({ key }) => key))]
}

const earliest = (sql: Sql, rows: DueRows, condition: Part = sql`true`): Part => sql`(
  select ${dueTime(sql, rows)} from ${from(sql, rows)}
  where ${isInQueue(sql, rows)} and ${dueTime(sql, rows)} is not null and ${isNotPostponed(sql, rows)}
    and ${condition}
  order by 1 limit 1)`

/** When the first item that is not postponed is due; null if there is none. */
export async function readNextDue(sql: Sql, rows: DueRows, condition?: Part): Promise<Due | null> {
  const [due] = await sql<Due[]>`
    select due_ms, clock_timestamp() as now_ms
    from (select ${earliest(sql, rows, condition)} as due_ms offset 0) next where due_ms is not null`
  return due ?? null
}

/** `lag_ms`: for how long the oldest item has been due. Negative: not yet. Null: nothing within a minute. */
export type QueueState = { lag_ms: number | null; failing: number }

/** Reads the state of all these queues in one statement, which is put together only once. */
export function queueStatesOf(
  sql: Sql,
  queues: readonly DueRows[],
): () => Promise<(rows: DueRows) => QueueState> {
  const times = queues
    .map((rows) => {
      const first = earliest(sql, rows, sql`${dueTime(sql, rows)} < now() + interval '1 minute'`)
      return rows.requests ? sql`least(${first}, (select now() from ${sql(rows.requests)} limit 1))` : first
    })
    .reduce((some, next) => sql`${some}, ${next}`)
  return async () => {
    const { lags, failing } = only(
      await sql<{ lags: (number | null)[]; failing: Record<string, number> | null }[]>`
        select (
          select json_agg(date_part('epoch', now() - due_at) * 1000 order by place)
          from unnest(array[${times}]) with ordinality as t (due_at, place)) as lags, (
          select json_object_agg(queue, count)
          from (select queue, count(*) from failed_items group by queue) counted) as failing`,
    )
    return (rows) => ({ lag_ms: lags[queues.indexOf(rows)] ?? null, failing: failing?.[rows.queue] ?? 0 })
  }
}

/** Moves the due times that lie in the future back by `stepMs`. With null, they become due now. */
export async function bringForward(sql: Sql, rows: DueRows, stepMs: number | null): Promise<void> {
  if (rows.column === null || rows.isCalendarTime) return
  const due = dueTime(sql, rows)
  const moved = stepMs === null ? sql`now()` : sql`${due} - ${stepMs} * interval '1 ms'`
  await sql`
    update ${from(sql, rows)} set ${sql(rows.column)} = ${moved}
    where ${isInQueue(sql, rows)} and ${due} > now()`
}

/** The items of background work that have thrown, and when each is tried again. */

import { storableText } from '../../../common/storable.ts'
import { type FailingWork, firstRetryMs, namedMax, retryMsMax } from '../../core/operations/failing-work.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { DueRows } from './due-rows.ts'
import { namedIn } from './names.ts'

/** The key of a failure that no single item is responsible for. */
export const wholeQueue = ''

export type Failure = Pick<DueRows, 'queue' | 'nameOf'> & {
  item: string
  title: string
  error: string
  delaysAlerts: boolean
  /** How long the next attempt may take to come, regardless of the retry delay. */
  waitMsMax: number
}

/** Time for an item to get its turn and fail again. */
const graceMs = 120_000
const errorLengthMax = 200

/** Postpones the item for twice as long as the last time. Returns how many attempts in a row have failed. */
export async function saveFailure(sql: Sql, failure: Failure): Promise<number> {
  const { queue, item, nameOf, title, error, delaysAlerts, waitMsMax } = failure
  const itemName = item === wholeQueue || nameOf === undefined ? sql`null` : nameOf(sql, item)
  const delayMs = sql`least(${firstRetryMs} * 2 ^ least(f.attempts, 20), ${retryMsMax(delaysAlerts)})`
  const after = (ms: number | typeof delayMs) => sql`now() + (${ms})::float8 * interval '1 ms'`
  return only(
    await sql<{ attempts: number }[]>`
      insert into failed_items as f (queue, item, name, error, delays_alerts, retry_at, expires_at)
      values (${queue}, ${item}, concat(${title}::text, ' for ' || ${itemName}),
        ${storableText(error.slice(0, errorLengthMax))}, ${delaysAlerts}, ${after(firstRetryMs)},
        ${after(waitMsMax + graceMs)})
      on conflict (queue, item) do update set name = excluded.name, error = excluded.error,
        attempts = f.attempts + 1, retry_at = ${after(delayMs)},
        expires_at = excluded.expires_at + ${delayMs} * interval '1 ms'
      returning attempts`,
  ).attempts
}

export async function forgetFailures(sql: Sql, queue: string, items: readonly string[]): Promise<void> {
  await sql`delete from failed_items where queue = ${queue} and item = any(${[...items]}::text[])`
}

export async function listFailedItems(sql: Sql, queue: string): Promise<string[]> {
  const rows = await sql<{ item: string }[]>`select item from failed_items where queue = ${queue}`
  return rows.map(({ item }) => item)
}

/** Their items were deleted, or are no longer due. */
export async function forgetExpiredFailures(sql: Sql): Promise<void> {
  await sql`delete from failed_items where expires_at < now()`
}

/** The items that have failed more than once: the oldest of each queue, and one more for the rest. */
export const listFailingWork = (sql: Sql): Promise<FailingWork[]> => sql<FailingWork[]>`
  select queue, item, name, error, delays_alerts, place, count, ${namedIn(sql, sql`item`)} as about_ids
  from (
    select *, row_number() over (partition by queue order by since_at, item) as place,
      count(*) over (partition by queue) as count
    from failed_items where attempts > 1 and expires_at > now()) failing
  where place <= ${namedMax + 1} order by delays_alerts desc, queue, place`

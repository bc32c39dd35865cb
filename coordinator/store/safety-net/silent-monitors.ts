/** What the safety net has found, and whose turn it is to check. */

import type { SilentMonitors } from '../../core/warnings/evidence.ts'
import { runningSince } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'

/** `running_ms`: since when a coordinator has been running. Undefined if another has claimed this check. */
export async function claimCheck(sql: Sql, intervalMs: number) {
  const [claimed] = await sql<{ now_ms: number; running_ms: number }[]>`
    update fleet set silence_checked_at = now()
    -- A time that lies ahead is from before the clock was set back.
    where (silence_checked_at between now() - ${intervalMs - 1} * interval '1 ms' and now()) is not true
    returning now() as now_ms, ${runningSince(sql)} as running_ms`
  return claimed
}

export const countCompletedChecks = async (sql: Sql): Promise<number> =>
  only(await sql<{ count: number }[]>`select silence_checks as count from fleet`).count

/** Returns the new count. */
export async function completeCheck(sql: Sql): Promise<number> {
  const rows = await sql<{ count: number }[]>`
    update fleet set silence_checks = silence_checks + 1 returning silence_checks as count`
  return only(rows).count
}

export async function listSilentIds(sql: Sql): Promise<Set<string>> {
  const rows = await sql<{ monitor_id: string }[]>`select monitor_id from silent_monitors`
  return new Set(rows.map(({ monitor_id }) => monitor_id))
}

export type SilentMonitor = { customer_id: string; monitor_id: string; since_ms: number; text: string }

export async function forgetSilentMonitors(sql: Sql, ids: string[]): Promise<void> {
  if (ids.length === 0) return
  await sql`delete from silent_monitors where monitor_id in (select unnest(${ids}::uuid[]))`
}

export async function saveSilentMonitors(sql: Sql, found: SilentMonitor[]): Promise<void> {
  if (found.length === 0) return
  await sql`
    insert into silent_monitors (customer_id, monitor_id, since_at, found_at, text)
    select customer_id, monitor_id, to_timestamp(since_ms / 1000), now(), text
    from jsonb_to_recordset(${sql.json(found)})
      as f (customer_id uuid, monitor_id uuid, since_ms float8, text text)
    on conflict do nothing`
}

/** For each check, how many of its monitors are still silent, and the one that has been so longest. */
export const listSilentMonitors = (sql: Sql) => sql<SilentMonitors[]>`
  select found_at as found_ms, count, monitor_id, m.name as monitor_name, text, m.customer_id,
    (select name from customers where id = m.customer_id) as customer_name
  from (
    select distinct on (found_at) *, (count(*) over (partition by found_at))::int
    from silent_monitors order by found_at, since_at, monitor_id) s
  join monitors m on m.customer_id = s.customer_id and m.id = s.monitor_id
  order by found_at`

/** By the id of a customer's window, the names of the server that it is for. */
export async function readWindowServers(sql: Sql, customerIds: string[]): Promise<Map<string, string[]>> {
  const rows = await sql<{ id: string; names: string[] }[]>`
    select w.id, s.addresses || s.server as names
    from maintenance_windows w join server_windows s on s.id = w.server_window_id
    where w.customer_id = any(${customerIds}::uuid[]) and w.valid_until is null and s.server is not null`
  return new Map(rows.map(({ id, names }) => [id, names]))
}

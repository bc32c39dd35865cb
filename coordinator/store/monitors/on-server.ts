/** Finds the monitors that use a server, by their settings, their domain's MX records and their tests. */
import { dayMs } from '../../../common/durations.ts'
import type { Part, Sql } from '../db/connection.ts'
import { newestResults } from '../history/result-rows.ts'
import { domainMxOf } from '../incidents/servers.ts'

/** Even a monitor with the longest interval has a test this recent. */
const recentMs = 2 * dayMs

/** A condition on `monitors m`. `names`: the server's host name in lower case, and its addresses. */
export function isOnServer(sql: Sql, names: string[], nowMs: number): Part {
  const isIt = (host: Part) => sql`rtrim(lower(${host}), '.') = any(${names}::text[])`
  // A relayed test contacts only the relay.
  const wasContacted = sql`(${isIt(sql`r.detail->>'mx'`)} or r.detail->>'address' = any(${names}::text[]))
    and not r.detail ? 'relay'`
  const sinceMs = nowMs - recentMs
  const location = {
    customer_id: sql`a.customer_id`,
    monitor_id: sql`a.monitor_id`,
    probe_id: sql`a.probe_id`,
  }
  const reachedAny = sql`r.started_at > ${sinceMs} and r.detail ? 'address'`
  return sql`(
    ${isIt(sql`m.target->>'host'`)} or ${isIt(sql`m.target#>>'{mailbox,host}'`)}
    or ${isIt(sql`m.target#>>'{submission,host}'`)}
    or m.id in (
      select monitor_id from incidents
      where resolved_at is null and (server = any(${names}::text[]) or server_name = any(${names}::text[])))
    -- The first condition is cheap for all monitors, and the second leaves out those that have moved away.
    or m.id in (
      select monitor_id from result_shapes r where week_until > ${sinceMs} and ${wasContacted}
      union
      select monitor_id from full_results r where id >= (select first_id_at(${sinceMs})) and ${wasContacted})
    and exists (
      select from assignments a cross join lateral ${newestResults(sql, location, 1, reachedAny)} r
      where a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
        and ${wasContacted} offset 0)
    -- Mail does not depend on a backup MX, so only the preferred ones count.
    or m.target->>'host' is null and exists (
      select from (
        select record from jsonb_array_elements_text(${domainMxOf(sql)}) record
        order by substring(record from '^[0-9]{1,5}')::int fetch first row with ties) preferred
      where ${isIt(sql`split_part(record, ' ', 2)`)}))`
}

/** Finds the monitors that use a server, by their settings, their domain's MX records and their tests. */
import { dayMs } from '../../../common/durations.ts'
import type { Part, Sql } from '../db/connection.ts'
import { domainMxOf } from '../domains/domain-mx.ts'
import { newestResults } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { ofTarget } from './monitor-columns.ts'

/** Even a monitor with the longest interval has a test this recent. */
const recentMs = 2 * dayMs

const isOneOf = (sql: Sql, names: string[], host: Part) =>
  sql`rtrim(lower(${host}), '.') = any(${names}::text[])`

/** For a result `r`. A relayed test contacts only the relay. */
const hasContacted = (sql: Sql, names: string[]) => sql`
  ((${isOneOf(sql, names, sql`r.detail->>'mx'`)} or r.detail->>'address' = any(${names}::text[]))
    and not r.detail ? 'relay')`

/**
 * For each location of `monitors m`, the newest such test of its present target. Earlier locations count as
 * long as their assignments are kept.
 */
function newestTests(sql: Sql, nowMs: number, where: Part): Part {
  const location = {
    customer_id: sql`a.customer_id`,
    monitor_id: sql`a.monitor_id`,
    probe_id: sql`a.probe_id`,
  }
  const counts = sql`r.started_at > ${nowMs - recentMs}
    and ${ofTarget(sql, sql`r`, sql`m.target_generation`)}`
  return sql`
    select r.started_at, r.detail from assignments a
    cross join lateral ${newestResults(sql, location, 1, sql`${counts} and ${where}`)} r
    where a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null`
}

/**
 * For `monitors m` that was on the server. During maintenance its tests may reach another server, or none, so
 * only a pass elsewhere shows that it has moved. A monitor with a new target has no pass.
 */
export const mayStillBeOnServer = (sql: Sql, names: string[], nowMs: number): Part => sql`(
  select ${hasContacted(sql, names)}
    or (r.detail ? 'relay' or not r.detail ? 'address') and coalesce(${domainMxOf(sql)}, '[]') = '[]'
  from (${newestTests(sql, nowMs, isPassed(sql, 'r'))}) r order by started_at desc limit 1) is true`

/** A condition on `monitors m`. `names`: the server's host name in lower case, and its addresses. */
export function isOnServer(sql: Sql, names: string[], nowMs: number): Part {
  const isIt = (host: Part) => isOneOf(sql, names, host)
  const wasContacted = hasContacted(sql, names)
  const sinceMs = nowMs - recentMs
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
      select from (
        select *, max(started_at) over () as newest_at
        from (${newestTests(sql, nowMs, sql`r.detail ? 'address'`)}) tests) r
      -- A location that has stopped testing would show the old server for days.
      where ${wasContacted} and started_at > newest_at - (m.period_s + m.timeout_s) * interval '1 second'
      offset 0)
    -- Mail does not depend on a backup MX, so only the preferred ones count.
    or m.target->>'host' is null and exists (
      select from (
        select record from jsonb_array_elements_text(${domainMxOf(sql)}) record
        order by substring(record from '^[0-9]{1,5}')::int fetch first row with ties) preferred
      where ${isIt(sql`split_part(record, ' ', 2)`)}))`
}

/** Locations whose replies arrive in the spam folder, by monitor. */
import { spamFolderStep } from '../../core/ingest/step-retries.ts'
import type { JunkLocation } from '../../core/warnings/evidence.ts'
import type { Sql } from '../db/connection.ts'
import { newestResults } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import type { Tables } from '../tables.ts'

type Named = Pick<Tables['junk_returns'], 'customer_id' | 'monitor_id'>
/** A test that got a reply. */
export type ReturnedTest = Named & { started_at: number }

const columns = (tests: readonly ReturnedTest[]) => ({
  customers: tests.map(({ customer_id }) => customer_id),
  monitors: tests.map(({ monitor_id }) => monitor_id),
  starts: tests.map(({ started_at }) => started_at),
})

/**
 * Records that these tests' replies arrived in the spam folder, unless a newer reply reached the inbox.
 * Returns the monitors for which this is new.
 */
export async function insertJunkReturns(
  sql: Sql,
  probeId: string,
  tests: readonly ReturnedTest[],
): Promise<Named[]> {
  if (tests.length === 0) return []
  const { customers, monitors, starts } = columns(tests)
  const location = { customer_id: sql`told.customer_id`, monitor_id: sql`told.monitor_id`, probe_id: probeId }
  const inInboxSince = sql`r.started_at > told.started_at and ${isPassed(sql, 'r')}
    and not r.detail ? 'filed_as_junk'`
  // A row that was updated, not inserted, has the transaction of the update in `xmax`.
  const rows = await sql<(Named & { is_first: boolean })[]>`
    insert into junk_returns as j (customer_id, monitor_id, probe_id, since, newest_at)
    select customer_id, monitor_id, ${probeId}, min(started_at), max(started_at)
    from unnest(${customers}::uuid[], ${monitors}::uuid[], ${starts}::timestamptz[])
      as told (customer_id, monitor_id, started_at)
    where not exists (select from ${newestResults(sql, location, 1, inInboxSince)} r)
    group by customer_id, monitor_id
    on conflict (customer_id, monitor_id, probe_id) do update
      set newest_at = greatest(j.newest_at, excluded.newest_at)
    returning customer_id, monitor_id, xmax = 0 as is_first`
  return rows.flatMap(({ is_first, ...monitor }) => (is_first ? [monitor] : []))
}

/** Records that these replies reached the inbox. Returns the monitors whose earlier replies did not. */
export async function endJunkReturns(
  sql: Sql,
  probeId: string,
  tests: readonly ReturnedTest[],
): Promise<Named[]> {
  if (tests.length === 0) return []
  // There are nearly always no rows, and checking is cheaper than sending every test to the database.
  if ((await sql`select from junk_returns where probe_id = ${probeId} limit 1`).length === 0) return []
  const { customers, monitors, starts } = columns(tests)
  return await sql<Named[]>`
    delete from junk_returns j
    using unnest(${customers}::uuid[], ${monitors}::uuid[], ${starts}::timestamptz[])
      as told (customer_id, monitor_id, started_at)
    where j.customer_id = told.customer_id and j.monitor_id = told.monitor_id and j.probe_id = ${probeId}
      and j.newest_at < told.started_at
    returning j.customer_id, j.monitor_id`
}

/** The probe of `junk_returns j` still tests the monitor. */
const isAssigned = (sql: Sql) => sql`exists (
  select from assignments a
  where a.customer_id = j.customer_id and a.monitor_id = j.monitor_id and a.probe_id = j.probe_id
    and a.withdrawn_at is null and a.last_slot is null)`

export async function junkOfMonitors(
  sql: Sql,
  monitors: readonly { customer_id: string; id: string }[],
): Promise<Map<string, JunkLocation[]>> {
  const rows = await sql<(JunkLocation & { monitor_id: string })[]>`
    select j.monitor_id, j.probe_id, p.region, p.return_address, j.since as since_ms
    from unnest(${monitors.map((row) => row.customer_id)}::uuid[], ${monitors.map((row) => row.id)}::uuid[])
      as w (customer_id, id)
    join junk_returns j on j.customer_id = w.customer_id and j.monitor_id = w.id
    join probes p on p.id = j.probe_id
    where ${isAssigned(sql)}
    order by p.region, p.id`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}

/** For each probe, the number of monitors whose replies arrive in its spam folder. */
export async function countJunk(sql: Sql): Promise<{ probe: string; count: number }[]> {
  return await sql<{ probe: string; count: number }[]>`
    select p.name as probe, count(*) as count
    from junk_returns j
    join probes p on p.id = j.probe_id
    where ${isAssigned(sql)}
    group by p.name`
}

/** Call when the target changes, because the old target's replies say nothing about the new one. */
export async function forgetJunk(sql: Sql, { customer_id, monitor_id }: Named): Promise<void> {
  await sql`delete from junk_returns where customer_id = ${customer_id} and monitor_id = ${monitor_id}`
  await sql`delete from step_retries where monitor_id = ${monitor_id} and step = ${spamFolderStep}`
}

/** Deletes rows whose probe no longer tests the monitor and so can never clear them. Returns how many. */
export async function purgeJunk(sql: Sql): Promise<number> {
  return (await sql`delete from junk_returns j where not ${isAssigned(sql)}`).count
}

/** Gives an installation the weekly partitions of results that it has once it is older than their retention. */
import type { Sql } from '../../../coordinator/store/db/connection.ts'

/** The default retention of 90 days. */
export const pastWeeks = 13

const weeksOf = (sql: Sql) =>
  sql`(select n * interval '1 week' as ago from generate_series(1, ${pastWeeks}::int) n) weeks`

export async function addPastPartitions(admin: Sql): Promise<void> {
  await admin`select add_result_week(now() - ago) from ${weeksOf(admin)}`
}

/** Each week gets a copy of every location's newest compact pass, and of some in the full form. */
export async function addPastWeeks(admin: Sql): Promise<void> {
  const weeks = weeksOf(admin)
  const id = admin`overlay(
    uuid_send(gen_random_uuid()) placing substr(uuid_send(first_id_at(started_at - ago)), 1, 6) from 1)`
  const newest = (from: string) =>
    admin`(select distinct on (vantage) * from ${admin(from)} order by vantage, started_at desc) newest`
  const packed = admin`customer_id, vantage, started_uptime_us, clock_offset_ms, shape, rtt_us, uptime_us,
    ingested_ms, sent_ms, returned_ms, stage_times, words_change, own_detail`
  const full = admin`customer_id, monitor_id, probe_id, region, generation, cause, attempt, outcome, stages,
    detail`
  await addPastPartitions(admin)
  await admin`
    insert into full_results (id, started_at, finished_at, ingested_at, ${full})
    select encode(${id}, 'hex')::uuid, started_at - ago, finished_at - ago, ingested_at - ago, ${full}
    from (select * from ${newest('unpacked_results')} limit 1000) some_of_them, ${weeks}`
  await admin`
    insert into compact_results (id, started_at, ${packed})
    select encode(${id}, 'hex')::uuid, started_at - ago, ${packed} from ${newest('compact_results')}, ${weeks}`
}

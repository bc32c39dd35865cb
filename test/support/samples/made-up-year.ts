/** Synthetic roll-ups for a year of tests every 20 minutes from each probe. */
import type { Period } from '../../../coordinator/core/history/history.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'

/** Adds a year of weekly and daily roll-ups and `hours` hourly ones per monitor, from up to three probes. */
export async function addMadeUpYear(sql: Sql, hours: number): Promise<void> {
  await sql`update monitors set created_at = now() - interval '370 days'`
  await sql`update monitor_states set watched_since = now() - interval '370 days' where decision <> 'pending'`
  await addRollups(sql, 'week', 53, 7 * 72)
  await addRollups(sql, 'day', 366, 72)
  await addRollups(sql, 'hour', hours, 3)
}

const addRollups = (sql: Sql, period: Period, count: number, testsEach: number) => sql`
  with tests as (
    select at, p.id, 'ok ' || round(84 + 2 * p.place + 3 * sin(extract(epoch from at) / 3e6)
      - 2.5 * ln(1 - random())) as bin
    from history, generate_series(1, ${count}::int) n, generate_series(1, ${testsEach}::int),
      (select id, row_number() over (order by id) as place from probes limit 3) p,
      date_bin(${`1 ${period}`}::interval, rolled_up_until - n * ${`1 ${period}`}::interval, 'epoch') at),
  bins as (select at, id, bin, count(*) from tests group by 1, 2, 3),
  by_probe as (select at, id, jsonb_object_agg(bin, count) as histogram from bins group by 1, 2),
  made as materialized (
    select at, jsonb_object_agg(id, histogram) as histograms, jsonb_object_agg(id, 9876.5) as slowest
    from by_probe group by 1)
  insert into rollups (customer_id, monitor_id, period, start_at, histograms, slowest, covered)
  select m.customer_id, m.id, ${period}, at, histograms, slowest,
    tstzmultirange(tstzrange(at, at + ${`1 ${period}`}::interval + interval '20 minutes'))
  -- Period by period, as they are written: the rows of one monitor lie far apart.
  from made cross join lateral (select customer_id, id from monitors where at is not null offset 0) m
  on conflict do nothing`

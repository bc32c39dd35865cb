/** Spreads the monitors of large-installation.ts over 30 probes, with a day of tests every 20 minutes. */

import { openEscalations } from '../../../coordinator/store/alerting/reviews.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import { addTests, healthOf } from './probe-day.ts'
import { addProbe, type RecordedMonitor } from './records.ts'

const probeCount = 30
const testsPerDay = 72
const minutesOfDay = Array.from({ length: testsPerDay }, (_, age) => 1 + 20 * age)

/** A probe that is cut off, a failure being confirmed, and an escalating incident. */
export type FleetSubjects = { probe: string; monitor: string; incident: string }

/** One monitor in a hundred also fails everywhere. */
export async function addLargeFleet(owner: Sql): Promise<FleetSubjects> {
  for (let count = (await owner`select from probes`).length; count < probeCount; count++)
    await addProbe(owner, `region-${count}`)
  await owner`
    update probes set health = ${owner.json(healthOf())}, last_seen_at = now() + interval '1 day'`
  const probes = await owner<{ id: string; region: string }[]>`select id, region from probes order by id`
  await owner`
    update assignments a set probe_id = (${probes.map(({ id }) => id)}::uuid[])[1 + place % ${probeCount}]
    from (select id, row_number() over (order by monitor_id) as place from assignments) n where n.id = a.id`
  const suspected = only(
    await owner<{ id: string }[]>`
      select monitor_id as id from monitor_states where decision = 'suspected'`,
  )
  await owner`truncate compact_results`
  for (const probe of probes) {
    const monitors = await owner<(RecordedMonitor & { is_broken: boolean })[]>`
      select customer_id, monitor_id as id,
        hashtext(monitor_id::text) % 100 = 0 or monitor_id = ${suspected.id} as is_broken
      from assignments where probe_id = ${probe.id}`
    const working = monitors.filter(({ is_broken }) => !is_broken)
    const broken = monitors.filter(({ is_broken }) => is_broken)
    const isCutOff = probe === probes[0]
    await addTests(owner, probe, working, 'ok', [isCutOff ? 21 : 1])
    await addTests(owner, probe, broken, 'refused', minutesOfDay)
    if (isCutOff) await addTests(owner, probe, working, 'refused', [5])
  }
  await repeatPasses(owner)
  await owner`delete from stale_rollups`
  await owner`vacuum analyze probes, assignments, compact_results, full_results, result_shapes, probe_failures`
  const incident = only(await owner<{ id: string }[]>`select id from incidents where code = 'K7QX'`)
  await openEscalations(owner, [incident.id])
  return { probe: probes[0]?.id ?? '', monitor: suspected.id, incident: incident.id }
}

/** In SQL, because packing two million results would take minutes. */
const repeatPasses = (owner: Sql) => owner`
  insert into compact_results (id, customer_id, vantage, started_at, started_uptime_us, shape, rtt_us,
    uptime_us, ingested_ms, sent_ms, returned_ms, stage_times, words_change, own_detail)
  select (left(first_id_at(at)::text, 14) || right(gen_random_uuid()::text, 22))::uuid, customer_id, vantage,
    at, started_uptime_us, shape, 200000 * exp(4 * random() * random()), uptime_us, ingested_ms, sent_ms,
    returned_ms, stage_times, words_change, own_detail
  from (
    select c.*, started_at - (age + abs(vantage % 1000) / 1000.0) * interval '20 minutes' as at
    from compact_results c, generate_series(1, ${testsPerDay - 1}::int) age order by at) earlier`

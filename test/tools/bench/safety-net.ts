/**
 * `safety-net`: the CPU time of one check of 100,000 monitors, in the coordinator and the database, as a share
 * of its five minutes. First all are healthy, then an eighth are in a reported outage, and then in one that
 * nobody was told of: the check that finds them, and the later ones. The last row is the event loop's longest
 * delay in any of these checks.
 */
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { minuteMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { ensureServiceLevels } from '../../../coordinator/api/access/presets.ts'
import { weekdays } from '../../../coordinator/core/monitors/maintenance.ts'
import { checkIntervalMs } from '../../../coordinator/core/safety-net/silence.ts'
import { safetyNet } from '../../../coordinator/flow/safety-net/check.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { addLargeInstallation } from '../../support/samples/large-installation.ts'
import { cpuMsWithChildren } from './coordinator.ts'
import { againstGoal, median, type Row } from './report.ts'
import { withScratchDatabase } from './scratch-database.ts'
import { sized } from './size.ts'

const size = {
  ...sized({ monitors: 100_000, customers: 4000 }, { monitors: 40, customers: 4 }),
  resultsPerLocation: 3,
  pastIncidents: 0,
}
const silenceMarginMs = 15 * minuteMs

export const benchSafetyNet = (): Promise<Row[]> =>
  withScratchDatabase(undefined, async (database, admin) => {
    await ensureServiceLevels({ database, runtime })
    await addLargeInstallation(admin, size)
    // A coordinator that has just started would excuse every silence.
    await admin`insert into coordinators values (gen_random_uuid(), now() - interval '1 day', 'infinity')`
    const check = safetyNet({ database, logger, silenceMarginMs })
    let stallMs = 0
    const measure = async (row: string, runs = 3): Promise<Row> => {
      await admin`vacuum analyze`
      const delays = monitorEventLoopDelay({ resolution: 20 })
      delays.enable()
      const percents = []
      for (let run = 0; run < runs; run++) {
        await admin`update fleet set silence_checked_at = null`
        const beforeMs = cpuMsWithChildren(process.pid)
        await check()
        percents.push((100 * (cpuMsWithChildren(process.pid) - beforeMs)) / checkIntervalMs(silenceMarginMs))
      }
      delays.disable()
      stallMs = Math.max(stallMs, delays.max / 1e6)
      return { ...againstGoal(row, median(percents), 2, '% of a core', 'for 100,000 monitors'), runs }
    }
    const healthy = await measure('safety-net')
    await failEveryEighth(admin)
    const outage = await measure('safety-net-outage')
    await leaveUnreported(admin)
    const finding = await measure('safety-net-finding', 1)
    const silent = await measure('safety-net-silent')
    const found = await admin`select from silent_monitors limit 1`
    if (found.length === 0) throw new Error('The safety net has found nothing')
    return [healthy, outage, finding, silent, againstGoal('safety-net-stall', stallMs, 100, 'ms', 'at most')]
  })

/** One of their customers also has 900 versions of a window, none of which excuses the outage. */
async function leaveUnreported(sql: Sql): Promise<void> {
  await sql`update escalations set acknowledged_at = null`
  const weekly = { days: [...weekdays], start_time: '02:00', duration_s: 60, time_zone: 'Europe/Berlin' }
  await sql`
    insert into maintenance_windows (customer_id, id, name, schedule, valid_from, valid_until)
    select customer_id, gen_random_uuid(), 'Work', ${sql.json({ kind: 'weekly', weekly })},
      now() - interval '3 days', now() - interval '2 hours'
    from (select customer_id from incidents where code = 'F1') one, generate_series(1, 900)`
}

/** All their tests have failed, and their incidents are acknowledged. */
async function failEveryEighth(sql: Sql): Promise<void> {
  await sql`
    create temporary table failing as
    select customer_id, monitor_id, row_number() over () as n from monitor_states
    where decision = 'up' and right(left(monitor_id::text, 13), 1) = any('{0, 8}')`
  await sql`
    with moved as (
      insert into full_results select r.* from results r join failing using (customer_id, monitor_id)
      on conflict do nothing returning id)
    delete from compact_results where id in (select id from moved)`
  await sql`
    update full_results r set outcome = 'refused', returned_at = null, rtt_ms = null from failing f
    where r.monitor_id = f.monitor_id`
  await sql`
    with opened as (
      insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, cause, vantages)
      select customer_id, monitor_id, monitor_id, 'F' || n, 'down', now() - interval '45 minutes', now(),
        '{"outcome":"refused","place":null,"text":"rejected","facts":{"code":"refused"}}', '[]'
      from failing returning customer_id, id)
    insert into escalations (customer_id, subject_id, owner_id, monitor_id, acknowledged_at)
    select customer_id, id, customer_id, id, now() from opened`
}

/**
 * `long-outage`: 10,000 SMTP checks are tested every minute from three locations, and stay down. The baseline
 * is the CPU time that the same checks take while they pass.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import { cpuPercent } from './coordinator.ts'
import { countOpenIncidents, until, withScene } from './outage-scene.ts'
import type { Row } from './report.ts'
import { sized } from './size.ts'

const size = sized({ monitors: 10_000, customers: 400 }, { monitors: 4, customers: 2 })
const periodS = sized(60, 5)
/** A vote becomes stale in this time, so every monitor has an evaluation in it. */
const measuredS = sized(150, 1)
const passingS = sized(20, 1)
const backlogSMax = 5

export const benchLongOutage = (): Promise<Row> =>
  withScene(size, async (scene) => {
    const { admin, coordinator, probes } = scene
    await admin`
      update monitors set kind = 'smtp', period_s = ${periodS}, open_period_s = ${periodS}, timeout_s = ${sized(30, 4)},
        slow_s = ${sized(10, 3)}, epoch_at = now() - (1 + random()) * ${periodS} * interval '1 second',
        target = jsonb_build_object('host', 'mail.' || customer_id || '.example', 'port', 25, 'tls', 'none')`
    await scene.start()
    // The first pass of each location also stores what its results have in common.
    await pause(periodS * 1000)
    const floor = await cpuPercent(coordinator, passingS)
    scene.fail(await admin<{ id: string; server: number }[]>`select id, 1 as server from monitors`)
    await until('the confirmation', 300, async () => (await countOpenIncidents(admin)) >= size.monitors)
    await pause(periodS * 1000)
    const backlogS = async () => {
      const unreported = probes.reduce((sum, probe) => sum + probe.unreported, 0)
      return (await evaluationLagS(admin)) + (unreported * periodS) / (3 * size.monitors)
    }
    const beforeS = await backlogS()
    await scene.printWork('until it is steady')
    const ours = await cpuPercent(coordinator, measuredS)
    await scene.printWork(`${measuredS} s of the outage`)
    const afterS = await backlogS()
    console.error('long-outage: backlog', { beforeS, afterS })
    return {
      row: 'long-outage',
      ours,
      floor,
      ratio: ours / floor,
      goal: 'less than one core, and no backlog',
      met: ours < 100 && afterS <= backlogSMax,
      unit: '% of a core',
      runs: 1,
    }
  })

const evaluationLagS = async (sql: Sql): Promise<number> =>
  only(
    await sql<{ lag_s: number }[]>`
      select greatest(0, extract(epoch from now() - min(judge_at)))::float8 as lag_s from monitor_states`,
  ).lag_s

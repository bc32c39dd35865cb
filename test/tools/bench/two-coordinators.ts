/**
 * `two-coordinators`: the same load on one and on two coordinators with one database, first healthy results
 * and then an outage with its alerts. Few cores cannot show twice the speed. So this shows how the work
 * divides, and what it costs in all, with one coordinator as the baseline.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { only } from '../../../coordinator/store/db/listing.ts'
import { fleetDigest, reviewDigest } from '../../../coordinator/store/fleet/reviews.ts'
import { failProvider, sizeOf } from './mass-outage.ts'
import { type Scene, withScene } from './outage-scene.ts'
import { againstGoal, type Row } from './report.ts'
import { sized } from './size.ts'
import { readWork, readWorkOfSecond } from './work-counts.ts'

/** Each monitor has three of the probes, and each of two coordinators has half of them. */
const size = { ...sizeOf(sized(5000, 8)), probes: 6 }
/** A probe then reports about 83 results a second, like one that has 100,000 monitors. */
const healthyPeriodS = sized(30, 1)
const usualPeriodS = 1200
const reportEveryMs = 1000
const warmUpMs = sized(5000, 0)
const healthyMs = sized(15_000, 2000)
/** A backup follows the first monitors, and would count as the cost of the results of that moment. */
const noBackups = { MAILSCOUT_BACKUP_KEEP: '0' }
const costFactorMax = 1.3
const sharePercentMax = 67

export async function benchTwoCoordinators(): Promise<Row[]> {
  const one = await withScene(size, measure, noBackups)
  const two = await withScene({ ...size, hasSecondCoordinator: true }, measure, noBackups)
  const costs = (['healthy', 'outage'] as const).flatMap((phase) =>
    (['coordinators', 'database'] as const).map((part): Row => {
      const [ours, floor] = [two[phase].cpuMsPerResult[part], one[phase].cpuMsPerResult[part]]
      const goal = `at most ${costFactorMax} times as much as with one`
      const how = { goal, met: ours <= costFactorMax * floor, unit: 'ms of CPU a result', runs: 1 }
      return { row: `two-${phase}-${part}`, ours, floor, ratio: ours / floor, ...how }
    }),
  )
  const shares = Object.entries(two.outage.done).map(([name, counts]) => {
    const percent = (100 * Math.max(...counts)) / sum(counts)
    return againstGoal(`two-share-${name}`, percent, sharePercentMax, '%', 'by the busier one')
  })
  return [...costs, ...shares]
}

async function measure(scene: Scene) {
  const { admin, members } = scene
  await admin`update monitors set period_s = ${healthyPeriodS}`
  await scene.start(reportEveryMs)
  // Otherwise the review of the new fleet would count as the cost of these results. The probes' first
  // reports change the fleet, so they come first.
  await pause(warmUpMs)
  await admin`update monitors m set reviewed_for = ${reviewDigest(admin, fleetDigest(admin))}`
  await pause(warmUpMs)
  let before = await readTotals(scene)
  await pause(healthyMs)
  const healthy = spentSince(before, await readTotals(scene))
  await admin`update monitors set period_s = ${usualPeriodS}`
  const times = await failProvider(scene, async () => {
    before = await readTotals(scene)
  })
  const outage = spentSince(before, await readTotals(scene))
  console.error(`${members.length} of 2, healthy: ${JSON.stringify(healthy)}`)
  console.error(`${members.length} of 2, outage: ${JSON.stringify({ ...outage, ...times })}`)
  return { healthy, outage }
}

/** The lists have a figure for each coordinator. */
async function readTotals({ admin, coordinator, members }: Scene) {
  const [all, ofSecond] = await Promise.all([readWork(admin), readWorkOfSecond(admin)])
  const divided = (name: keyof typeof ofSecond) =>
    [all[name] - ofSecond[name], ofSecond[name]].slice(0, members.length)
  const { walBytes } = only(
    await admin<{ walBytes: number }[]>`select (pg_current_wal_insert_lsn() - '0/0')::float8 as "walBytes"`,
  )
  const databaseCpuMs = coordinator.databaseCpuMs()
  return {
    results: members.map(({ probes }) => sum(probes.map(({ counts }) => counts.taken))),
    evaluations: divided('evaluations'),
    alertingRuns: divided('alertingRuns'),
    alerts: members.map(({ alerts }) => alerts),
    // The database is a child of the first.
    cpuMs: members.map(({ cpuMs }, place) => cpuMs() - (place === 0 ? databaseCpuMs : 0)),
    databaseCpuMs,
    walBytes,
  }
}
type Totals = Awaited<ReturnType<typeof readTotals>>

function spentSince(before: Totals, now: Totals) {
  const added = (name: Exclude<keyof Totals, 'databaseCpuMs' | 'walBytes'>) =>
    now[name].map((count, place) => count - (before[name][place] ?? 0))
  const perResult = (total: number) => Number((total / sum(added('results'))).toPrecision(3))
  return {
    done: {
      results: added('results'),
      evaluations: added('evaluations'),
      alerting: added('alertingRuns'),
      alerts: added('alerts'),
    },
    cpuMs: added('cpuMs'),
    cpuMsPerResult: {
      coordinators: perResult(sum(added('cpuMs'))),
      database: perResult(now.databaseCpuMs - before.databaseCpuMs),
    },
    walBytesPerResult: perResult(now.walBytes - before.walBytes),
  }
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)

/**
 * `growth`: one coordinator and its PostgreSQL with an increasing number of healthy monitors. Three simulated
 * probes test each every 20 minutes, with an hourly route check. The baseline is the CPU time of the previous
 * size, scaled linearly. GROWTH_SIZES overrides the sizes.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { addCustomers, addMonitors } from '../../support/samples/large-installation.ts'
import { type Coordinator, cpuPercent, startCoordinator } from './coordinator.ts'
import { againstGoal, median, type Row } from './report.ts'
import { enrolProbes, loadAssignments, SimulatedProbe, startTesting } from './simulated-probe.ts'
import { sized } from './size.ts'

const sizes = (process.env.GROWTH_SIZES ?? sized('1000,10000,100000,1000000', '50,100'))
  .split(',')
  .map(Number)
/** Monitors per group of three probes. Larger sizes add probes, whose assignments are loaded by SQL. */
const groupSize = sized(100_000, 50)
const idleS = sized(20, 1)
const warmUpMs = sized(10_000, 0)
const busyS = sized(30, 1)
const askingMs = sized(10_000, 500)
const waitSMax = 900
const holdEveryMs = 10_000

export async function benchGrowth(): Promise<Row[]> {
  const rows: Row[] = []
  const assigning: Row[] = []
  for (const [n, monitors] of sizes.entries()) {
    const startedMs = runtime.monotonicMs()
    const coordinator = await startCoordinator()
    const holding = setInterval(() => void holdSafetyNet(coordinator.admin), holdEveryMs)
    const figures = await measure(coordinator, monitors).finally(() => {
      clearInterval(holding)
      return coordinator.stop()
    })
    console.error('growth:', { monitors, ...figures, wholeS: secondsSince(startedMs) })
    if (monitors === groupSize)
      assigning.push(
        againstGoal(`assign-${groupSize}`, figures.assignS, 60, 's', 'until the probes have them'),
      )
    const ours = figures.busyCpuPercent
    const floor = ((rows.at(-1)?.ours ?? ours) * monitors) / (sizes[n - 1] ?? monitors)
    const met = ours <= floor && figures.resultsPerS >= (0.9 * 3 * monitors) / 1200 - 1
    const goal = 'at most linear, and no results left waiting'
    rows.push({
      row: `growth-${monitors}`,
      ours,
      floor,
      ratio: ours / floor,
      goal,
      met,
      unit: '% of a core',
      runs: 1,
    })
  }
  return [...rows, ...assigning]
}

/**
 * As if another coordinator had made the check. These monitors have no past results, so it would examine every
 * one of them as silent. The row `safety-net` measures it with healthy ones.
 */
const holdSafetyNet = (sql: Sql) =>
  sql`update fleet set silence_checked_at = now(), silence_checks = silence_checks + 1`.execute()

const rounded = (value: number) => Math.round(value * 10) / 10
const secondsSince = (startedMs: number) => rounded((runtime.monotonicMs() - startedMs) / 1000)

async function measure(coordinator: Coordinator, monitors: number) {
  const { admin, port } = coordinator
  const groups = Math.ceil(monitors / groupSize)
  const enrolled = await enrolProbes(admin, 3 * groups)
  await load(admin, monitors, groups)
  const probes = enrolled.map((probe) => new SimulatedProbe(probe, port))
  const total = (of: (probe: SimulatedProbe) => number) => probes.reduce((sum, probe) => sum + of(probe), 0)
  const reporting = setInterval(() => probes.map((probe) => probe.report()), 1000)
  const held = (count: number) => () => total((probe) => probe.assignments) >= 3 * count
  if (groups === 1) await Promise.all(probes.map(({ connected }) => connected))
  if (groups === 1) await admin`update monitors set assign_at = now()`
  const assigning = await ask(coordinator, held(monitors))
  const firstTests = () => admin`select from jobs where taken_at is null and expires_at > now() limit 1`
  while ((await firstTests()).length > 0 || total((probe) => probe.unreported) > 0) await pause(1000)
  clearInterval(reporting)
  // As autovacuum would do within minutes.
  await admin`vacuum analyze`
  await admin`checkpoint`
  const idleCpuPercent = await cpuPercent(coordinator, idleS)

  await admin`
    insert into route_surveys select customer_id, id, now() + (10 + random() * 3600) * interval '1 second'
    from monitors`
  await admin`vacuum analyze route_surveys`
  const stopTesting = startTesting(probes)
  await pause(warmUpMs)
  const taken = total(({ counts }) => counts.taken)
  const busyCpuPercent = await cpuPercent(coordinator, busyS)
  const resultsPerS = rounded((total(({ counts }) => counts.taken) - taken) / busyS)
  const untilMs = runtime.monotonicMs() + askingMs
  const { apiMs } = await ask(coordinator, () => runtime.monotonicMs() > untilMs)
  const [customer] = await admin`select id as customer_id from customers limit 1`
  await coordinator.api.post('/v1/monitors', {
    ...customer,
    name: 'New',
    kind: 'roundtrip',
    target: { address: 'a@new.example' },
  })
  const oneMore = await ask(coordinator, held(monitors + 1))
  stopTesting()
  const memoryMb = Math.round((await coordinator.usage()).rss / 1e6)
  for (const probe of probes) probe.close()
  return {
    assignS: assigning.seconds,
    apiMsMeanwhile: assigning.apiMs,
    oneMoreS: oneMore.seconds,
    idleCpuPercent,
    busyCpuPercent,
    resultsPerS,
    apiMs,
    memoryMb,
    refused: total(({ counts }) => counts.refused),
  }
}

async function load(sql: Sql, monitors: number, groups: number): Promise<void> {
  const size = { monitors, customers: Math.ceil(monitors / 25), resultsPerLocation: 0, pastIncidents: 0 }
  await addCustomers(sql, size)
  await sql`analyze`
  await addMonitors(sql, size, runtime.wallMs())
  await sql`analyze`
  if (groups === 1) return
  await loadAssignments(sql, groups)
  await sql`vacuum analyze`
}

const questions = {
  counts: '/v1/monitors/counts',
  list: '/v1/monitors?order=worst_first&limit=50',
  customers: '/v1/customers',
}

/** Polls the API until `isDone`. Returns the total time and the median time of each request. */
async function ask({ api }: Coordinator, isDone: () => boolean) {
  const startedMs = runtime.monotonicMs()
  const asked = Object.entries(questions).map(([name, path]) => ({ name, path, times: [] as number[] }))
  while (!isDone()) {
    if (secondsSince(startedMs) > waitSMax) throw new Error(`not done within ${waitSMax} s`)
    for (const { path, times } of asked) {
      const askedMs = runtime.monotonicMs()
      await api.get(path)
      times.push(runtime.monotonicMs() - askedMs)
    }
    await pause(250)
  }
  const apiMs = Object.fromEntries(asked.map(({ name, times }) => [name, rounded(median(times))]))
  return { seconds: secondsSince(startedMs), apiMs }
}

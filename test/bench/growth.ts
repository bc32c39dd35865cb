/**
 * `growth`: one coordinator and its PostgreSQL with an increasing number of healthy monitors. Three simulated
 * probes test each every 20 minutes, with an hourly route check. The baseline is the CPU time of the previous
 * size, scaled linearly. GROWTH_SIZES overrides the sizes.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import type { Sql } from '../../coordinator/store/db/connection.ts'
import { planColumns } from '../../coordinator/store/monitors/monitor-columns.ts'
import { addCustomers, addMonitors } from '../support/samples/large-installation.ts'
import { type Coordinator, startCoordinator } from './coordinator.ts'
import { median, type Row } from './report.ts'
import { enrolProbes, SimulatedProbe } from './simulated-probe.ts'

const sizes = (process.env.GROWTH_SIZES ?? '1000,10000,100000,1000000').split(',').map(Number)
/** Monitors per group of three probes. Larger sizes add probes, whose assignments are loaded by SQL. */
const groupSize = 100_000
const idleS = 20
const busyS = 30
const waitSMax = 900

export async function benchGrowth(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [n, monitors] of sizes.entries()) {
    const startedMs = runtime.monotonicMs()
    const coordinator = await startCoordinator()
    const figures = await measure(coordinator, monitors).finally(coordinator.stop)
    console.error('growth:', { monitors, ...figures, wholeS: secondsSince(startedMs) })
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
  return rows
}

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
  await pause(10_000)
  const taken = total(({ counts }) => counts.taken)
  const busyCpuPercent = await cpuPercent(coordinator, busyS)
  const resultsPerS = rounded((total(({ counts }) => counts.taken) - taken) / busyS)
  const untilMs = runtime.monotonicMs() + 10_000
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
  await sql`
    insert into assignments (customer_id, id, monitor_id, probe_id, generation, phase_ms, first_slot, epoch_ms, plan)
    select customer_id, gen_random_uuid(), m.id, p.id, 1, p.n % 3 * 400000, 0, extract(epoch from epoch_at) * 1000,
      (select jsonb_strip_nulls(to_jsonb(plan))
        from (select m.id as monitor_id, ${planColumns(sql)}) plan)
    from monitors m
    join (select id, row_number() over (order by id) - 1 as n from probes) p
      on p.n / 3 = abs(hashtext(m.id::text) % ${groups}::int)
    order by customer_id, m.id`
  await sql`vacuum analyze`
}

/** Each probe reports once a second, at its own offset. Returns a function that stops them. */
function startTesting(probes: SimulatedProbe[]): () => void {
  const testedMs = probes.map(() => runtime.wallMs())
  let turn = 0
  const timer = setInterval(() => {
    const n = turn++ % probes.length
    const nowMs = runtime.wallMs()
    probes[n]?.test(testedMs[n] ?? nowMs, nowMs)
    testedMs[n] = nowMs
  }, 1000 / probes.length)
  return () => clearInterval(timer)
}

async function cpuPercent({ cpuMs }: Coordinator, seconds: number): Promise<number> {
  const before = cpuMs()
  await pause(seconds * 1000)
  return rounded((cpuMs() - before) / seconds / 10)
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

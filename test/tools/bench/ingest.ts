/**
 * `ingest`: results per second from signed frames to committed rows, handled as on the probe link. The
 * baseline is a bare batched INSERT by postgres.js of the same results into `full_results`, with the same ON
 * CONFLICT, batch size and concurrency. Each lane is a separate probe, because one probe's frames are handled
 * in sequence.
 */

import { silentLogger } from '../../../common/log.ts'
import { publicKeyFromX } from '../../../common/mail/jws.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { readProbeFrame, wireVersion, writeFrame } from '../../../common/wire/frames.ts'
import { createKeyPair, type KeyPair } from '../../../common/wire/keys.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { open, seal } from '../../../common/wire/seal.ts'
import { initialMonitorState } from '../../../coordinator/core/evaluation/evaluate.ts'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import { ingestBatch } from '../../../coordinator/flow/ingest/ingest.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import type { Database } from '../../../coordinator/store/db/database.ts'
import { passedTest } from './passed-test.ts'
import { median, type Row } from './report.ts'
import { withScratchDatabase } from './scratch-database.ts'
import { sized } from './size.ts'

const batchSize = 200
const batchesPerLane = sized(20, 1)
/** Fewer than the connections in the pool, but enough to hide the time of a round trip. */
const lanes = 8
const runs = sized(9, 1)
const monitors = sized(10_000, 200)
const installation = 'mailscout:bench'
const audience = { issuer: 'probe', audience: installation }

export const benchIngest = (): Promise<Row> => withScratchDatabase(process.env.DATABASE_URL, measure)

async function measure(database: Database, admin: Sql): Promise<Row> {
  const world = await seed(database)
  // As autovacuum would do within minutes.
  await admin`analyze`
  const ours: number[] = []
  const floor: number[] = []
  // Alternate, so that drift in machine speed affects both equally. The first round is a warm-up.
  for (let run = 0; run <= runs; run++) {
    const frames = await Promise.all(
      world.probes.map((probe) => Promise.all(eachBatch(() => sealedFrame(world, probe)))),
    )
    const oursPerSecond = await perSecond(world, frames, (probe, frame) => receive(database, probe, frame))
    const rows = world.probes.map(() => eachBatch(() => makeResults(world)))
    const floorPerSecond = await perSecond(world, rows, (probe, results) =>
      bareInsert(database, world, probe, results),
    )
    if (run === 0) continue
    ours.push(oursPerSecond)
    floor.push(floorPerSecond)
  }
  const [failed] = await admin`select step from step_retries limit 1`
  if (failed) throw new Error(`the step "${failed.step}" failed, so its retries were measured`)
  const ratio = median(ours.map((value, index) => value / (floor[index] ?? Number.NaN)))
  return {
    row: 'ingest',
    ours: median(ours),
    floor: median(floor),
    ratio,
    goal: 'at least 0.70 of it, and 2,500/s',
    met: ratio >= 0.7 && median(ours) >= 2500,
    unit: 'results/s',
    runs,
  }
}

const eachBatch = <T>(make: () => T): T[] => Array.from({ length: batchesPerLane }, make)

/** Runs the lanes concurrently, each in its own order. */
async function perSecond<T>(
  world: World,
  work: T[][],
  handle: (probe: BenchProbe, item: T) => Promise<unknown>,
): Promise<number> {
  const startedMs = systemRuntime.monotonicMs()
  const lane = async (probe: BenchProbe, index: number) => {
    for (const item of work[index] ?? []) await handle(probe, item)
  }
  await Promise.all(world.probes.map(lane))
  return (batchSize * batchesPerLane * lanes * 1000) / (systemRuntime.monotonicMs() - startedMs)
}

/** Handles a frame as the probe link does, from its text to the committed rows. */
async function receive(database: Database, { id, key }: BenchProbe, text: string): Promise<void> {
  const frame = readProbeFrame(text)
  if (frame.type !== 'batch') throw new Error('not a batch')
  const { body } = await open('result_batch', frame.batch, {
    ...audience,
    trustedKey: (kid) => (kid === key.kid ? publicKeyFromX(key.x) : undefined),
    nowMs: systemRuntime.wallMs(),
    maxAgeMs: 600_000,
  })
  const refused = await ingestBatch(
    { database, logger: silentLogger, runtime: systemRuntime } as DatabaseContext,
    { id, region: 'eu' },
    body,
  )
  if (refused.length > 0) throw new Error(`refused: ${refused[0]?.detail}`)
}

async function sealedFrame(world: World, { key }: BenchProbe): Promise<string> {
  const id = uuidv7(systemRuntime)
  const health = {
    version: '0',
    inbox_ok: true,
    inbox_detail: '',
    spool_depth: 0,
    tests_running: 0,
    clock_offset_ms: null,
    clock_error_ms: null,
  }
  const body = {
    boot_id: 'bench',
    health,
    results: makeResults(world),
    overdues: [],
    lates: [],
    controls: [],
  }
  const batch = await seal('result_batch', body, { ...audience, key, issuedAtMs: systemRuntime.wallMs(), id })
  return writeFrame({ v: wireVersion, type: 'batch', id, batch })
}

type BenchProbe = { id: string; key: KeyPair }
type World = { customerId: string; probes: BenchProbe[]; monitorIds: string[]; epochMs: number; next: number }

/** Short enough that every result belongs to a slot that has just begun. */
const periodMs = 1000

function makeResults(world: World): TestResult[] {
  return Array.from({ length: batchSize }, (): TestResult => {
    const n = world.next++
    const slot = Math.floor((systemRuntime.wallMs() - world.epochMs) / periodMs)
    const startedMs = world.epochMs + slot * periodMs
    return passedTest(world.monitorIds[n % monitors] ?? '', slot, startedMs)
  })
}

async function bareInsert(
  { system: sql }: Database,
  world: World,
  probe: BenchProbe,
  results: TestResult[],
): Promise<void> {
  const rows = results.map(({ slot: _, ...result }) => ({
    customer_id: world.customerId,
    probe_id: probe.id,
    region: 'eu',
    ...result,
    stages: sql.json(result.stages),
    detail: sql.json(result.detail),
  }))
  await sql`insert into full_results ${sql(rows as never)} on conflict do nothing`
}

/** Creates 10,000 healthy monitors for one customer, each assigned to every probe. */
async function seed(database: Database): Promise<World> {
  const id = () => uuidv7(systemRuntime)
  const levelId = id()
  const customerId = id()
  const probes = Array.from({ length: lanes }, () => ({ id: id(), key: createKeyPair() }))
  const monitorIds = Array.from({ length: monitors }, id)
  const epochMs = Math.floor(systemRuntime.wallMs() / periodMs) * periodMs - 100 * periodMs
  const sql = database.system
  await sql`insert into service_levels (id, name, vantages, quorum, period_min_s, mode, channels, sms_per_day)
    values (${levelId}, ${levelId}, 3, 2, 60, 'seed', '{sms}', 20)`
  await sql`insert into customers (id, name, service_level_id) values (${customerId}, 'bench', ${levelId})`
  for (const probe of probes)
    await sql`insert into probes (id, name, region) values (${probe.id}, ${probe.id}, 'eu')`
  await sql`
    insert into monitors (customer_id, id, name, kind, target, period_s, timeout_s, slow_s, retest_wait_s,
      hard_confirm_s, open_period_s, vantages, quorum, mode, accept_echo, epoch_at, assign_at)
    select ${customerId}, id, 'bench', 'roundtrip', '{"address":"scout@customer.example"}', 1200, 600, 120,
      30, 180, 300, 3, 2, 'seed', false,
      ${epochMs}, null from unnest(${monitorIds}::uuid[]) as made (id)`
  await sql`
    insert into monitor_states (customer_id, monitor_id, state, decision, decision_reason, decision_since,
      quiet)
    select ${customerId}, id, ${sql.json(initialMonitorState(epochMs))}, 'up', 'all_well', now(), true
      from unnest(${monitorIds}::uuid[]) as made (id)`
  const plan = { period_s: periodMs / 1000, target: { address: 'scout@customer.example' } }
  await sql`
    insert into assignments (customer_id, id, monitor_id, probe_id, generation, phase_ms, first_slot,
      epoch_ms, plan)
    select ${customerId}, gen_random_uuid(), monitor_id, probe_id, 1, 0, 0, ${epochMs}, ${sql.json(plan)}
    from unnest(${monitorIds}::uuid[]) as made (monitor_id),
      unnest(${probes.map((probe) => probe.id)}::uuid[]) as held (probe_id)`
  return { customerId, probes, monitorIds, epochMs, next: 0 }
}

/**
 * `bytes-per-result`: the disk space of a passing result, including indexes and shared rows, compared with
 * the same results in full form. Real probes test the lab's Postfix and Dovecot. Their results are then
 * replayed for many monitors over a week, in arrival order, because that determines how full index pages get.
 */
import { randomBytes } from 'node:crypto'
import { minuteMs } from '../../../common/durations.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import type { AdmittedResult } from '../../../coordinator/store/history/compact-form.ts'
import { insertResults } from '../../../coordinator/store/history/insert-results.ts'
import { Lab, removeLeftovers, removeRun } from '../../installations/system/lab/lab.ts'
import { Mailscout, regions } from '../../installations/system/lab/mailscout.ts'
import { until } from '../../installations/system/lab/until.ts'
import type { Row } from './report.ts'
import { withScratchDatabase } from './scratch-database.ts'
import { sized } from './size.ts'

const bytesMax = 275
const samplesPerLocation = sized(3, 1)
const customers = 20
const monitorsPerCustomer = 3
const periodMs = 20 * minuteMs
/** One week minus the last slot, whose tests would start in the next week. */
const slots = sized(503, 2)
const times = ['slot_at', 'started_at', 'sent_at', 'returned_at', 'finished_at', 'stamp_at'] as const

type Sample = AdmittedResult & { region: string }

export async function benchBytesPerResult(): Promise<Row[] | string> {
  if (process.getuid?.() !== 0) return 'it makes network namespaces: run it as root'
  const samples = await collectSamples()
  return await withScratchDatabase(undefined, async (_, admin) => {
    const rows: Row[] = []
    for (const [name, its] of Object.entries(samples)) rows.push(await measure(admin, name, its))
    return rows
  })
}

/** Returns the passing scheduled results of each monitor, keyed by benchmark row. */
async function collectSamples(): Promise<Record<string, Sample[][]>> {
  removeLeftovers()
  const runId = String(process.pid)
  try {
    const lab = new Lab(runId)
    await lab.start()
    const mailscout = await Mailscout.start(lab)
    const service = (kind: string, port: number, tls: string) =>
      mailscout.watchService(kind, lab.returns, { kind, target: { host: lab.returns.hostname, port, tls } })
    const roundTrip = await mailscout.watch('bytes')
    const smtp = await service('smtp', 25, 'required')
    const imap = await service('imap', 993, 'implicit')
    const passes = async ({ id }: { id: string }) => {
      await until('enough passes', async () => isEnough(await readPasses(lab, id)), {
        withinMs: 180_000,
        everyMs: 2000,
      })
      return await readPasses(lab, id)
    }
    return {
      'bytes-per-result': [await passes(roundTrip)],
      'bytes-per-result tls': [await passes(smtp), await passes(imap)],
    }
  } finally {
    removeRun(runId)
  }
}

const isEnough = (samples: Sample[]): boolean =>
  regions.every((region) => samples.filter((one) => one.region === region).length >= samplesPerLocation)

async function readPasses(lab: Lab, monitorId: string): Promise<Sample[]> {
  const inMs = times.map((name) => `'${name}', extract(epoch from ${name}) * 1000`)
  const query = `select coalesce(jsonb_agg(to_jsonb(r) || jsonb_build_object(${inMs})), '[]') from results r
    where monitor_id = '${monitorId}' and cause = 'slot' and outcome = 'ok'`
  return JSON.parse(await lab.database.query(query, 'mailscout')) as Sample[]
}

async function measure(sql: Sql, row: string, samples: Sample[][]): Promise<Row> {
  await sql`truncate full_results, compact_results, result_shapes`
  const count = await storeWeek(sql, samples)
  const stored = await Promise.all(
    ['compact_results', 'result_shapes', 'full_results'].map((table) => sizeOf(sql, table, count)),
  )
  await sql`insert into full_results select * from results order by ingested_at, id on conflict do nothing`
  const full = await sizeOf(sql, 'full_results', count)
  const ours = stored.reduce((sum, { bytes }) => sum + bytes, 0)
  console.error(
    `${row}: ${count} results. Now ${stored.map(({ text }) => text).join('; ')}. Before ${full.text}`,
  )
  const goal = `at most ${bytesMax} bytes`
  return {
    row,
    ours,
    floor: full.bytes,
    ratio: ours / full.bytes,
    goal,
    met: ours <= bytesMax,
    unit: 'bytes',
    runs: 1,
  }
}

/** Sizes are per result. */
async function sizeOf(sql: Sql, table: string, count: number) {
  const { rows, indexes } = only(
    await sql<{ rows: number; indexes: number }[]>`
      select sum(pg_table_size(oid))::float8 / ${count} as rows,
        sum(pg_indexes_size(oid))::float8 / ${count} as indexes
      from pg_class
      where oid = ${table}::regclass or pg_partition_root(oid) = ${table}::regclass and relkind = 'r'`,
  )
  return { bytes: rows + indexes, text: `${table}: rows ${rows.toFixed(1)}, indexes ${indexes.toFixed(1)}` }
}

/** Each probe sends one batch for each slot, so the probes' ids overlap as they do after any delay. */
async function storeWeek(sql: Sql, samples: Sample[][]): Promise<number> {
  const newId = () => uuidv7(systemRuntime)
  const { weekMs } = only(await sql<{ weekMs: number }[]>`select date_trunc('week', now()) as "weekMs"`)
  const monitors = Array.from({ length: customers }, newId).flatMap((customer_id) =>
    Array.from({ length: monitorsPerCustomer }, () => ({ customer_id, monitor_id: newId() })),
  )
  const probes = regions.map((region) => ({
    id: newId(),
    region,
    vantages: monitors
      .map((monitor, index) => ({
        monitor,
        phaseMs: Math.floor(Math.random() * periodMs),
        its: samples[index % samples.length]?.filter((sample) => sample.region === region) ?? [],
      }))
      .toSorted((a, b) => a.phaseMs - b.phaseMs),
  }))
  let count = 0
  for (let slot = 0; slot < slots; slot++) {
    for (const probe of probes) {
      const batch = probe.vantages.map(({ monitor, phaseMs, its }) => ({
        ...repeated(its[slot % its.length] as Sample, weekMs + slot * periodMs + phaseMs),
        ...monitor,
      }))
      count += (await insertResults(sql, probe, batch)).length
    }
  }
  return count
}

/** Copies a result with a new queue id, and adds the NTP readings that the lab's probes lack. */
function repeated(sample: Sample, startedMs: number): AdmittedResult {
  const moved = times.map((name) => [name, sample[name] && sample[name] + startedMs - sample.started_at])
  const server_words = (sample.detail.server_words ?? '').replace(/(?<=queued as )\w+/, ({ length }) =>
    randomBytes(length).toString('hex').slice(0, length).toUpperCase(),
  )
  return {
    ...sample,
    ...Object.fromEntries(moved),
    id: uuidv7({ ...systemRuntime, wallMs: () => startedMs }),
    clock_offset_ms: Math.random(),
    detail: { ...sample.detail, server_words, clock_error_ms: 20 * Math.random() },
  }
}

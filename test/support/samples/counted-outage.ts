/** Takes many monitors through an outage, one step after the other, and counts the work of each step. */
import { chmodSync } from 'node:fs'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { ensureServiceLevels } from '../../../coordinator/api/access/presets.ts'
import { defaultPoolSizes } from '../../../coordinator/core/operations/connection-budget.ts'
import { ingestBatch } from '../../../coordinator/flow/ingest/ingest.ts'
import { notificationQueue } from '../../../coordinator/flow/notifications/dispatcher.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { markJobsTaken, readJobsToSend } from '../../../coordinator/store/fleet/probe-link.ts'
import { addOutageData } from '../../tools/bench/outage-data.ts'
import { failedTest, passedSelfCheck, passedTest } from '../../tools/bench/passed-test.ts'
import { loadAssignments } from '../../tools/bench/simulated-probe.ts'
import {
  countingSettings,
  forEachOf,
  readWork,
  startCounting,
  type Work,
} from '../../tools/bench/work-counts.ts'
import { contextOf, evaluateNext, reviewAlertsNext, reviewDiagnoses, stepsOf } from '../coordinator/queues.ts'
import { testKeys } from '../coordinator/settings.ts'
import { adminSession } from '../database/address.ts'
import { withPreparedDatabase } from '../database/prepared.ts'
import { healthy, temporaryDirectory } from '../probe/probe-parts.ts'
import { addPastWeeks } from './past-weeks.ts'

type Outage = {
  monitors: number
  customers: number
  outcome: 'refused' | 'timeout'
  /** The results have the partitions of a full retention period. */
  isOld: boolean
  /** Evaluation is so far behind that the results count as delayed. */
  isBehind?: boolean
}

/** It needs a server of its own, because statements are counted for the whole server. */
async function startDatabase() {
  const directory = temporaryDirectory()
  chmodSync(directory.path, 0o755)
  const server = await startEmbeddedPostgres({
    dataDir: withPreparedDatabase(directory.path),
    programPath: process.env.PATH,
    settings: { ...countingSettings, fsync: 'off', autovacuum: 'off' },
    logger,
    runtime,
  })
  const address = server.connection
  const poolSizes = { ...defaultPoolSizes, system: 1 }
  const database = await openDatabase({ address, logger, runtime, poolSizes })
  const admin = connect(address, { ...adminSession, connectionsMax: 1 })
  return {
    database,
    admin,
    async [Symbol.asyncDispose]() {
      await Promise.all([admin.end(), database.close()])
      await server.stop().then(directory.remove)
    },
  }
}

/** Returns the work for each monitor, by step. */
export async function countOutage({ outcome, isOld, isBehind = false, ...size }: Outage) {
  await using own = await startDatabase()
  const { admin, database } = own
  const { system } = database
  const context = { ...contextOf(database), secretKeys: testKeys }
  await ensureServiceLevels(context)
  const probes = (await addOutageData(admin, size)).map(({ id }, n) => ({ id, region: `r${n}` }))
  if (isOld) await addPastWeeks(admin)
  await admin`update monitors set epoch_at = date_trunc('second', now())`
  await loadAssignments(admin)
  await admin`update assignments set assigned_at = now() - interval '1 day'`
  await admin`update probes set connected_at = now() - interval '1 day', enrolled_at = now() - interval '1 day'`
  await startCounting(admin)
  await admin`vacuum analyze`
  const firsts = await admin<{ monitor_id: string; probe_id: string; epoch_ms: number }[]>`
    select monitor_id, probe_id, epoch_ms from assignments where phase_ms = 0`

  const report = async (resultsOf: (probeId: string) => TestResult[] | Promise<TestResult[]>) => {
    for (const probe of probes) {
      const results = (await resultsOf(probe.id)).map((one) => ({ ...failedTest(one, '192.0.2.1'), outcome }))
      const controls = [passedSelfCheck(runtime.wallMs())]
      const batch = { boot_id: 'boot', health: healthy, results, overdues: [], lates: [], controls }
      const [rejected] = await ingestBatch(context, probe, batch)
      if (rejected) throw new Error(rejected.detail)
    }
  }
  const drain = async (next: (given: typeof context) => Promise<boolean>) => {
    while (await next(context));
  }
  const evaluate = async () => {
    if (isBehind)
      await admin`
        update monitor_states set judge_at = judge_at - interval '2 minutes' where judge_at <= now()`
    await drain(evaluateNext)
  }
  const firstsOf = (probeId: string) => firsts.filter(({ probe_id }) => probe_id === probeId)
  const unscheduled = (monitorId: string) => ({
    ...passedTest(monitorId, 0, runtime.wallMs()),
    slot: null,
    slot_at: null,
  })
  const steps = {
    async suspecting() {
      await report((id) =>
        firstsOf(id).map(({ monitor_id, epoch_ms }) => passedTest(monitor_id, 0, epoch_ms)),
      )
      await evaluate()
    },
    async otherLocations() {
      // As in a backlog, one monitor has been waiting for its evaluation.
      await admin`
        update monitor_states set judge_at = now() - interval '2 seconds'
        where monitor_id = ${firsts[0]?.monitor_id ?? null}`
      await report(async (probeId) => {
        const jobs = await readJobsToSend(system, probeId)
        await markJobsTaken(
          system,
          probeId,
          jobs.map(({ id }) => id),
        )
        return jobs.map(({ id, plan }) => ({ ...unscheduled(plan.monitor_id), cause: 'job', job_id: id }))
      })
      await drain(evaluateNext)
    },
    async confirming() {
      await report((id) =>
        firstsOf(id).map(({ monitor_id }) => ({ ...unscheduled(monitor_id), cause: 'retest', attempt: 2 })),
      )
      await evaluate()
    },
    async alerting() {
      await drain(reviewAlertsNext)
      await drain(stepsOf(context, notificationQueue(context)))
      await drain(reviewAlertsNext)
      await drain(reviewDiagnoses)
    },
  }
  const flushed = async (before?: Work) => {
    for (const sql of [system, database.sender, admin]) await sql`select pg_stat_force_next_flush()`
    return await readWork(admin, before)
  }
  const work: Record<string, Work> = {}
  for (const [name, step] of Object.entries(steps)) {
    // However slow this machine is, no probe is lost and no timer of an evaluation runs out.
    await admin`update probes set last_seen_at = now() + interval '1 hour'`
    await admin`update monitor_states set judge_at = now() + interval '30 seconds' where judge_at is not null`
    const before = await flushed()
    await step()
    work[name] = forEachOf(size.monitors, await flushed(before))
  }
  const alerted = await admin`select from pages where kind = 'down' and state = 'accepted'`
  return { work: work as Record<keyof typeof steps, Work>, alerted: alerted.length }
}

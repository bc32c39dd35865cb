/** Assigns monitors to probes (core/fleet/succession.ts), in batches. */

import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { succession, type TrackRecords } from '../../core/fleet/succession.ts'
import { evaluationDelayS } from '../../core/monitors/time-to-alert/detection-bound.ts'
import { announce, announceAll } from '../../store/db/announce.ts'
import { preferIndexes } from '../../store/db/batch.ts'
import type { Sql } from '../../store/db/connection.ts'
import { insertJobs, type NewJob } from '../../store/evaluation/evaluation.ts'
import { readEvaluationLagS } from '../../store/evaluation/evaluation-queue.ts'
import {
  type AssignmentChange,
  claimMonitorsToAssign,
  type DueMonitor,
  endAssignments,
  insertAssignments,
  monitorsToAssign,
  readCandidates,
  readCurrentAssignments,
  reassignFromOfflineProbes,
  reassignShort,
  setAssigned,
  withdrawEnded,
} from '../../store/fleet/assignments.ts'
import { findIdleRelays } from '../../store/fleet/idle-relays.ts'
import { findBusyProbes } from '../../store/fleet/probe-link.ts'
import { reassignOutdated } from '../../store/fleet/reviews.ts'
import { readTrackRecords } from '../../store/fleet/track-records.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { requestTests } from '../monitors/request-tests.ts'
import type { Queue } from '../queues/queue.ts'
import { reviewImpairments } from './health.ts'
import { readTrialRoom } from './trial-room.ts'

/** Large enough to amortize the commit, and small enough that locks are held only briefly. */
const monitorsAtOnce = 500
/** More do not fit into a database notification. */
const spotsMax = 1000

export const assignmentQueue = (): Queue<DueMonitor> => ({
  rows: monitorsToAssign,
  title: 'Assignment',
  share: 1000,
  lanes: () => 2,
  urgent: { channel: 'assign', worker: 'assignment' },
  claim: (sql, selection) => claimMonitorsToAssign(sql, selection, monitorsAtOnce),
  keyOf: ({ plan }) => plan.monitor_id,
  handle: assign,
})

async function assign(tx: Transaction, monitors: readonly DueMonitor[]): Promise<void> {
  const { sql, runtime, logger } = tx
  const { probes, ...marks } = await readCandidates(sql)
  const status = await readCurrentAssignments(sql, monitors)
  // An outage fills the tables of results and jobs, which a plan from a quiet time would scan for each row.
  await preferIndexes(sql)
  const recordsOf = await readTrackRecords(
    sql,
    monitors.filter(({ idle }) => !idle),
    ({ plan }) => status.has(plan.monitor_id),
  )
  const planOf = (monitor: DueMonitor) => {
    const { customer_id, generation, plan } = monitor
    const { monitor_id } = plan
    const records = recordsOf(monitor)
    const next = succession(monitor, status.get(monitor_id) ?? [], probes, records)
    return { customer_id, monitor_id, generation, joined: joinedIn(records), ...next }
  }
  const plans = new Map(monitors.map((monitor) => [monitor, planOf(monitor)]))
  // Counting the load of accounts takes long, so it waits until a trial is wanted.
  const trying = monitors.filter((monitor) => plans.get(monitor)?.askedIds.length)
  for (const [monitor, takeRoom] of await readTrialRoom(tx, trying))
    plans.set(monitor, planOf({ ...monitor, takeRoom }))
  const planned = [...plans.values()]
  const given = planned.flatMap(({ customer_id, given }) =>
    given.map((assignment) => ({ ...assignment, customer_id, id: uuidv7(runtime) })),
  )
  const ended = planned.flatMap(({ customer_id, ended }) => ended.map((end) => ({ ...end, customer_id })))
  const jobs = planned.flatMap(({ customer_id, monitor_id, given, testsAtOnce, askedIds }) =>
    [...(testsAtOnce ? given.map(({ probe_id }) => probe_id) : []), ...askedIds].map((probe_id) => ({
      id: uuidv7(runtime),
      customer_id,
      monitor_id,
      probe_id,
    })),
  )
  const hopeful = await withoutHopeless(sql, jobs)
  const requested = await insertJobs(sql, hopeful, 'test_now', jobStartMsMax)
  const onTrial = [...new Set(planned.flatMap(({ askedIds }) => askedIds))].map((probe_id) => ({ probe_id }))
  await announceAll(sql, 'probe', onTrial)
  await announceAssignments(sql, [
    ...(await insertAssignments(sql, given)),
    ...(await endAssignments(sql, ended)),
  ])
  // A trial test that found its probe busy or its budget used up is requested again later.
  const asked = new Set(requested.map(({ monitor_id }) => monitor_id))
  const againMs = (monitors[0]?.now_ms ?? 0) + jobStartMsMax
  const isPutOff = ({ askedIds, monitor_id }: (typeof planned)[number]) =>
    askedIds.length > 0 && !asked.has(monitor_id)
  await setAssigned(
    sql,
    planned.map((one) => (isPutOff(one) ? { ...one, review_ms: againMs } : one)),
    marks,
  )

  const changed = planned.filter(({ given, ended }) => given.length + ended.length > 0)
  for (const { monitor_id, generation, given, ended } of changed) {
    const given_to = given.map(({ probe_id }) => probe_id)
    const taken_from = ended.map(({ probe_id }) => probe_id).filter((id) => !given_to.includes(id))
    logger.info({ monitor: monitor_id, generation, given_to, taken_from }, 'assigned')
  }
  await announceAll(
    sql,
    'live',
    changed.map(({ customer_id, monitor_id }) => ({ kind: 'monitor', customer_id, id: monitor_id })),
  )
}

const joinedIn = (records: TrackRecords): Record<string, number> | null =>
  records === undefined
    ? null
    : Object.fromEntries([...records].flatMap(([id, { joined_ms }]) => (joined_ms ? [[id, joined_ms]] : [])))

/**
 * Leaves out first tests that would expire unsent. Those monitors begin with their first scheduled test. A
 * customer that has none waiting still gets them, because customers take turns.
 */
async function withoutHopeless(sql: Sql, jobs: NewJob[]): Promise<NewJob[]> {
  if (jobs.length === 0) return jobs
  const distinct = (name: 'probe_id' | 'customer_id') => [...new Set(jobs.map((job) => job[name]))]
  const busy = await findBusyProbes(sql, distinct('probe_id'), distinct('customer_id'))
  return jobs.filter(({ probe_id, customer_id }) => !busy.get(probe_id)?.has(customer_id))
}

async function announceAssignments(sql: Sql, changed: readonly AssignmentChange[]): Promise<void> {
  for (const [probe_id, its] of Map.groupBy(changed, ({ probe_id }) => probe_id))
    await announce(sql, 'probe', {
      probe_id,
      orders: its.length > spotsMax ? 'all' : its.map(({ spot }) => spot),
    })
}

/** Marks monitors for reassignment if they lack locations, have a faulty one, or their facts have changed. */
export async function reviewAssignments({ database: { system }, runtime }: DatabaseContext): Promise<void> {
  await reviewImpairments(system)
  // Hundreds of routine reviews must not slow the confirmation of a mass outage.
  const isEvaluationBehind = evaluationDelayS(await readEvaluationLagS(system)) > 0
  const waiting =
    (await reassignShort(system)) +
    (await reassignFromOfflineProbes(system)) +
    (isEvaluationBehind ? 0 : await reassignOutdated(system))
  if (waiting > 0) await announce(system, 'assign')
  await system.begin(async (sql) => announceAssignments(sql, await withdrawEnded(sql)))
  const tries = await findIdleRelays(system)
  if (tries.length > 0) await system.begin((sql) => requestTests({ sql, runtime }, 'test_now', tries))
}

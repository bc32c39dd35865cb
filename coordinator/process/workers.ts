/** A coordinator's background work: the heartbeat, the workers for due work, and periodic reviews. */

import { repeat, type Stop } from '../background.ts'
import { continueCustomerAction } from '../flow/access/customer-actions.ts'
import { startEngine } from '../flow/alerting/engine-worker.ts'
import { reportUnreached } from '../flow/alerting/unreached.ts'
import type { DatabaseContext } from '../flow/context.ts'
import { reviewListedProbes } from '../flow/domains/listed-probes.ts'
import { orderDomainChecks } from '../flow/domains/order-checks.ts'
import { assignNext, reviewAssignments } from '../flow/fleet/assign.ts'
import { reportFaults } from '../flow/fleet/faults.ts'
import { reviewFleet } from '../flow/fleet/fleet.ts'
import { alertOfRejectedProbes } from '../flow/fleet/rejected-probes.ts'
import type { HeavyWork } from '../flow/heavy-work.ts'
import { rollUpNext, rotateWeeks } from '../flow/history/history.ts'
import { evaluateNext } from '../flow/incidents/evaluate.ts'
import { reviewDiagnoses } from '../flow/incidents/review-diagnoses.ts'
import { Rounds } from '../flow/incidents/rounds.ts'
import { reviewLossNext } from '../flow/loss/review.ts'
import type { SetupFacts } from '../flow/monitors/installation.ts'
import { resumeNext } from '../flow/monitors/pause.ts'
import { orderRouteChecks } from '../flow/monitors/route-checks.ts'
import { reviewServerWindowNext } from '../flow/monitors/server-windows.ts'
import { startDispatcher } from '../flow/notifications/dispatcher.ts'
import { queueMonthlyTests } from '../flow/notifications/monthly-tests.ts'
import { evaluateNextReceipt } from '../flow/notifications/receipts.ts'
import type { ChannelContext } from '../flow/notifications/send.ts'
import { reviewSmsAllowances } from '../flow/notifications/sms-allowance.ts'
import { reviewReporterNext } from '../flow/reporters/review.ts'
import { reviewWarningsNext } from '../flow/warnings/review.ts'
import { startWorker, type Worker } from '../flow/worker.ts'
import { openEscalations } from '../store/alerting/reviews.ts'
import type { Due } from '../store/db/clock.ts'
import type { Database } from '../store/db/database.ts'
import { tidyUp } from '../store/db/housekeeping.ts'
import { shares, Turns } from '../store/db/turns.ts'
import { expediteChecksForIncidents } from '../store/domains/schedule.ts'
import { nextAssignmentDue } from '../store/fleet/assignments.ts'
import { saveHeartbeat, signOff } from '../store/fleet/probe-link.ts'
import { nextEvaluationDue } from '../store/incidents/evaluation-queue.ts'

/**
 * A coordinator without a heartbeat counts as dead after 5 s (store/notifications/claim.ts) and 10 s
 * (store/incidents/evidence.ts).
 */
const beatMs = 1_000
const reviewMs = 10_000
const monthlyTestsMs = 300_000
const tidyMs = 3_600_000

/** Records in the database that this coordinator is alive, for the other coordinators and its successor. */
export async function startHeartbeat(context: DatabaseContext): Promise<Stop> {
  const { database, coordinatorId, logger } = context
  await saveHeartbeat(database.system, coordinatorId)
  let wasUnavailable = false
  const stopBeating = repeat(context, 'heartbeat', beatMs, async () => {
    try {
      await saveHeartbeat(database.system, coordinatorId)
      if (wasUnavailable) logger.info('the database is back')
      wasUnavailable = false
    } catch (error) {
      wasUnavailable = true
      throw error
    }
  })
  return async () => {
    await stopBeating()
    await signOff(database.system, coordinatorId)
  }
}

type WorkContext = ChannelContext & { retentionDays: number | null; heavyWork: HeavyWork; setup: SetupFacts }

export type Workers = {
  /** When each worker that an alert depends on last made progress, by the monotonic clock. */
  progress(): Record<string, number>
  stop: Stop
}

export async function startWorkers(context: WorkContext): Promise<Workers> {
  const { database, runtime, logger } = context
  const start = (
    name: string,
    concurrency: number,
    runOne: (context: WorkContext) => Promise<boolean>,
    nextDue: (sql: Database['system']) => Promise<Due | null>,
  ): Worker =>
    startWorker({
      name,
      concurrency,
      runtime,
      logger,
      runOne: () => runOne(context),
      nextDue: () => nextDue(database.system),
    })
  const turns = {
    assign: new Turns(shares.assignments, runtime),
    resume: new Turns(shares.resumes, runtime),
    findings: new Turns(shares.findings, runtime),
    losses: new Turns(shares.losses, runtime),
    domains: new Turns(shares.domains, runtime),
  }
  const rounds = new Rounds()
  const workers = {
    assign: start('assign', 2, () => assignNext(context, turns.assign), nextAssignmentDue),
    judge: start('judge', 2, () => evaluateNext(context, rounds), nextEvaluationDue),
    alerts: startEngine(context),
    pages: startDispatcher(context),
    // These can wait for the next poll, and then share a transaction.
    receipts: start('receipts', 1, evaluateNextReceipt, async () => null),
    diagnoses: start('diagnoses', 1, reviewDiagnoses, async () => null),
    surveys: start('surveys', 1, orderRouteChecks, async () => null),
    pauses: start(
      'pauses',
      1,
      () => resumeNext(context, turns.resume),
      async () => null,
    ),
    findings: start(
      'findings',
      1,
      () => reviewWarningsNext(context, turns.findings),
      async () => null,
    ),
    serverWindows: start('server windows', 1, reviewServerWindowNext, async () => null),
    reporters: start('reporters', 1, reviewReporterNext, async () => null),
    losses: start(
      'losses',
      1,
      () => reviewLossNext(context, turns.losses),
      async () => null,
    ),
    domains: start(
      'domains',
      1,
      () => orderDomainChecks(context, turns.domains),
      async () => null,
    ),
    customers: start('customer actions', 1, continueCustomerAction, async () => null),
    rollups: start('rollups', 1, rollUpNext, async () => null),
  }
  const stopWorkers = () => stopAll(Object.values(workers).map((worker) => worker.stop))
  const listening = Promise.all(
    (['assign', 'judge', 'alerts', 'pages'] as const).map((channel) =>
      database.listen(channel, workers[channel].wake, workers[channel].wake),
    ),
  )
  const unlisten = await listening.catch(async (error: unknown) => {
    // Startup is retried, and then creates new workers.
    await stopWorkers()
    throw error
  })
  const stopReviews = startReviews(context)
  return {
    progress: () => ({
      assignment: workers.assign.progressMs(),
      evaluation: workers.judge.progressMs(),
      escalation: workers.alerts.progressMs(),
      notification: workers.pages.progressMs(),
    }),
    async stop() {
      await stopReviews()
      await stopAll(unlisten)
      await stopWorkers()
    },
  }
}

function startReviews(context: WorkContext): Stop {
  const { database, logger } = context
  const stops = [
    repeat(context, 'reviewing assignments', reviewMs, () => reviewAssignments(context)),
    repeat(context, 'reviewing the fleet', reviewMs, () => reviewFleet(context)),
    repeat(context, 'alerting of rejected probes', reviewMs, () => alertOfRejectedProbes(context)),
    repeat(context, 'reviewing listed probes', reviewMs, () => reviewListedProbes(context)),
    repeat(context, 'checking the domains of incidents', reviewMs, () =>
      expediteChecksForIncidents(database.system),
    ),
    repeat(context, 'involving the team', reviewMs, () => openEscalations(database.system)),
    repeat(context, 'reporting alerts that reach nobody', reviewMs, () => reportUnreached(context)),
    repeat(context, 'reporting faults of the installation', reviewMs, () => reportFaults(context)),
    repeat(context, 'queuing monthly tests', monthlyTestsMs, async () =>
      queueMonthlyTests(context, await database.nowMs()),
    ),
    repeat(context, 'counting SMS', reviewMs, () => reviewSmsAllowances(context)),
    repeat(context, 'turning the weeks of results', tidyMs, () =>
      rotateWeeks(context, context.retentionDays),
    ),
    repeat(context, 'tidying up', tidyMs, async () =>
      logger.debug({ removed: await tidyUp(database.system) }, 'tidied up'),
    ),
  ]
  return () => stopAll(stops)
}

async function stopAll(stops: readonly Stop[]): Promise<void> {
  await Promise.all(stops.map((stop) => stop()))
}

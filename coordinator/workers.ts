/** What a coordinator does by itself: the heartbeat, the workers for due work, and regular reviews. */

import { errorMessage } from '../common/errors.ts'
import { continueCustomerAction } from './flow/access/customer-actions.ts'
import { startDispatcher } from './flow/alerts/dispatcher.ts'
import { reviewAlertsNext } from './flow/alerts/engine.ts'
import { evaluateNextReceipt } from './flow/alerts/receipts.ts'
import type { ChannelContext } from './flow/alerts/send.ts'
import { reviewSmsAllowances } from './flow/alerts/sms-allowance.ts'
import { reportUnreached } from './flow/alerts/unreached.ts'
import type { DatabaseContext } from './flow/context.ts'
import { reviewListedProbes } from './flow/domains/listed-probes.ts'
import { orderDomainChecks } from './flow/domains/order-checks.ts'
import { reviewFindingsNext } from './flow/findings/review.ts'
import { assignNext, reviewAssignments } from './flow/fleet/assign.ts'
import { reviewFleet } from './flow/fleet/fleet.ts'
import { alertOfRejectedProbes } from './flow/fleet/rejected-probes.ts'
import { rollUpNext, turnWeeks } from './flow/history/history.ts'
import { judgeNext } from './flow/incidents/judge.ts'
import { resumeNext } from './flow/monitors/pause.ts'
import { surveyNext } from './flow/monitors/surveys.ts'
import { startWorker, type Worker } from './flow/worker.ts'
import { repeat, type Stop } from './repeat.ts'
import { nextReviewDue, openEscalations } from './store/alerts/reviews.ts'
import type { Due } from './store/db/clock.ts'
import type { Database } from './store/db/database.ts'
import { tidyUp } from './store/db/housekeeping.ts'
import { shares, Turns } from './store/db/turns.ts'
import { hastenChecksForIncidents } from './store/domains/schedule.ts'
import { nextAssignmentDue } from './store/fleet/assignments.ts'
import { beat, signOff } from './store/fleet/probe-link.ts'
import { nextJudgementDue } from './store/incidents/judging.ts'

/**
 * A silent coordinator counts as gone after 5 s (store/alerts/claim.ts) and 10 s
 * (store/incidents/evidence.ts).
 */
const beatMs = 1_000
const reviewMs = 10_000
const tidyMs = 3_600_000

/** Tells the other coordinators, and our successor, that we are alive. */
export async function startHeartbeat(context: DatabaseContext): Promise<Stop> {
  const { database, runtime, coordinatorId, logger } = context
  await beat(database.system, coordinatorId)
  let wasAway = false
  const stopBeating = repeat(runtime, beatMs, async () => {
    try {
      await beat(database.system, coordinatorId)
      if (wasAway) logger.info('the database is back')
      wasAway = false
    } catch (error) {
      wasAway = true
      logger.error({ err: error }, 'no heartbeat')
    }
  })
  return async () => {
    await stopBeating()
    await signOff(database.system, coordinatorId)
  }
}

type WorkContext = ChannelContext & { retentionDays: number | null }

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
    judge: new Turns(shares.judgements, runtime),
    alerts: new Turns(shares.looks, runtime),
    resume: new Turns(shares.resumes, runtime),
    findings: new Turns(shares.findings, runtime),
    domains: new Turns(shares.domains, runtime),
  }
  const workers = {
    assign: start('assign', 1, () => assignNext(context, turns.assign), nextAssignmentDue),
    judge: start('judge', 2, () => judgeNext(context, turns.judge), nextJudgementDue),
    alerts: start('escalate', 1, () => reviewAlertsNext(context, turns.alerts), nextReviewDue),
    pages: startDispatcher(context),
    // These can wait for the next poll, and then share a transaction.
    receipts: start('receipts', 1, evaluateNextReceipt, async () => null),
    surveys: start('surveys', 1, surveyNext, async () => null),
    pauses: start(
      'pauses',
      1,
      () => resumeNext(context, turns.resume),
      async () => null,
    ),
    findings: start(
      'findings',
      1,
      () => reviewFindingsNext(context, turns.findings),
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
    // The start is tried again and then has workers of its own.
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
  const { database, runtime, logger } = context
  const every = (pauseMs: number, what: string, work: () => Promise<void>): Stop =>
    repeat(runtime, pauseMs, () =>
      work().catch((error: unknown) => logger.error({ err: error }, `${what}: ${errorMessage(error)}`)),
    )
  const stops = [
    every(reviewMs, 'reviewing assignments', () => reviewAssignments(context)),
    every(reviewMs, 'reviewing the fleet', () => reviewFleet(context)),
    every(reviewMs, 'alerting of rejected probes', () => alertOfRejectedProbes(context)),
    every(reviewMs, 'reviewing listed probes', () => reviewListedProbes(context)),
    every(reviewMs, 'checking the domains of incidents', () => hastenChecksForIncidents(database.system)),
    every(reviewMs, 'involving the team', () => openEscalations(database.system)),
    every(reviewMs, 'reporting alerts that reach nobody', () => reportUnreached(context)),
    every(reviewMs, 'counting SMS', () => reviewSmsAllowances(context)),
    every(tidyMs, 'turning the weeks of results', () => turnWeeks(context, context.retentionDays)),
    every(tidyMs, 'tidying up', async () =>
      logger.debug({ removed: await tidyUp(database.system) }, 'tidied up'),
    ),
  ]
  return () => stopAll(stops)
}

async function stopAll(stops: readonly Stop[]): Promise<void> {
  await Promise.all(stops.map((stop) => stop()))
}

/** Runs the queues one batch at a time. Unlike the runner, these throw the error of an item. */

import { silentLogger } from '../../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { mailboxQueue } from '../../../coordinator/features/aggregate-reports/flow/mailbox/read-mailbox.ts'
import { reportReviewQueue } from '../../../coordinator/features/aggregate-reports/flow/review.ts'
import { customerActionQueue } from '../../../coordinator/flow/access/customer-actions.ts'
import { alertingQueue } from '../../../coordinator/flow/alerting/alerting-queue.ts'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import { domainQueue } from '../../../coordinator/flow/domains/order-checks.ts'
import { earlyTestQueue, signQueue } from '../../../coordinator/flow/early-tests/early-tests.ts'
import { evaluationQueue } from '../../../coordinator/flow/evaluation/evaluation-queue.ts'
import { assignmentQueue } from '../../../coordinator/flow/fleet/assign.ts'
import { rollupQueue, staleRollupQueue } from '../../../coordinator/flow/history/history.ts'
import { diagnosisQueue } from '../../../coordinator/flow/incidents/review-diagnoses.ts'
import { lossQueue } from '../../../coordinator/flow/loss/review.ts'
import { settingsQueue } from '../../../coordinator/flow/monitors/follow-facts.ts'
import { pauseQueue } from '../../../coordinator/flow/monitors/pause.ts'
import { routeCheckQueue } from '../../../coordinator/flow/monitors/route-checks.ts'
import { serverWindowQueue } from '../../../coordinator/flow/monitors/server-windows.ts'
import { receiptQueue } from '../../../coordinator/flow/notifications/receipts.ts'
import { Batches } from '../../../coordinator/flow/queues/batches.ts'
import type { Queue } from '../../../coordinator/flow/queues/queue.ts'
import { destinationQueue } from '../../../coordinator/flow/warnings/destinations.ts'
import { warningQueue } from '../../../coordinator/flow/warnings/monitors.ts'
import { reporterQueue } from '../../../coordinator/flow/warnings/reporters.ts'
import { withHeavyWork } from './heavy-work.ts'
import { testSettings } from './settings.ts'

export const contextOf = (database: DatabaseContext['database']): DatabaseContext => ({
  database,
  runtime: systemRuntime,
  logger: silentLogger,
  coordinatorId: uuidv7(systemRuntime),
  settings: testSettings(),
  operatorWaitMs: 0,
  publicUrl: null,
})

/** Returns a function that does the next batch, and says whether to go on. It remembers whose turn it is. */
export function stepsOf(context: DatabaseContext, queue: Queue): () => Promise<boolean> {
  const errors: unknown[] = []
  const batches = new Batches(context, queue, {
    signal: new AbortController().signal,
    onProgress() {},
    onRoom() {},
    onError: (error) => errors.push(error),
  })
  batches.noteFailing(0)
  return async () => {
    const goesOn = await batches.next()
    await batches.settled()
    if (errors.length > 0) throw errors.splice(0)[0]
    return goesOn
  }
}

/** Does the next batch of each queue. */
export const nextOf =
  <Context = unknown>(...declarations: ((context: Context & DatabaseContext) => Queue)[]) =>
  async (context: Context & DatabaseContext): Promise<boolean> => {
    let goesOn = false
    for (const declare of declarations) if (await stepsOf(context, declare(context))()) goesOn = true
    return goesOn
  }

export const assignNext = nextOf(assignmentQueue)
export const deriveNext = nextOf(settingsQueue)
export const evaluateNext = nextOf(evaluationQueue)
export const reviewAlertsNext = nextOf((context) => alertingQueue(withHeavyWork(context)))
export const evaluateNextReceipt = nextOf(receiptQueue)
export const reviewDiagnoses = nextOf(diagnosisQueue)
export const orderRouteChecks = nextOf(routeCheckQueue)
export const testEarly = nextOf(signQueue, earlyTestQueue)
export const resumeNext = nextOf(pauseQueue)
export const reviewServerWindowNext = nextOf(serverWindowQueue)
export const continueCustomerAction = nextOf(customerActionQueue)
export const reviewWarningsNext = nextOf(warningQueue)
export const reviewReporterNext = nextOf(reporterQueue)
export const reviewDestinationsNext = nextOf(destinationQueue)
export const reviewLossNext = nextOf(() => lossQueue({}))
export const orderDomainChecks = nextOf(domainQueue)
export const rollUpNext = ({ database }: Pick<DatabaseContext, 'database'>) =>
  nextOf(rollupQueue, staleRollupQueue)(contextOf(database))
export const readMailboxNext = nextOf<Parameters<typeof mailboxQueue>[0]>(mailboxQueue)
export const reviewReportsNext = nextOf<Parameters<typeof reportReviewQueue>[0]>(reportReviewQueue)

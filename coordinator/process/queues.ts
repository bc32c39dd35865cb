/** All background work that is kept in the database. CONTRIBUTING.md says how to add to it. */

import type { WorkContext } from '../features/feature.ts'
import { features } from '../features/list.ts'
import { customerActionQueue } from '../flow/access/customer-actions.ts'
import { erasureQueue } from '../flow/access/erasures.ts'
import { alertingQueue } from '../flow/alerting/alerting-queue.ts'
import { domainQueue } from '../flow/domains/order-checks.ts'
import { earlyTestQueue, signQueue } from '../flow/early-tests/early-tests.ts'
import { evaluationQueue } from '../flow/evaluation/evaluation-queue.ts'
import { assignmentQueue } from '../flow/fleet/assign.ts'
import type { HeavyWork } from '../flow/heavy-work.ts'
import { rollupQueue, staleRollupQueue } from '../flow/history/history.ts'
import { diagnosisQueue } from '../flow/incidents/review-diagnoses.ts'
import { stepRetryQueue } from '../flow/ingest/step-retry-queue.ts'
import { type LossContext, lossQueue } from '../flow/loss/review.ts'
import { settingsQueue } from '../flow/monitors/follow-facts.ts'
import { pauseQueue } from '../flow/monitors/pause.ts'
import { routeCheckQueue } from '../flow/monitors/route-checks.ts'
import { serverWindowQueue } from '../flow/monitors/server-windows.ts'
import { notificationQueue } from '../flow/notifications/dispatcher.ts'
import { receiptQueue } from '../flow/notifications/receipts.ts'
import type { Queue } from '../flow/queues/queue.ts'
import { destinationQueue } from '../flow/warnings/destinations.ts'
import { warningQueue } from '../flow/warnings/monitors.ts'
import { reporterQueue } from '../flow/warnings/reporters.ts'
import { summaryQueue } from '../flow/warnings/summaries.ts'

export type QueueContext = WorkContext &
  LossContext & {
    /** Worker processes that only the alerting engine uses. */
    alertWork: HeavyWork
  }

export const declareQueues = (context: QueueContext): Queue[] => [
  assignmentQueue(),
  evaluationQueue(context),
  alertingQueue({ ...context, heavyWork: context.alertWork }),
  notificationQueue(context),
  receiptQueue(),
  stepRetryQueue(context),
  diagnosisQueue(context),
  signQueue(context),
  earlyTestQueue(),
  routeCheckQueue(),
  settingsQueue(),
  pauseQueue(),
  serverWindowQueue(),
  customerActionQueue(),
  erasureQueue(),
  warningQueue(),
  summaryQueue(),
  reporterQueue(),
  destinationQueue(),
  lossQueue(context),
  domainQueue(),
  rollupQueue(),
  staleRollupQueue(),
  ...features.flatMap(({ queues = [] }) => queues.map((declare) => declare(context))),
]

/** All background work that is kept in the database. ARCHITECTURE.md says how to add to it. */

import { mailboxQueue } from '../features/aggregate-reports/flow/mailbox/read-mailbox.ts'
import { reportReviewQueue } from '../features/aggregate-reports/flow/review.ts'
import { importLookUpQueue, importProposalQueue, importQueue } from '../features/imports/manage/queues.ts'
import { reportMailQueue, reportScheduleQueue } from '../features/monthly-reports/flow/queues.ts'
import { registryQueue } from '../features/registrations/flow/queue.ts'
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
import type { SetupFacts } from '../flow/monitors/installation.ts'
import { pauseQueue } from '../flow/monitors/pause.ts'
import { routeCheckQueue } from '../flow/monitors/route-checks.ts'
import { serverWindowQueue } from '../flow/monitors/server-windows.ts'
import { notificationQueue } from '../flow/notifications/dispatcher.ts'
import { receiptQueue } from '../flow/notifications/receipts.ts'
import type { ChannelContext } from '../flow/notifications/send.ts'
import type { Queue } from '../flow/queues/queue.ts'
import { destinationQueue } from '../flow/warnings/destinations.ts'
import { warningQueue } from '../flow/warnings/monitors.ts'
import { reporterQueue } from '../flow/warnings/reporters.ts'
import { summaryQueue } from '../flow/warnings/summaries.ts'
import type { InstallationSettings } from '../settings/installation-settings.ts'

export type QueueContext = ChannelContext &
  LossContext & {
    settings: InstallationSettings
    setup: SetupFacts
    heavyWork: HeavyWork
    /** Worker processes that only the alerting engine uses. */
    alertWork: HeavyWork
    /** Interrupts long conversations with other servers. */
    signal: AbortSignal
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
  registryQueue(context),
  rollupQueue(),
  staleRollupQueue(),
  importLookUpQueue(),
  importProposalQueue(),
  importQueue(context),
  reportScheduleQueue(),
  reportMailQueue(context),
  mailboxQueue(context),
  reportReviewQueue(context),
]

/**
 * DMARC and TLS reports, from a mailbox or an upload:
 *
 *   flow/mailbox ─► flow/read ─► flow/take.ts ─► flow/review.ts ─► core/warnings, api/domains.ts
 *
 * A new dialect goes into flow/read. Senders and trends are in core. core/warnings/kinds.ts has the warnings.
 */
import type { Feature } from '../feature.ts'
import { registerReportDomains } from './api/domains.ts'
import { registerReportMailbox } from './api/mailbox.ts'
import { registerReportRecords } from './api/records.ts'
import { registerReportUpload } from './api/upload.ts'
import { mailboxQueue } from './flow/mailbox/read-mailbox.ts'
import { reportReviewQueue } from './flow/review.ts'
import { expiredReports } from './store/expiry.ts'

export const aggregateReports: Feature = {
  routes: [registerReportRecords, registerReportMailbox],
  heavyRoutes: [registerReportUpload, registerReportDomains],
  queues: [mailboxQueue, reportReviewQueue],
  expiredRows: expiredReports,
}

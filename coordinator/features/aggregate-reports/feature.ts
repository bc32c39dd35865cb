/**
 * DMARC and TLS reports, from a mailbox or an upload:
 *
 *   flow/mailbox ─► flow/read ─► flow/take.ts ─► flow/review.ts ─► core/warnings, api/domains.ts
 *
 * A new dialect goes into flow/read. Senders and trends are in core. The warnings are declared in
 * ./core/warnings/kinds.ts, and the readiness item in ./core/readiness.ts.
 *
 * Outside this folder, coordinator/settings/stored.ts keeps the mailbox's login. The results are also shown
 * by store/operations/search.ts, store/domains/domain-summaries.ts and the monthly report. bin/dmarc
 * summarizes files without a coordinator.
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

/** The warnings that DMARC and TLS reports give. */
import { reportMailboxFailing } from './report-mailbox.ts'
import { reportsStopped } from './reports-stopped.ts'
import { senderFailing } from './sender-failing.ts'
import { tlsFailing } from './tls-failing.ts'

export const reportWarnings = {
  monitor: { sender_failing: senderFailing, tls_failing: tlsFailing, reports_stopped: reportsStopped },
  installation: { report_mailbox: reportMailboxFailing },
}

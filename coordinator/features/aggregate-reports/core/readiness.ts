import type { ReadinessFacts } from '../../../core/operations/readiness/facts.ts'
import { itemOfFault } from '../../../core/operations/readiness/installation.ts'
import type { ReadinessItem } from '../../../core/operations/readiness/item.ts'
import { reportMailboxFailing } from './warnings/report-mailbox.ts'

export function reportMailbox(facts: ReadinessFacts): ReadinessItem | null {
  const mailbox = facts.report_mailbox
  const state = mailbox?.problem
    ? `It is tried again after a failure: ${mailbox.problem}`
    : 'Reports are read from it.'
  return itemOfFault(reportMailboxFailing, facts, {
    id: 'report_mailbox',
    consequence: 'No warnings come from DMARC and TLS reports. Alerts still work.',
    whenFine: mailbox && state,
  })
}

/** The mailbox for DMARC and TLS reports. Without one the list has no such item. */

import { reportMailboxFailing } from '../warnings/kinds/installation/report-mailbox.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function reportMailbox(facts: ReadinessFacts): ReadinessItem | null {
  if (!facts.report_mailbox) return null
  const title = 'Report mailbox'
  const [fault] = reportMailboxFailing.observe(facts)
  const { problem } = facts.report_mailbox
  const finding = problem ? `It is tried again after a failure: ${problem}` : 'Reports are read from it.'
  if (fault === undefined) return item('report_mailbox', title, 'ok', finding)
  return item('report_mailbox', title, 'warning', fault.facts.text, {
    consequence: 'No warnings come from DMARC and TLS reports. Alerts still work.',
    steps: [step(reportMailboxFailing.advice)],
  })
}

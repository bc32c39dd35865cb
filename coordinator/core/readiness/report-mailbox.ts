/** The mailbox for DMARC and TLS reports. Without one the list has no such item. */
import { calendarDay, dayMs, minuteMs } from '../../../common/durations.ts'
import { faultAdvice } from '../operations/fault-kinds.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

/** Reports can wait, so a provider's bad half hour need not concern anybody. */
const failingMsMax = 30 * minuteMs
const silentMsMax = 4 * dayMs

type Facts = Pick<ReadinessFacts, 'report_mailbox' | 'now_ms'>

export function mailboxFault({ report_mailbox: mailbox, now_ms }: Facts): string | null {
  if (!mailbox) return null
  if (now_ms - (mailbox.failing_since ?? now_ms) >= failingMsMax)
    return `It cannot be read: ${mailbox.problem}`
  const { is_shared, read_at, last_report_at } = mailbox
  // A single customer gets a warning instead, which allows for the pauses of a quiet domain.
  if (!is_shared || read_at === null || last_report_at === null) return null
  return read_at - last_report_at < silentMsMax
    ? null
    : `No report has arrived since ${calendarDay(last_report_at)}.`
}

export function reportMailbox(facts: Facts): ReadinessItem | null {
  if (!facts.report_mailbox) return null
  const title = 'Report mailbox'
  const fault = mailboxFault(facts)
  const { problem } = facts.report_mailbox
  const finding = problem ? `It is tried again after a failure: ${problem}` : 'Reports are read from it.'
  if (fault === null) return item('report_mailbox', title, 'ok', finding)
  return item('report_mailbox', title, 'warning', fault, {
    consequence: 'No warnings come from DMARC and TLS reports. Alerts still work.',
    steps: [step(faultAdvice.report_mailbox)],
  })
}

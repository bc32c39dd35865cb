/** The mailbox for DMARC and TLS reports cannot be read, or gets none. */
import { calendarDay, dayMs, minuteMs } from '../../../../../common/durations.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

/** Reports can wait, so a provider's bad half hour need not concern anybody. */
const failingMsMax = 30 * minuteMs
const silentMsMax = 4 * dayMs

function problemOf({ report_mailbox: mailbox, now_ms }: InstallationEvidence): string | null {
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

export const reportMailboxFailing = fault<InstallationEvidence>({
  title: 'DMARC report mailbox',
  advice: 'Check its login in the settings, its quota, and that it receives mail.',
  find(evidence) {
    const text = problemOf(evidence)
    return text === null ? [] : [{ name: 'Report mailbox', text }]
  },
})

/** The mailbox for DMARC and TLS reports cannot be read, or gets none. */

import { calendarDay, dayMs, minuteMs } from '../../../../../common/durations.ts'
import type { Brief } from '../../../../core/notifications/brief.ts'
import type { InstallationEvidence } from '../../../../core/warnings/evidence.ts'
import { fault } from '../../../../core/warnings/fault.ts'

/** Reports can wait, so a provider's bad half hour need not concern anybody. */
export const failingMsMax = 30 * minuteMs
export const silentMsMax = 4 * dayMs

function problemOf({
  report_mailbox: mailbox,
  now_ms,
}: InstallationEvidence): { text: string; brief: Brief } | null {
  if (!mailbox) return null
  if (now_ms - (mailbox.failing_since ?? now_ms) >= failingMsMax)
    return {
      text: `It cannot be read: ${mailbox.problem}`,
      brief: { forms: ['It cannot be read'], quote: mailbox.problem },
    }
  const { is_shared, read_at, last_report_at } = mailbox
  // A single customer gets a warning instead, which allows for the pauses of a quiet domain.
  if (!is_shared || read_at === null || last_report_at === null) return null
  if (read_at - last_report_at < silentMsMax) return null
  const silence = `No report has arrived since ${calendarDay(last_report_at)}`
  return { text: `${silence}.`, brief: { forms: [silence] } }
}

export const reportMailboxFailing = fault<InstallationEvidence>({
  title: 'DMARC mailbox',
  advice: 'Check its login in the settings, its quota, and that it receives mail.',
  find(evidence) {
    const problem = problemOf(evidence)
    return problem === null ? [] : [{ name: 'Mailbox for DMARC reports', ...problem }]
  },
})

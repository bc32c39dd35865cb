/** DMARC reports show that a sender which used to pass now fails. */

import { dateText } from '../../../../core/text/dates.ts'
import { amount, several } from '../../../../core/text/numbers.ts'
import type { Kind } from '../../../../core/warnings/kind.ts'
import { adviceFor } from '../advice.ts'
import type { FailingSender } from '../trends.ts'

import { evidenceOf, ifRecent, type Of } from './evidence.ts'

export const senderFailing: Kind<Of<FailingSender>> = {
  title: 'Sender fails DMARC',
  observe: ({ reports = [], now_ms }) =>
    reports.flatMap(({ domain, trends }) =>
      trends.failing.flatMap((one) => ifRecent(`${domain} ${one.sender}`, { ...one, domain }, now_ms)),
    ),
  isOver: ({ domain, sender }, evidence) =>
    evidenceOf(domain, evidence)?.trends.passing.includes(sender) ?? true,
  brief: ({ sender, failed, total }) => ({
    forms: [`mail from ${sender} now fails DMARC`, 'a sender now fails DMARC'],
    notes: [`${amount(failed)} of ${several(total, 'message')} failed`],
  }),
  describe({ domain, sender, since, failed, total, cause }) {
    const { detail, fix } = adviceFor(cause, domain)
    return (
      `Mail from ${sender} used to pass DMARC for ${domain}, but has failed since ${dateText(since)} ` +
      `(${amount(failed)} of ${several(total, 'message')}). ${detail} ${fix}`
    )
  },
  spansMonitors: true,
}

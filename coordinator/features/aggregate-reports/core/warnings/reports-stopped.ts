/** The usual DMARC or TLS reports about a domain no longer arrive. */
import { calendarDay, dayMs, hourMs } from '../../../../../common/durations.ts'
import type { Kind } from '../../../../core/warnings/kind.ts'
import type { Rhythm } from '../trends.ts'

import { evidenceOf, type Of } from './evidence.ts'

const stoppedMsMax = 30 * dayMs

const isWatched = ({ overdue_ms }: Rhythm, nowMs: number): boolean => nowMs < overdue_ms + stoppedMsMax

const recordOf = ({ kind, domain }: Of<Rhythm>): string =>
  kind === 'dmarc' ? `_dmarc.${domain}, its consent record` : `_smtp._tls.${domain}`

export const reportsStopped: Kind<Of<Rhythm>> = {
  title: 'Reports have stopped',
  observe: ({ reports = [], now_ms }) =>
    reports.flatMap(({ domain, trends, listened_ms }) =>
      trends.rhythms
        .filter((rhythm) => (listened_ms ?? 0) >= rhythm.overdue_ms && isWatched(rhythm, now_ms))
        .map((rhythm) => ({
          key: `${domain} ${rhythm.kind}`,
          urgency: 'normal',
          since_ms: rhythm.last_ms,
          facts: { ...rhythm, domain },
        })),
    ),
  isOver({ domain, kind, last_ms }, evidence) {
    const { trends, has_mailbox } = evidenceOf(domain, evidence) ?? {}
    if (trends === undefined || !has_mailbox) return true
    return trends.rhythms.some((rhythm) => rhythm.kind === kind && rhythm.last_ms > last_ms)
  },
  brief: ({ kind, last_ms }) => ({
    forms: [`no ${kind.toUpperCase()} report since ${calendarDay(last_ms)}`],
    notes: ['Check the rua address and the DMARC mailbox'],
  }),
  describe: (facts) =>
    `No ${facts.kind.toUpperCase()} report for ${facts.domain} has arrived from its usual reporting ` +
    `organizations since ${calendarDay(facts.last_ms)}. Check the rua address at ${recordOf(facts)}, and ` +
    'that the DMARC mailbox still receives mail.',
  // The mailbox may be read a little after the deadline, or much later.
  changesAt: ({ reports = [], now_ms }) =>
    reports
      .flatMap(({ trends, has_mailbox }) => (has_mailbox ? trends.rhythms : []))
      .filter((rhythm) => isWatched(rhythm, now_ms))
      .map(({ overdue_ms }) => Math.max(overdue_ms, now_ms) + hourMs),
  spansMonitors: true,
}

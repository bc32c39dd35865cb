/** What DMARC and TLS reports show. Anybody can send one, so only established reporters count here. */
import { calendarDay, dayMs, hourMs } from '../../../../common/durations.ts'
import { adviceFor, tlsAdviceFor } from '../../aggregate-reports/advice.ts'
import type { FailingSender, FailingTls, Rhythm } from '../../aggregate-reports/trends.ts'
import { dateText } from '../../text/dates.ts'
import { amount, several } from '../../text/numbers.ts'
import type { Condition, Kind, WarningEvidence } from '../kind.ts'

type Of<Trend> = Trend & { domain: string }

/** Old reports, such as those of a mailbox that is read for the first time, open no warning. */
const recentMs = 7 * dayMs
const stoppedMsMax = 30 * dayMs

const evidenceOf = (domain: string, { reports = [] }: WarningEvidence) =>
  reports.find((one) => one.domain === domain)

function ifRecent<Facts extends { since: string; last_on: string }>(
  key: string,
  facts: Facts,
  nowMs: number,
): Condition<Facts>[] {
  const isRecent = nowMs - Date.parse(facts.last_on) < recentMs
  return isRecent ? [{ key, urgency: 'normal', since_ms: Date.parse(facts.since), facts }] : []
}

const senderFailing: Kind<Of<FailingSender>> = {
  observe: ({ reports = [], now_ms }) =>
    reports.flatMap(({ domain, trends }) =>
      trends.failing.flatMap((one) => ifRecent(`${domain} ${one.sender}`, { ...one, domain }, now_ms)),
    ),
  isOver: ({ domain, sender }, evidence) =>
    evidenceOf(domain, evidence)?.trends.passing.includes(sender) ?? true,
  describe({ domain, sender, since, failed, total, cause }) {
    const { detail, fix } = adviceFor(cause, domain)
    return (
      `Mail from ${sender} used to pass DMARC for ${domain}, but has failed since ${dateText(since)} ` +
      `(${amount(failed)} of ${several(total, 'message')}). ${detail} ${fix}`
    )
  },
  spansMonitors: true,
}

const tlsFailing: Kind<Of<FailingTls>> = {
  observe: ({ reports = [], now_ms }) =>
    reports.flatMap(({ domain, trends: { tls } }) =>
      tls ? ifRecent(domain, { ...tls, domain }, now_ms) : [],
    ),
  isOver: ({ domain }, evidence) => !evidenceOf(domain, evidence)?.trends.tls,
  describe(facts) {
    const { domain, since, failed, total, reason } = facts
    const { detail, fix } = tlsAdviceFor(facts, domain)
    return (
      `Senders have reported TLS failures for ${domain} since ${dateText(since)} ` +
      `(${amount(failed)} of ${several(total, 'session')}). ${reason === '' ? '' : `${detail} `}${fix}`
    )
  },
  spansMonitors: true,
}

const isWatched = ({ overdue_ms }: Rhythm, nowMs: number): boolean => nowMs < overdue_ms + stoppedMsMax

const recordOf = ({ kind, domain }: Of<Rhythm>): string =>
  kind === 'dmarc' ? `_dmarc.${domain}, its consent record` : `_smtp._tls.${domain}`

const reportsStopped: Kind<Of<Rhythm>> = {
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
  describe: (facts) =>
    `No ${facts.kind.toUpperCase()} report for ${facts.domain} has arrived from its usual reporters since ` +
    `${calendarDay(facts.last_ms)}. Check the rua address at ${recordOf(facts)}, and that the ` +
    'report mailbox still receives mail.',
  // The mailbox may be read a little after the deadline, or much later.
  changesAt: ({ reports = [], now_ms }) =>
    reports
      .flatMap(({ trends, has_mailbox }) => (has_mailbox ? trends.rhythms : []))
      .filter((rhythm) => isWatched(rhythm, now_ms))
      .map(({ overdue_ms }) => Math.max(overdue_ms, now_ms) + hourMs),
  spansMonitors: true,
}

export const aggregateReportKinds = {
  sender_failing: senderFailing,
  tls_failing: tlsFailing,
  reports_stopped: reportsStopped,
}

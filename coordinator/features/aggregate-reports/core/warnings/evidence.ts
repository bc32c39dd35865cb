/**
 * Shared by the kinds that DMARC and TLS reports show. Anybody can send one, so only established reporting
 * organizations count here.
 */

import { dayMs } from '../../../../../common/durations.ts'
import type { MonitorEvidence } from '../../../../core/warnings/evidence.ts'
import type { Condition } from '../../../../core/warnings/kind.ts'
import type { Trends } from '../trends.ts'

/** `listened_ms`: reports that arrived until then are in `trends`. Null if that is not known. */
export type AggregateReportEvidence = {
  domain: string
  trends: Trends
  has_mailbox: boolean
  listened_ms: number | null
}

declare module '../../../../core/warnings/evidence.ts' {
  interface MonitorEvidence {
    /** The DMARC and TLS reports about its domain and the parents of that domain. */
    reports?: readonly AggregateReportEvidence[]
  }
  interface InstallationEvidence {
    /** `is_shared`: the installation has several customers. */
    report_mailbox?:
      | ({ problem: string | null; is_shared: boolean } & Record<
          'failing_since' | 'read_at' | 'last_report_at',
          number | null
        >)
      | undefined
  }
}

export type Of<Trend> = Trend & { domain: string }

/** Old reports, such as those of a mailbox that is read for the first time, open no warning. */
const recentMs = 7 * dayMs

export const evidenceOf = (domain: string, { reports = [] }: MonitorEvidence) =>
  reports.find((one) => one.domain === domain)

export function ifRecent<Facts extends { since: string; last_on: string }>(
  key: string,
  facts: Facts,
  nowMs: number,
): Condition<Facts>[] {
  const isRecent = nowMs - Date.parse(facts.last_on) < recentMs
  return isRecent ? [{ key, urgency: 'normal', since_ms: Date.parse(facts.since), facts }] : []
}

/**
 * Shared by the kinds that DMARC and TLS reports show. Anybody can send one, so only established reporting
 * organizations count here.
 */
import { dayMs } from '../../../../../common/durations.ts'
import type { MonitorEvidence } from '../../../../core/warnings/evidence.ts'
import type { Condition } from '../../../../core/warnings/kind.ts'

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

/**
 * An upgrade, an import or one edit can open thousands of warnings. So a warning of a summarized kind waits
 * until no more follow for its destination, and all that have gathered by then are one message.
 */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { mentionsIn, textsIn } from '../access/mentions.ts'
import type { WarningAlert } from '../notifications/alert.ts'
import { fullNameOf } from '../notifications/summary.ts'
import { kindOf, type WarningKind, warningKinds } from './kinds.ts'

/** The maximum keeps one customer's stream of warnings from holding back another's to the team. */
const severeWait = { quietMs: minuteMs, maxMs: 5 * minuteMs }
const usualWait = { quietMs: 5 * minuteMs, maxMs: hourMs }

export const gatherMsMin = severeWait.quietMs

/** Each has a row in the notification log, and one statement changes all of them. */
export const summarizedMax = 10_000
export const namedMax = 20

/** Of a policy's warnings of one kind that open this close together, only one escalates. */
export const escalatesOnceMs = 15 * minuteMs

/** When the warnings that wait for one destination were gathered. */
export type Waiting = { oldest_ms: number; oldest_severe_ms: number | null; newest_ms: number }

export function summaryDueMs({ oldest_ms, oldest_severe_ms, newest_ms }: Waiting): number {
  const usualMs = Math.min(newest_ms + usualWait.quietMs, oldest_ms + usualWait.maxMs)
  if (oldest_severe_ms === null) return usualMs
  return Math.min(usualMs, newest_ms + severeWait.quietMs, oldest_severe_ms + severeWait.maxMs)
}

export type MonitorWarningAlert = WarningAlert & { monitor_id: string }

/** A summary is the message about its first warning, so a program that knows no summaries can read it. */
export function summaryOf(
  first: MonitorWarningAlert,
  others: readonly MonitorWarningAlert[],
  count: number,
): WarningAlert {
  if (count === 1) return first
  const warnings = [first, ...others].map((alert) => ({
    id: alert.finding_id,
    kind: alert.finding_kind,
    monitor_id: alert.monitor_id,
    name: fullNameOf(alert),
  }))
  const summary = { ...first, summary: { count, warnings } }
  // Only the team's messages name their customers.
  const parties = [first, ...others].flatMap((alert) => {
    const { customer, monitor_name, domain, text, brief, source } = alert
    const names = [customer?.name, monitor_name, fullNameOf(alert), domain]
    return customer ? { of: [customer.id], words: [...names, ...textsIn([text, brief, source])] } : []
  })
  return parties.length === 0 ? summary : { ...summary, mentions: mentionsIn(summary, parties) }
}

/** It keeps the first warning's id, by which a program finds the opening. */
export const endOfSummary = ({ source: _, ...opening }: WarningAlert): WarningAlert => ({
  ...opening,
  type: 'warning_cleared',
  text: 'All of these warnings have closed. The dashboard says for each whether it was fixed',
  brief: { forms: ['all these warnings have closed'], notes: ['The dashboard says which were fixed'] },
})

/** What follows the first monitor's name. */
export const andMore = ({ summary }: WarningAlert): string =>
  summary ? ` and ${summary.count - 1} more` : ''

/** The monitors by kind of warning, or null if the message is no summary. */
export function summaryList({ summary }: WarningAlert): string | null {
  if (summary === undefined) return null
  const listOf = (kind: WarningKind) => {
    const names = summary.warnings.flatMap((one) => (one.kind === kind ? one.name : []))
    return names.length === 0 ? [] : `${names.join(', ')} (${kindOf(kind).title})`
  }
  const unnamed = summary.count - summary.warnings.length
  return warningKinds.flatMap(listOf).join('; ') + (unnamed > 0 ? `; ${unnamed} more in the dashboard` : '')
}

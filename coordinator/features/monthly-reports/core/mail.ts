/** When a monthly report is queued, and its state after an attempt to send it. */
import { dayMs, minuteMs } from '../../../../common/durations.ts'
import { addMonths, monthAt } from '../../../core/time/days.ts'
import { instantOf } from '../../../core/time/local-time.ts'

/** `unknown`: the mail server may have accepted it. It is not sent again. */
export const mailStates = ['pending', 'sent', 'unknown', 'failed'] as const
export type MailState = (typeof mailStates)[number]

export const retryMs = 30 * minuteMs
const triedForMs = 7 * dayMs
/** Late enough for the month's last results, and the ends of its last outages, to have arrived. */
const mailedAtMinute = 6 * 60

/** When the report on this month is sent: early on the first day of the next. */
export const mailDueMs = (month: string, timeZone: string): number =>
  instantOf(timeZone, Date.parse(`${addMonths(month, 1)}-01`), mailedAtMinute)

/** `dueMs`: the `due_ms` of the previous call, or null. `month`: the report to queue now, if any. */
export function nextMail(
  dueMs: number | null,
  timeZone: string,
  nowMs: number,
): { month: string | null; due_ms: number } {
  // Three days before the due time is in the report's month in every time zone, even if the zone has changed.
  const month = dueMs === null ? monthAt(timeZone, nowMs) : monthAt('UTC', dueMs - 3 * dayMs)
  const due_ms = mailDueMs(month, timeZone)
  return due_ms > nowMs
    ? { month: null, due_ms }
    : { month, due_ms: mailDueMs(addMonths(month, 1), timeZone) }
}

type Outcome = 'accepted' | 'unavailable' | 'unknown' | 'refused' | 'gone'

export function stateAfter(outcome: Outcome, waitedMs: number): MailState {
  if (outcome === 'accepted') return 'sent'
  if (outcome === 'unknown') return 'unknown'
  return outcome === 'unavailable' && waitedMs < triedForMs ? 'pending' : 'failed'
}

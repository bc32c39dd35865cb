import { addMonths, daysOfMonth, monthAt } from '../../core/time/days.ts'
import { periodText } from '../../features/monthly-reports/core/text.ts'

export const monthOf = (timeMs: number): string =>
  monthAt(Intl.DateTimeFormat().resolvedOptions().timeZone, timeMs)

/** The last whole month or, for what began during this month, this one so far. */
export function lastReportMonth(sinceMs: number, nowMs: number): string {
  const thisMonth = monthOf(nowMs)
  return monthOf(sinceMs) >= thisMonth ? thisMonth : addMonths(thisMonth, -1)
}

export const monthText = (month: string, nowMs: number): string =>
  periodText(daysOfMonth(month)) + (month === monthOf(nowMs) ? ' so far' : '')

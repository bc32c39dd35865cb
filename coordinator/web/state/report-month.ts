import { addMonths, daysOfMonth, monthAt } from '../../core/time/days.ts'
import { periodText } from '../../features/monthly-reports/core/text.ts'

/** The last whole month or, for what began during this month, this one so far. */
export function lastReportMonth(sinceMs: number, nowMs: number, timeZone: string): string {
  const thisMonth = monthAt(timeZone, nowMs)
  return monthAt(timeZone, sinceMs) >= thisMonth ? thisMonth : addMonths(thisMonth, -1)
}

export const monthText = (month: string, nowMs: number, timeZone: string): string =>
  periodText(daysOfMonth(month)) + (month === monthAt(timeZone, nowMs) ? ' so far' : '')

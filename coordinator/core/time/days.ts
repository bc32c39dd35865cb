/** Ranges of days in the customer's calendar. A day is written like `2026-11-30`. */
import { dayMs, isoTime } from '../../../common/durations.ts'
import { instantOf, localDayMs } from './local-time.ts'
import type { Span } from './spans.ts'

export type Days = { first_day: string; last_day: string }

export const dateAt = (timeZone: string, atMs: number): string =>
  isoTime(localDayMs(timeZone, atMs)).slice(0, 10)

export const monthAt = (timeZone: string, atMs: number): string => dateAt(timeZone, atMs).slice(0, 7)

export function addMonths(month: string, count: number): string {
  const date = new Date(`${month}-01`)
  return isoTime(date.setUTCMonth(date.getUTCMonth() + count)).slice(0, 7)
}

export const daysOfMonth = (month: string): Days => ({
  first_day: `${month}-01`,
  last_day: dateAt('UTC', Date.parse(`${addMonths(month, 1)}-01`) - dayMs),
})

/** Null if the days are not exactly one calendar month. */
export function monthOf({ first_day, last_day }: Days): string | null {
  const month = first_day.slice(0, 7)
  const whole = daysOfMonth(month)
  return whole.first_day === first_day && whole.last_day === last_day ? month : null
}

export const countDays = ({ first_day, last_day }: Days): number =>
  (Date.parse(last_day) - Date.parse(first_day)) / dayMs + 1

export const datesOf = (days: Days): string[] =>
  Array.from({ length: countDays(days) }, (_, n) => dateAt('UTC', Date.parse(days.first_day) + n * dayMs))

export const spanOf = ({ first_day, last_day }: Days, timeZone: string): Span => ({
  start_ms: instantOf(timeZone, Date.parse(first_day), 0),
  end_ms: instantOf(timeZone, Date.parse(last_day) + dayMs, 0),
})

/** The elapsed part of the days. If they have not begun, an empty span at `nowMs`. */
export function pastOf(days: Days, timeZone: string, nowMs: number): Span {
  const { start_ms, end_ms } = spanOf(days, timeZone)
  return { start_ms: Math.min(start_ms, nowMs), end_ms: Math.min(end_ms, nowMs) }
}

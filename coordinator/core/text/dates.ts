/** Dates and times as reports and status pages write them, in the customer's time zone. */
import { calendarDay, isoTime } from '../../../common/durations.ts'
import { offsetMs } from '../time/local-time.ts'

/** `2026-11-23` is `23 Nov 2026`. */
export const dateText = (date: string): string => calendarDay(Date.parse(date))

function localOf(time: string, timeZone: string): { day: string; clock: string } {
  const localMs = Date.parse(time) + offsetMs(timeZone, Date.parse(time))
  return { day: calendarDay(localMs), clock: isoTime(localMs).slice(11, 16) }
}

/** `23 Nov 2026, 15:33`. */
export function timeText(time: string, timeZone: string): string {
  const { day, clock } = localOf(time, timeZone)
  return `${day}, ${clock}`
}

export function spanText(from: string, to: string, timeZone: string): string {
  const start = localOf(from, timeZone)
  const end = localOf(to, timeZone)
  return `${timeText(from, timeZone)} to ${start.day === end.day ? end.clock : timeText(to, timeZone)}`
}

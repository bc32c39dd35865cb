/** When the monthly test alert is sent. */
import { dayMs } from '../../../common/durations.ts'
import { isTimeZone, offsetMs } from '../time/local-time.ts'

export const testIntervalMs = 30 * dayMs

/** Monday to Friday from 10:00 to 16:00, when a test wakes nobody and somebody can fix what it finds. */
export function isTimeForTests(nowMs: number, timeZone: string | null): boolean {
  const local = new Date(nowMs + (timeZone !== null && isTimeZone(timeZone) ? offsetMs(timeZone, nowMs) : 0))
  const day = local.getUTCDay()
  const hour = local.getUTCHours()
  return day >= 1 && day <= 5 && hour >= 10 && hour < 16
}

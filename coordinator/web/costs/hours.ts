/** Which minutes of a week have somebody on call, and the words for a schedule's hours. Pure. */

import type { Hours } from '../../core/alerting/on-call/shifts.ts'
import { weekdays } from '../../core/monitors/maintenance.ts'
import { dayNames } from '../text/maintenance.ts'

const dayMinutes = 24 * 60
export const weekMinutes = 7 * dayMinutes

function minuteOf(time: string): number {
  const [hour = 0, minute = 0] = time.split(/\D+/).map(Number)
  return hour * 60 + minute
}

/** Without hours, the whole week. */
export function minutesOnCall(hours: Hours | null | undefined): Set<number> {
  if (!hours) return new Set(Array(weekMinutes).keys())
  const from = minuteOf(hours.from ?? '')
  const to = minuteOf(hours.to ?? '')
  const length = to > from ? to - from : to - from + dayMinutes
  return new Set(
    (hours.days ?? []).flatMap((day) =>
      Array.from(
        { length },
        (_, minute) => (weekdays.indexOf(day) * dayMinutes + from + minute) % weekMinutes,
      ),
    ),
  )
}

export function hoursText(hours: Hours | null | undefined): string {
  if (!hours) return 'all day'
  const days = Object.entries(dayNames).filter(([day]) => hours.days?.includes(day as Hours['days'][number]))
  const which = days.length === 7 ? '' : `${days.map(([, name]) => name.slice(0, 3)).join(', ')} `
  return `${which}${hours.from} to ${hours.to}`
}

import { dayMs, hourMs, isoTime, minuteMs } from '../../../common/durations.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import { several } from '../../core/text/numbers.ts'
import type { MaintenanceWindow, Monitor } from '../api/resources.ts'
import { dayStart, fromShown, moment, seconds, shownDate, timeOf, zonedTime } from './time.ts'
import type { Mark } from './verdicts.ts'

/** Maintenance ends at its end time, even if the coordinator has not yet sent an update. */
export const inMaintenance = (monitor: Pick<Monitor, 'maintenance'>, nowMs: number): boolean =>
  monitor.maintenance !== null &&
  (monitor.maintenance.ends_at === null || timeOf(monitor.maintenance.ends_at) > nowMs)

/** `until 04:00 UTC`, or `with no end time`. */
export const untilText = (endsAt: string | null, nowMs: number): string =>
  endsAt === null ? 'with no end time' : `until ${moment(endsAt, nowMs)}`

/** `Maintenance until 04:00 UTC` or `Maintenance with no end time`; null outside maintenance. */
export function maintenanceMark(monitor: Pick<Monitor, 'maintenance'>, nowMs: number): Mark | null {
  if (monitor.maintenance === null || !inMaintenance(monitor, nowMs)) return null
  const { ends_at } = monitor.maintenance
  return {
    tone: 'idle',
    shape: 'pause',
    word: `Maintenance ${untilText(ends_at, nowMs)}`,
    meaning:
      ends_at === null
        ? 'Tests keep running, but no alerts are sent.'
        : 'Tests keep running, but no alerts are sent. An outage that outlasts the window alerts afterwards.',
  }
}

export const dayNames = {
  mon: 'Monday',
  tue: 'Tuesday',
  wed: 'Wednesday',
  thu: 'Thursday',
  fri: 'Friday',
  sat: 'Saturday',
  sun: 'Sunday',
}
const days = Object.keys(dayNames) as (keyof typeof dayNames)[]

/** `Every Saturday and Sunday at 22:00 for 2 h, Australia/Sydney`, or `Once, for 2 h`. */
export function scheduleText({ weekly, starts_at, ends_at }: MaintenanceWindow): string {
  if (weekly === null) return `Once, for ${seconds((timeOf(ends_at) - timeOf(starts_at)) / 1000)}`
  const chosen = days.filter((day) => weekly.days.includes(day)).map((day) => dayNames[day])
  const which = chosen.length === 7 ? 'day' : joined(chosen)
  return `Every ${which} at ${weekly.start_time} for ${seconds(weekly.duration_s)}, ${weekly.time_zone}`
}

const groupsNamed = 3

/** `3 monitors of acme.example and bolt.example`. */
export function coveredText({ monitor_ids, covers }: MaintenanceWindow): string {
  if (monitor_ids === null) return 'all monitors'
  if (covers.length === 0) return 'its monitors have been deleted'
  const count = covers.reduce((sum, { monitors }) => sum + monitors, 0)
  const names = covers.slice(0, groupsNamed).map(({ group }) => inUnicode(group))
  const more = covers.length > groupsNamed ? [`${covers.length - groupsNamed} more`] : []
  return `${several(count, 'monitor')} of ${joined([...names, ...more])}`
}

const joined = (names: string[]): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`

/** `now, until 04:00 UTC` · `next 28 Nov 11:00 UTC to 13:00 UTC`; null if none is still to come. */
export function nextText({ next }: MaintenanceWindow, nowMs: number): string | null {
  if (next === null || timeOf(next.ends_at) <= nowMs) return null
  if (timeOf(next.starts_at) <= nowMs) return `now, until ${moment(next.ends_at, nowMs)}`
  const sameDay = dayStart(timeOf(next.starts_at)) === dayStart(timeOf(next.ends_at))
  const end = sameDay ? zonedTime(next.ends_at) : moment(next.ends_at, nowMs)
  return `next ${moment(next.starts_at, nowMs)} to ${end}`
}

export function comingHour(nowMs: number) {
  const startMs = nowMs - (nowMs % minuteMs)
  return { starts_at: isoTime(startMs), ends_at: isoTime(startMs + hourMs) }
}

/** From 22:00 to 06:00 in the zone that the page shows, or from now if that night has begun. */
export function comingNight(nowMs: number) {
  const eveningDay = shownDate(nowMs - 6 * hourMs).getTime()
  const at = (dayOffset: number, time: string) =>
    fromShown(`${new Date(eveningDay + dayOffset * dayMs).toISOString().slice(0, 10)}T${time}`)
  const startMs = Math.max(at(0, '22:00'), nowMs - (nowMs % minuteMs))
  return { starts_at: isoTime(startMs), ends_at: isoTime(at(1, '06:00')) }
}

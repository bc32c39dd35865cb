/** Times in notifications. They always name their zone, as the reader may be anywhere. */
import { dayMs, isoTime, minuteMs } from '../../../common/durations.ts'
import { isTimeZone, offsetMs } from '../time/local-time.ts'

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']

/** `03:12 UTC 24 Nov`, `04:12 CET 24 Nov` or `08:57 UTC+5:45 24 Nov`. */
export function shortTime(wallMs: number, timeZone = 'UTC'): string {
  const { time, zone, date } = partsOf(wallMs, timeZone)
  return `${time} ${zone} ${date}`
}

/** `04:12 CET` */
export function clockTime(wallMs: number, timeZone: string): string {
  const { time, zone } = partsOf(wallMs, timeZone)
  return `${time} ${zone}`
}

/** `04:12:05`, `CET` and `24 Nov 2026` */
export function exactTime(wallMs: number, timeZone: string): { time: string; zone: string; day: string } {
  const { local, zone, date } = partsOf(wallMs, timeZone)
  return { time: local.slice(11, 19), zone, day: `${date} ${local.slice(0, 4)}` }
}

export const isSameDay = (aMs: number, bMs: number, timeZone: string): boolean =>
  Math.abs(aMs - bMs) < 2 * dayMs && partsOf(aMs, timeZone).date === partsOf(bMs, timeZone).date

function partsOf(wallMs: number, timeZone: string): Record<'local' | 'time' | 'zone' | 'date', string> {
  // A zone that this version of Node does not know must not hold up an alert.
  const isLocal = timeZone !== 'UTC' && isTimeZone(timeZone)
  const aheadMs = isLocal ? offsetMs(timeZone, wallMs) : 0
  const local = isoTime(wallMs + aheadMs)
  const [, month, day] = local.slice(0, 10).split('-')
  return {
    local,
    time: local.slice(11, 16),
    zone: isLocal ? labelOf(timeZone, wallMs, aheadMs) : 'UTC',
    date: `${Number(day)} ${months[Number(month) - 1]}`,
  }
}

/** Each locale has abbreviations only for its own part of the world. */
const locales = ['en-US', 'en-GB', 'en-AU', 'en-IN', 'en-ZA']
/** By zone and offset, because a formatter is slow to create. */
const labels = new Map<string, string>()

function labelOf(timeZone: string, wallMs: number, aheadMs: number): string {
  const key = `${timeZone.toLowerCase()} ${aheadMs}`
  const label = labels.get(key) ?? abbreviationOf(timeZone, wallMs) ?? offsetText(aheadMs)
  labels.set(key, label)
  return label
}

const abbreviationOf = (timeZone: string, wallMs: number): string | undefined =>
  locales
    .flatMap((locale) =>
      new Intl.DateTimeFormat(locale, { timeZone, timeZoneName: 'short' }).formatToParts(wallMs),
    )
    .find(({ type, value }) => type === 'timeZoneName' && /^[A-Z]{3,5}$/.test(value))?.value

function offsetText(aheadMs: number): string {
  if (aheadMs === 0) return 'UTC'
  const minutes = Math.round(Math.abs(aheadMs) / minuteMs)
  const rest = minutes % 60 === 0 ? '' : `:${minutes % 60}`
  return `UTC${aheadMs < 0 ? '-' : '+'}${Math.floor(minutes / 60)}${rest}`
}

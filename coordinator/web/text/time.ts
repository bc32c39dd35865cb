/** Formats times for the dashboard: with their UTC offset, and short enough to compare at a glance. */
import { dayMs, formatDuration, hourMs, minuteMs, secondMs } from '../../../common/durations.ts'
import { measured } from '../../core/text/numbers.ts'
import { offsetMs } from '../../core/time/local-time.ts'

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']
const two = (amount: number): string => String(amount).padStart(2, '0')

export const timeOf = (time: string | number | null | undefined): number =>
  typeof time === 'number' ? time : time === null || time === undefined ? Number.NaN : Date.parse(time)

export type Zone = 'local' | 'utc'
/** The displayed time zone, which is global to the page. */
let zone: Zone = 'utc'

export function showTimesIn(chosen: Zone): void {
  zone = chosen
}

export const zoneOffsetMs = (timeMs: number): number =>
  zone === 'utc' ? 0 : -new Date(timeMs).getTimezoneOffset() * minuteMs

/** A Date whose UTC fields hold the wall-clock time in the displayed zone. */
export const shownDate = (timeMs: number): Date => new Date(timeMs + zoneOffsetMs(timeMs))

/** Parses a wall-clock time in the displayed zone, such as `2026-11-23T03:12`, to epoch milliseconds. */
export const fromShown = (text: string): number => Date.parse(zone === 'utc' ? `${text}Z` : text)

export const dayStart = (timeMs: number): number =>
  new Date(timeMs)[zone === 'utc' ? 'setUTCHours' : 'setHours'](0, 0, 0, 0)

/** `UTC+5:30` rather than the zone's abbreviation, so that it is easy to compare with UTC. */
export function zoneName(timeMs: number): string {
  const minutes = Math.abs(zoneOffsetMs(timeMs)) / minuteMs
  if (!minutes) return 'UTC'
  const sign = zoneOffsetMs(timeMs) < 0 ? '−' : '+'
  return `UTC${sign}${Math.floor(minutes / 60)}${minutes % 60 ? `:${two(minutes % 60)}` : ''}`
}

export const clockTimeUtc = (timeMs: number): string =>
  `${new Date(timeMs).toISOString().slice(-13, -8)}\u00a0UTC`

/** `14:12 UTC+11`, never broken over two lines. */
export const zonedTime = (time: string | number, seconds = false): string =>
  `${clockTime(time, seconds)}\u00a0${zoneName(timeOf(time))}`

/** `03:12`, or `03:12:09` with seconds. */
export function clockTime(time: string | number, seconds = false): string {
  const date = shownDate(timeOf(time))
  if (Number.isNaN(date.getTime())) return '–'
  const minutes = `${two(date.getUTCHours())}:${two(date.getUTCMinutes())}`
  return seconds ? `${minutes}:${two(date.getUTCSeconds())}` : minutes
}

/** `22 Nov`, with the year if it is not the current one. */
export function dayOf(time: string | number, nowMs: number): string {
  const date = shownDate(timeOf(time))
  if (Number.isNaN(date.getTime())) return '–'
  const day = `${date.getUTCDate()} ${months[date.getUTCMonth()]}`
  return date.getUTCFullYear() === shownDate(nowMs).getUTCFullYear() ? day : `${day} ${date.getUTCFullYear()}`
}

/** `03:12 UTC` today, `22 Nov 03:12 UTC` on another day. */
export function moment(time: string | number | null | undefined, nowMs: number, seconds = false): string {
  const timeMs = timeOf(time)
  if (Number.isNaN(timeMs)) return '–'
  const sameDay = dayStart(timeMs) === dayStart(nowMs)
  return `${sameDay ? '' : `${dayOf(timeMs, nowMs)} `}${zonedTime(timeMs, seconds)}`
}

/** `22 Nov 2026 03:12`, on the clocks of an IANA time zone. */
export function timeIn(timeZone: string, time: string | number): string {
  const date = new Date(timeOf(time) + offsetMs(timeZone, timeOf(time)))
  const day = `${date.getUTCDate()} ${months[date.getUTCMonth()]} ${date.getUTCFullYear()}`
  return `${day} ${two(date.getUTCHours())}:${two(date.getUTCMinutes())}`
}

/** `12 s ago`, in one unit. A time slightly in the future is `just now`, because clocks differ. */
export function ago(time: string | number | null | undefined, nowMs: number): string {
  const timeMs = timeOf(time)
  if (Number.isNaN(timeMs)) return 'never'
  const ageMs = nowMs - timeMs
  if (ageMs < -5 * secondMs) return `in ${oneUnit(-ageMs)}`
  return ageMs < 2 * secondMs ? 'just now' : `${oneUnit(ageMs)} ago`
}

/** `1 h 4 min`. Seconds are omitted from ten minutes upward. */
export function howLong(durationMs: number): string {
  if (durationMs < 10 * minuteMs) return formatDuration(durationMs)
  return formatDuration(Math.floor(durationMs / minuteMs) * minuteMs)
}

function oneUnit(durationMs: number): string {
  if (durationMs < minuteMs) return `${Math.floor(durationMs / secondMs)} s`
  if (durationMs < hourMs) return `${Math.floor(durationMs / minuteMs)} min`
  if (durationMs < 2 * dayMs) return `${Math.floor(durationMs / hourMs)} h`
  return `${Math.floor(durationMs / dayMs)} d`
}

/** Like `measured`, but always in one unit, for a column five characters wide. */
export function measuredShort(durationMs: number): string {
  if (durationMs < 99_500)
    return durationMs < 9950 ? measured(durationMs) : `${Math.round(durationMs / secondMs)} s`
  return durationMs < hourMs
    ? `${(durationMs / minuteMs).toFixed(1)} min`
    : `${(durationMs / hourMs).toFixed(1)} h`
}

/** `3 ms behind`, `1.2 s ahead`. `offsetMs` is what must be added to the clock to correct it. */
export function clockOffset(offsetMs: number | null | undefined): string {
  if (offsetMs === null || offsetMs === undefined || !Number.isFinite(offsetMs)) return '–'
  const size = Math.abs(offsetMs)
  if (size < 0.5) return '±0 ms'
  return `${size < 1 ? '1 ms' : measured(size)} ${offsetMs < 0 ? 'ahead' : 'behind'}`
}

/** Formats a configured duration: `20 min`, `30 s`, `6 min 40 s`. */
export const seconds = (lengthS: number): string => formatDuration(lengthS * secondMs)

export function browserZone(): string {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions()
  // A browser that cannot tell says Etc/Unknown, or gives a bare offset.
  return /^(?!Etc\/)[A-Z]\w+\//.test(timeZone) ? timeZone : 'UTC'
}

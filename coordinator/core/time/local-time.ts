/** Converts local times in IANA time zones to instants, also when the clocks change. Pure. */
import { dayMs, minuteMs } from '../../../common/durations.ts'

/**
 * Cached, because creating one takes about a hundred times longer than using it. The cache is bounded, as a
 * zone has many spellings.
 */
const formats = new Map<string, Intl.DateTimeFormat>()

function formatOf(timeZone: string): Intl.DateTimeFormat {
  const known = formats.get(timeZone)
  if (known !== undefined) return known
  const made = new Intl.DateTimeFormat('en-US', {
    timeZone,
    hourCycle: 'h23',
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
  })
  if (formats.size >= zonesKeptMax) {
    formats.clear()
    offsets.clear()
  }
  formats.set(timeZone, made)
  return made
}

/** Whether the time zone is known: `Australia/Sydney`, `UTC`; not a bare offset such as `+10:00`. */
export function isTimeZone(name: string): boolean {
  if (!/^[A-Za-z][A-Za-z0-9_+/-]{0,63}$/.test(name)) return false
  try {
    formatOf(name)
    return true
  } catch {
    return false
  }
}

/** How far the zone is ahead of UTC at that instant, in ms. An unknown zone throws RangeError. */
export function offsetMs(timeZone: string, atMs: number): number {
  const dayStartMs = Math.floor(atMs / dayMs) * dayMs
  const before = offsetAtDay(timeZone, dayStartMs)
  // No zone changes its clocks twice within two days.
  return before === offsetAtDay(timeZone, dayStartMs + dayMs) ? before : readOffset(timeZone, atMs)
}

/** Cached offsets at midnight UTC, by zone. A year of maintenance windows needs them thousands of times. */
const offsets = new Map<string, Map<number, number>>()
const daysKeptMax = 2_000
const zonesKeptMax = 600

function offsetAtDay(timeZone: string, dayStartMs: number): number {
  const days = offsets.get(timeZone) ?? new Map<number, number>()
  const known = days.get(dayStartMs)
  if (known !== undefined) return known
  const offset = readOffset(timeZone, dayStartMs)
  if (days.size >= daysKeptMax) days.clear()
  offsets.set(timeZone, days.set(dayStartMs, offset))
  return offset
}

function readOffset(timeZone: string, atMs: number): number {
  const wholeMs = Math.floor(atMs / 1000) * 1000
  const parts = new Map(
    formatOf(timeZone)
      .formatToParts(wholeMs)
      .map(({ type, value }) => [type, Number(value)]),
  )
  const part = (type: Intl.DateTimeFormatPartTypes) => parts.get(type) ?? 0
  const local = Date.UTC(
    part('year'),
    part('month') - 1,
    part('day'),
    part('hour'),
    part('minute'),
    part('second'),
  )
  return local - wholeMs
}

/** The zone's calendar day at that instant, as its midnight written in UTC. */
export const localDayMs = (timeZone: string, atMs: number): number =>
  Math.floor((atMs + offsetMs(timeZone, atMs)) / dayMs) * dayMs

/**
 * The instant at which the zone's clocks show `minutes` after midnight of that day (`localDayMs`). As in RFC
 * 5545 §3.3.5, a time that occurs twice means the first occurrence, and a skipped time uses the offset from
 * before the change (02:30 becomes 03:30).
 */
export function instantOf(timeZone: string, dayStartMs: number, minutes: number): number {
  const wallMs = dayStartMs + minutes * minuteMs
  const before = offsetMs(timeZone, wallMs - dayMs)
  const after = offsetMs(timeZone, wallMs + dayMs)
  if (before === after) return wallMs - before
  const shown = (offset: number) => offsetMs(timeZone, wallMs - offset) === offset
  return !shown(before) && shown(after) ? wallMs - after : wallMs - before
}

/**
 * Who is on call when. Every handover is counted in days from the start, on the zone's own clock, so it keeps
 * its local time when the clocks change, and a shift always ends where the next begins.
 */
import { dayMs } from '../../../common/durations.ts'
import { type Weekday, weekdays } from '../monitors/maintenance.ts'
import { instantOf, localDayMs } from '../time/local-time.ts'
import { merged, type Span, topmost, without } from '../time/spans.ts'

/** If `to` is not after `from`, it is on the next day. */
export type Hours = { days: Weekday[]; from: string; to: string }
export type Override = { contact_id: string; starts_at: string; ends_at: string }

export type OnCallSchedule = {
  time_zone: string
  /** In rotation order. */
  contact_ids: string[]
  rotation: 'daily' | 'weekly'
  /** `2026-11-23`, and `09:00`. */
  start_date: string
  handover_time: string
  hours: Hours | null
  /** Of two that overlap, the later one in the list applies. */
  overrides: Override[]
}

export type Shift = Span & { contact_id: string; is_override: boolean }

const minutesOf = (time: string): number => Number(time.slice(0, 2)) * 60 + Number(time.slice(3))

/** The local days on which a shift that overlaps the span can begin, each as midnight UTC of that date. */
function daysAround(timeZone: string, { start_ms, end_ms }: Span, daysBefore: number): number[] {
  const first = localDayMs(timeZone, start_ms) - daysBefore * dayMs
  const length = (localDayMs(timeZone, end_ms) - first) / dayMs + 1
  return Array.from({ length }, (_, index) => first + index * dayMs)
}

function turnsOf(schedule: OnCallSchedule, span: Span): Shift[] {
  const { time_zone, contact_ids, rotation, start_date, handover_time } = schedule
  const days = rotation === 'daily' ? 1 : 7
  const handoverOn = (day: number) => instantOf(time_zone, day, minutesOf(handover_time))
  return daysAround(time_zone, span, days + 1).flatMap((day) => {
    const turn = (day - Date.parse(start_date)) / (days * dayMs)
    const contact_id =
      Number.isInteger(turn) && turn >= 0 ? contact_ids[turn % contact_ids.length] : undefined
    if (contact_id === undefined) return []
    return {
      contact_id,
      is_override: false,
      start_ms: handoverOn(day),
      end_ms: handoverOn(day + days * dayMs),
    }
  })
}

function hoursOf(timeZone: string, { days, from, to }: Hours, span: Span): Span[] {
  return daysAround(timeZone, span, 1)
    .filter((day) => days.some((name) => name === weekdays[new Date(day).getUTCDay()]))
    .map((day) => ({
      start_ms: instantOf(timeZone, day, minutesOf(from)),
      end_ms: instantOf(timeZone, to > from ? day : day + dayMs, minutesOf(to)),
    }))
}

const within = <T extends Span>(one: T, other: Span): T[] => {
  const [start_ms, end_ms] = [Math.max(one.start_ms, other.start_ms), Math.min(one.end_ms, other.end_ms)]
  return start_ms < end_ms ? [{ ...one, start_ms, end_ms }] : []
}

/** The shifts in order, clipped to the span. There may be gaps between them. */
export function shiftsIn(schedule: OnCallSchedule, span: Span): Shift[] {
  const { time_zone, hours } = schedule
  const turns = turnsOf(schedule, span).flatMap((turn) =>
    hours === null ? turn : hoursOf(time_zone, hours, turn).flatMap((open) => within(turn, open)),
  )
  const overrides = schedule.overrides.map(({ contact_id, starts_at, ends_at }) => ({
    ...{ contact_id, is_override: true },
    ...{ start_ms: Date.parse(starts_at), end_ms: Date.parse(ends_at) },
  }))
  return topmost([...turns, ...overrides].flatMap((shift) => within(shift, span)))
}

/** `shifts`: those of several schedules. */
export const gapsIn = (shifts: readonly Span[], span: Span): Span[] => without([span], merged(shifts))

const nextWithinMs = 62 * dayMs

/** `until_ms` is null if the same person stays on call for all of `nextWithinMs`. */
export function nowAndNext(schedule: OnCallSchedule, nowMs: number) {
  const shifts = shiftsIn(schedule, { start_ms: nowMs, end_ms: nowMs + nextWithinMs })
  const [first] = shifts
  if (first?.start_ms !== nowMs) return { now: null, next: first ?? null }
  const last = shifts.findIndex(
    ({ end_ms }, index) =>
      shifts[index + 1]?.start_ms !== end_ms || shifts[index + 1]?.contact_id !== first.contact_id,
  )
  const endMs = shifts[last]?.end_ms ?? first.end_ms
  return {
    now: { contact_id: first.contact_id, until_ms: endMs === nowMs + nextWithinMs ? null : endMs },
    next: shifts[last + 1] ?? null,
  }
}

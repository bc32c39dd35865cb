/**
 * Who is on call when. Every handover is counted in days from the start, on the zone's own clock, so it keeps
 * its local time when the clocks change, and a shift always ends where the next begins.
 */
import { dayMs, isoTime } from '../../../../common/durations.ts'
import { type Weekday, weekdays } from '../../monitors/maintenance.ts'
import { instantOf, localDayMs } from '../../time/local-time.ts'
import { merged, type Span, topmost, without } from '../../time/spans.ts'

/** If `to` is not after `from`, it is on the next day. */
export type Hours = { days: Weekday[]; from: string; to: string }
export type Override = { contact_id: string; starts_at: string; ends_at: string }

type Duty = { contact_id: string; time_zone: string; hours: Hours | null }
/** One person's time from handover to handover, before its hours and any overrides apply. */
export type Turn = Duty & Span
export type KeptTurn = Duty & { starts_at: string; ends_at: string }

export type Rotation = {
  time_zone: string
  /** In rotation order. */
  contact_ids: string[]
  rotation: 'daily' | 'weekly'
  /** `2026-11-23`, and `09:00`. */
  start_date: string
  handover_time: string
  hours: Hours | null
  /** The place in `contact_ids` that the turn on `start_date` counts as. */
  first_turn?: number
  /** They replace the regular turns around the last edit (edit.ts). */
  kept_turns?: KeptTurn[]
}

/** What edits have replaced, oldest first. All of it is over. */
export type History = {
  rotations: (Rotation & Span)[]
  overrides: Override[]
  /** The last edit of the schedule's own overrides. They apply from then, and those above until then. */
  overrides_until_ms?: number
}

export type OnCallSchedule = Rotation & {
  /** Needed only for shifts in the past. */
  history?: History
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

export const turnDays = ({ rotation }: Pick<Rotation, 'rotation'>): number => (rotation === 'daily' ? 1 : 7)

/** In order, with some from just outside the span. `number` counts from the start date. */
export function regularTurnsOf(rotation: Rotation, span: Span): (Turn & { number: number })[] {
  const { time_zone, contact_ids, start_date, handover_time, hours, first_turn = 0 } = rotation
  const days = turnDays(rotation)
  const handoverOn = (day: number) => instantOf(time_zone, day, minutesOf(handover_time))
  return daysAround(time_zone, span, days + 1).flatMap((day) => {
    const number = (day - Date.parse(start_date)) / (days * dayMs)
    const contact_id =
      Number.isInteger(number) && number >= 0
        ? contact_ids[(number + first_turn) % contact_ids.length]
        : undefined
    if (contact_id === undefined) return []
    return {
      contact_id,
      number,
      time_zone,
      hours,
      start_ms: handoverOn(day),
      end_ms: handoverOn(day + days * dayMs),
    }
  })
}

const spanOf = ({ starts_at, ends_at }: Override): Span => ({
  start_ms: Date.parse(starts_at),
  end_ms: Date.parse(ends_at),
})

export function turnsOf(rotation: Rotation, span: Span): Turn[] {
  const regular = regularTurnsOf(rotation, span)
  const kept = (rotation.kept_turns ?? []).map((turn) => ({ ...turn, ...spanOf(turn) }))
  return kept.length === 0 ? regular : topmost<Turn>([...regular, ...kept])
}

export const rotationSinceMs = ({ history }: OnCallSchedule): number => history?.rotations.at(-1)?.end_ms ?? 0

/** The start date with which the first contact is on call now. Weekly turns begin on Monday. */
export function currentStartDate(
  times: Pick<Rotation, 'time_zone' | 'rotation' | 'handover_time'>,
  nowMs: number,
): string {
  const today = localDayMs(times.time_zone, nowMs)
  const isHandedOver = instantOf(times.time_zone, today, minutesOf(times.handover_time)) <= nowMs
  const day = isHandedOver ? today : today - dayMs
  const daysBack = (new Date(day).getUTCDay() + 6) % turnDays(times)
  return isoTime(day - daysBack * dayMs).slice(0, 10)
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
  const start_ms = Math.max(one.start_ms, other.start_ms)
  const end_ms = Math.min(one.end_ms, other.end_ms)
  return start_ms < end_ms ? [{ ...one, start_ms, end_ms }] : []
}

/** The shifts in order, clipped to the span. There may be gaps between them. */
export function shiftsIn(schedule: OnCallSchedule, span: Span): Shift[] {
  const { history = { rotations: [], overrides: [] } } = schedule
  const present = { ...schedule, start_ms: rotationSinceMs(schedule), end_ms: span.end_ms }
  const turns = [...history.rotations, present]
    .flatMap((rotation) => within(rotation, span))
    .flatMap((rotation) => turnsOf(rotation, rotation).flatMap((turn) => within(turn, rotation)))
    .flatMap(({ contact_id, time_zone, hours, start_ms, end_ms }) => {
      const whole = { contact_id, is_override: false, start_ms, end_ms }
      return hours === null ? whole : hoursOf(time_zone, hours, whole).flatMap((open) => within(whole, open))
    })
  return topmost([...turns, ...overridesIn(schedule, span)].flatMap((shift) => within(shift, span)))
}

/** In order, and without overlaps. An override that was running during an edit is still one shift. */
export function overridesIn({ history, overrides }: OnCallSchedule, span: Span): Shift[] {
  const asShift = (one: Override) => ({ contact_id: one.contact_id, is_override: true, ...spanOf(one) })
  const sinceEdit = { start_ms: history?.overrides_until_ms ?? 0, end_ms: span.end_ms }
  const layers = [
    ...(history?.overrides ?? []).map(asShift),
    ...overrides.flatMap((override) => within(asShift(override), sinceEdit)),
  ]
  const shifts: Shift[] = []
  for (const shift of topmost(layers.flatMap((layer) => within(layer, span)))) {
    const last = shifts.at(-1)
    if (last?.end_ms === shift.start_ms && last.contact_id === shift.contact_id) last.end_ms = shift.end_ms
    else shifts.push(shift)
  }
  return shifts
}

/** `shifts`: those of several schedules. */
export const gapsIn = (shifts: readonly Span[], span: Span): Span[] => without([span], merged(shifts))

const nextWithinMs = 62 * dayMs

/** `until_ms` is null if the same person stays on call for all of `nextWithinMs`. */
export function nowAndNext(schedule: OnCallSchedule, nowMs: number) {
  // Two turns nearly always contain the answer, and each further day costs time zone lookups.
  const soonMs = nowMs + (2 * turnDays(schedule) + 1) * dayMs
  const soon = nowAndNextUntil(schedule, nowMs, soonMs)
  const isComplete = soon.next !== null && soon.next.end_ms < soonMs
  return isComplete ? soon : nowAndNextUntil(schedule, nowMs, nowMs + nextWithinMs)
}

function nowAndNextUntil(schedule: OnCallSchedule, nowMs: number, untilMs: number) {
  const shifts = shiftsIn(schedule, { start_ms: nowMs, end_ms: untilMs })
  const [first] = shifts
  if (first?.start_ms !== nowMs) return { now: null, next: first ?? null }
  const last = shifts.findIndex(
    ({ end_ms }, index) =>
      shifts[index + 1]?.start_ms !== end_ms || shifts[index + 1]?.contact_id !== first.contact_id,
  )
  const endMs = shifts[last]?.end_ms ?? first.end_ms
  return {
    now: { contact_id: first.contact_id, until_ms: endMs === untilMs ? null : endMs },
    next: shifts[last + 1] ?? null,
  }
}

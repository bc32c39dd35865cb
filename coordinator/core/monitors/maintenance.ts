/**
 * Maintenance windows: announced periods in which tests run but nobody is alerted. A window applies from when
 * it was created or last changed, never retroactively, so a past outage stays an outage.
 */
import { dayMs, secondMs } from '../../../common/durations.ts'
import { instantOf, localDayMs } from '../time/local-time.ts'
import { clipped, merged, type Span } from '../time/spans.ts'

/** Sunday first, as JavaScript counts. */
export const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const
export type Weekday = (typeof weekdays)[number]

/** `start_time` is local, `02:30`. The length is in real seconds, even if the clocks change meanwhile. */
export type WeeklySchedule = { days: Weekday[]; start_time: string; duration_s: number; time_zone: string }
export type Schedule =
  { kind: 'once'; starts_ms: number; ends_ms: number } | { kind: 'weekly'; weekly: WeeklySchedule }

export type MaintenanceWindow = {
  id: string
  schedule: Schedule
  /** When this version of the window applies. `valid_until_ms` is null for the current version. */
  valid_from_ms: number
  valid_until_ms: number | null
}

/**
 * `ends_ms`: the end of this window and of those that follow it without a gap. `endless`: no end was found
 * within `lookAheadMs`, and `ends_ms` is only the time to check again.
 */
export type Maintenance = { id: string; started_ms: number; ends_ms: number; endless: boolean }

/** How far ahead to look for the end of maintenance where windows follow each other without a gap. */
export const lookAheadMs = 40 * dayMs
/** A longer one-time window would suppress alerts until everyone has forgotten it. */
export const onceDaysMax = 31
const dayS = 86_400
/** The longest weekly window: it must end before it begins again. */
export const weeklyDurationMaxS = 6 * dayS

/** Whether the occurrences cover the whole week, so that nobody would ever be alerted. */
export function isPermanent({ days, duration_s }: Pick<WeeklySchedule, 'days' | 'duration_s'>): boolean {
  const starts = weekdays.flatMap((day, index) => (days.includes(day) ? [index] : []))
  const [first = 0] = starts
  return starts.every((start, index) => ((starts[index + 1] ?? first + 7) - start) * dayS <= duration_s)
}

/** The maintenance at this instant, or null. It names the window that lasts longest. */
export const maintenanceAt = (windows: readonly MaintenanceWindow[], atMs: number): Maintenance | null =>
  maintenanceLookup(windows, atMs)(() => true)

/** `maintenanceAt` for many selections of the same windows: they are expanded and sorted only once. */
export function maintenanceLookup<W extends MaintenanceWindow>(windows: readonly W[], atMs: number) {
  const visibleMs = atMs + lookAheadMs
  const spansUntil = (end_ms: number) =>
    windows.flatMap((window, index) =>
      spansOf(window, { start_ms: atMs, end_ms }).map((span) => ({ ...span, id: window.id, index })),
    )
  const present = spansUntil(atMs + 1).sort((a, b) => b.end_ms - a.end_ms)
  const ahead = present.length === 0 ? [] : spansUntil(visibleMs).sort((a, b) => a.start_ms - b.start_ms)
  return (isSelected: (window: W) => boolean): Maintenance | null => {
    const selected = windows.map(isSelected)
    const current = present.find(({ index }) => selected[index])
    if (current === undefined) return null
    let endsMs = current.end_ms
    for (const { start_ms, end_ms, index } of ahead) {
      if (start_ms > endsMs) break
      if (selected[index] && end_ms > endsMs) endsMs = end_ms
    }
    const ends_ms = Math.min(endsMs, visibleMs)
    return { id: current.id, started_ms: current.start_ms, ends_ms, endless: endsMs >= visibleMs }
  }
}

export const isActive = (window: MaintenanceWindow, atMs: number): boolean =>
  spansOf(window, { start_ms: atMs, end_ms: atMs + 1 }).length > 0

/** The maintenance that covers the whole span, or null. */
export function maintenanceOver(
  windows: readonly MaintenanceWindow[],
  { start_ms, end_ms }: Span,
): Maintenance | null {
  const found = maintenanceAt(windows, start_ms)
  return found !== null && end_ms <= found.ends_ms ? found : null
}

/**
 * The grace period after maintenance, which often finishes at the last moment. It lasts until every location
 * has sent a message and even a slow reply is back, but no longer than the timeout.
 */
export const maintenanceGraceMs = (times: {
  open_period_s: number
  slow_s: number
  timeout_s: number
}): number => Math.min(times.open_period_s + times.slow_s, times.timeout_s) * secondMs

export function lastEnded(windows: readonly MaintenanceWindow[], { start_ms, end_ms }: Span): number | null {
  const ends = maintenanceSpans(windows, { start_ms, end_ms }).map((span) => span.end_ms)
  return ends.findLast((endedMs) => endedMs > start_ms && endedMs <= end_ms) ?? null
}

/** The window's current or next occurrence, or null if there are no more. */
export function nextOccurrence(window: MaintenanceWindow, fromMs: number): Span | null {
  const range = { start_ms: fromMs, end_ms: fromMs + 9 * dayMs }
  return (
    spansOf(window, window.schedule.kind === 'once' ? always : range).find((span) => span.end_ms > fromMs) ??
    null
  )
}

/** All maintenance that overlaps the range, merged but not clipped to it. */
export const maintenanceSpans = (windows: readonly MaintenanceWindow[], range: Span): Span[] =>
  merged(windows.flatMap((window) => spansOf(window, range)))

const always: Span = { start_ms: Number.NEGATIVE_INFINITY, end_ms: Number.POSITIVE_INFINITY }

/** The occurrences of one window that overlap the range, limited to when this version applies. */
function spansOf({ schedule, valid_from_ms, valid_until_ms }: MaintenanceWindow, range: Span): Span[] {
  const valid = { start_ms: valid_from_ms, end_ms: valid_until_ms ?? Number.POSITIVE_INFINITY }
  const spans =
    schedule.kind === 'once'
      ? [{ start_ms: schedule.starts_ms, end_ms: schedule.ends_ms }]
      : weeklySpans(schedule.weekly, clipped(valid, range))
  return spans
    .map((span) => clipped(span, valid))
    .filter(
      (span) => span.start_ms < span.end_ms && span.start_ms < range.end_ms && range.start_ms < span.end_ms,
    )
}

function weeklySpans({ days, start_time, duration_s, time_zone }: WeeklySchedule, range: Span): Span[] {
  if (range.start_ms >= range.end_ms) return []
  const chosen = new Set(days)
  const minutes = minutesOf(start_time)
  const spans: Span[] = []
  // One day more at both ends: local days begin up to 14 hours away from UTC days.
  const firstDayMs = localDayMs(time_zone, range.start_ms - duration_s * secondMs) - dayMs
  for (let day = firstDayMs; day <= range.end_ms + dayMs; day += dayMs) {
    const weekday = weekdays[new Date(day).getUTCDay()]
    if (weekday === undefined || !chosen.has(weekday)) continue
    const start_ms = instantOf(time_zone, day, minutes)
    spans.push({ start_ms, end_ms: start_ms + duration_s * secondMs })
  }
  return spans
}

function minutesOf(startTime: string): number {
  const [hours = '0', minutes = '0'] = startTime.split(':')
  return Number(hours) * 60 + Number(minutes)
}

/** A maintenance window's schedule: once from `starts_at` to `ends_at`, or `weekly`. */
import type { Static } from 'typebox'
import { dayMs } from '../../../common/durations.ts'
import type { Weekly } from '../../contract/monitors/maintenance-windows.ts'
import {
  isPermanent,
  onceDaysMax,
  type Schedule,
  type WeeklySchedule,
} from '../../core/monitors/maintenance.ts'
import { isTimeZone } from '../../core/time/local-time.ts'
import type { FieldError } from '../errors.ts'

export type ScheduleRequest = { starts_at?: string; ends_at?: string; weekly?: Static<typeof Weekly> }

const permanent =
  'must end before the window begins again on the next of `days`. To switch off all alerts for a ' +
  'monitor, set its `escalation_policy_id` to null'

/** Returns the requested schedule, or the request's errors. `before` is the schedule being changed. */
export function scheduleOf(
  request: ScheduleRequest,
  before: Schedule | null,
  nowMs: number,
): Schedule | FieldError[] {
  const { starts_at, ends_at, weekly } = request
  const saysOnce = starts_at !== undefined || ends_at !== undefined
  if (weekly !== undefined)
    return saysOnce
      ? [{ field: 'weekly', message: 'cannot be combined with starts_at and ends_at' }]
      : weeklySchedule(weekly)
  if (before !== null && !saysOnce) return before
  const once = before?.kind === 'once' ? before : null
  return onceSchedule(
    starts_at === undefined ? once?.starts_ms : Date.parse(starts_at),
    ends_at === undefined ? once?.ends_ms : Date.parse(ends_at),
    nowMs,
  )
}

function weeklySchedule(weekly: WeeklySchedule): Schedule | FieldError[] {
  if (!isTimeZone(weekly.time_zone))
    return [{ field: 'weekly.time_zone', message: 'must be an IANA time zone like Europe/Berlin' }]
  if (isPermanent(weekly)) return [{ field: 'weekly.duration_s', message: permanent }]
  return { kind: 'weekly', weekly }
}

/** A leap second parses as NaN, and is rejected. */
function onceSchedule(
  starts_ms: number | undefined,
  ends_ms: number | undefined,
  nowMs: number,
): Schedule | FieldError[] {
  const missing = 'is missing: a window has starts_at and ends_at, or weekly'
  const errors: FieldError[] = []
  const error = (field: string, message: string) => errors.push({ field, message })
  if (starts_ms === undefined) error('starts_at', missing)
  else if (Number.isNaN(starts_ms)) error('starts_at', 'is not a valid time')
  if (ends_ms === undefined) error('ends_at', missing)
  else if (Number.isNaN(ends_ms)) error('ends_at', 'is not a valid time')
  else if (ends_ms <= nowMs)
    error('ends_at', 'must be in the future: maintenance cannot be added for the past')
  if (errors.length > 0 || starts_ms === undefined || ends_ms === undefined) return errors
  if (ends_ms <= starts_ms) return [{ field: 'ends_at', message: 'must be after starts_at' }]
  if (ends_ms - starts_ms > onceDaysMax * dayMs)
    return [{ field: 'ends_at', message: `must be at most ${onceDaysMax} days after starts_at` }]
  return { kind: 'once', starts_ms, ends_ms }
}

/** A maintenance window as the API takes and shows it: once from `starts_at` to `ends_at`, or `weekly`. */
import { type Static, Type } from 'typebox'
import { dayMs, isoTime } from '../../../common/durations.ts'
import {
  CustomerId,
  field,
  Id,
  MonitorId,
  Name,
  oneOf,
  orNull,
  query,
  Seconds,
  Text,
  Time,
  Truth,
} from '../../contract/schemas.ts'
import { isTimeZone } from '../../core/local-time.ts'
import {
  isPermanent,
  nextOccurrence,
  type Schedule,
  type WeeklySchedule,
  weekdays,
  weeklyDurationMaxS,
} from '../../core/maintenance.ts'
import type { MaintenanceWindowRow } from '../../store/monitors/maintenance.ts'
import type { FieldFault } from '../problem.ts'
import { isoOrNull } from '../views.ts'

const Weekly = query({
  days: Type.Array(oneOf(...weekdays), {
    minItems: 1,
    maxItems: 7,
    uniqueItems: true,
    description: 'The days on which it begins',
    examples: [['sun']],
  }),
  start_time: Type.String({
    pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$',
    expects:
      'a local time (where the clocks skip it, what the old clocks would show; where it comes twice, ' +
      'the first)',
    description:
      'When it begins, in local time. If the clocks are set forward over that time, it begins when the ' +
      'old clocks would show it. If that time comes twice, it begins at the first',
    examples: ['02:30'],
    read: (time: string) => time.replace(/^\d:/, '0$&'),
  }),
  duration_s: field(Seconds(60, weeklyDurationMaxS, 7200), 'How long it lasts, in seconds'),
  time_zone: Type.String({
    maxLength: 64,
    expects: 'an IANA time zone',
    description: 'The time zone of `start_time`, by its IANA name',
    examples: ['Europe/Berlin'],
  }),
})

const starts_at = field(Time, 'When it begins', '2026-11-29T02:00:00.000Z')
const ends_at = field(Time, 'When it ends: at most 31 days later', '2026-11-29T03:00:00.000Z')

/** What can be set. `scheduleOf` checks which of them go together. */
export const windowSettings = {
  name: field(Name, 'What is announced', 'New mail server'),
  monitor_ids: Type.Union(
    [Type.Array(MonitorId, { minItems: 1, maxItems: 500, uniqueItems: true }), Type.Null()],
    { description: 'For which monitors; null or left out: all of the customer, also future ones' },
  ),
  starts_at,
  ends_at,
  weekly: Type.With(Weekly, { description: 'Every week, in place of `starts_at` and `ends_at`' }),
}

/** The example of a request. All settings together would not be valid. */
export const windowExample = {
  name: 'New mail server',
  starts_at: '2026-11-29T02:00:00.000Z',
  ends_at: '2026-11-29T03:00:00.000Z',
}

export const MaintenanceWindow = Type.Object({
  id: field(Id, 'The id of the window', '01a1f867-e5a7-78e8-8bec-d7b03898d190'),
  customer_id: CustomerId,
  name: field(Text, 'What is announced', 'New mail server'),
  monitor_ids: Type.Union([Type.Array(MonitorId), Type.Null()], {
    description: 'For which monitors; null: all of the customer, also future ones',
    examples: [null],
  }),
  starts_at: field(orNull(starts_at), 'When it begins; null: it is weekly'),
  ends_at: field(orNull(ends_at), 'When it ends; null: it is weekly'),
  weekly: Type.Union([Weekly, Type.Null()], {
    description: 'When it comes every week; null: it comes once',
    examples: [null],
  }),
  created_at: field(Time, 'When it was created', '2026-11-20T10:02:00.999Z'),
  active: field(Truth, 'Whether it is maintenance at this moment', false),
  next: Type.Union([Type.Object({ starts_at, ends_at }), Type.Null()], {
    description: 'The maintenance that is under way or comes next; null: there is none left',
  }),
})

export function showMaintenanceWindow(row: MaintenanceWindowRow): Static<typeof MaintenanceWindow> {
  const { id, customer_id, name, monitor_ids, schedule, created_at, now_ms } = row
  const next = nextOccurrence(row, now_ms)
  const once = schedule.kind === 'once' ? schedule : null
  return {
    id,
    customer_id,
    name,
    monitor_ids,
    starts_at: isoOrNull(once?.starts_ms ?? null),
    ends_at: isoOrNull(once?.ends_ms ?? null),
    weekly: schedule.kind === 'weekly' ? schedule.weekly : null,
    created_at: isoTime(created_at),
    active: next !== null && next.start_ms <= now_ms,
    next: next === null ? null : { starts_at: isoTime(next.start_ms), ends_at: isoTime(next.end_ms) },
  }
}

export type ScheduleRequest = { starts_at?: string; ends_at?: string; weekly?: Static<typeof Weekly> }

const permanent =
  'must leave a time without maintenance before the next of `days` begins. To have nobody paged for a ' +
  'monitor at all, set its `escalation_policy_id` to null'

/** A longer silence would be forgotten. */
const onceDaysMax = 31

/** The requested schedule, or the faults of the request. `before`: the schedule that is to be changed. */
export function scheduleOf(
  request: ScheduleRequest,
  before: Schedule | null,
  nowMs: number,
): Schedule | FieldFault[] {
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

function weeklySchedule(weekly: WeeklySchedule): Schedule | FieldFault[] {
  if (!isTimeZone(weekly.time_zone))
    return [{ field: 'weekly.time_zone', message: 'must be an IANA time zone like Europe/Berlin' }]
  if (isPermanent(weekly)) return [{ field: 'weekly.duration_s', message: permanent }]
  return { kind: 'weekly', weekly }
}

/** A time is NaN for a leap second, which no clock here knows. */
function onceSchedule(
  starts_ms: number | undefined,
  ends_ms: number | undefined,
  nowMs: number,
): Schedule | FieldFault[] {
  const missing = 'is missing: a window has starts_at and ends_at, or weekly'
  const faults: FieldFault[] = []
  const fault = (field: string, message: string) => faults.push({ field, message })
  if (starts_ms === undefined) fault('starts_at', missing)
  else if (Number.isNaN(starts_ms)) fault('starts_at', 'is no time')
  if (ends_ms === undefined) fault('ends_at', missing)
  else if (Number.isNaN(ends_ms)) fault('ends_at', 'is no time')
  else if (ends_ms <= nowMs)
    fault('ends_at', 'must be in the future: what has happened cannot become maintenance')
  if (faults.length > 0 || starts_ms === undefined || ends_ms === undefined) return faults
  if (ends_ms <= starts_ms) return [{ field: 'ends_at', message: 'must be after starts_at' }]
  if (ends_ms - starts_ms > onceDaysMax * dayMs)
    return [{ field: 'ends_at', message: `must be at most ${onceDaysMax} days after starts_at` }]
  return { kind: 'once', starts_ms, ends_ms }
}

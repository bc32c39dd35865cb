import { Type } from 'typebox'
import { weekdays, weeklyDurationMaxS } from '../../core/monitors/maintenance.ts'
import { nameSchemas } from '../names.ts'
import {
  CustomerId,
  Etag,
  field,
  Id,
  Int,
  MonitorId,
  Name,
  NewOwner,
  oneOf,
  orNull,
  partial,
  query,
  Seconds,
  Text,
  Time,
  Truth,
} from '../schemas.ts'

export const Weekly = query({
  days: Type.Array(oneOf(...weekdays), {
    minItems: 1,
    maxItems: 7,
    uniqueItems: true,
    description: 'The weekdays on which the window starts',
    examples: [['sun']],
  }),
  start_time: Type.String({
    pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$',
    expects: 'a local time on the 24-hour clock',
    description:
      'The start time, in local time. If daylight saving skips this time, the window starts as if the ' +
      'clocks had not changed yet. If the time occurs twice, the first one is used',
    examples: ['02:30'],
    read: (time: string) => time.replace(/^\d:/, '0$&'),
  }),
  duration_s: field(Seconds(60, weeklyDurationMaxS, 7200), 'How long it lasts, in seconds'),
  time_zone: Type.String({
    maxLength: 64,
    expects: 'an IANA time zone',
    description: 'The IANA time zone of the start time',
    examples: ['Europe/Berlin'],
  }),
})

const starts_at = field(Time, 'When the window starts', '2026-11-29T02:00:00.000Z')
const ends_at = field(Time, 'When it ends, at most 31 days after the start', '2026-11-29T03:00:00.000Z')

export const windowMonitorsMax = 500

/** `scheduleOf` checks which of these settings may be combined. */
const windowSettings = {
  name: field(Name, 'The name or purpose of the maintenance', 'New mail server'),
  monitor_ids: Type.Union(
    [Type.Array(MonitorId, { minItems: 1, maxItems: windowMonitorsMax, uniqueItems: true }), Type.Null()],
    { description: "The monitors covered; null or left out: all of the customer's, including new ones" },
  ),
  starts_at,
  ends_at,
  weekly: Type.With(Weekly, { description: 'A weekly schedule, instead of `starts_at` and `ends_at`' }),
}

/** An explicit example, because a request with all settings would be invalid. */
const windowExample = {
  name: 'New mail server',
  starts_at: '2026-11-29T02:00:00.000Z',
  ends_at: '2026-11-29T03:00:00.000Z',
}

export const MaintenanceWindow = Type.Object({
  id: field(Id, 'The id of the window', '01a1f867-e5a7-78e8-8bec-d7b03898d190'),
  customer_id: CustomerId,
  name: field(Text, 'The name or purpose of the maintenance', 'New mail server'),
  monitor_ids: Type.Union([Type.Array(MonitorId), Type.Null()], {
    description: "The monitors it covers; null for all of the customer's monitors, including new ones",
    examples: [null],
  }),
  covers: Type.Array(
    Type.Object({
      group: field(Text, 'Their domain or mail system', 'acme.example'),
      monitors: field(Int, 'How many they are', 3),
    }),
    { description: 'The monitors of `monitor_ids` that still exist, by their `group`', examples: [[]] },
  ),
  starts_at: field(orNull(starts_at), 'When the window starts; null for a weekly window'),
  ends_at: field(orNull(ends_at), 'When the window ends; null for a weekly window'),
  weekly: Type.Union([Weekly, Type.Null()], {
    description: 'The weekly schedule; null for a one-time window',
    examples: [null],
  }),
  created_at: field(Time, 'When it was created', '2026-11-20T10:02:00.999Z'),
  by_operator: field(
    Truth,
    "Whether it is the customer's part of a server window. It then cannot be changed or deleted",
    false,
  ),
  active: field(Truth, 'Whether the window is active now', false),
  next: Type.Union([Type.Object({ starts_at, ends_at }), Type.Null()], {
    description: 'The current or next occurrence; null if there are no more',
  }),
  etag: Etag,
})

const { name, ...optional } = windowSettings
const examples = [windowExample]
export const NewWindow = Type.With(query({ customer_id: NewOwner, name, ...partial(optional).properties }), {
  examples,
})
export const WindowChange = Type.With(partial(windowSettings), { examples })

nameSchemas({
  MaintenanceWindow,
  NewMaintenanceWindow: NewWindow,
  MaintenanceWindowChange: WindowChange,
  WeeklyMaintenance: Weekly,
})

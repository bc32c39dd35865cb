import { Type } from 'typebox'
import { weekdays, weeklyDurationMaxS } from '../core/maintenance.ts'
import {
  CustomerId,
  field,
  Id,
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
} from './schemas.ts'

export const Weekly = query({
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
const windowSettings = {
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
const windowExample = {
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

const { name, ...optional } = windowSettings
const examples = [windowExample]
export const NewWindow = Type.With(query({ customer_id: NewOwner, name, ...partial(optional).properties }), {
  examples,
})
export const WindowChange = Type.With(partial(windowSettings), { examples })

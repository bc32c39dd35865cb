import { Type } from 'typebox'
import { Weekly } from '../monitors/maintenance-windows.ts'
import { nameSchemas } from '../names.ts'
import {
  at,
  ContactId,
  CustomerId,
  Etag,
  field,
  Name,
  NewOwnerOrTeam,
  oneOf,
  orNull,
  partial,
  query,
  ScheduleId,
  Text,
  Time,
  Truth,
} from '../schemas.ts'

export const overridesMax = 200
export const turnsMax = 50

const { start_time: LocalTime, days, time_zone } = Weekly.properties

export const Override = query({
  contact_id: field(ContactId, 'Who is on call instead'),
  starts_at: field(Time, 'When it starts', at('17:00:00.000')),
  ends_at: field(Time, 'When it ends', at('23:00:00.000')),
})

const Hours = query({
  days: field(days, 'The weekdays on which the hours begin', ['mon', 'tue', 'wed', 'thu', 'fri']),
  from: field(LocalTime, 'When they begin, in local time', '08:00'),
  to: field(LocalTime, 'When they end. If that is not after `from`, it is on the next day', '18:00'),
})

const required = {
  name: field(Name, 'The name of the schedule', 'Weekly rota'),
  time_zone: field(time_zone, 'The IANA time zone of its dates and times'),
  contact_ids: Type.Array(ContactId, {
    minItems: 1,
    maxItems: turnsMax,
    description: 'The contacts in the order of their turns. One may have several',
  }),
  rotation: field(oneOf('daily', 'weekly'), 'How long a turn lasts', 'weekly'),
  start_date: Type.String({
    pattern: '^20[0-9]{2}-[0-9]{2}-[0-9]{2}$',
    expects: 'a date',
    description: "The day of the first contact's first turn. Weekly handovers are on the same weekday",
    examples: ['2026-11-23'],
  }),
  handover_time: field(
    LocalTime,
    'The local time of each handover, also after the clocks have changed',
    '09:00',
  ),
}
const optional = {
  hours: Type.Union([Hours, Type.Null()], {
    description: 'Limits the rotation to these hours; null or left out for all day',
  }),
  overrides: Type.Array(Override, {
    maxItems: overridesMax,
    description: 'Times when somebody else is on call, also outside `hours`. Of two, the later entry applies',
  }),
}

const KeptTurn = query({
  ...Override.properties,
  contact_id: field(ContactId, 'Whose turn it is. Ignored unless that is one of `contact_ids`'),
  time_zone: required.time_zone,
  hours: optional.hours,
})

/** Edits maintain these. They are accepted for a new schedule, so that a copy has the same people on call. */
const position = {
  first_turn: Type.Integer({
    minimum: 0,
    maximum: 49,
    description: 'The index in `contact_ids` at which the turns are counted from `start_date`. Default: 0',
    examples: [0],
  }),
  kept_turns: Type.Array(KeptTurn, {
    maxItems: 2,
    description: 'The turn that was running at the last edit, and any that leads over to the new times',
  }),
}

export const NewSchedule = query({
  customer_id: NewOwnerOrTeam,
  ...required,
  ...partial({ ...optional, ...position }).properties,
})
export const ScheduleChange = partial({
  ...required,
  ...optional,
  at_once: field(
    Truth,
    'Applies the change now, not at the next handover. The first of `contact_ids` takes over, unless only ' +
      'times change',
    false,
  ),
})

const person = { contact_id: ContactId, contact_name: field(Text, "The contact's name", 'Ann Lee') }

export const Shift = Type.Object({
  ...person,
  starts_at: field(Time, 'When the shift starts', at('08:00:00.000')),
  ends_at: field(Time, 'When it ends', '2026-11-30T08:00:00.000Z'),
  is_override: field(Truth, 'Whether it is an override', false),
})

const OnCall = Type.Object({
  ...person,
  until: field(orNull(Time), 'Until when; null if that is more than two months', at('08:00:00.000')),
})

export const Schedule = Type.Object({
  id: ScheduleId,
  customer_id: CustomerId,
  ...required,
  ...optional,
  ...position,
  on_call: Type.Union([OnCall, Type.Null()], { description: 'Who is on call now; null if nobody is' }),
  next: Type.Union([Shift, Type.Null()], { description: 'The shift after that; null if none is near' }),
  has_feed: field(Truth, 'Whether it has an iCalendar feed', false),
  etag: Etag,
})

export const ShiftsQuery = query({
  from: Type.Optional(field(Time, 'The start of the range. Default: now', at('00:00:00.000'))),
  to: Type.Optional(field(Time, 'Its end, at most 400 days later. Default: 35 days later')),
})

export const Feed = Type.Object({
  url: field(
    orNull(Text),
    'The address to subscribe to. It needs no key, and is shown only once',
    'https://scout.example/calendar/k3J9wQ2vXb7Rk3J9wQ2vXb7R.ics',
  ),
})

export const Shifts = Type.Object({ data: Type.Array(Shift, { description: 'Oldest first' }) })

nameSchemas({
  Shifts,
  Schedule,
  NewSchedule,
  ScheduleChange,
  ScheduleOverride: Override,
  ScheduleHours: Hours,
  ScheduleTurn: KeptTurn,
  Shift,
  OnCall,
  ScheduleFeed: Feed,
})

import { type Static, Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import {
  at,
  CustomerId,
  field,
  Id,
  IncidentId,
  Int,
  MonitorId,
  Name,
  OwnedListQuery,
  oneOf,
  orNull,
  query,
  Text,
  Time,
} from '../schemas.ts'

const reasonLengthMax = 500
const example = 'Our own firewall blocked the probes. Mail was not affected.'
const CountsAs = field(oneOf('outage', 'none'), '`outage`: it is downtime. `none`: it is not', 'none')

export const NewCorrection = query({
  incident_id: Type.Optional(field(IncidentId, 'An incident that has ended')),
  monitor_id: Type.Optional(
    field(MonitorId, 'Instead of `incident_id`: a monitor that lost mail or failed briefly'),
  ),
  from: Type.Optional(field(Time, 'With `monitor_id`: the start of the period', at('15:10:00.000'))),
  to: Type.Optional(field(Time, 'With `monitor_id`: its end, in the past', at('16:10:00.000'))),
  counts_as: CountsAs,
  reason: Type.String({
    ...Name,
    maxLength: reasonLengthMax,
    expects: `1 to ${reasonLengthMax} characters on one line`,
    findError: (text: string) =>
      text.trim() === '' ? 'is blank: give a reason, like "Our firewall"' : undefined,
    description: 'Why. The customer can read it, but status pages do not show it',
    examples: [example],
  }),
})
export type NewCorrection = Static<typeof NewCorrection>

export const Correction = Type.Object({
  id: field(Id, 'The id of the correction', '01a20a41-77c2-7d15-8b0e-52c6f1a9d3e4'),
  customer_id: CustomerId,
  monitor_id: MonitorId,
  incident_id: field(orNull(IncidentId), 'The incident; null for a period'),
  from: field(orNull(Time), 'The start of the period; null for an incident', null),
  to: field(orNull(Time), 'Its end; null for an incident', null),
  counts_as: CountsAs,
  reason: field(Text, 'Why', example),
  created_at: field(Time, 'When it was made', at('18:02:11.540')),
  created_by: field(Text, 'Who made it. A customer reads `operator`', 'Ann Lee'),
})
export type Correction = Static<typeof Correction>

export const CorrectionsQuery = query({
  ...OwnedListQuery.properties,
  monitor_id: Type.Optional(field(MonitorId, 'Filter by monitor')),
})

const FailurePeriod = Type.Object({
  from: field(Time, 'The minute in which the first of its failed tests started', at('15:10:00.000')),
  to: field(Time, 'The minute after the last one', at('16:10:00.000')),
  lost_messages: field(Int, 'How many messages were lost', 4),
  brief_failures: field(Int, 'How often every test failed, but too briefly for an incident', 0),
})
export const FailurePeriods = Type.Object({
  data: Type.Array(FailurePeriod, { description: 'The periods, newest first' }),
})

nameSchemas({ Correction, NewCorrection, FailurePeriod, FailurePeriods })

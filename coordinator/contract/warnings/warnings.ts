import { Type } from 'typebox'
import { closeReasons } from '../../core/warnings/warning.ts'
import { Notice } from '../monitors/monitor-warnings.ts'
import {
  at,
  CustomerId,
  field,
  Id,
  MonitorId,
  OwnedListQuery,
  oneOf,
  orNull,
  query,
  Text,
  Time,
  Truth,
} from '../schemas.ts'

const { kind, urgency, since, text } = Notice.properties
const State = oneOf('open', 'closed')

export const Warning = Type.Object({
  id: field(Id, 'The id of the warning', '01a2091d-8c3a-7b52-8e07-3c9a41d6f2b8'),
  customer_id: CustomerId,
  customer_name: field(Text, 'The name of the customer', 'Acme'),
  monitor_id: MonitorId,
  monitor_name: field(Text, 'The name of the monitor', 'Acme'),
  kind,
  state: field(State, 'Whether the warning is open or closed', 'open'),
  urgency,
  text,
  regions: Type.Array(Text, { description: 'The regions that reported it', examples: [['us-east-1']] }),
  since,
  opened_at: field(Time, 'When the warning was opened', at('10:02:18.100')),
  unobserved_since: field(
    orNull(Time),
    'Since when the tests have shown neither the condition nor its end, as during an outage. Otherwise null',
    null,
  ),
  flapping: field(Truth, 'Whether the condition came back soon after it had cleared', false),
  closed_at: field(orNull(Time), 'When it was closed; null while it is open', null),
  close_reason: field(
    Type.Union([oneOf(...closeReasons), Type.Null()]),
    'Why it was closed. `cleared`: a test showed that the condition is over. `unobserved`: no test could ' +
      'tell for a week. Null while it is open',
    null,
  ),
  muted: field(Truth, 'Whether it is muted. Nothing is sent for a muted warning', false),
  muted_at: field(orNull(Time), 'When it was muted; null if it is not', null),
  muted_by: field(orNull(Text), 'Who muted it; null if it is not muted', null),
  escalating: field(Truth, 'Whether more steps of the policy will follow unless it is acknowledged', false),
  acknowledged_at: field(orNull(Time), 'When it was acknowledged; null if it was not', null),
  acknowledged_by: field(orNull(Text), 'Who acknowledged it; null if nobody did', null),
})

export const WarningsQuery = query({
  ...OwnedListQuery.properties,
  monitor_id: Type.Optional(field(MonitorId, 'Filter by monitor')),
  state: Type.Optional(field(State, 'Filter by state', 'open')),
  kind: Type.Optional(field(kind, 'Filter by kind', 'certificate_expires')),
  muted: Type.Optional(field(Truth, 'Only muted warnings, or only the others', false)),
})

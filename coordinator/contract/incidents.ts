/** Incidents and their log. */

import { Type } from 'typebox'
import { outcomes } from '../../common/wire/results.ts'
import { verdicts } from './monitors.ts'
import { Place } from './results.ts'
import {
  at,
  CustomerId,
  Detail,
  field,
  Id,
  IncidentId,
  MonitorId,
  oneOf,
  orNull,
  ProbeId,
  Text,
  Time,
  Truth,
} from './schemas.ts'

export const IncidentVantage = Type.Object({
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  verdict: field(
    oneOf(...verdicts),
    '`abstain`: its word does not count, because it has not proved its own health. `no_data`: it has no ' +
      'test to go by',
    'fail',
  ),
  outcome: field(
    Type.Union([oneOf(...outcomes), Type.Null()]),
    'How its test ended; null: there was none',
    'unreachable',
  ),
})

export const Outage = Type.Object(
  {
    earliest_start_at: field(
      orNull(Time),
      'When the last good test before was sent; null: there was none',
      at('15:13:48.655'),
    ),
    latest_start_at: field(Time, 'When the first failing test was sent', at('15:33:48.123')),
    earliest_end_at: field(
      orNull(Time),
      'When the last failing test was sent; null: not over',
      at('16:04:22.102'),
    ),
    latest_end_at: field(
      orNull(Time),
      'When the first mail was accepted again; null: not over',
      at('16:09:20.310'),
    ),
  },
  { description: 'Tests are moments, so the outage began and ended between two of them' },
)

export const Incident = Type.Object({
  id: IncidentId,
  customer_id: CustomerId,
  monitor_id: MonitorId,
  monitor_name: field(Text, "The monitor's name", 'Acme'),
  monitor_kind: field(Text, "The monitor's kind", 'roundtrip'),
  code: field(Text, 'The short code in its SMS, to name it on the phone', 'K7QX'),
  kind: field(
    oneOf('down', 'unconfirmed'),
    '`down`: a quorum agrees. `unconfirmed`: too few healthy probes could decide',
    'down',
  ),
  since_at: field(Time, 'When the first failing test started', at('15:33:48.123')),
  outage: Type.Union([Outage, Type.Null()], {
    description: 'Between which tests mail stopped and returned; null: the incident is `unconfirmed`',
  }),
  opened_at: field(Time, 'When it was decided', at('15:54:21.114')),
  flapping: field(
    Truth,
    'Mail comes and goes: the incident stays open until it has returned steadily',
    false,
  ),
  acknowledged_at: field(orNull(Time), 'When somebody took it on; null: nobody has', at('15:57:02.460')),
  acknowledged_by: field(orNull(Text), 'Who took it on: a contact, or the API key', 'Ann Lee'),
  resolved_at: field(orNull(Time), 'When it ended; null: it is open', at('16:10:05.870')),
  joined_incident_id: field(
    orNull(Id),
    'The incident of the same mail system whose SMS speak for this one too; null: it has its own',
    null,
  ),
  cause: Type.Object(
    {
      outcome: field(
        Text,
        'How most failing tests ended; `no_data`: no probe has a result to show',
        'unreachable',
      ),
      place: field(Place, 'Where the mail dies; null: nobody knows', 'connection'),
      text: field(Text, 'The same in words, as in the SMS', 'no connection to mx.acme.example'),
    },
    { description: 'What is wrong. It is worked out again if one of the missing mails comes back late' },
  ),
  vantages: Type.Array(IncidentVantage, { description: 'How each probe voted' }),
  every_test_failed: field(
    Truth,
    'Of an `unconfirmed` incident: no test passed, but too few healthy probes could agree that mail is down',
    false,
  ),
})

export const IncidentEvent = Type.Object({
  id: field(Id, 'The id of the event', '01a2091d-8c3a-779e-830c-71c2cdcc6929'),
  at: field(Time, 'When it happened', at('15:54:21.114')),
  type: field(
    Text,
    'What happened: `opened`, `paged`, `acknowledged`, `resolved`, `nobody_to_page`, `returned_late`, … ' +
      'There may be more one day',
    'paged',
  ),
  detail: field(Detail, 'More about it, depending on `type`', { step: 0, round: 0, to: ['Ann Lee'] }),
})

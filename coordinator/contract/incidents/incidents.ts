import { Type } from 'typebox'
import { endings } from '../../core/notifications/alert.ts'
import { IncidentLocation, Quorum } from '../evaluation/quorum.ts'
import { Correction } from '../history/corrections.ts'
import { Place } from '../history/results.ts'
import { nameSchemas } from '../names.ts'
import {
  at,
  CustomerId,
  Detail,
  field,
  Id,
  IncidentId,
  MonitorId,
  Num,
  oneOf,
  orNull,
  Text,
  Time,
  Truth,
} from '../schemas.ts'
import { Diagnosis } from './diagnosis.ts'

/** The figures that alerts, the dashboard, status pages and reports show. */
export const outageFigures = {
  started_at: field(
    Time,
    'The start that is shown everywhere: the last passed test, or else the first failed one',
    at('15:13:48.655'),
  ),
  ended_at: field(orNull(Time), 'When mail moved again; null while the outage lasts', at('16:09:20.310')),
  duration_s: field(
    orNull(Num),
    'The time between the two, except any whose results a restore has lost; null while the outage lasts',
    3331.655,
  ),
  is_upper_bound: field(Truth, 'Whether passed tests show that it cannot have been longer', true),
}

export const Outage = Type.Object(
  {
    ...outageFigures,
    earliest_start_at: field(
      orNull(Time),
      'When the last passed test before it started; null if there was none, or a gap in tests followed',
      at('15:13:48.655'),
    ),
    latest_start_at: field(Time, 'When the first failed test or attempt to send started', at('15:33:48.123')),
    lost_s: field(Num, 'Time between `started_at` and `ended_at` whose results a restore has lost', 0),
    earliest_end_at: field(
      orNull(Time),
      'When the last failed test or attempt to send started; null while the outage lasts',
      at('16:04:22.102'),
    ),
    latest_end_at: field(
      orNull(Time),
      'When mail first moved, or a check passed, again; null while the outage lasts',
      at('16:09:20.310'),
    ),
  },
  { description: 'The exact start and end are unknown, because each falls between two tests' },
)

const Team = Type.Object({
  alerted_at: field(
    orNull(Time),
    'When an alert to it was first accepted for delivery; null if none was',
    at('15:54:21.114'),
  ),
  acknowledged_at: field(orNull(Time), 'When it acknowledged; null if not yet', at('15:57:02.460')),
  acknowledged_by: field(orNull(Text), "Who did. Always null for a customer's key", 'Ann Lee'),
})

export const Incident = Type.Object({
  id: IncidentId,
  customer_id: CustomerId,
  customer_name: field(Text, "The customer's name", 'Acme'),
  monitor_id: MonitorId,
  monitor_name: field(Text, "The monitor's name", 'Acme'),
  monitor_kind: field(Text, "The monitor's type", 'roundtrip'),
  code: field(Text, 'The short code that identifies the incident in SMS and on the phone', 'K7QX'),
  kind: field(
    oneOf('down', 'unconfirmed'),
    '`down`: a quorum of locations confirmed the failure. `unconfirmed`: too few healthy probes to ' +
      'determine the status',
    'down',
  ),
  since_at: field(Time, 'When the first failed test started', at('15:33:48.123')),
  outage: Type.Union([Outage, Type.Null()], {
    description:
      'The earliest and latest possible start and end of the outage; null for an `unconfirmed` incident',
  }),
  opened_at: field(Time, 'When the incident was opened', at('15:54:21.114')),
  flapping: field(
    Truth,
    'Whether the monitor is flapping. If so, people get the recovery notification after 15 minutes of ' +
      'passes, unless this outage has lasted 15 minutes',
    false,
  ),
  acknowledged_at: field(orNull(Time), 'When it was acknowledged; null if not yet', at('15:57:02.460')),
  acknowledged_by: field(
    orNull(Text),
    "Who acknowledged it: a contact or an API key. A customer reads `operator` for the operator's people",
    'Ann Lee',
  ),
  resolved_at: field(orNull(Time), 'When it ended; null while it is open', at('16:10:05.870')),
  ending: field(
    Type.Union([oneOf(...endings), Type.Null()]),
    'How it ended; null while it is open. Only `resolved` means that tests have ended it. After any other, ' +
      'it was closed without knowing whether mail works',
    'resolved',
  ),
  joined_incident_id: field(
    orNull(Id),
    'The incident in the same mail system whose escalation this one follows; null if it has its own',
    null,
  ),
  server: field(
    orNull(Text),
    'The IP address or the provider that the failed tests contacted, or through a relay the MX. Open ' +
      'incidents with the same one are a group. Null if the tests contacted none',
    '192.0.2.25',
  ),
  server_name: field(orNull(Text), 'The host name of that server, if the tests show one', 'mx.acme.example'),
  team: Type.Union([Team, Type.Null()], {
    description: "The escalation by the operator's team; null if none of its policies applies",
  }),
  cause: Type.Object(
    {
      outcome: field(
        Text,
        'The most common outcome of the failed tests; `no_data` if no probe has a result',
        'unreachable',
      ),
      place: field(Place, 'The failure stage; null if unknown', 'connection'),
      text: field(Text, 'The cause as text, as in the SMS', 'no connection to mx.acme.example'),
      code: field(
        orNull(Text),
        'What `text` says, as a code such as `no_connection` or `reporter_held`. More may be added. The ' +
          'manual explains each at `alerts/messages.html#cause-CODE`. Null if only the text is known',
        'no_connection',
      ),
    },
    {
      description: 'The present cause, or the last one. Earlier causes are in the events of the incident',
    },
  ),
  diagnosis: Type.Union([Diagnosis, Type.Null()], {
    description: 'Where the mail is stuck, and why; null if no test shows a failure, or before version 0.5',
  }),
  vantages: Type.Array(IncidentLocation, {
    description: 'The result from each location that `cause` is based on',
  }),
  quorum: Type.Union([Quorum, Type.Null()], {
    description: 'The votes that confirmed the outage. Null if it is unconfirmed, or from before version 0.7',
  }),
  every_test_failed: field(
    Truth,
    'For an `unconfirmed` incident: whether no test passed, although too few probes were healthy to ' +
      'confirm an outage',
    false,
  ),
  correction: Type.Union([Correction, Type.Null()], {
    description: "The operator's correction, which uptime follows. The other fields stay as they were",
  }),
})

export const CertificateChange = Type.Object({
  monitor_id: field(MonitorId, 'The monitor that saw it'),
  host: field(Text, 'The server', 'mx.acme.example'),
  before: field(
    Text,
    'The old certificate',
    'mx.acme.example, issued by R10, valid from 2026-08-30 to 2026-11-28',
  ),
  after: field(Text, 'The new one', 'localhost, issued by localhost, valid from 2026-11-23 to 2036-11-20'),
  text: field(
    Text,
    'The change in relation to the incident',
    'The certificate of mx.acme.example changed 12 minutes before',
  ),
})

export const IncidentEvent = Type.Object({
  id: field(Id, 'The id of the event', '01a2091d-8c3a-779e-830c-71c2cdcc6929'),
  at: field(Time, 'When it happened', at('15:54:21.114')),
  type: field(
    Text,
    'The event type, such as `opened`, `paged`, `acknowledged`, `resolved`, `nobody_to_page` or ' +
      '`returned_late`. More may be added',
    'paged',
  ),
  detail: field(Detail, 'Details, depending on `type`', { step: 0, round: 0, to: ['Ann Lee'] }),
})

/** All event types of an incident's log. Alerts that are suppressed or not sent are logged too. */
export type IncidentEventType =
  | 'opened'
  | 'confirmed'
  | 'diagnosed'
  | 'cause_changed'
  | 'returned_late'
  | 'witnessed'
  | 'passes_again'
  | 'paged'
  | 'team_alerted'
  | 'team_unreached'
  | 'team_acknowledged'
  | 'reply_received'
  | 'joined'
  | 'page_suppressed_by_maintenance'
  | 'page_suppressed_by_flapping'
  | 'page_suppressed_by_blind_spell'
  | 'explained_by_fault'
  | 'page_held_by_fleet_guard'
  | 'nobody_to_page'
  | 'no_policy'
  | 'policy_exhausted'
  | 'policy_changed'
  | 'page_accepted'
  | 'page_attempt_failed'
  | 'page_failed'
  | 'page_cancelled'
  | 'page_delivered'
  | 'page_undelivered'
  | 'page_unanswered'
  | 'page_receipt_missing'
  | 'all_clear_waits'
  | 'fails_again'
  | 'acknowledged'
  | 'reminded'
  | 'next_called'
  | 'fleet_acknowledged'
  | 'resolved'
  | 'resolved_by_hand'
  | 'monitor_deleted'
  | 'monitor_paused'
  | 'target_changed'
  | 'root_key_replaced'

export const CertificateChanges = Type.Object({
  data: Type.Array(CertificateChange, { description: 'The changes' }),
})

nameSchemas({
  CertificateChanges,
  Incident,
  IncidentLocation,
  Outage,
  TeamEscalation: Team,
  CertificateChange,
  IncidentEvent,
})

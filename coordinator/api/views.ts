/** Results, pages and probes as the API and the event stream show them. */
import { type Static, Type } from 'typebox'
import { isoTime } from '../../common/durations.ts'
import { outcomes } from '../../common/wire/results.ts'
import {
  CustomerId,
  Detail,
  field,
  Id,
  IncidentId,
  Int,
  MethodId,
  MonitorId,
  Num,
  oneOf,
  orNull,
  ProbeId,
  Text,
  Time,
  Truth,
} from '../contract/schemas.ts'
import { failsWidely } from '../core/judgement/verdict.ts'
import type { Legs } from '../core/legs.ts'
import { diagnose, places } from '../core/sms/diagnosis.ts'
import type { PageRow } from '../store/alerts/pages.ts'
import type { ProbeRow } from '../store/fleet/probes.ts'
import type { ResultRow } from '../store/history/results.ts'

export const isoOrNull = (ms: number | null): string | null => (ms === null ? null : isoTime(ms))

/** A time of the outage that the examples of the reference tell of. */
export const at = (time: string): string => `2026-11-23T${time}Z`

const Outcome = oneOf(...outcomes)
export const Place = field(
  Type.Union([oneOf(...places), Type.Null()]),
  'Where on its way the mail died; null: it did not, or nobody knows',
  null,
)

const Stage = Type.Object({
  name: field(
    Text,
    'The stage of the delivery: `route` (finding the server), then the steps of SMTP',
    'accept',
  ),
  ms: field(Num, 'How long it took, in milliseconds', 212.4),
})

export const Result = Type.Object({
  id: field(Id, 'The id of the test', '01a208f8-6daf-7db6-8f4d-3e27dda1494c'),
  monitor_id: MonitorId,
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  cause: field(
    Text,
    'Why it ran. `slot`: by the timetable. `retest`: the probe repeated a lost test. `open`: more ' +
      'often, after a lost re-test. `job`: the coordinator ordered it',
    'slot',
  ),
  attempt: field(Int, '2 or more: a re-test', 1),
  slot_at: field(orNull(Time), 'When it was due; null: it has no place in the timetable', at('15:13:48.000')),
  started_at: field(Time, 'When it started, by the clock of the probe', at('15:13:48.012')),
  sent_at: field(
    orNull(Time),
    'When the last byte of the mail had left; null: it did not leave',
    at('15:13:48.655'),
  ),
  returned_at: field(orNull(Time), 'When the mail was back; null: not in time', at('15:13:52.865')),
  outcome: field(
    Outcome,
    'How it ended. `ok` and `slow`: the mail came back. `blocked` and `not_run` say nothing about the ' +
      "customer's mail system",
    'ok',
  ),
  rtt_ms: field(orNull(Num), 'The round trip in milliseconds; null: the mail is not back', 4210.7),
  stages: Type.Array(Stage, { description: 'How long each stage of sending took' }),
  stamp_at: field(
    orNull(Time),
    'When the responder had the mail, by its own clock; null: no stamp',
    at('15:13:50.471'),
  ),
  clock_offset_ms: field(
    orNull(Num),
    "What must be added to the probe's clock, in milliseconds; null: it was not checked",
    -1.8,
  ),
  late_returned_at: field(
    orNull(Time),
    'When the mail came back after the test had ended; null: it did not',
    null,
  ),
  place: Place,
  detail: field(
    Detail,
    'What else the probe noted: `server_words`, `mx`, `dsn_status`, `reason`, … There may be more one day',
    { mx: 'mx.acme.example', address: '192.0.2.25', via: 'smtp' },
  ),
})

/** `legs`: those of a mail that came back late; null where they are not known. */
export const showResult = (row: ResultRow, legs: Legs | null): Static<typeof Result> => ({
  id: row.id,
  monitor_id: row.monitor_id,
  probe_id: row.probe_id,
  region: row.region,
  cause: row.cause,
  attempt: row.attempt,
  slot_at: isoOrNull(row.slot_at),
  started_at: isoTime(row.started_at),
  sent_at: isoOrNull(row.sent_at),
  returned_at: isoOrNull(row.returned_at),
  outcome: row.outcome,
  rtt_ms: row.rtt_ms,
  stages: row.stages,
  stamp_at: isoOrNull(row.stamp_at),
  clock_offset_ms: row.clock_offset_ms,
  late_returned_at: isoOrNull(row.late_returned_at),
  place: placeOf(row, legs),
  detail: row.detail,
})

function placeOf({ outcome, detail, late_rtt_ms }: ResultRow, legs: Legs | null): Static<typeof Place> {
  const late = late_rtt_ms === null ? null : { rtt_ms: late_rtt_ms, legs }
  return diagnose({ outcome, detail, late })?.place ?? null
}

export const Page = Type.Object({
  id: field(Id, 'The id of the page', '01a2091d-8c3a-730a-965e-da32dae44550'),
  customer_id: CustomerId,
  incident_id: IncidentId,
  kind: field(
    Text,
    'What it tells. `down`, `unconfirmed`: an incident. `resolved`, `unconfirmed_resolved`: its end. ' +
      '`past`: an outage that was already over. To the operator only: `fleet`, `blind`, `blind_resolved`',
    'down',
  ),
  step: field(Int, 'The step of the escalation policy, from 0', 0),
  round: field(Int, 'How often the policy had started over, from 0', 0),
  contact_method_id: field(
    orNull(MethodId),
    "The contact's phone; null: the operator's, or one since removed",
  ),
  address: field(Text, 'The phone number', '+61412345678'),
  text: field(
    Text,
    'The SMS',
    'DOWN Acme since 15:33 UTC 23 Nov: no connection to mx.acme.example. Agreed: ap, eu, us. Code K7QX',
  ),
  state: field(
    oneOf('pending', 'sending', 'accepted', 'failed', 'cancelled'),
    '`accepted`: a gateway took it, which does not prove that it arrived. `failed`: given up',
    'accepted',
  ),
  due_at: field(Time, 'When it is to be sent', at('15:54:21.114')),
  accepted_at: field(orNull(Time), 'When a gateway took it; null: none has', at('15:54:22.020')),
  gateway: field(
    orNull(Text),
    'The gateway that took it, by its name in the settings; null: none has',
    'twilio',
  ),
  provider_id: field(
    orNull(Text),
    'What the provider calls the message, to ask him about it; null: he gave no name',
    'SM6f1c0b6e3d2a4f5e8b7a9c0d1e2f3a4b',
  ),
  attempts: field(Int, 'How often it was tried', 1),
  last_error: field(orNull(Text), 'What the last failed attempt met; null: none failed', null),
})

export const showPage = ({ recipient: _, ...row }: PageRow): Static<typeof Page> => ({
  ...row,
  due_at: isoTime(row.due_at),
  accepted_at: isoOrNull(row.accepted_at),
})

const ProbeHealth = Type.Object({
  version: field(Text, 'The version that runs there', '0.2.0'),
  inbox_ok: field(Truth, 'Whether returned mail can reach the probe', true),
  inbox_detail: field(Text, 'What is wrong with its inbox, or how it is read', 'listening on port 25'),
  spool_depth: field(Int, 'How many records wait to be sent to a coordinator', 0),
  tests_running: field(Int, 'How many tests are under way', 3),
  clock_offset_ms: field(
    orNull(Num),
    "What must be added to its clock, by NTP; null: it isn't checked",
    -1.8,
  ),
  clock_error_ms: field(orNull(Num), 'By how much that may be wrong, in milliseconds; null: not known', 12.5),
})

export const Probe = Type.Object({
  id: ProbeId,
  name: field(Text, 'What the operator calls it', 'Virginia'),
  region: field(
    Text,
    'Its region. Probes that share a region or a network count as one witness',
    'us-east-1',
  ),
  asn: field(orNull(Int), 'The number of its network (ASN); null: not known', 64500),
  provider: field(orNull(Text), 'Who hosts it; null: not known', 'Example Cloud'),
  return_address: field(
    orNull(Text),
    'Where its test mails come back to; null: it has not enrolled',
    'rt@us.probe.example',
  ),
  state: field(
    oneOf('pending', 'connected', 'lost', 'retired'),
    '`pending`: it has not enrolled. `lost`: nothing has been heard from it for 45 seconds',
    'connected',
  ),
  health: Type.Union([ProbeHealth, Type.Null()], {
    description: 'What it last said of itself; null: nothing yet',
  }),
  clock_offset_ms: field(
    orNull(Num),
    'What must be added to its clock, in milliseconds: negative where it is ahead; null: not known',
    -1.8,
  ),
  fails_widely: field(
    Truth,
    'It fails for many mail systems from which mail of other regions returns: its failures do not count',
    false,
  ),
  last_seen_at: field(orNull(Time), 'When it was last heard; null: never', at('16:12:30.201')),
  version: field(orNull(Text), 'The version that it runs; null: it has never connected', '0.2.0'),
  created_at: field(Time, 'When it was created', '2026-10-02T09:15:20.434Z'),
})
export type Probe = Static<typeof Probe>

function stateOf(row: ProbeRow): Probe['state'] {
  if (row.retired_at !== null) return 'retired'
  if (row.enrolled_at === null) return 'pending'
  return row.connected ? 'connected' : 'lost'
}

export const showProbe = (row: ProbeRow): Probe => ({
  id: row.id,
  name: row.name,
  region: row.region,
  asn: row.asn,
  provider: row.provider,
  return_address: row.return_address,
  state: stateOf(row),
  health: row.health,
  clock_offset_ms: row.clock_offset_ms,
  fails_widely: failsWidely(row),
  last_seen_at: isoOrNull(row.last_seen_at),
  version: row.version,
  created_at: isoTime(row.created_at),
})

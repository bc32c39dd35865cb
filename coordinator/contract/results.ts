/** The result of a test. */

import { Type } from 'typebox'
import { outcomes } from '../../common/wire/results.ts'
import { places } from '../core/sms/diagnosis.ts'
import {
  at,
  Detail,
  field,
  Id,
  Int,
  MonitorId,
  Num,
  oneOf,
  orNull,
  ProbeId,
  Region,
  Text,
  Time,
} from './schemas.ts'

export const Outcome = oneOf(...outcomes)
export const Place = field(
  Type.Union([oneOf(...places), Type.Null()]),
  'Where on its way the mail died; null: it did not, or nobody knows',
  null,
)

export const Stage = Type.Object({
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

export const TestUnderWay = Type.Object({
  region: Region,
  so_far: field(Text, '`sending`, `sent`, `echo`, or the outcome of an attempt that is repeated', 'deferred'),
  detail: field(Detail, 'As in a result', { server_words: '450 4.2.0 Greylisted' }),
})

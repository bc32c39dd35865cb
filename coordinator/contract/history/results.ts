import { Type } from 'typebox'
import { outcomes } from '../../../common/outcomes.ts'
import { failureStages } from '../../core/incidents/failure-table.ts'
import { nameSchemas } from '../names.ts'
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
} from '../schemas.ts'
import { Hop } from './hops.ts'

export const Outcome = oneOf(...outcomes)
export const Place = field(
  Type.Union([oneOf(...failureStages), Type.Null()]),
  'The failure stage; null if the test did not fail or the stage is unknown',
  null,
)

export const Stage = Type.Object({
  name: field(Text, 'The name of the stage: `route` (finding the server), then the protocol steps', 'accept'),
  ms: field(Num, 'How long it took, in milliseconds', 212.4),
})

const FailedAttempt = Type.Object({
  outcome: field(Outcome, 'How it failed', 'unreachable'),
  started_at: field(Time, "When it started, by the probe's clock", at('15:15:18.020')),
})

export const Result = Type.Object({
  id: field(Id, 'The id of the test', '01a208f8-6daf-7db6-8f4d-3e27dda1494c'),
  monitor_id: MonitorId,
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  cause: field(
    Text,
    'Why it ran. `slot`: a scheduled test. `retest`: a re-test after a failure. `open`: a test at the ' +
      'incident interval, after a failed re-test. `job`: requested by the coordinator, as for "Test now". ' +
      '`follow_up`: a second message after an overdue one',
    'slot',
  ),
  generation: field(Int, 'The `generation` of the monitor that was tested', 1),
  attempt: field(Int, 'The attempt number; 2 or more is a re-test', 1),
  slot_at: field(orNull(Time), 'When it was scheduled; null for an unscheduled test', at('15:13:48.000')),
  started_at: field(Time, "When it started, by the probe's clock", at('15:13:48.012')),
  sent_at: field(
    orNull(Time),
    'When the last byte of the test message was sent; null if none was sent, as in a service check',
    at('15:13:48.655'),
  ),
  returned_at: field(
    orNull(Time),
    'When the reply arrived, the message was found in the mailbox or the service check passed; null if ' +
      'that did not happen before the timeout',
    at('15:13:52.865'),
  ),
  outcome: field(
    Outcome,
    'The outcome. `ok` and `slow`: the test passed. `blocked`: the server appears to reject the probe by ' +
      'policy, which counts as a failure only while no location passes. `not_run`: the probe could not run ' +
      'the test or skipped the login, which does not count as a failure',
    'ok',
  ),
  last_failed_attempt: Type.Union([FailedAttempt, Type.Null()], {
    description:
      'Set if the test made several attempts to send its message: all failed from its start until this ' +
      'one, even if it then passed. Null with a relay, and in results from before version 0.8',
  }),
  rtt_ms: field(orNull(Num), 'The round-trip or response time in ms; null if it did not complete', 4210.7),
  stages: Type.Array(Stage, { description: 'How long each stage of the delivery or service check took' }),
  hops: Type.Array(Hop, {
    description:
      'The servers that the test message and its reply passed, oldest first. Empty unless the test was ' +
      'slow or was requested, as by "Test now"',
  }),
  stamp_at: field(
    orNull(Time),
    'When the responder received the test message, by its own clock; null if there is no timestamp',
    at('15:13:50.471'),
  ),
  clock_offset_ms: field(
    orNull(Num),
    "The correction to add to the probe's clock, in milliseconds; null if not checked",
    -1.8,
  ),
  late_returned_at: field(
    orNull(Time),
    'When the reply arrived, if that was after the test had ended; otherwise null',
    null,
  ),
  place: Place,
  detail: field(
    Detail,
    'Further details, such as `server_words` (the server response), `mx`, `dsn_status` and `reason`. More ' +
      'may be added',
    { mx: 'mx.acme.example', address: '192.0.2.25', via: 'smtp' },
  ),
})

export const TestUnderWay = Type.Object({
  region: Region,
  so_far: field(Text, '`sending`, `sent`, `echo`, or the outcome of an attempt being retried', 'deferred'),
  detail: field(Detail, 'The same details as in a test result', { server_words: '450 4.2.0 Greylisted' }),
})

export const RunningTest = Type.Object({
  id: Result.properties.id,
  probe_id: Result.properties.probe_id,
  started_at: Result.properties.started_at,
  failure: Type.Union([Outcome, Type.Null()], {
    description: 'How its attempts to send the message have failed so far; null if it is only overdue',
    examples: ['unreachable'],
  }),
})

nameSchemas({
  FailedAttempt,
  RunningTest,
  FailureStage: Place.anyOf[0],
  TestOutcome: Outcome,
  TestStage: Stage,
  TestResult: Result,
  TestUnderWay,
})

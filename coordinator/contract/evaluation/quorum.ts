import { type Static, Type } from 'typebox'
import { outcomes } from '../../../common/outcomes.ts'
import { awaitedKinds } from '../../core/evaluation/quorum-progress.ts'
import { verdicts } from '../monitors/monitors.ts'
import { nameSchemas } from '../names.ts'
import { at, field, Int, MonitorId, oneOf, orNull, ProbeId, Text, Time, Truth } from '../schemas.ts'

export const IncidentLocation = Type.Object({
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  verdict: field(
    oneOf(...verdicts),
    "The location's result. `abstain`: it does not count, for example because the probe has not passed its " +
      'self-check. `no_data`: there is no recent test',
    'fail',
  ),
  outcome: field(
    Type.Union([oneOf(...outcomes), Type.Null()]),
    'The outcome of its test; null if there was no test',
    'unreachable',
  ),
})

const QuorumVote = Type.Object({
  ...IncidentLocation.properties,
  reason: field(
    Text,
    'Why, as a code such as `retest_awaited` or `probe_unproven`. More may be added',
    'failed',
  ),
  location: field(Int, 'Probes with the same number can fail together, so they count as one location', 1),
  offline: field(Truth, 'Whether the probe was offline, or could run no test', false),
  first: field(Truth, 'Whether its failure started the confirmation', true),
  failed_before: field(Truth, 'Whether it was already failing before that', false),
  failing_since_at: field(
    orNull(Time),
    'When its first failed test or attempt to send started, even if that test has not failed. Null if ' +
      'there was none, or before version 0.8',
    at('15:33:48.123'),
  ),
  failed_at: field(orNull(Time), 'When its first failed test of the confirmation ended', at('15:43:48.123')),
  retest_failed_at: field(orNull(Time), 'When its re-test or follow-up failed too', at('15:54:20.702')),
  tested_at: field(orNull(Time), 'When the test behind `verdict` ended', at('15:54:20.702')),
})

export const Quorum = Type.Object({
  needed: field(Int, 'How many independent locations must fail. More must also fail than pass', 2),
  locations: field(Int, 'How many independent locations take part', 3),
  failing: field(Int, 'How many of them have a failure that counts', 3),
  passing: field(Int, 'How many of them pass', 0),
  votes: Type.Array(QuorumVote, { description: 'One for each probe, in the order in which they failed' }),
})
export type Quorum = Static<typeof Quorum>

const Awaited = Type.Object({
  kind: field(
    oneOf(...awaitedKinds),
    '`retest`, `result`, `self_check`: from these regions. `lasting_failure`: a short one is no outage. ' +
      '`more_failures`: these regions pass. `more_locations`: too few have a result that counts',
    'retest',
  ),
  regions: field(Type.Array(Text), 'The regions that it concerns', ['us-east-1']),
  due_at: field(
    orNull(Time),
    'When the re-test is due, or the failure will have lasted long enough',
    at('15:44:48.123'),
  ),
})

const Confirmation = Type.Object({
  ...Quorum.properties,
  awaited: Type.Array(Awaited, {
    description: 'What an outage still needs. Empty if it is about to be confirmed',
  }),
  votes_due_at: field(orNull(Time), 'Until when votes are awaited; null if none are', at('15:55:03.123')),
  alerts_at: field(
    orNull(Time),
    "As in a monitor's `current_failure`, but null if the awaited votes cannot make a quorum",
    at('15:56:03.123'),
  ),
})
export type Confirmation = Static<typeof Confirmation>

export const MonitorQuorum = Type.Object({
  monitor_id: MonitorId,
  confirmation: Type.Union([Confirmation, Type.Null()], {
    description: 'Null unless a test fails and the monitor is `suspected`, `partial` or `unconfirmed`',
  }),
})

nameSchemas({ Quorum, QuorumVote, AwaitedVote: Awaited, QuorumProgress: Confirmation, MonitorQuorum })

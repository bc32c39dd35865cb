import { type Static, Type } from 'typebox'
import { statuses } from '../../core/monitors/display-status.ts'
import { changeReasons } from '../../core/monitors/settings/changes.ts'
import { type Lack, lacks } from '../../core/monitors/time-to-alert/lacks.ts'
import { RunningTest } from '../history/results.ts'
import { externalIdField, Labels, shownIdentifiers } from '../labels.ts'
import { nameSchemas } from '../names.ts'
import {
  at,
  CustomerId,
  Etag,
  field,
  Id,
  IncidentId,
  Int,
  MonitorId,
  NewOwner,
  Num,
  oneOf,
  orNull,
  PolicyId,
  ProbeId,
  partial,
  query,
  SystemId,
  TeamPolicyId,
  Text,
  Time,
  Truth,
} from '../schemas.ts'
import { ForwardAddress } from './forwards.ts'
import { monitorSettings, Preset, SetFields, wishChange, wishValues } from './monitor-settings.ts'
import { Certificate, MessagesPerDay, MonitorWarning, Route, SettingWarning } from './monitor-warnings.ts'
import { sameLoginsMax } from './same-login.ts'

export const decisions = ['pending', 'up', 'slow', 'suspected', 'partial', 'down', 'unconfirmed'] as const
export const verdicts = ['pass', 'slow', 'fail', 'abstain', 'no_data'] as const

export const Verdict = Type.Object({
  probe_id: ProbeId,
  probe_name: field(Text, 'The name of the probe', 'Virginia'),
  region: field(Text, 'The region of the probe', 'us-east-1'),
  verdict: field(
    oneOf(...verdicts),
    "The location's result. `abstain`: it does not count, for example because the probe has not passed its " +
      'self-check. `no_data`: there is no recent test',
    'pass',
  ),
  at: field(orNull(Time), 'When its last test ended; null if it has run none', at('15:13:52.865')),
  reason: field(Text, 'The reason: `returned`, `failed`, `probe_unproven`, … More may be added', 'returned'),
  rtt_ms: field(orNull(Num), 'Its round-trip or response time in ms; null if it did not complete', 4210.7),
  return_address: field(
    orNull(Text),
    'Where a forward must go with `accept_echo`, or where outgoing mail is sent; otherwise null',
    null,
  ),
  relay: field(orNull(Text), 'The relay that its last test was sent through, which hides greylisting', null),
  overdue_since: field(orNull(Time), 'When a test started whose reply is overdue and still awaited', null),
  offline: field(Type.Boolean(), 'Whether its probe is offline now, or can run no test', false),
})

const InMaintenance = Type.Object({
  id: field(Id, 'The maintenance window', '01a1f867-e5a7-78e8-8bec-d7b03898d190'),
  ends_at: field(
    orNull(Time),
    'When maintenance ends; null if consecutive windows leave no foreseeable end',
    '2026-11-29T03:00:00.000Z',
  ),
})

const Pause = Type.Object({
  since: field(Time, 'When it was paused', at('16:09:20.310')),
  until: field(orNull(Time), 'When testing resumes; null if it must be resumed manually', null),
  by: field(Text, 'Who paused it', 'Ann Lee'),
  suspended: field(Type.Boolean(), "Whether it runs again once its customer's suspension is lifted", false),
})

const CurrentFailure = Type.Object({
  since: field(Time, 'When the first failing test started', at('16:09:20.310')),
  outcome: field(Text, 'How the newest attempt ended, as in a result', 'deferred'),
  text: field(Text, "The cause, with the server's response", 'incoming mail deferred: 450 4.2.0 Greylisted'),
  regions: field(Type.Array(Text), 'The regions of the locations that see a failure', ['us-east-1']),
  greylisting: field(Type.Boolean(), 'Whether it may be greylisting, which is waited out', true),
  alerts_at: field(
    orNull(Time),
    'The latest time of the alert, if the failure lasts and a quorum confirms it. Null in maintenance, if ' +
      'too many locations have passed since, or if no time to alert can be stated. ' +
      'Later maintenance delays it',
    at('16:30:20.310'),
  ),
})

const bound =
  'The maximum time to alert, in seconds, from the start of an outage until a gateway accepts the SMS'

export const team_policy_id = TeamPolicyId(
  "The policy of the operator's team that runs beside the customer's; null for that of the service level. " +
    'Only the operator can change it',
)

export const Monitor = Type.Object({
  id: field(MonitorId, 'The id of the monitor'),
  customer_id: CustomerId,
  customer_name: field(Text, "The customer's name", 'Acme'),
  customer_labels: field(shownIdentifiers.labels, "The customer's labels", { plan: 'gold' }),
  ...monitorSettings,
  preset: field(
    Type.Union([Preset, Type.Null()]),
    'Its speed, set or from its service level; null for a service check',
    'quick',
  ),
  set_fields: SetFields,
  ...shownIdentifiers,
  locked_fields: field(
    Type.Array(Text),
    'What the operator set and the customer cannot change: `external_id`, and `labels.NAME`',
    ['labels.server'],
  ),
  team_policy_id,
  effective_team_policy_id: field(
    orNull(PolicyId),
    "The team policy that applies: its own, or the service level's",
    null,
  ),
  alerts_team: field(Type.Boolean(), "Whether a policy of the operator's team applies to it", false),
  escalation_policy_id: field(orNull(PolicyId), "The customer's escalation policy; null if it has none"),
  mail_system_id: field(orNull(SystemId), 'The mail system it belongs to; null if none', null),
  mail_system_name: field(orNull(Text), 'The name of that mail system', null),
  group: field(
    Text,
    'What the overview groups it by: the name of its mail system, or else the domain of its target',
    'acme.example',
  ),
  forward_address: ForwardAddress,
  overdue_s: field(
    orNull(Int),
    'With `follow_up`: when a reply is overdue, in seconds, as learned from earlier replies. Otherwise null',
    null,
  ),
  generation: field(Int, 'A counter that increases whenever the probes get new assignments for it', 1),
  edit_generation: field(
    Int,
    'The first `generation` with its present `target`. Results of earlier ones may be for another server ' +
      'or password',
    1,
  ),
  awaits_test: field(
    Truth,
    'Its `target` has just been changed, and the tests that this starts have neither failed nor all passed',
    false,
  ),
  created_at: field(Time, 'When it was created', '2026-10-05T08:31:02.071Z'),
  decision: field(
    oneOf(...decisions),
    'The status, evaluated from the results of all locations. `pending`: no test has passed yet. ' +
      '`suspected`: a test failed and the other locations are checking. `partial`: tests fail from some ' +
      'locations only, and nobody is alerted. `unconfirmed`: the status cannot be determined, because no ' +
      'probe can test it, its failures lack a quorum, or its evaluation fails',
    'up',
  ),
  decision_reason: field(
    Text,
    'The reason for the status, such as `first_return`, `quorum_fails` or `recovered`. More may be added',
    'first_return',
  ),
  watched_since: field(
    orNull(Time),
    'When its first test passed. Earlier failures count for nothing',
    at('09:02:44.190'),
  ),
  decision_since: field(Time, 'When the monitor entered this status', '2026-10-05T09:02:44.190Z'),
  incident_id: field(orNull(IncidentId), 'The open incident; null if there is none', null),
  maintenance: Type.Union([InMaintenance, Type.Null()], {
    description: 'The active maintenance window, during which nobody is alerted; null if there is none',
    examples: [null],
  }),
  pause: Type.Union([Pause, Type.Null()], {
    description:
      'Set while the monitor is paused: no tests run, and `decision` is not current. Otherwise null',
    examples: [null],
  }),
  verdicts: Type.Array(Verdict, { description: 'The latest result from each location' }),
  current_failure: Type.Union([CurrentFailure, Type.Null()], {
    description:
      'Set while a test retries a message that is deferred or refused, and while a failure is being ' +
      'confirmed. Null otherwise, and once an incident is open',
    examples: [null],
  }),
  running_tests: Type.Array(RunningTest, {
    description:
      'The tests without a result that cannot send their message or have exceeded the latency threshold, ' +
      'oldest first. Probes do not report other running tests',
    examples: [[]],
  }),
  failing_regions: field(
    Type.Array(Text),
    'The regions from which tests began to fail while others passed. Empty while the monitor is down',
    [],
  ),
  working_vantages: field(
    Int,
    'How many locations test it now. It is below `vantages` while a location has no probe, is offline, or ' +
      'has no recent result that counts. Below `quorum`, an outage is reported as MAYBE DOWN',
    3,
  ),
  open_warnings: field(Int, 'The number of its open warnings that are not muted', 0),
  notices: Type.Array(MonitorWarning, {
    description:
      'The open warnings that the latest tests show, with one entry for each affected location or ' +
      'server. `GET /v1/findings` has their ids and history',
    examples: [[]],
  }),
  messages_per_day: MessagesPerDay,
  warnings: Type.Array(SettingWarning, {
    description: 'Warnings about its settings. They are not sent to anybody',
    examples: [[]],
  }),
  routes: Type.Array(Route, {
    description:
      'The hourly checks of each host and IP version: of a round trip that has several, and of a service, ' +
      "with every address and certificate type. These checks never affect the monitor's status",
  }),
  certificates: Type.Array(Certificate, {
    description: 'The TLS certificates seen in the latest tests, one per server',
  }),
  detection_bound_s: field(
    Num,
    `${bound}, with all locations healthy. In a mass outage it can be up to 180 seconds longer`,
    1660,
  ),
  detection_bound_now_s: field(
    orNull(Num),
    `${bound}, with the locations that are healthy now and any \`evaluation_delay_s\`; null if it cannot ` +
      'be guaranteed (see `detection_bound_lacks`)',
    1660,
  ),
  evaluation_delay_s: field(Num, 'How much later an alert may be, because evaluation is behind', 0),
  detection_bound_lacks: Type.Array(
    Type.Unsafe<Lack>({
      type: 'string',
      description: `One of ${lacks.join(', ')}. More may be added`,
    }),
    {
      description:
        'Why no maximum time to alert can be given right now. `policy`: there is no escalation policy. ' +
        '`contact`: no step of the policy has a usable phone number. `gateway`: no real SMS gateway is ' +
        'configured. `gateway_answer`: no gateway accepts messages, or they do not arrive. `return`: no ' +
        'test has passed yet. `vantages`: too few locations are healthy for the quorum. `proof`: too few ' +
        'probes are free of faults and pass their self-checks. `running`: the ' +
        'monitor is paused',
      examples: [[]],
    },
  ),
  etag: Etag,
})
export type Monitor = Static<typeof Monitor>

const identifiers = {
  external_id: externalIdField('Its id in another system, such as billing. Unique within the customer'),
  labels: field(Labels, "Replaces its labels. With a customer's key, those that the operator set stay"),
}

const { name, kind, target, ...optional } = monitorSettings
export const NewMonitor = query({
  customer_id: NewOwner,
  name,
  kind,
  target,
  ...partial({ ...optional, ...identifiers, preset: wishValues.preset }).properties,
  set_fields: Type.Optional(
    field(SetFields, 'For a copy of a monitor: only these of the given values are set'),
  ),
  team_policy_id: Type.Optional(team_policy_id),
})
const same_login_ids = Type.Array(MonitorId, {
  maxItems: sameLoginsMax,
  description:
    'Other monitors that get the login in `target` too. Each must be one that ' +
    '`GET /v1/monitors/{id}/same-login` lists. All are changed, or none',
  examples: [[]],
})
export const MonitorChange = partial({
  ...monitorSettings,
  ...wishChange,
  ...identifiers,
  team_policy_id,
  same_login_ids,
})
export const reset_timings = field(
  Type.Boolean(),
  'With `preset`: also release the timeouts, delays and mode. Default: false',
  false,
)
export const PresetChange = query({
  preset: Preset,
  reset_timings: Type.Optional(reset_timings),
  monitor_ids: Type.Array(MonitorId, {
    minItems: 1,
    maxItems: 500,
    description: 'The monitors. Service checks among them stay as they are',
  }),
})
export const PresetResult = Type.Object({ changed: field(Int, 'How many monitors got other settings', 12) })
const Job = Type.Object({
  id: field(Id, 'The id of the test request', '01a2092d-db90-7245-8dab-b4817253edc6'),
  probe_id: ProbeId,
})
export const Jobs = Type.Object({ jobs: Type.Array(Job, { description: 'One test per location' }) })

export const TimeChange = Type.Object({
  id: field(Id, 'The id of its entry in the audit log', '01a2092d-db90-7245-8dab-b4817253edc6'),
  at: field(Time, 'When it changed', at('16:09:20.310')),
  before_s: field(Int, 'The maximum time to alert before, without any wait in the escalation policy', 510),
  after_s: field(Int, 'The same afterwards', 540),
  reason: field(
    oneOf(...changeReasons),
    '`edit`: a user changed the monitor. `locations`: a probe joined or left. `sending_limit`: its share ' +
      'of a limit changed. `service_level`: that changed. `reply_times`: its replies have become slower or ' +
      'faster. `defaults`: its settings were first derived, as after an upgrade. `relay`: its probes began ' +
      'or ceased to send through a relay',
    'locations',
  ),
})

export const NewPause = query({
  until: Type.Optional(
    field(
      Type.Union([Time, Type.Null()]),
      'When to resume testing; null or left out to pause until resumed manually',
      '2026-11-29T03:00:00.000Z',
    ),
  ),
})

const Count = Type.Integer({ minimum: 0 })
const decisionCounts = Object.fromEntries(
  decisions.map((decision) => [
    decision,
    field(Count, `How many are \`${decision}\``, decision === 'up' ? 41 : decision === 'down' ? 1 : 0),
  ]),
) as Record<Decision, typeof Count>

const StatusCount = Type.Object({
  standing: field(oneOf(...statuses), 'The displayed status', 'down'),
  monitors: field(Int, 'The number of monitors with this status', 1),
  since: field(
    Type.Union([Time, Type.Null()]),
    'The earliest time at which one of them entered this status; null for `up`',
    at('15:54:21.114'),
  ),
  outage_started_at: Type.Optional(
    field(
      orNull(Time),
      'For `down`: the earliest `outage.started_at` of their incidents',
      at('15:13:48.655'),
    ),
  ),
  down: Type.Optional(field(Int, 'For `maintenance`: how many of them are down', 0)),
  failing_regions: Type.Optional(
    Type.Array(
      Type.Object({
        region: field(Text, 'The region', 'us-east-1'),
        monitors: field(Int, 'How many of them fail from there', 1),
      }),
      { description: 'For `partial`: where they fail, the most frequent region first' },
    ),
  ),
  flapping: field(Int, 'How many of them are flapping', 0),
})

export const Counts = Type.Object({
  monitors: field(Int, 'The total number of monitors', 42),
  decisions: Type.Object(decisionCounts, { description: 'The number of monitors per `decision`' }),
  standings: Type.Array(StatusCount, {
    description:
      'The number of monitors per displayed status, worst first. This is their `decision`, except for ' +
      '`paused` and `maintenance`, which override it',
  }),
})

export type Decision = (typeof decisions)[number]

nameSchemas({
  Monitor,
  NewMonitor,
  MonitorChange,
  MonitorStatus: Monitor.properties.decision,
  LocationResult: Verdict,
  Pause,
  ActiveMaintenance: InMaintenance,
  NewPause,
  TimeToAlertChange: TimeChange,
  PresetChange,
  PresetResult,
  RequestedTests: Jobs,
  MonitorCounts: Counts,
})

import { type Static, Type } from 'typebox'
import { standings } from '../core/monitor-standing.ts'
import { type Lack, lacks } from '../core/promise/lacks.ts'
import { monitorSettings } from './monitor-settings.ts'
import { Certificate, Notice, Route } from './monitor-warnings.ts'
import {
  at,
  CustomerId,
  field,
  Id,
  IncidentId,
  Int,
  LevelName,
  Mode,
  MonitorId,
  NewOwner,
  Num,
  oneOf,
  orNull,
  PolicyId,
  ProbeId,
  ProblemSchema,
  partial,
  query,
  SystemId,
  Text,
  Time,
} from './schemas.ts'

export const decisions = ['pending', 'up', 'slow', 'suspected', 'partial', 'down', 'unconfirmed'] as const
export const verdicts = ['pass', 'slow', 'fail', 'abstain', 'no_data'] as const

export const Verdict = Type.Object({
  probe_id: ProbeId,
  probe_name: field(Text, 'The name of the probe', 'Virginia'),
  region: field(Text, 'The region of the probe', 'us-east-1'),
  verdict: field(
    oneOf(...verdicts),
    '`abstain`: its word does not count, for example because it has not proved its own health. ' +
      '`no_data`: it has no test to go by',
    'pass',
  ),
  at: field(orNull(Time), 'When its last test ended; null: it has made none', at('15:13:52.865')),
  reason: field(Text, 'Why: `returned`, `failed`, `probe_unproven`, … There may be more one day', 'returned'),
  rtt_ms: field(orNull(Num), 'The round trip of that test in milliseconds; null: no mail came back', 4210.7),
})

const InMaintenance = Type.Object({
  id: field(Id, 'The maintenance window', '01a1f867-e5a7-78e8-8bec-d7b03898d190'),
  ends_at: field(
    orNull(Time),
    'When maintenance ends; null: windows follow each other, and no end can be seen',
    '2026-11-29T03:00:00.000Z',
  ),
})

const Pause = Type.Object({
  since: field(Time, 'When it was paused', at('16:09:20.310')),
  until: field(orNull(Time), 'When tests go on; null: when somebody resumes them', null),
  by: field(Text, 'Who paused it', 'Ann Lee'),
})

const Recovery = Type.Object({
  since: field(Time, 'Since when mail has been back', at('16:09:20.310')),
  closes_at: field(Time, 'When the incident closes if mail stays', at('16:39:20.310')),
})

const bound = 'The longest time from the first second of an outage until a gateway has the SMS, in seconds'

export const Monitor = Type.Object({
  id: field(MonitorId, 'The id of the monitor'),
  customer_id: CustomerId,
  customer_name: field(Text, "The customer's name", 'Acme'),
  ...monitorSettings,
  escalation_policy_id: field(orNull(PolicyId), 'Who is paged; null: nobody'),
  mail_system_id: field(orNull(SystemId), 'The mail system to which it belongs; null: none', null),
  mail_system_name: field(orNull(Text), 'The name of that', null),
  generation: field(Int, 'How often probes have been given new orders for it', 1),
  created_at: field(Time, 'When it was created', '2026-10-05T08:31:02.071Z'),
  decision: field(
    oneOf(...decisions),
    'What the quorum makes of the tests. `pending`: no mail has come back yet. `suspected`: the other ' +
      'vantages are being asked. `partial`: mail fails from some of them, and nobody is paged. ' +
      '`unconfirmed`: too few healthy probes can tell',
    'up',
  ),
  decision_reason: field(
    Text,
    'Why: `first_return`, `quorum_fails`, `recovered`, … There may be more one day',
    'first_return',
  ),
  decision_since: field(Time, 'When it was decided', '2026-10-05T09:02:44.190Z'),
  incident_id: field(orNull(IncidentId), 'The open incident; null: there is none', null),
  maintenance: Type.Union([InMaintenance, Type.Null()], {
    description: 'The maintenance that is under way, in which nobody is paged; null: there is none',
    examples: [null],
  }),
  pause: Type.Union([Pause, Type.Null()], {
    description: 'It is not tested, and `decision` says nothing of the mail; null: it runs',
    examples: [null],
  }),
  recovery: Type.Union([Recovery, Type.Null()], {
    description:
      'Where mail comes and goes, the incident stays open for a while after mail is back; null: no ' +
      'incident is open, or mail is not back',
    examples: [null],
  }),
  verdicts: Type.Array(Verdict, { description: 'What each vantage last said' }),
  notices: Type.Array(Notice, {
    description: 'What somebody should look into. It is no outage, and nobody is paged',
    examples: [[]],
  }),
  routes: Type.Array(Route, {
    description:
      'The ways to the target, if there are several: each mail server over each address family. One ' +
      'vantage tests each by itself every hour. These tests never vote',
  }),
  certificates: Type.Array(Certificate, {
    description: 'What the newest tests met under TLS: one for each server',
  }),
  detection_bound_s: field(
    Num,
    `${bound}, while all vantages are well. If many mail systems fail at once, it may take 180 seconds more`,
    1660,
  ),
  detection_bound_now_s: field(
    orNull(Num),
    `${bound}, with the vantages that are well at this moment; null: nothing can be promised, and ` +
      '`detection_bound_lacks` says why',
    1660,
  ),
  detection_bound_lacks: Type.Array(
    Type.Unsafe<Lack>({
      type: 'string',
      description: `One of ${lacks.join(', ')}; there may be more one day`,
    }),
    {
      description:
        'What is missing for a promise at this moment. `policy`: nobody is paged. `contact`: no step of ' +
        'the policy reaches a phone. `gateway`: none is set that reaches phones. `gateway_answer`: none ' +
        'takes messages, or they do not arrive. `return`: no mail has come back yet. `vantages`: too ' +
        'few are well for the quorum. `proof`: too few can prove their own health, which needs a ' +
        'reference mail system that answers. `running`: it is paused',
      examples: [[]],
    },
  ),
})
export type Monitor = Static<typeof Monitor>

const { name, kind, target, ...optional } = monitorSettings
export const NewMonitor = query({
  customer_id: NewOwner,
  name,
  kind,
  target,
  ...partial(optional).properties,
})
export const MonitorChange = partial(monitorSettings)
const Job = Type.Object({
  id: field(Id, 'The id of the job', '01a2092d-db90-7245-8dab-b4817253edc6'),
  probe_id: ProbeId,
})
export const Jobs = Type.Object({ jobs: Type.Array(Job, { description: 'One for each vantage' }) })

export const NewPause = query({
  until: Type.Optional(
    field(
      Type.Union([Time, Type.Null()]),
      'When tests go on; null or left out: when somebody resumes them',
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

const StandingCount = Type.Object({
  standing: field(oneOf(...standings), 'How they stand', 'down'),
  monitors: field(Int, 'How many stand like this', 1),
  since: field(
    Type.Union([Time, Type.Null()]),
    'Since when the first of them has stood like this; null: they are up',
    at('15:54:21.114'),
  ),
  flapping: field(Int, 'For how many of them mail comes and goes', 0),
})

export const Counts = Type.Object({
  monitors: field(Int, 'How many there are', 42),
  decisions: Type.Object(decisionCounts, { description: 'How many there are by decision' }),
  standings: Type.Array(StandingCount, {
    description:
      'How they stand, worst first. That is their decision, except for `paused` and `maintenance` ' +
      '(whatever the decision) and `recovering` (mail is back, and only the all-clear is still to come)',
  }),
})

export const Preview = Type.Object({
  detection_bound_s: field(orNull(Num), 'As a monitor would show it; null: there are `errors`', 1660),
  errors: field(ProblemSchema.properties.errors, 'Why these settings would be refused', []),
  service_level: LevelName,
  period_min_s: field(Int, 'The shortest period that it grants', 300),
  vantages_max: field(Int, 'The most vantages that it grants', 3),
  modes: Type.Array(Mode, { description: 'The modes that it grants' }),
})

export type Decision = (typeof decisions)[number]

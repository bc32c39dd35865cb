import { Type } from 'typebox'
import { subjectTypes, warningKinds } from '../../core/warnings/kinds.ts'
import { closeReasons } from '../../core/warnings/warning.ts'
import { MonitorWarning } from '../monitors/monitor-warnings.ts'
import { nameSchemas } from '../names.ts'
import { ReporterId } from '../reporters/reporters.ts'
import {
  at,
  ContactId,
  CustomerId,
  field,
  Id,
  MonitorId,
  OwnedListQuery,
  oneOf,
  orNull,
  ProbeId,
  query,
  Text,
  Time,
  Truth,
} from '../schemas.ts'

const { urgency, since, text } = MonitorWarning.properties
const kind = field(
  oneOf(...warningKinds),
  'For a monitor, one of the kinds of its `notices`. For a reporter, `queue_piling`: deferred mail piles ' +
    "up. `spool_full`: the queue's disk is nearly full. `reporter_silent`: no report for 10 minutes. " +
    '`provider_rejecting`: a receiving provider rejects its mail. `sending_surge`: an account sends far ' +
    'more than usual. `filter_open`: mail passes a failing filter. `blocklist_broken`: a blocklist ' +
    'look-up rejects every sender. ' +
    'The manual lists those of probes, destinations and the installation',
  'route_failing',
)
const State = oneOf('open', 'closed')

export const Warning = Type.Object({
  id: field(Id, 'The id of the warning', '01a2091d-8c3a-7b52-8e07-3c9a41d6f2b8'),
  customer_id: field(orNull(CustomerId), 'The customer; null for a warning of the operator'),
  customer_name: field(orNull(Text), 'The name of the customer', 'Acme'),
  subject: field(oneOf(...subjectTypes), 'What it is about', 'monitor'),
  name: field(Text, 'The name of that monitor, reporter, destination or other part', 'Acme'),
  monitor_id: field(orNull(MonitorId), 'The monitor; null for any other subject'),
  monitor_name: field(orNull(Text), 'The name of the monitor', 'Acme'),
  reporter_id: field(orNull(ReporterId), 'The reporter; null for any other subject', null),
  reporter_name: field(orNull(Text), 'The name of the reporter', null),
  probe_id: field(orNull(ProbeId), 'The probe; null for any other subject', null),
  contact_id: field(
    orNull(ContactId),
    "The destination's contact; null for any other subject, and for the operator's",
    null,
  ),
  kind,
  title: field(Text, 'The kind, for people', 'Host or address failing'),
  state: field(State, 'Whether the warning is open or closed', 'open'),
  urgency,
  text,
  regions: Type.Array(Text, { description: 'The regions that reported it', examples: [['us-east-1']] }),
  since,
  opened_at: field(Time, 'When the warning was opened', at('10:02:18.100')),
  unobserved_since: field(
    orNull(Time),
    'Since when the evidence has shown neither the condition nor its end, as in an outage. Otherwise null',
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
  muted: field(Truth, 'Whether it is muted. Then only its end is sent, to webhooks and PagerDuty', false),
  muted_at: field(orNull(Time), 'When it was muted; null if it is not', null),
  muted_by: field(orNull(Text), 'Who muted it; null if it is not muted', null),
  escalating: field(Truth, 'Whether more steps of the policy will follow unless it is acknowledged', false),
  costs_quorum: field(Truth, 'Whether it is a fault that can be acknowledged in place of UNCONFIRMED', false),
  part_of: field(orNull(Id), "For a probe's fault, the `shared_cause` that stands for it; else null", null),
  acknowledged_at: field(orNull(Time), 'When it was acknowledged; null if it was not', null),
  acknowledged_by: field(orNull(Text), 'Who acknowledged it; null if nobody did', null),
})

/** The values of `about`. Released clients rely on `monitor_id` or `reporter_id` in what they ask for. */
export const subjectsByName = {
  monitors: ['monitor'],
  reporters: ['reporter'],
  probes: ['probe'],
  destinations: ['destination'],
  installation: ['installation'],
  all: ['monitor', 'reporter'],
  everything: subjectTypes,
} as const

export const WarningsQuery = query({
  ...OwnedListQuery.properties,
  about: Type.Optional(
    field(
      oneOf(...(Object.keys(subjectsByName) as (keyof typeof subjectsByName)[])),
      'Whose warnings to list. `all`: those of monitors and reporters. `everything`: those of every ' +
        'subject. Default: `monitors`, unless `reporter_id` or `kind` asks for others',
      'everything',
    ),
  ),
  reporter_id: Type.Optional(field(ReporterId, 'Filter by reporter')),
  monitor_id: Type.Optional(field(MonitorId, 'Filter by monitor')),
  state: Type.Optional(field(State, 'Filter by state', 'open')),
  kind: Type.Optional(field(kind, 'Filter by kind', 'certificate_expires')),
  muted: Type.Optional(field(Truth, 'Only muted warnings, or only the others', false)),
})

nameSchemas({ Warning, WarningKind: kind })
